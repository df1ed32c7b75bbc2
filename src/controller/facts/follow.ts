/** Whether a Mysql follows another server, and how that goes. The data decide: a follower is promoted once it has the transaction that says so. */
import { isPromoted, type MysqlStatus } from '../../api/mysql.ts';
import { timestamp } from '../../api/timestamp.ts';
import { hasPromotion, isFollowerGroup } from '../../mysql/follower.ts';
import type { Channel } from '../../mysql/protocol/follow.ts';
import { readValue } from '../../mysql/protocol/values.ts';
import type { Observed } from '../observe/observed.ts';
import type { MemberView } from './member-view.ts';

export interface Follow {
  readonly isPromoted: boolean;
  readonly channel: Channel | undefined;
  /** The agent of the primary fails, so nobody knows how the channel is. */
  readonly isUnreported: boolean;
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
  return {
    isPromoted:
      isPromoted(mysql) || memberViews.some(({ transactions }) => hasPromotion(transactions, groupName)),
    channel: readValue(primary?.answer?.agent, 'follow'),
    isUnreported: primary?.agent?.failure !== undefined,
  };
}

export function followStatus(
  follow: Follow | undefined,
  { mysql: { status }, access, at }: Observed,
): Pick<MysqlStatus, 'follow' | 'groupName'> {
  const groupName = access?.groupName ?? status?.groupName ?? '';
  return {
    ...(isFollowerGroup(groupName) && { groupName }),
    // retained volumes may hold the promotion of an earlier Mysql
    ...(follow && { follow: status?.bootstrap ? progressOf(follow, status.follow ?? {}, at) : {} }),
  };
}

type Progress = NonNullable<MysqlStatus['follow']>;

/** What was seen last stands while there is no primary to tell. */
function progressOf(
  { isPromoted: isOver, channel, isUnreported }: Follow,
  before: Progress,
  now: Date,
): Progress {
  if (before.promotedAt) return before;
  const differing = channel?.differingAccounts ?? before.differingAccounts ?? [];
  const accounts = differing.length > 0 && { differingAccounts: [...differing] };
  if (isOver) return { promotedAt: timestamp(now), ...accounts };
  if (!channel) return isUnreported ? { ...accounts } : before;
  const { state, lagSeconds } = channel;
  if (state === 'running') return { channel: 'Running', lagSeconds, ...accounts };
  const caughtUpAt = channel.caughtUpAt ? timestamp(channel.caughtUpAt) : before.caughtUpAt;
  return {
    channel: state === 'starting' ? 'Starting' : 'Broken',
    lagSeconds,
    ...(caughtUpAt && { caughtUpAt }),
    ...accounts,
  };
}
