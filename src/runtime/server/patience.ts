/**
 * How often the function looks at a Mysql again without an event. Such looks only follow a change while the function's pod runs anyway.
 * Their number is limited: when a change takes longer, nudges and the resync wake the function.
 */
import type { Pass } from './pass.ts';

export interface Patience {
  /** Milliseconds from the pass of a hint to the first look after it. */
  readonly lookAgainAfter: number;
  /** The most looks in a row without a hint in between. */
  readonly mostLooks: number;
}

/** What happened since the last hint. */
export interface Looks {
  readonly looks: number;
  /** Passes in a row that failed Retryable. */
  readonly failures: number;
  /** Passes in a row that changed nothing and failed Permanent. */
  readonly refusals: number;
}

export interface NextLook extends Looks {
  /** Milliseconds until this look. */
  readonly after: number;
}

export const NO_LOOKS: Looks = { looks: 0, failures: 0, refusals: 0 };

/**
 * How often the function itself tries a failed pass again. Mostly the sender of the event does that. But a look has no sender, and a pass
 * may fail after its event was answered.
 */
const MOST_FAILURES = 3;
/**
 * After this many passes that changed nothing while something was refused, the function stops looking: most likely the change cannot go on
 * without what was refused. If it can, there was time enough for a failover, and events still wake the function.
 */
const MOST_REFUSALS = 60;
/** Factor from one pause to the next: half a second grows to five seconds in about 150 looks, which take five minutes. */
const GROWTH = 1.015;
/** Milliseconds. */
const LONGEST = 5_000;

/** Milliseconds. Such looks are not counted. */
const URGENT = 50;

/** The next look after `pass`; undefined when the function can wait for the next hint. */
export function nextLook(
  pass: Pass,
  so: Looks,
  { lookAgainAfter, mostLooks }: Patience,
): NextLook | undefined {
  const failures = pass.failure?.name === 'Retryable' ? so.failures + 1 : 0;
  const refusals = pass.failure?.name === 'Permanent' && pass.writes === 0 ? so.refusals + 1 : 0;
  const wanted = (pass.again && refusals <= MOST_REFUSALS) || (failures > 0 && failures <= MOST_FAILURES);
  if (!wanted || so.looks >= mostLooks) return undefined;
  if (pass.isUrgent && !pass.failure)
    return { ...NO_LOOKS, looks: so.looks, after: Math.min(URGENT, lookAgainAfter) };
  const pause = failures > 0 ? lookAgainAfter * 2 ** (failures - 1) : lookAgainAfter * GROWTH ** so.looks;
  return {
    after: Math.min(pause, Math.max(LONGEST, lookAgainAfter)),
    looks: so.looks + 1,
    failures,
    refusals,
  };
}
