/** How long there has been no writable group, as the status has told it. */
import { type Condition, conditionOf } from '../../api/mysql.ts';
import { millisOf } from '../../api/timestamp.ts';
import { parseBlocker } from '../../mysql/protocol/blocker.ts';
import type { Observed } from '../observe/observed.ts';

/** Milliseconds. Longer than a member takes to start, and than group_replication_unreachable_majority_timeout (20 s). */
const LONG = 30_000;

export const isLongAgo = (time: string, now: Date): boolean => now.getTime() - Date.parse(time) > LONG;

/** By the reason of Available: it is False although the group lives. That is no outage, and its time must not count for a later one. */
export const hasBlockedPrimary = (reason: string | undefined): boolean =>
  reason === 'PrimaryCatchingUp' || parseBlocker(reason) !== undefined;

/**
 * Whether this Available condition runs the timers of an outage. Unknown with the reason NoPrimary does so like
 * False, because a real outage looks that way until Kubernetes notices a lost node.
 */
export const countsAsUnavailable = (available: Pick<Condition, 'status' | 'reason'> | undefined): boolean =>
  available?.status === 'False' || available?.reason === 'NoPrimary';

/**
 * True when the Mysql has counted as unavailable, with Degraded True, for 30 s.
 * A cluster that wakes from hibernation was unavailable for hours, but is not
 * degraded. A cluster that only lacked a member was degraded, but took writes. A group that was started within the last 30 s may run before
 * the status says so.
 */
export function isLongOutage({ mysql: { status }, at }: Observed): boolean {
  const isOverdue = (since: string) => isLongAgo(since, at);
  const hasStood = (type: string, holds: (condition: Condition) => boolean) => {
    const condition = status?.conditions?.find((one) => one.type === type);
    return condition !== undefined && holds(condition) && isOverdue(condition.lastTransitionTime);
  };
  const started = status?.bootstrap;
  return (
    (started === undefined || isOverdue(started.at)) &&
    !hasBlockedPrimary(conditionOf(status, 'Available')?.reason) &&
    hasStood('Available', countsAsUnavailable) &&
    hasStood('Degraded', (degraded) => degraded.status === 'True')
  );
}

/** Milliseconds for which the Mysql has been unavailable and degraded. Meaningful only in a long outage. */
export const outageMs = ({ mysql: { status }, at }: Observed): number =>
  at.getTime() -
  Math.max(
    millisOf(conditionOf(status, 'Available')?.lastTransitionTime),
    millisOf(conditionOf(status, 'Degraded')?.lastTransitionTime),
  );
