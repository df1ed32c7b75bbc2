/**
 * Finds the unfinished Jobs that are running none of their steps, and reads the cause from Kubernetes Events.
 * Other Jobs cost no API request.
 */
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import type { ContainerStatus, Event, Pod } from 'kubernetes-types/core/v1.d.ts';
import { controllerOf } from '../../api/kubernetes-object.ts';
import { containerStatusesOf, finishedAtMs, terminationDeadlineMs } from '../../api/pod-termination-times.ts';
import { millisOf } from '../../api/timestamp.ts';
import type { Cluster, Kind, Live } from '../../kubernetes/client-interface.ts';

export interface StalledJob {
  readonly job: Live<Job>;
  /** The Job's unfinished pod, if it has one. */
  readonly pod: Live<Pod> | undefined;
  /** When the Job last made progress, in milliseconds since 1970. */
  readonly since: number;
  /** Why the Job's pod cannot be created, or why its volume is not provisioned. */
  readonly cause: string | undefined;
}

/**
 * How long a Job may wait for its volume and node before it is reported. This must be less than the 30 s
 * after an event at which the reconciler scales to zero.
 */
export const USUAL_WAIT_MS = 20_000;
/** The maximum number of idle Jobs to examine. Further ones most likely wait for the same reason. */
const MAX_JOBS = 3;
const FINAL_CONDITIONS: ReadonlySet<string> = new Set(['Complete', 'Failed', 'SuccessCriteriaMet']);

export function findStalledJobs(
  jobs: readonly Live<Job>[],
  pods: readonly Live<Pod>[],
  cluster: Cluster,
  now: Date,
  signal: AbortSignal,
): Promise<readonly StalledJob[]> {
  const idle = jobs.flatMap((job) => idleOf(job, pods) ?? []).slice(0, MAX_JOBS);
  return Promise.all(idle.map(async (one) => ({ ...one, cause: await causeOf(one, cluster, now, signal) })));
}

/**
 * Returns the statuses of the containers in the Job's template, without those that a service mesh has
 * injected.
 */
export function stepsOf({ spec }: Job, pod: Pod): readonly ContainerStatus[] {
  const { initContainers = [], containers = [] } = spec?.template.spec ?? {};
  const names = [...initContainers, ...containers].map(({ name }) => name);
  return containerStatusesOf(pod).filter(({ name }) => names.includes(name));
}

export const hasNode = ({ spec, status }: Pod): boolean => Boolean(spec?.nodeName ?? status?.startTime);

/** Returns the name of the claim that a Job's pod fills: a member's claim, or that of its scratch volume. */
export const dataClaimOf = ({ metadata, spec }: Live<Pod>): string =>
  spec?.volumes?.find(({ name }) => name === 'data')?.persistentVolumeClaim?.claimName ??
  `${metadata.name}-data`;

function idleOf(job: Live<Job>, pods: readonly Live<Pod>[]): StalledJob | undefined {
  const { metadata, status } = job;
  const own = pods.filter((pod) => controllerOf(pod)?.uid === metadata.uid);
  // A Job past its deadline has the condition FailureTarget, but fails only once its pods have terminated.
  const isEnd = (type: string): boolean =>
    FINAL_CONDITIONS.has(type) || (type === 'FailureTarget' && !own.some(terminationDeadlineMs));
  const hasEnded =
    status?.conditions?.some((one) => isEnd(one.type) && one.status === 'True') ||
    own.some((pod) => pod.status?.phase === 'Succeeded');
  if (hasEnded || metadata.deletionTimestamp) return undefined;
  const pod = own.find((one) => finishedAtMs(one) === 0 && !one.metadata.deletionTimestamp);
  const steps = pod ? stepsOf(job, pod) : [];
  // A step and the MySQL server beside it need each other, so the Job is also idle if only one of them runs.
  const isWaitedFor = ({ state }: ContainerStatus): boolean =>
    state?.waiting !== undefined && state.waiting.reason !== 'PodInitializing';
  if (steps.some(({ state }) => state?.running) && !steps.some(isWaitedFor)) return undefined;
  const times = [
    metadata.creationTimestamp,
    pod?.metadata.creationTimestamp,
    pod?.status?.startTime,
    ...steps.map(({ state }) => state?.terminated?.finishedAt),
  ];
  return { job, pod, since: Math.max(...times.map(millisOf), ...own.map(finishedAtMs)), cause: undefined };
}

async function causeOf(
  { job, pod, since }: StalledJob,
  cluster: Cluster,
  now: Date,
  signal: AbortSignal,
): Promise<string | undefined> {
  const eventsOf = (kind: Kind, name: string): Promise<Event[]> =>
    cluster.events(kind, job.metadata.namespace, name, signal);
  if (!pod) {
    const events = await eventsOf('Job', job.metadata.name);
    const last = events.findLast(({ involvedObject }) => involvedObject.uid === job.metadata.uid);
    return last?.reason === 'FailedCreate' ? last.message : undefined;
  }
  if (hasNode(pod) || now.getTime() - since < USUAL_WAIT_MS) return undefined;
  // Read the claim's Events, because the pod's status shows nothing for ten minutes while a volume is
  // provisioned for the chosen node.
  const claim = dataClaimOf(pod);
  const events = await eventsOf('PersistentVolumeClaim', claim);
  const last = events.at(-1);
  // A storage quota rejects the claim itself, so only the pod has an Event.
  if (!last) return (await eventsOf('Pod', pod.metadata.name)).findLast(isFor('FailedBinding'))?.message;
  // Ignore the Events of an earlier claim with the same name.
  const own = events.filter(({ involvedObject }) => involvedObject.uid === last.involvedObject.uid);
  if (own.some(isFor('ProvisioningSucceeded'))) return undefined;
  const reported =
    own.findLast(isFor('ProvisioningFailed', 'FailedBinding')) ?? own.findLast(isFor('ExternalProvisioning'));
  return reported && `PersistentVolumeClaim ${claim}: ${reported.message}`;
}

const isFor =
  (...reasons: readonly string[]) =>
  ({ reason = '' }: Event): boolean =>
    reasons.includes(reason);
