/** Why a pod's server cannot answer yet, in words for a person. */

import type { ContainerStatus, Pod } from 'kubernetes-types/core/v1.d.ts';
import { agentContainerOf } from '../../api/agent-container.ts';
import { SERVER_CONTAINER } from '../../api/names.ts';
import { redactedEntry } from '../../mysql/sql/redact.ts';
import { memoryLimitOf } from '../desired/member-resources.ts';
import { isEnough, LEAST_MEMORY } from '../desired/memory.ts';

export interface PodTrouble {
  /** Follows the pod's name: `db-1 is Pending`, `db-1 ImagePullBackOff: …`. */
  readonly why: string;
  /** True when only a change from outside helps (image, quota, volume, scheduling): a requeue is no use. */
  readonly stuck: boolean;
  /** The server has run and exited: the cause is in its log, and not in the pod's Events. */
  readonly crashed?: true;
}

/** Milliseconds after the end of the grace period. A node that works has ended the pod by then. */
const OVERDUE = 30_000;

/**
 * The most telling cause first; undefined for a pod whose container may run. `warning`: what only an Event says, as of a volume that cannot
 * be mounted.
 */
export function podTrouble(pod: Pod, now: Date, warning?: string): PodTrouble | undefined {
  const { metadata, status } = pod;
  if (metadata?.deletionTimestamp) {
    return now.getTime() - Date.parse(metadata.deletionTimestamp) < OVERDUE
      ? { why: 'is being deleted', stuck: false }
      : {
          why: `is being deleted and does not end: ${outOfService(pod)}`,
          stuck: true,
        };
  }
  // not stuck: the node may come back, and its server may be serving all the while
  if (isOnLostNode(pod)) return { why: `is on a node that is not ready: ${outOfService(pod)}`, stuck: false };
  const server = status?.containerStatuses?.find(isServer);
  // whatever its sidecars do, and the pod is Pending for as long as one of them lacks its image
  if (server?.state?.running && status?.podIP) return undefined;
  for (const container of status?.initContainerStatuses ?? []) {
    const failure = container.state?.terminated?.exitCode === 0 ? undefined : failureOf(container);
    if (failure)
      return { why: `has an init container ${container.name} that fails: ${failure}`, stuck: true };
  }
  if (server) {
    if (ranOutOfMemory(server)) return { why: outOfMemory(pod), stuck: true, crashed: true };
    const said = terminationMessage(server);
    if (said) return { why: `does not start: ${shareable(said)}`, stuck: true, crashed: true };
    const why = waitingFor(server);
    if (why) return { why, stuck: true, ...(isBackingOff(server) && { crashed: true }) };
  }
  const unscheduled = whyUnscheduled(pod);
  if (unscheduled) return { why: unscheduled, stuck: true };
  if (status?.phase === 'Pending' && warning) return { why: `is Pending: ${warning}`, stuck: true };
  if (status?.phase !== 'Running') return { why: `is ${status?.phase ?? 'Pending'}`, stuck: false };
  return status.podIP ? undefined : { why: 'has no address yet', stuck: false };
}

/** A refused setting quotes only the configuration. */
const shareable = (said: string): string =>
  said.startsWith('mysqld does not take its settings: ') ? said : redactedEntry(said);

function whyUnscheduled({ status }: Pod): string | undefined {
  const refusal = status?.conditions?.find((one) => one.type === 'PodScheduled' && one.status === 'False');
  return refusal && `cannot be scheduled: ${refusal.message ?? refusal.reason ?? 'no reason given'}`;
}

/** For a pod that is no member. Undefined also while it only starts. */
export function whyNotReady(pod: Pod): string | undefined {
  const failure = pod.status?.containerStatuses?.map(failureOf).find(Boolean);
  return failure ? `fails: ${failure.trim()}` : whyUnscheduled(pod);
}

