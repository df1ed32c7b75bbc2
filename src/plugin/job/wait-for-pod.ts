/** Finds the pods of a Job of the plugin, and waits until one has started or cannot. */
import type { ContainerState, Event, Pod } from 'kubernetes-types/core/v1.d.ts';
import { controllerOf, type Live } from '../../api/kubernetes-object.ts';
import { containerStatusesOf } from '../../api/pod-termination-times.ts';
import { CommandError, type Kubectl } from '../client/kubectl.ts';
import { waitFor } from '../client/poll-until-done.ts';

export interface CreatedJob {
  readonly name: string;
  readonly uid: string;
  /** Names the Job's work in messages, such as "the search". */
  readonly work: string;
}

/** How long the pod may take to start. This leaves an autoscaler time to add a node. */
const START_SECONDS = 300;
/** Matches the reasons of a waiting container that the user has to act on. */
const CANNOT_START = /^(ImagePullBackOff|ErrImageNeverPull|InvalidImageName|CreateContainerConfigError)$/;
const JOB_HAS_FAILED = /^(BackoffLimitExceeded|DeadlineExceeded)$/;

export const stateOf = (pod: Pod | undefined, container: string): ContainerState =>
  pod?.status?.containerStatuses?.find(({ name }) => name === container)?.state ?? {};

export const hasStarted = (pod: Pod | undefined): boolean => (pod?.status?.phase ?? 'Pending') !== 'Pending';

/** Returns the pods of all Jobs that have had this name. Those of a deleted Job take a while to go. */
export const podsOf = (kubectl: Kubectl, name: string): Promise<readonly Live<Pod>[]> =>
  kubectl.list('pods', `--selector=job-name=${name}`);

/** Returns why a pod has failed if that is not the exit of its container, as after an eviction. */
export function podFailureOf(pod: Pod, container: string): string | undefined {
  const { phase, reason, message } = pod.status ?? {};
  const hasFailed = phase === 'Failed' && (reason || !stateOf(pod, container).terminated);
  return hasFailed ? (message ?? reason ?? 'its container never ran') : undefined;
}

/** `choose` picks the pod to wait for among the Job's own. An error that it throws ends the wait. */
export function waitForStart(
  kubectl: Kubectl,
  job: CreatedJob,
  signal: AbortSignal,
  choose: (pods: readonly Live<Pod>[]) => Promise<Live<Pod> | undefined> = async ([pod]) => pod,
): Promise<Live<Pod>> {
  const subject = `the pod of ${job.work}`;
  return waitFor({
    signal,
    seconds: START_SECONDS,
    read: async () => {
      const pods = await podsOf(kubectl, job.name);
      const pod = await choose(pods.filter((one) => controllerOf(one)?.uid === job.uid));
      return {
        pod,
        warning: hasStarted(pod) ? {} : await lastWarning(kubectl, pod?.metadata.uid ?? job.uid),
      };
    },
    isDone: ({ pod, warning: { reason = '', message = '' } }) => {
      if (pod) return hasStarted(pod) ? pod : assertCanStart(pod, subject);
      // A quota or an admission policy rejects the pod, which only an Event of the Job tells.
      if (/forbidden|denied/.test(message))
        throw new CommandError(`${subject} cannot be created: ${message}`);
      if (JOB_HAS_FAILED.test(reason))
        throw new CommandError(`${subject} was deleted, and is not replaced: ${message}`);
      return undefined;
    },
    progress: ({ pod, warning }) => {
      const why =
        pod?.status?.conditions?.find(({ reason }) => reason === 'Unschedulable')?.message ?? warning.message;
      return `Waiting for ${subject} to start${why ? `: ${why}` : '.'}`;
    },
  });
}

function assertCanStart(pod: Pod, subject: string): undefined {
  for (const { state } of containerStatusesOf(pod)) {
    const { reason = '', message = '' } = state?.waiting ?? {};
    if (CANNOT_START.test(reason)) throw new CommandError(`${subject} cannot start (${reason}): ${message}`);
  }
}

/** Returns an object's last warning. It is empty if Events cannot be read, since the Job needs none. */
async function lastWarning(kubectl: Kubectl, uid: string): Promise<Pick<Event, 'reason' | 'message'>> {
  const events = await kubectl
    .list<Event>('events', `--field-selector=involvedObject.uid=${uid}`)
    .catch(() => []);
  return events.findLast(({ type }) => type === 'Warning') ?? {};
}
