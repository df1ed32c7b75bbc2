/** Measures how long the Mysql has had no writable group, from the conditions in its status. */
import { type Condition, conditionOf } from '../../api/mysql.ts';
import { traitsOf } from '../../api/state-traits.ts';
import { millisOf } from '../../api/timestamp.ts';
import { parseBlocker } from '../../mysql/agent-protocol/write-blocker-reasons.ts';
import type { Observed } from '../observe/observed.ts';

/**
 * The time after which an outage counts as long. It exceeds both a member's start and
 * group_replication_unreachable_majority_timeout (20 s).
 */
const LONG_OUTAGE_MS = 30_000;

export const isLongAgo = (time: string, now: Date): boolean =>
  now.getTime() - Date.parse(time) > LONG_OUTAGE_MS;

/**
 * True if this reason of the Available condition means that the group runs but its primary cannot take
 * writes. That is not an outage, and its duration must not count towards a later one.
 */
export const hasBlockedPrimary = (reason: string | undefined): boolean =>
  reason === 'PrimaryCatchingUp' || parseBlocker(reason) !== undefined;

/**
 * True if this Available condition counts towards the duration of an outage: it is False, or Unknown with the
 * reason NoPrimary. A real outage shows as Unknown until Kubernetes notices the lost node.
 */
export const countsAsUnavailable = (available: Pick<Condition, 'status' | 'reason'> | undefined): boolean =>
  available?.status === 'False' || available?.reason === 'NoPrimary';

/**
 * True if the members are stopped or started on purpose in this state. That time must not count as an outage,
 * even if a refused change makes the Mysql Degraded meanwhile.
 */
export const isPlannedDowntime = (state = ''): boolean =>
  state === 'Hibernated' || state === 'Starting' || traitsOf(state)?.isOfSleep === true;

/**
 * True if the Mysql has been both unavailable and degraded for 30 s. Both are needed: a cluster that leaves
 * hibernation has been unavailable but not degraded, and one that lacked a member has been degraded but took
 * writes. The result is false for 30 s after a bootstrap, because the group may run before the status shows
 * it.
 */
export function isLongOutage({ mysql: { status }, at }: Observed): boolean {
  const isOverdue = (since: string) => isLongAgo(since, at);
  const hasLasted = (type: string, holds: (condition: Condition) => boolean) => {
    const condition = status?.conditions?.find((one) => one.type === type);
    return condition !== undefined && holds(condition) && isOverdue(condition.lastTransitionTime);
  };
  const started = status?.bootstrap;
  return (
    !isPlannedDowntime(conditionOf(status, 'Ready')?.reason) &&
    (started === undefined || isOverdue(started.at)) &&
    !hasBlockedPrimary(conditionOf(status, 'Available')?.reason) &&
    hasLasted('Available', countsAsUnavailable) &&
    hasLasted('Degraded', (degraded) => degraded.status === 'True')
  );
}

/**
 * Returns the milliseconds for which the Mysql has been both unavailable and degraded. The result is
 * meaningful only if `isLongOutage` is true.
 */
export const outageMs = ({ mysql: { status }, at }: Observed): number =>
  at.getTime() -
  Math.max(
    millisOf(conditionOf(status, 'Available')?.lastTransitionTime),
    millisOf(conditionOf(status, 'Degraded')?.lastTransitionTime),
  );
