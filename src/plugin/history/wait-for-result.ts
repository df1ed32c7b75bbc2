/**
 * Waits for the pod of the search Job to start and to finish. Its log is read once it has finished, because
 * `kubectl logs --follow` can end early without an error.
 */
import type { ContainerState, Event, Pod } from 'kubernetes-types/core/v1.d.ts';
import type { History } from '../../api/history.ts';
import type { Live } from '../../api/kubernetes-object.ts';
import { CommandError, type Kubectl } from '../client/kubectl.ts';
import { waitFor } from '../client/poll-until-done.ts';
import { withProgress } from '../client/progress.ts';
import { CONTAINER, DEADLINE_SECONDS } from './build-job.ts';
import { progressIn, resultIn } from './parse-job-log.ts';
import { printable } from './printable.ts';

interface CreatedJob {
  readonly name: string;
  readonly uid: string;
}

/** How long the pod may take to start. This leaves an autoscaler time to add a node. */
const START_SECONDS = 300;
const LOG_TIMEOUT_MS = 60_000;
/** Matches the reasons of a waiting container that the user has to act on. */
const CANNOT_START = /^(ImagePullBackOff|ErrImageNeverPull|InvalidImageName|CreateContainerConfigError)$/;

const stateOf = (pod: Pod | undefined): ContainerState =>
  pod?.status?.containerStatuses?.find(({ name }) => name === CONTAINER)?.state ?? {};

const podsOf = (kubectl: Kubectl, { name }: CreatedJob): Promise<readonly Live<Pod>[]> =>
  kubectl.list('pods', `--selector=job-name=${name}`);

export async function waitForResult(
  kubectl: Kubectl,
  job: CreatedJob,
  signal: AbortSignal,
): Promise<History> {
  const { metadata } = await waitForStart(kubectl, job, signal);
  const logs = ['logs', metadata.name, `--container=${CONTAINER}`];
  let progress = 'Searching the binary log';
  const read = async (): Promise<readonly Pod[]> => {
    const pods = await podsOf(kubectl, job);
    if (stateOf(pods[0]).running)
      progress = progressIn(await kubectl.text([...logs, '--tail=1'])) ?? progress;
    return pods;
  };
  const exit = await withProgress(
    () => printable(progress),
    () => waitFor({ read, isDone: ([pod]) => exitOf(pod), seconds: DEADLINE_SECONDS, signal }),
  );
  return resultIn(await kubectl.text(logs, { deadline: LOG_TIMEOUT_MS }), exit);
}

/** Returns how the container has ended, if it has. Throws CommandError if the pod was evicted or deleted. */
function exitOf(pod: Pod | undefined): ContainerState['terminated'] {
  if (!pod || pod.metadata?.deletionTimestamp)
    throw new CommandError(
      `the pod of the search was deleted, or has reached its deadline of ${DEADLINE_SECONDS / 60} minutes. Try again, or search a shorter period`,
    );
  const { phase, reason, message } = pod.status ?? {};
  if (phase === 'Failed' && (reason || !stateOf(pod).terminated))
    throw new CommandError(
      `the pod of the search has failed: ${message ?? reason ?? 'its container never ran'}`,
    );
  return stateOf(pod).terminated;
}

function waitForStart(kubectl: Kubectl, job: CreatedJob, signal: AbortSignal): Promise<Live<Pod>> {
  const hasStarted = (pod: Pod | undefined): boolean => (pod?.status?.phase ?? 'Pending') !== 'Pending';
  return waitFor({
    signal,
    seconds: START_SECONDS,
    read: async () => {
      const [pod] = await podsOf(kubectl, job);
      return {
        pod,
        warning: hasStarted(pod) ? '' : await lastWarning(kubectl, pod?.metadata.uid ?? job.uid),
      };
    },
    isDone: ({ pod, warning }) => {
      // A quota or an admission policy rejects the pod, which only an Event of the Job tells.
      if (!pod && /forbidden|denied/.test(warning))
        throw new CommandError(`the pod of the search cannot be created: ${warning}`);
      const { reason = '', message = '' } = stateOf(pod).waiting ?? {};
      if (CANNOT_START.test(reason))
        throw new CommandError(`the pod of the search cannot start (${reason}): ${message}`);
      return hasStarted(pod) ? pod : undefined;
    },
    progress: ({ pod, warning }) => {
      const why =
        pod?.status?.conditions?.find(({ reason }) => reason === 'Unschedulable')?.message ?? warning;
      return `Waiting for the pod of the search to start${why ? `: ${why}` : '.'}`;
    },
  });
}

/** Returns an object's last warning. It is empty if Events cannot be read, since a search needs none. */
async function lastWarning(kubectl: Kubectl, uid: string): Promise<string> {
  const events = await kubectl
    .list<Event>('events', `--field-selector=involvedObject.uid=${uid}`)
    .catch(() => []);
  return events.findLast(({ type }) => type === 'Warning')?.message ?? '';
}
