/**
 * How often the function reconciles a Mysql again without an event. Such requeues only follow a change while the function's pod runs anyway.
 * Their number is limited: when a change takes longer, notifications and the resync wake the function.
 */
import type { Failure } from '../../errors.ts';
import type { ReconcileResult } from './result.ts';

export interface RequeuePolicy {
  /** Milliseconds from the reconcile of an event to the first requeue after it. */
  readonly requeueAfter: number;
  /** The most requeues in a row without an event in between. */
  readonly maxRequeues: number;
}

/** What a planned requeue keeps of its reconcile. Not the error: its stack holds on to all that was observed. */
export interface LastReconcile extends Pick<ReconcileResult, 'again' | 'writes'> {
  readonly failure: Pick<Failure, 'name'> | undefined;
  readonly isUrgent?: true | undefined;
  readonly hasNews?: ReconcileResult['hasNews'] | undefined;
}

export const forRequeue = ({
  again,
  writes,
  failure,
  isUrgent,
  hasNews,
}: ReconcileResult): LastReconcile => ({
  again,
  writes,
  failure: failure && { name: failure.name },
  isUrgent,
  hasNews,
});

/** What happened since the last event. */
export interface RequeueCounts {
  readonly requeues: number;
  /** Passes in a row that failed Retryable. */
  readonly failures: number;
  /** Passes in a row that changed nothing and failed Permanent. */
  readonly refusals: number;
}

export interface NextRequeue extends RequeueCounts {
  /** Milliseconds until this requeue. */
  readonly after: number;
}

export const NO_REQUEUES: RequeueCounts = { requeues: 0, failures: 0, refusals: 0 };

/**
 * How often the function itself tries a failed reconcile again. Mostly the sender of the event does that. But a requeue has no sender, and a reconcile
 * may fail after its event was answered.
 */
const MOST_FAILURES = 3;
/**
 * After this many reconciles that changed nothing while something was refused, the function stops requeueing: most likely the change cannot go on
 * without what was refused. If it can, there was time enough for a failover, and events still wake the function.
 */
const MOST_REFUSALS = 60;
/** Factor from one pause to the next: half a second grows to five seconds in about 150 requeues, which take five minutes. */
const GROWTH = 1.015;
const MAX_PAUSE_MS = 5_000;

/** Milliseconds. Such requeues are not counted. */
const URGENT = 50;

/** The next requeue after `result`; undefined when the function can wait for the next event. */
export function nextRequeue(
  result: LastReconcile,
  so: RequeueCounts,
  { requeueAfter, maxRequeues }: RequeuePolicy,
): NextRequeue | undefined {
  const failures = result.failure?.name === 'Retryable' ? so.failures + 1 : 0;
  const refusals = result.failure?.name === 'Permanent' && result.writes === 0 ? so.refusals + 1 : 0;
  const wanted = (result.again && refusals <= MOST_REFUSALS) || (failures > 0 && failures <= MOST_FAILURES);
  if (!wanted || so.requeues >= maxRequeues) return undefined;
  if (result.isUrgent && !result.failure)
    return { ...NO_REQUEUES, requeues: so.requeues, after: Math.min(URGENT, requeueAfter) };
  const pause = failures > 0 ? requeueAfter * 2 ** (failures - 1) : requeueAfter * GROWTH ** so.requeues;
  return {
    after: Math.min(pause, Math.max(MAX_PAUSE_MS, requeueAfter)),
    requeues: so.requeues + 1,
    failures,
    refusals,
  };
}
