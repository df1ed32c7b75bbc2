/**
 * Tracks when unapplied transactions arrived. A member's lag is the time for which the oldest one has been
 * waiting. Commit timestamps are not used: they need synchronized clocks, come from the source on a follower,
 * and do not exist in MySQL 5.7.
 */
import type { Backlog } from './io-interface.ts';

/**
 * A sample for measuring replica lag: by the time `at`, in milliseconds, the member had received `count`
 * transactions in total.
 */
export interface Arrival {
  readonly at: number;
  readonly count: number;
}

const MAX_ARRIVALS = 256;

/**
 * Adds a sample for any newly received transactions, and drops the samples whose transactions are all
 * applied. Returns the rest, oldest first, so that the age of the first is the replica lag.
 */
export function unappliedArrivals(
  before: readonly Arrival[],
  backlog: Backlog,
  now: number,
): readonly Arrival[] {
  const received = backlog.applied + backlog.pending;
  // The received count can fall, because certification may reject transactions that were counted in its
  // queue.
  const waiting = before
    .map(({ at, count }) => ({ at, count: Math.min(count, received) }))
    .filter(({ count }) => count > backlog.applied);
  if (received > (waiting.at(-1)?.count ?? backlog.applied)) waiting.push({ at: now, count: received });
  return waiting.length > MAX_ARRIVALS ? merged(waiting) : waiting;
}

/**
 * Shortens the list by merging the two adjacent arrivals that span the least time. This can overstate the
 * lag, but never understate it.
 */
function merged(all: readonly Arrival[]): readonly Arrival[] {
  const spans = all.map(({ at }, index) => (all[index + 2]?.at ?? Number.POSITIVE_INFINITY) - at);
  const index = spans.indexOf(Math.min(...spans));
  const [first, second] = all.slice(index);
  return first && second ? all.toSpliced(index, 2, { at: first.at, count: second.count }) : all;
}
