/** Explains from a pod's status why its server cannot respond, in texts for the user. */

import type { ContainerStatus, Pod } from 'kubernetes-types/core/v1.d.ts';
import { agentContainerOf } from '../../api/find-agent-container.ts';
import { SERVER_CONTAINER } from '../../api/object-names-labels-and-ports.ts';
import { redactedEntry } from '../../mysql/sql/redact.ts';
import { isEnoughMemory, MIN_MEMORY } from '../desired/minimum-memory.ts';
import { MIN_GRACE_SECONDS } from '../desired/shutdown-time.ts';
import { memoryLimitOf } from '../desired/split-member-resources.ts';

export interface PodTrouble {
  /** A phrase that follows the pod's name, as in `db-1 is Pending` or `db-1 ImagePullBackOff: …`. */
  readonly why: string;
  /** True if only an outside change helps (image, quota, volume or scheduling), so a requeue is useless. */
  readonly stuck: boolean;
  /**
   * True if the server has started and then exited. The cause is then in its log, not in the pod's Events.
   */
  readonly crashed?: true;
}

/**
 * How long after its grace period a deleted pod counts as stuck. A healthy node has ended the pod by then.
 */
const STUCK_DELETION_MS = 30_000;

/**
 * Returns the most informative reason why the pod's server does not run, or undefined if it may be running.
 * `warning` is the pod's latest Warning Event, the only source for causes such as a failed volume mount.
 */
export function podTrouble(pod: Pod, now: Date, warning?: string): PodTrouble | undefined {
  const { metadata, status } = pod;
  if (metadata?.deletionTimestamp) return deletionTrouble(pod, Date.parse(metadata.deletionTimestamp), now);
  // The pod does not count as stuck, because the node may return and its server may be serving all along.
  if (isOnLostNode(pod))
    return { why: `is on a node that is not ready: ${outOfServiceAdvice(pod)}`, stuck: false };
  const server = status?.containerStatuses?.find(isServer);
  // A running server is enough, whatever the sidecars do. The pod's phase stays Pending while any sidecar
  // lacks its image.
  if (server?.state?.running && status?.podIP) return undefined;
  for (const container of status?.initContainerStatuses ?? []) {
    const failure = container.state?.terminated?.exitCode === 0 ? undefined : failureOf(container);
    if (failure)
      return { why: `has an init container ${container.name} that fails: ${failure}`, stuck: true };
  }
  if (server) {
    if (ranOutOfMemory(server)) return { why: outOfMemory(pod), stuck: true, crashed: true };
    const message = terminationMessage(server);
    if (message) return { why: `does not start: ${redactedMessage(message)}`, stuck: true, crashed: true };
    const why = waitingFor(server);
    if (why) return { why, stuck: true, ...(isBackingOff(server) && { crashed: true }) };
  }
  const unscheduled = whyUnscheduled(pod);
  if (unscheduled) return { why: unscheduled, stuck: true };
  if (status?.phase === 'Pending' && warning) return { why: `is Pending: ${warning}`, stuck: true };
  if (status?.phase !== 'Running') return { why: `is ${status?.phase ?? 'Pending'}`, stuck: false };
  return status.podIP ? undefined : { why: 'has no address yet', stuck: false };
}

/**
 * Describes a pod whose grace period ends at `deadline`. The advice for a lost node does not wait for the end
 * of a long grace period.
 */
function deletionTrouble(pod: Pod, deadline: number, now: Date): PodTrouble {
  const overdueMs = now.getTime() - deadline - STUCK_DELETION_MS;
  const extraSeconds = Math.max(0, (pod.metadata?.deletionGracePeriodSeconds ?? 0) - MIN_GRACE_SECONDS);
  if (overdueMs + 1_000 * extraSeconds < 0) return { why: 'is being deleted', stuck: false };
  const state = overdueMs < 0 ? 'may still be writing its buffer pool to disk' : 'does not end';
  return { why: `is being deleted and ${state}: ${outOfServiceAdvice(pod)}`, stuck: true };
}

/**
 * Redacts a server's termination message for use in the status. A message about refused settings stays whole,
 * because it quotes only the configuration.
 */
const redactedMessage = (message: string): string =>
  message.startsWith('mysqld does not take its settings: ') ? message : redactedEntry(message);

/** Returns the scheduler's reason if it has refused the pod. */
export function whyUnscheduled({ status }: Pod): string | undefined {
  const refusal = status?.conditions?.find((one) => one.type === 'PodScheduled' && one.status === 'False');
  return refusal && `cannot be scheduled: ${refusal.message ?? refusal.reason ?? 'no reason given'}`;
}

