/** How long there has been no writable group, as the status has told it. */
import { conditionOf } from '../../api/mysql.ts';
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
 * True when Available has been False and Degraded True for 30 s. A cluster that wakes from hibernation was unavailable for hours, but is not
 * degraded. A cluster that only lacked a member was degraded, but took writes. A group that was started within the last 30 s may run before
 * the status says so.
 */
export function isLongOutage({ mysql: { status }, at }: Observed): boolean {
  const isOverdue = (since: string) => isLongAgo(since, at);
  const hasStood = (type: string, value: 'True' | 'False') => {
    const condition = status?.conditions?.find((one) => one.type === type);
    return condition?.status === value && isOverdue(condition.lastTransitionTime);
  };
  const started = status?.bootstrap;
  return (
    (started === undefined || isOverdue(started.at)) &&
    !hasBlockedPrimary(conditionOf(status, 'Available')?.reason) &&
    hasStood('Available', 'False') &&
    hasStood('Degraded', 'True')
  );
}

/** Milliseconds for which Available has been False and Degraded True. Meaningful only in a long outage. */
export const outageMs = ({ mysql: { status }, at }: Observed): number =>
  at.getTime() -
  Math.max(
    millisOf(conditionOf(status, 'Available')?.lastTransitionTime),
    millisOf(conditionOf(status, 'Degraded')?.lastTransitionTime),
  );
