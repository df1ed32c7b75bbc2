/** Whether a Mysql follows another server, and how that goes. The data decide: a follower is promoted once it has the transaction that says so. */
import { isPromoted, type Mysql, type MysqlStatus } from '../../../api/mysql.ts';
import type { Recovery } from '../../../api/promotion.ts';
import { timestamp } from '../../../api/timestamp.ts';
import { hasPromotion, isFollowerGroup } from '../../../mysql/group/follower.ts';
import type { Channel } from '../../../mysql/protocol/follow.ts';
import { readValue } from '../../../mysql/protocol/values.ts';
import type { MemberView } from '../../facts/member-view.ts';
import type { Observed } from '../../observe/observed.ts';
import {
  type ComparisonStatus,
  cannotCompare,
  comparisonAtPromotion,
  comparisonOf,
} from './facts-promotion-proof.ts';

export interface Follow {
  readonly isPromoted: boolean;
  readonly channel: Channel | undefined;
  /** Undefined: no promotion is asked for. */
  readonly comparison: ComparisonStatus | undefined;
  /** The agent of the primary fails, so nobody knows how the channel is. */
  readonly isUnreported: boolean;
  /** No member is to join until the primary applies with one worker. Agents of earlier releases always do, and one that is away holds nothing. */
  readonly holdsJoins: boolean;
}

/** Undefined: it was not created with spec.follow. */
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
    channel: readValue(primary?.answer?.agent, 'follow'),
    // an agent of an earlier release may promote before the operator's upgrade has reached its ConfigMap
    comparison: isOver && cannotCompare(primary) ? { state: 'Skipped' } : comparisonOf(mysql, primary),
    holdsJoins: readValue(primary?.answer?.agent, 'holds_joins') !== undefined,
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
    // retained volumes may hold the promotion of an earlier Mysql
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

/** What was seen last stands while there is no primary to tell. */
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

/** The source has answered, and refuses the login, a privilege, TLS or replication. */
const REFUSALS: readonly string[] = ['1045', '1142', '1227', '2026', '13117'];
/** The log holds a change of a table that a group cannot have. */
const UNFIT_TABLES: readonly string[] = ['3098', '3161', '3635'];

function recoveryOf({ state, error }: Channel): Recovery {
  if (state === 'source' || state === 'receiver') return REFUSALS.includes(error) ? 'Manual' : 'Automatic';
  const isForGood =
    state === 'purged' || state === 'timeline' || (state === 'applier' && UNFIT_TABLES.includes(error));
  return isForGood ? 'NewCopy' : 'Manual';
}
