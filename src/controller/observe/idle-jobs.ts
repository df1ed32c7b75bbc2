/** The Jobs that have not ended and run no step, with what only Events tell about them. Any other Job costs no request. */
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import type { ContainerStatus, Event, Pod } from 'kubernetes-types/core/v1.d.ts';
import { containersOf, dueToEnd, endOf } from '../../api/ended.ts';
import { controllerOf } from '../../api/live.ts';
import { millisOf } from '../../api/timestamp.ts';
import type { Cluster, Kind, Live } from '../../kubernetes/cluster.ts';

export interface IdleJob {
  readonly job: Live<Job>;
  /** The one that has not ended. */
  readonly pod: Live<Pod> | undefined;
  /** When it last got further, in milliseconds since 1970. */
  readonly since: number;
  /** Why its pod is refused, or why that has no volume. */
  readonly cause: string | undefined;
}

/** Milliseconds. Every pod waits a moment for its volume and its node. This must end before the function scales to zero, 30 s after an event. */
export const USUAL_WAIT = 20_000;
/** More Jobs than these most likely wait for the same. */
const MOST = 3;
const ENDS: ReadonlySet<string> = new Set(['Complete', 'Failed', 'SuccessCriteriaMet']);

export function readIdleJobs(
  jobs: readonly Live<Job>[],
  pods: readonly Live<Pod>[],
  cluster: Cluster,
  now: Date,
  signal: AbortSignal,
): Promise<readonly IdleJob[]> {
  const idle = jobs.flatMap((job) => idleOf(job, pods) ?? []).slice(0, MOST);
  return Promise.all(idle.map(async (one) => ({ ...one, cause: await causeOf(one, cluster, now, signal) })));
}

/** Without the containers that a mesh has injected. */
export function stepsOf({ spec }: Job, pod: Pod): readonly ContainerStatus[] {
  const { initContainers = [], containers = [] } = spec?.template.spec ?? {};
  const names = [...initContainers, ...containers].map(({ name }) => name);
  return containersOf(pod).filter(({ name }) => names.includes(name));
}

export const hasNode = ({ spec, status }: Pod): boolean => Boolean(spec?.nodeName ?? status?.startTime);

function idleOf(job: Live<Job>, pods: readonly Live<Pod>[]): IdleJob | undefined {
  const { metadata, status } = job;
  const own = pods.filter((pod) => controllerOf(pod)?.uid === metadata.uid);
  // past its deadline, a Job fails only once its pods have ended
  const isEnd = (type: string): boolean =>
    ENDS.has(type) || (type === 'FailureTarget' && !own.some(dueToEnd));
  const hasEnded =
    status?.conditions?.some((one) => isEnd(one.type) && one.status === 'True') ||
    own.some((pod) => pod.status?.phase === 'Succeeded');
  if (hasEnded || metadata.deletionTimestamp) return undefined;
  const pod = own.find((one) => endOf(one) === 0 && !one.metadata.deletionTimestamp);
  const steps = pod ? stepsOf(job, pod) : [];
  // a step and the server beside it wait for each other
  const isWaitedFor = ({ state }: ContainerStatus): boolean =>
    state?.waiting !== undefined && state.waiting.reason !== 'PodInitializing';
  if (steps.some(({ state }) => state?.running) && !steps.some(isWaitedFor)) return undefined;
  const times = [
    metadata.creationTimestamp,
    pod?.metadata.creationTimestamp,
    pod?.status?.startTime,
    ...steps.map(({ state }) => state?.terminated?.finishedAt),
  ];
  return { job, pod, since: Math.max(...times.map(millisOf), ...own.map(endOf)), cause: undefined };
}

async function causeOf(
  { job, pod, since }: IdleJob,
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
  if (hasNode(pod) || now.getTime() - since < USUAL_WAIT) return undefined;
  // while a volume is provisioned for the chosen node, the pod's status says nothing for ten minutes
  const data = pod.spec?.volumes?.find(({ name }) => name === 'data');
  const claim = data?.persistentVolumeClaim?.claimName ?? `${pod.metadata.name}-data`;
  const events = await eventsOf('PersistentVolumeClaim', claim);
  const last = events.at(-1);
  // a quota on storage refuses the claim itself
  if (!last) return (await eventsOf('Pod', pod.metadata.name)).findLast(isFor('FailedBinding'))?.message;
  // an earlier claim may have had this name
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
