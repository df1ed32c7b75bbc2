/**
 * Decides when a simulated agent ticks. A real agent ticks every second, but nearly all of those ticks find
 * nothing new, so here the pause grows with the time since the last change. To a task this looks like a slow
 * node: it notices a deadline late by up to a third of that time.
 */

/** The longest pause between two ticks. */
const MAX_PAUSE_MS = 30_000;
/**
 * The time without a change after which an agent counts as at rest, with only infrequent periodic work left.
 * It exceeds both the shortest `spec.sleep.afterIdle` and the interval of binlog archiving.
 */
export const AT_REST_AFTER_MS = 65_000;

/**
 * The number of ticks that an agent needs to react to a change. The first notices the change, the second
 * starts work in the background, and the third collects the result.
 */
export const TICKS_TO_REACT = 3;

/**
 * Returns the time of an agent's next tick. It is a multiple of `period`, so that agents tick together and
 * the virtual clock advances in fewer steps.
 */
export function nextTickAt(now: number, changedAt: number, period: number): number {
  const pause = Math.max(period, Math.min((now - changedAt) / 3, MAX_PAUSE_MS));
  return Math.floor((now + pause) / period) * period;
}
