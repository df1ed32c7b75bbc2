/**
 * Explains why backup, verification and restore Jobs do not run. The messages stay the same while Kubernetes
 * retries, because otherwise each retry would cause a status write.
 */
import type { ContainerStatus, Pod } from 'kubernetes-types/core/v1.d.ts';
import { controllerOf, type Live } from '../../api/kubernetes-object.ts';
import { NO_DEFAULT_CLASS_REMEDY } from '../../api/missing-storage-class.ts';
import type { MysqlStatus } from '../../api/mysql.ts';
import { containerStatusesOf, terminationDeadlineMs } from '../../api/pod-termination-times.ts';
import {
  dataClaimOf,
  hasNode,
  type StalledJob,
  stepsOf,
  USUAL_WAIT_MS,
} from '../observe/find-stalled-jobs.ts';
import type { Observed } from '../observe/observed.ts';
import { awaitsDefaultClass, lacksClassPhrase } from './claim-without-class.ts';
import { sentence } from './format-sentence.ts';
import { STARTING_REASONS } from './pod-trouble.ts';

export type PendingJob = NonNullable<MysqlStatus['pendingJobs']>[number];

/** The maximum length of the explanation. An admission webhook's error may quote the whole pod. */
const MAX_OBSTACLE_CHARS = 800;

export const pendingJobsOf = (observed: Observed): readonly PendingJob[] =>
  observed.jobs.idle.flatMap((idle) => {
    const { name } = idle.job.metadata;
    const why = obstacleOf(idle, observed)?.slice(0, MAX_OBSTACLE_CHARS);
    return why ? [{ name, message: sentence(`The Job ${name} ${why}`) }] : [];
  });

/**
 * True if a Job has recently begun to wait and the cause is not known yet. The reconciler then requeues,
 * because neither Kubernetes Events nor the passing of time trigger a reconcile.
 */
export const awaitsJobs = ({ jobs, at }: Observed): boolean =>
  jobs.idle.some(({ since, cause }) => !cause && at.getTime() - since < 2 * USUAL_WAIT_MS);

function obstacleOf({ job, pod, since, cause }: StalledJob, observed: Observed): string | undefined {
  const { at, warnings } = observed;
  if (!pod && cause) return `cannot create its pod: ${withoutPodName(cause, job.metadata.name)}`;
  const [failure] = pod ? containerStatusesOf(pod).flatMap((container) => failureOf(container) ?? []) : [];
  if (failure || at.getTime() - since < USUAL_WAIT_MS) return failure;
  if (job.spec?.suspend) return 'is suspended';
  if (!pod) return whyNoPod(job, observed);
  if (!hasNode(pod)) return whyNoNode(pod, cause, observed);
  const sidecar = pod.status?.containerStatuses?.find(({ state }) => state?.running);
  if (sidecar && stepsOf(job, pod).every(({ state }) => state?.terminated))
    return `cannot end: the injected container ${sidecar.name} still runs. Turn its injection off in spec.jobPodTemplate`;
  const warning = warnings[pod.metadata.uid];
  return warning && `cannot start: ${warning}`;
}

/**
 * Returns a deleted pod of the Job that is still running more than `overdueMs` after the end of its grace
 * period.
 */
export const stuckPodOf = (
  { metadata }: StalledJob['job'],
  { at, jobs }: Observed,
  overdueMs: number,
): Live<Pod> | undefined =>
  jobs.pods.find(
    (pod) =>
      controllerOf(pod)?.uid === metadata.uid &&
      at.getTime() - overdueMs > (terminationDeadlineMs(pod) ?? Infinity),
  );

function whyNoNode(pod: Live<Pod>, cause: string | undefined, { claims }: Observed): string {
  const name = dataClaimOf(pod);
  const claim = claims.find(({ metadata }) => metadata.name === name);
  // The operator does not read the claim of a scratch volume, so the words of its FailedBinding Event decide.
  if (claim ? awaitsDefaultClass(claim) : cause?.includes('no storage class is set'))
    return `${lacksClassPhrase(name)}. ${NO_DEFAULT_CLASS_REMEDY}`;
  const scheduler = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled')?.message;
  const causes = [cause, scheduler].flatMap((one) => (one ? sentence(one) : []));
  return `has no node: ${causes.join(' ') || 'the scheduler has not placed its pod'}`;
}

function whyNoPod(job: StalledJob['job'], observed: Observed): string | undefined {
  const { spec, status = {} } = job;
  // A Job with a pod failure policy does not count an evicted pod, and replaces a pod only after it has
  // terminated.
  if (spec?.podFailurePolicy && status.startTime) {
    const stuck = stuckPodOf(job, observed, USUAL_WAIT_MS);
    return (
      stuck &&
      `cannot replace its pod: ${stuck.metadata.name} does not end. If its node is off, delete the Node or taint it node.kubernetes.io/out-of-service:NoExecute`
    );
  }
  // A Job that has had pods is not stuck: it backs off between attempts, and its status may lag behind its
  // pods.
  const { active, failed, succeeded, uncountedTerminatedPods: uncounted = {} } = status;
  return active || failed || succeeded || uncounted.failed || uncounted.succeeded ? undefined : 'has no pod';
}

function failureOf({ name, image, state }: ContainerStatus): string | undefined {
  const { reason, message = reason } = state?.waiting ?? {};
  if (!reason || STARTING_REASONS.has(reason)) return undefined;
  // The kubelet alternates between ErrImagePull and ImagePullBackOff, so both get the same text.
  return reason.includes('Image')
    ? `cannot pull ${image}: ${message?.replace(/^Back-off pulling image "[^"]*": ErrImagePull: /, '')}`
    : `cannot start ${name}: ${message}`;
}

/**
 * Removes the prefix and the generated pod name from a FailedCreate message, because the name differs with
 * each attempt.
 */
const withoutPodName = (refusal: string, job: string): string =>
  refusal
    .replace(/^(\(combined from similar events\): )?Error creating: (pods "[^"]*" is forbidden: )?/, '')
    .replace(/([a-z0-9.-]+)-[a-z0-9]{5}\b/g, (pod, of) => (of === job ? job : pod));
