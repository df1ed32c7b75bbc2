/** Computes a Job's status and conditions from its pods. */
import { at, isObject, type JsonObject, textAt } from '../api/json-helpers.ts';
import {
  conditionOf,
  isReady,
  isTerminating,
  objectsAt,
  textsAt,
  timestamp,
  uidOf,
} from '../api/object-accessors.ts';
import { hasEnded, phaseOf } from './pod-status.ts';

/** The finalizer that keeps a Job's pod, even a deleted one, until the Job controller has counted it. */
export const TRACKING_FINALIZER = 'batch.kubernetes.io/job-tracking';

/** A Job's pods, grouped by how they affect its next status. */
export interface Tally {
  readonly active: readonly JsonObject[];
  /** The pods that have been deleted but have not finished yet. */
  readonly terminating: readonly JsonObject[];
  /**
   * The pods that have succeeded and are not yet counted in the status. `failed` is the same for failed pods.
   */
  readonly succeeded: readonly JsonObject[];
  readonly failed: readonly JsonObject[];
}

export const isTracked = (pod: JsonObject): boolean =>
  textsAt(pod, 'metadata', 'finalizers').includes(TRACKING_FINALIZER);

/** Whether the Job's podFailurePolicy keeps this failed pod from being counted. */
export const isIgnored = (job: JsonObject, pod: JsonObject): boolean =>
  objectsAt(job, 'spec', 'podFailurePolicy', 'rules').find((rule) =>
    objectsAt(rule, 'onPodConditions').some(({ type, status }) =>
      objectsAt(pod, 'status', 'conditions').some((one) => one.type === type && one.status === status),
    ),
  )?.action === 'Ignore';

export function tallyOf(pods: readonly JsonObject[]): Tally {
  const uncounted = pods.filter(isTracked);
  return {
    active: pods.filter((pod) => !hasEnded(pod) && !isTerminating(pod)),
    terminating: pods.filter((pod) => !hasEnded(pod) && isTerminating(pod)),
    succeeded: uncounted.filter((pod) => phaseOf(pod) === 'Succeeded'),
    // A deleted pod counts as failed, because it may never report a final phase.
    failed: uncounted.filter((pod) => phaseOf(pod) !== 'Succeeded' && (hasEnded(pod) || isTerminating(pod))),
  };
}

const countIn = (job: JsonObject, field: string): number => Number(at(job, 'status', field) ?? 0);

/** Returns how many more pods must succeed for the Job to reach `spec.completions`. */
export const remainingCompletions = (job: JsonObject, { succeeded }: Tally): number =>
  Number(at(job, 'spec', 'completions') ?? 1) - countIn(job, 'succeeded') - succeeded.length;

/**
 * Returns when a Job's activeDeadlineSeconds expires, in milliseconds since the epoch, or Infinity if it has
 * none.
 */
export function deadlineOf(job: JsonObject, now: Date): number {
  const limit = Number(at(job, 'spec', 'activeDeadlineSeconds') ?? Number.POSITIVE_INFINITY);
  return Date.parse(startTimeOf(job, now)) + limit * 1_000;
}

const startTimeOf = (job: JsonObject, now: Date): string =>
  textAt(job, 'status', 'startTime') ?? timestamp(now);

/**
 * Returns the SuccessCriteriaMet or FailureTarget condition once the Job's outcome is decided, and undefined
 * before that. Complete or Failed follows when no pod is left.
 */
export function outcomeOf(job: JsonObject, tally: Tally, now: Date): JsonObject | undefined {
  const known = conditionOf(job, 'SuccessCriteriaMet') ?? conditionOf(job, 'FailureTarget');
  if (known) return known;
  if (countIn(job, 'failed') + tally.failed.length > Number(at(job, 'spec', 'backoffLimit')))
    return condition(
      'FailureTarget',
      'BackoffLimitExceeded',
      'Job has reached the specified backoff limit',
      now,
    );
  if (deadlineOf(job, now) <= now.getTime())
    return condition(
      'FailureTarget',
      'DeadlineExceeded',
      'Job was active longer than specified deadline',
      now,
    );
  if (remainingCompletions(job, tally) > 0 || tally.active.length > 0) return undefined;
  return condition(
    'SuccessCriteriaMet',
    'CompletionsReached',
    'Reached expected number of succeeded pods',
    now,
  );
}

const condition = (type: string, reason: string, message: string, now: Date): JsonObject => ({
  type,
  status: 'True',
  reason,
  message,
  lastProbeTime: timestamp(now),
  lastTransitionTime: timestamp(now),
});

/** Returns the Job's Complete or Failed condition, or undefined if it has not finished. */
export const terminalConditionOf = (job: JsonObject): JsonObject | undefined =>
  conditionOf(job, 'Complete') ?? conditionOf(job, 'Failed');

/**
 * Returns the two statuses that the Job controller writes in sequence. The first lists finished pods in
 * uncountedTerminatedPods. The controller then removes their finalizers, and the second adds them to the
 * counters.
 */
export function statusesOf(
  job: JsonObject,
  { active, terminating, succeeded, failed }: Tally,
  outcome: JsonObject | undefined,
  now: Date,
): readonly [noted: JsonObject, counted: JsonObject] {
  const before = isObject(job.status) ? job.status : {};
  const common = {
    ...before,
    startTime: startTimeOf(job, now),
    ready: active.filter(isReady).length,
    terminating: terminating.length,
    ...(outcome ? { conditions: [outcome] } : {}),
  };
  const noted = {
    ...(succeeded.length > 0 ? { succeeded: succeeded.map(uidOf) } : {}),
    ...(failed.length > 0 ? { failed: failed.map(uidOf) } : {}),
  };
  const end = outcome && terminating.length === 0 ? finalFor(outcome, now) : undefined;
  const counted = {
    ...common,
    succeeded: countIn(job, 'succeeded') + succeeded.length,
    failed: countIn(job, 'failed') + failed.length,
    uncountedTerminatedPods: {},
    ...(outcome && end ? { conditions: [outcome, end] } : {}),
    ...(end?.type === 'Complete' ? { completionTime: timestamp(now) } : {}),
  };
  return [
    withoutZeros({ ...common, active: active.length, uncountedTerminatedPods: noted }),
    withoutZeros({ ...counted, active: active.length }),
  ];
}

const finalFor = ({ type, reason, message }: JsonObject, now: Date): JsonObject =>
  condition(type === 'FailureTarget' ? 'Failed' : 'Complete', `${reason}`, `${message}`, now);

/** Omits the pod counters that are 0 from a Job's status, as Kubernetes does. */
function withoutZeros(status: JsonObject): JsonObject {
  const omitted = ['active', 'succeeded', 'failed'];
  return Object.fromEntries(
    Object.entries(status).filter(([key, value]) => value !== 0 || !omitted.includes(key)),
  );
}