/**
 * Returns why a pod other than a member's fails or cannot be scheduled. Undefined if it runs or is merely
 * starting.
 */
export function whyNotReady(pod: Pod): string | undefined {
  const failure = pod.status?.containerStatuses?.map(failureOf).find(Boolean);
  return failure ? `fails: ${withPlainLogLines(failure).trim()}` : whyUnscheduled(pod);
}

/** Matches a whole line of src/runtime/minimal-json-logger.ts, and captures its message as a JSON string. */
const LOG_LINE =
  /^\{"level":"\w+","time":"[^"]+","msg":("(?:[^"\\\p{Cc}]|\\["\\bfnrt]|\\u[\da-f]{4})*")\}$/gmu;

/**
 * Replaces each JSON log line in a termination message with its text. The line's time would otherwise change
 * the status at every restart of a failing container.
 */
const withPlainLogLines = (message: string): string =>
  message.replace(LOG_LINE, (_line, text: string) => JSON.parse(text));

/**
 * Returns why a sidecar of a running server keeps the pod from being Ready, and so out of the read Service.
 * The agent's container is judged separately, in features/agent.
 */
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
  return reason && !STARTING_REASONS.has(reason) ? `${reason}${message ? `: ${message}` : ''}` : undefined;
}

/**
 * True if the pod's node has stopped responding. The node controller then sets the pod's Ready condition to
 * False but leaves ContainersReady as it was, so the operator needs no permission to read nodes.
 */
function isOnLostNode({ spec, status }: Pod): boolean {
  const statusOf = (wanted: string) => status?.conditions?.find(({ type }) => type === wanted)?.status;
  return (
    statusOf('Ready') === 'False' && statusOf('ContainersReady') === 'True' && !spec?.readinessGates?.length
  );
}

/**
 * Returns the advice to taint the pod's node as out of service. The taint detaches the volume at once, which
 * takes six minutes or more after `kubectl delete --force`.
 */
const outOfServiceAdvice = ({ spec }: Pod, node: string = spec?.nodeName ?? '<node>'): string =>
  `if ${node} is powered off, run kubectl taint node ${node} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`;

const isBackingOff = ({ state }: ContainerStatus): boolean => state?.waiting?.reason === 'CrashLoopBackOff';

/**
 * Returns how a container that is not running terminated. In CrashLoopBackOff the current state gives only
 * the delay, so the previous state is used.
 */
const endOf = (container: ContainerStatus) =>
  (isBackingOff(container) ? container.lastState : container.state)?.terminated;

/**
 * Returns the container's termination message, which run.sh writes when it cannot run mysqld (`give_up` in
 * env.sh).
 */
const terminationMessage = (container: ContainerStatus): string | undefined => endOf(container)?.message;

/**
 * True if the server was killed for lack of memory. If the kernel kills only mysqld and not the whole
 * container, run.sh writes `OOMKilled` as its termination message.
 */
const ranOutOfMemory = (container: ContainerStatus): boolean =>
  [endOf(container)?.reason, terminationMessage(container)].includes('OOMKilled');

export function outOfMemory({ spec }: Pod): string {
  const limit = memoryLimitOf(spec?.containers[0]);
  if (limit === undefined) return 'OOMKilled: its node has no memory left';
  const more = isEnoughMemory(limit) ? 'more' : `at least ${MIN_MEMORY}`;
  return `OOMKilled: limit ${limit}, give it ${more} in spec.resources.limits.memory`;
}

/**
 * True if the pod is Pending and its server does not run. The phase alone is not enough, since a pod also
 * stays Pending while its agent or a sidecar lacks its image.
 */
export const isServerPending = ({ status }: Pod): boolean =>
  status?.phase === 'Pending' && !status.containerStatuses?.find(isServer)?.state?.running;

/**
 * True if the server or an init container waits because of its image, as with ErrImagePull or
 * InvalidImageName. A correct image brings the member back with all its data.
 */
export const lacksImage = ({ status }: Pod): boolean =>
  [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses?.filter(isServer) ?? [])].some(
    ({ state }) => state?.waiting?.reason?.includes('Image'),
  );

/** The waiting reasons that containers have during a normal start. */
export const STARTING_REASONS: ReadonlySet<string> = new Set(['PodInitializing', 'ContainerCreating']);