/** Why a container beside the running server keeps the pod from being Ready, and so from the read Service. The agent is no such container (agent.ts). */
export function sidecarTrouble({ spec, status }: Pod): PodTrouble | undefined {
  const agent = agentContainerOf(spec)?.name;
  const all = status?.containerStatuses?.filter(({ name }) => name !== agent) ?? [];
  if (!all.find(isServer)?.state?.running) return undefined;
  const native = status?.initContainerStatuses?.filter(({ name }) =>
    spec?.initContainers?.some((one) => one.name === name && one.restartPolicy === 'Always'),
  );
  const sidecar = [...all, ...(native ?? [])].find((container) => !isServer(container) && !container.ready);
  if (!sidecar) return undefined;
  const failure = failureOf(sidecar);
  return {
    why: `has a sidecar ${sidecar.name} that ${failure ? `fails: ${failure}` : 'is not ready'}`,
    stuck: failure !== undefined,
  };
}

export const isServer = ({ name }: ContainerStatus): boolean => name === SERVER_CONTAINER;

function failureOf(container: ContainerStatus): string | undefined {
  const end = endOf(container);
  return end
    ? end.message || `exit code ${end.exitCode}${end.reason ? ` (${end.reason})` : ''}`
    : waitingFor(container);
}

function waitingFor({ state }: ContainerStatus): string | undefined {
  const { reason, message } = state?.waiting ?? {};
  return reason && !STARTING.has(reason) ? `${reason}${message ? `: ${message}` : ''}` : undefined;
}

/** The node controller marks the pods of a silent node as not Ready, and leaves what the kubelet said last. So no right to read nodes is needed. */
function isOnLostNode({ spec, status }: Pod): boolean {
  const statusOf = (wanted: string) => status?.conditions?.find(({ type }) => type === wanted)?.status;
  return (
    statusOf('Ready') === 'False' && statusOf('ContainersReady') === 'True' && !spec?.readinessGates?.length
  );
}

/** The taint detaches the volume at once. After `kubectl delete --force`, that takes six minutes or more. */
const outOfService = ({ spec }: Pod, node: string = spec?.nodeName ?? '<node>'): string =>
  `if ${node} is powered off, run kubectl taint node ${node} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`;

const isBackingOff = ({ state }: ContainerStatus): boolean => state?.waiting?.reason === 'CrashLoopBackOff';

/** How a container ended that does not run. While the kubelet waits to start it again, it only tells for how long. */
const endOf = (container: ContainerStatus) =>
  (isBackingOff(container) ? container.lastState : container.state)?.terminated;

/** What run.sh said when it gave up (give_up in env.sh). */
const terminationMessage = (container: ContainerStatus): string | undefined => endOf(container)?.message;

/** The kernel kills the whole container, or mysqld alone: then run.sh says it in the kubelet's word. */
const ranOutOfMemory = (container: ContainerStatus): boolean =>
  [endOf(container)?.reason, terminationMessage(container)].includes('OOMKilled');

export function outOfMemory({ spec }: Pod): string {
  const limit = memoryLimitOf(spec?.containers[0]);
  if (limit === undefined) return 'OOMKilled: its node has no memory left';
  const more = isEnough(limit) ? 'more' : `at least ${LEAST_MEMORY}`;
  return `OOMKilled: limit ${limit}, give it ${more} in spec.resources.limits.memory`;
}

/** The phase alone does not tell: a pod is Pending for as long as its agent or a sidecar lacks its image. */
export const isServerPending = ({ status }: Pod): boolean =>
  status?.phase === 'Pending' && !status.containerStatuses?.find(isServer)?.state?.running;

/** Only an image is at fault, as in ErrImagePull or InvalidImageName: another one brings the member back, with all of its data. */
export const lacksImage = ({ status }: Pod): boolean =>
  [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses?.filter(isServer) ?? [])].some(
    ({ state }) => state?.waiting?.reason?.includes('Image'),
  );

/** Waiting reasons of every start, no complaint. */
export const STARTING: ReadonlySet<string> = new Set(['PodInitializing', 'ContainerCreating']);
