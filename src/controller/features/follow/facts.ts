/**
 * Determines whether a Mysql follows another server, and the state of that replication. The data is
 * authoritative: a follower counts as promoted once a member has the transaction that marks the promotion.
 */

import type { Recovery } from '../../../api/follower-promotion.ts';
import { isPromoted, type Mysql, type MysqlStatus } from '../../../api/mysql.ts';
import { timestamp } from '../../../api/timestamp.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { FollowerChannelStatus } from '../../../mysql/agent-protocol/follower-channel-status-codec.ts';
import { hasPromotion, isFollowerGroup } from '../../../mysql/group/follower-group-uuids.ts';
import type { MemberView } from '../../facts/member-view.ts';
import type { Observed } from '../../observe/observed.ts';
import {
  type ComparisonStatus,
  cannotCompare,
  comparisonAtPromotion,
  comparisonOf,
} from './facts-promotion-comparison.ts';

export interface Follow {
  readonly isPromoted: boolean;
  readonly channel: FollowerChannelStatus | undefined;
  /** The comparison with the source, or undefined if no promotion is requested. */
  readonly comparison: ComparisonStatus | undefined;
  /** True if the primary's agent is failing, so that the state of the replication channel is unknown. */
  readonly isUnreported: boolean;
  /**
   * True if members must not join until the primary has switched to a single applier worker. An unavailable
   * agent does not delay joins.
   *
   * Legacy (pods of 3b61ee4): Agents of that release publish no `holds_joins` and always use one applier
   * worker where parallel workers could deadlock, so a missing value allows joins.
   */
  readonly holdsJoins: boolean;
}

/** Returns the facts about a follower, or undefined if the Mysql was not created with spec.follow. */
export function followOf(
  { mysql, access }: Observed,
  memberViews: readonly MemberView[],
  primary: MemberView | undefined,
): Follow | undefined {
  const { spec, status } = mysql;
  const groupName = access?.groupName ?? status?.groupName ?? '';
  if (!isFollowerGroup(groupName) || !(spec.follow ?? (status?.bootstrap && status.follow))) return undefined;
  const isOver =
    isPromoted(mysql) || memberViews.some(({ transactions }) => hasPromotion(transactions, groupName));
  return {
    isPromoted: isOver,
    channel: readValue(primary?.report?.agent, 'follow'),
    // Legacy (pods of 3b61ee4): An agent of that release may promote before the upgraded operator has updated
    // its ConfigMap, so the comparison is then reported as Skipped.
    comparison: isOver && cannotCompare(primary) ? { state: 'Skipped' } : comparisonOf(mysql, primary),
    holdsJoins: readValue(primary?.report?.agent, 'holds_joins') !== undefined,
    isUnreported: primary?.agent?.failure !== undefined,
  };
}

export function followProgress(
  follow: Follow | undefined,
  { mysql, access, at }: Observed,
): Pick<MysqlStatus, 'follow' | 'groupName'> {
  const { status } = mysql;
  const groupName = access?.groupName ?? status?.groupName ?? '';
  return {
    ...(isFollowerGroup(groupName) && { groupName }),
    // Report no progress before the bootstrap, because retained volumes may hold the promotion of an earlier
    // Mysql.
    ...(follow && { follow: status?.bootstrap ? progressOf(follow, mysql, at) : {} }),
  };
}

type Progress = NonNullable<MysqlStatus['follow']>;

function progressOf(follow: Follow, mysql: Mysql, now: Date): Progress {
  const { comparison: _, ...before } = mysql.status?.follow ?? {};
  if (before.promotedAt) return mysql.status?.follow ?? {};
  const comparison = follow.isPromoted ? comparisonAtPromotion(follow.comparison, mysql) : follow.comparison;
  return { ...channelOf(follow, before, now), ...(comparison && { comparison }) };
}

/**
 * Returns the fields of status.follow that describe the replication channel. The previous values are kept
 * while there is no primary to report new ones.
 */
function channelOf(
  { isPromoted: isOver, channel, isUnreported }: Follow,
  before: Progress,
  now: Date,
): Progress {
  const differing = channel?.differingAccounts ?? before.differingAccounts ?? [];
  const accounts = differing.length > 0 && { differingAccounts: [...differing] };
  if (isOver) return { promotedAt: timestamp(now), ...accounts };
  if (!channel) return isUnreported ? { ...accounts } : before;
  const { state, lagSeconds } = channel;
  if (state === 'running') return { channel: 'Running', lagSeconds, ...accounts };
  const caughtUpAt = channel.caughtUpAt ? timestamp(channel.caughtUpAt) : before.caughtUpAt;
  return {
    channel: state === 'starting' ? 'Starting' : 'Broken',
    ...(state !== 'starting' && { recovery: recoveryOf(channel) }),
    lagSeconds,
    ...(caughtUpAt && { caughtUpAt }),
    ...accounts,
  };
}

/**
 * The MySQL errors which mean that the source is reachable, but rejects the login, a privilege, TLS or
 * replication.
 */
const REFUSALS: readonly string[] = ['1045', '1142', '1227', '2026', '13117'];
/**
 * The MySQL errors which mean that the source's binary log changes a table that Group Replication does not
 * support.
 */
const UNSUPPORTED_TABLE_ERRORS: readonly string[] = ['3098', '3161', '3635'];

function recoveryOf({ state, error }: FollowerChannelStatus): Recovery {
  if (state === 'source' || state === 'receiver') return REFUSALS.includes(error) ? 'Manual' : 'Automatic';
  const isPermanent =
    state === 'purged' ||
    state === 'timeline' ||
    (state === 'applier' && UNSUPPORTED_TABLE_ERRORS.includes(error));
  return isPermanent ? 'NewCopy' : 'Manual';
}
