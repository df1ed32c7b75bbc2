/**
 * A member's lag is the time for which its oldest unapplied transaction has been waiting. Commit timestamps
 * would need the nodes' clocks to agree, are the source's on a follower, and do not exist in 5.7.
 */
import type { Backlog } from './port.ts';

/** At the time `at`, in milliseconds, the member had received `count` transactions. */
export interface Arrival {
  readonly at: number;
  readonly count: number;
}

const MOST_ARRIVALS = 256;

/** Those that are not applied yet, the oldest first. */
export function stillWaiting(before: readonly Arrival[], backlog: Backlog, now: number): readonly Arrival[] {
  const received = backlog.applied + backlog.pending;
  // certification may drop what was counted in its queue
  const waiting = before
    .map(({ at, count }) => ({ at, count: Math.min(count, received) }))
    .filter(({ count }) => count > backlog.applied);
  if (received > (waiting.at(-1)?.count ?? backlog.applied)) waiting.push({ at: now, count: received });
  return waiting.length > MOST_ARRIVALS ? merged(waiting) : waiting;
}

/** Joins the two neighbours that span the least time. That can overstate the lag, but never hide it. */
function merged(all: readonly Arrival[]): readonly Arrival[] {
  const spans = all.map(({ at }, index) => (all[index + 2]?.at ?? Number.POSITIVE_INFINITY) - at);
  const index = spans.indexOf(Math.min(...spans));
  const [first, second] = all.slice(index);
  return first && second ? all.toSpliced(index, 2, { at: first.at, count: second.count }) : all;
}
