/**
 * Decides whether and when to reconcile a Mysql again without an event. Requeues only track a change in
 * progress while the reconciler's pod is running anyway, and their number is limited. If a change takes
 * longer, notifications and the resync wake the reconciler.
 */
import type { Failure } from '../../errors.ts';
import type { ReconcileResult } from './reconcile-result.ts';

export interface RequeuePolicy {
  /** The delay between an event's reconcile and the first requeue, in milliseconds. */
  readonly requeueAfter: number;
  /** The maximum number of consecutive requeues without an event. */
  readonly maxRequeues: number;
}

/**
 * The part of a reconcile's result that a scheduled requeue retains. It omits the Error object, whose stack
 * would keep all observed state in memory.
 */
export interface LastReconcile extends Pick<ReconcileResult, 'again' | 'writes'> {
  readonly failure: Pick<Failure, 'name'> | undefined;
  readonly isUrgent?: true | undefined;
  readonly pollForChanges?: ReconcileResult['pollForChanges'] | undefined;
}

export const toLastReconcile = ({
  again,
  writes,
  failure,
  isUrgent,
  pollForChanges,
}: ReconcileResult): LastReconcile => ({
  again,
  writes,
  failure: failure && { name: failure.name },
  isUrgent,
  pollForChanges,
});

/** The counts of a Mysql's requeues and failed reconciles since its last event. */
export interface RequeueCounts {
  readonly requeues: number;
  /** The number of consecutive reconciles that failed with a Retryable error. */
  readonly failures: number;
  /** The number of consecutive reconciles that wrote nothing and failed with a Permanent error. */
  readonly refusals: number;
}

export interface NextRequeue extends RequeueCounts {
  /** The delay until this requeue, in milliseconds. */
  readonly after: number;
}

export const NO_REQUEUES: RequeueCounts = { requeues: 0, failures: 0, refusals: 0 };

/**
 * The maximum number of times that the queue retries a failed reconcile. Usually the event's sender retries,
 * but a requeue has no sender, and a reconcile may fail after the response was sent.
 */
const MAX_FAILURES = 3;
/**
 * Requeues stop after this many consecutive reconciles that wrote nothing and failed with a Permanent error,
 * because further ones would probably be rejected too. The limit is high enough for a failover that is
 * unrelated to the error to finish, and events still trigger reconciles afterwards.
 */
const MAX_REFUSALS = 60;
/**
 * The backoff factor between requeues. It grows 0.5 s to 5 s over about 150 requeues, which take five
 * minutes.
 */
const BACKOFF_FACTOR = 1.015;
const MAX_PAUSE_MS = 5_000;

/**
 * The requeue delay while clients are waiting, in milliseconds. Such requeues do not count towards the limit.
 */
const URGENT_DELAY_MS = 50;

/** Returns the delay and the updated counts for the next requeue, or undefined to wait for the next event. */
export function nextRequeue(
  result: LastReconcile,
  counts: RequeueCounts,
  { requeueAfter, maxRequeues }: RequeuePolicy,
): NextRequeue | undefined {
  const failures = result.failure?.name === 'Retryable' ? counts.failures + 1 : 0;
  const refusals = result.failure?.name === 'Permanent' && result.writes === 0 ? counts.refusals + 1 : 0;
  const wanted = (result.again && refusals <= MAX_REFUSALS) || (failures > 0 && failures <= MAX_FAILURES);
  if (!wanted || counts.requeues >= maxRequeues) return undefined;
  if (result.isUrgent && !result.failure)
    return { ...NO_REQUEUES, requeues: counts.requeues, after: Math.min(URGENT_DELAY_MS, requeueAfter) };
  const pause =
    failures > 0 ? requeueAfter * 2 ** (failures - 1) : requeueAfter * BACKOFF_FACTOR ** counts.requeues;
  return {
    after: Math.min(pause, Math.max(MAX_PAUSE_MS, requeueAfter)),
    requeues: counts.requeues + 1,
    failures,
    refusals,
  };
}
