/**
 * When a modelled agent ticks. A real one ticks every second, but nearly all of those ticks find what the one before found. So the pauses grow
 * with the time since the last change. No task can tell that from a slow node: it only notices a deadline up to a third late.
 */

/** Milliseconds. */
const LONGEST_PAUSE = 30_000;
/** Milliseconds without a change after which only rare work is left. More than the shortest spec.sleep.afterIdle, and than the archive's period. */
export const AT_REST_AFTER = 65_000;

/** One tick notices a change, the next starts work in the background, and the third takes its result. */
export const TICKS_TO_REACT = 3;

/** The time of the next tick. All agents tick at multiples of `period`, so that the clock has to stop less often. */
export function nextTickAt(now: number, changedAt: number, period: number): number {
  const pause = Math.max(period, Math.min((now - changedAt) / 3, LONGEST_PAUSE));
  return Math.floor((now + pause) / period) * period;
}
