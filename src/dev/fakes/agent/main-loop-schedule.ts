/**
 * Schedules the iterations (ticks) of a simulated agent's main loop. A real agent ticks every second, but
 * nearly all of those ticks find nothing new, so here the pause grows to a third of the time since the last
 * change. A task may therefore notice a deadline late by that pause, as it could on a slow node.
 */

/** The longest pause between two iterations of a simulated agent's main loop. */
const MAX_PAUSE_MS = 30_000;
/**
 * The time without a change after which an agent counts as at rest, with only infrequent periodic work left.
 * It exceeds both the shortest `spec.sleep.afterIdle` and the interval of binlog archiving.
 */
export const AT_REST_AFTER_MS = 65_000;

/**
 * The number of loop iterations (ticks) that an agent needs to react to a change. The first notices the
 * change, the second starts work in the background, and the third collects the result.
 */
export const TICKS_TO_REACT = 3;

/**
 * Returns when an agent next runs its main loop: the older the last change, the later. The result is a
 * multiple of `period`, so that agents run together and the virtual clock advances in fewer steps.
 */
export function nextTickAt(now: number, changedAt: number, period: number): number {
  const pause = Math.max(period, Math.min((now - changedAt) / 3, MAX_PAUSE_MS));
  return Math.floor((now + pause) / period) * period;
}
