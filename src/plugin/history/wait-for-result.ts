/**
 * Waits for the pod of the search Job to start and to finish. Its log is read once it has finished, because
 * `kubectl logs --follow` can end early without an error.
 */
import type { ContainerState, Pod } from 'kubernetes-types/core/v1.d.ts';
import type { History } from '../../api/history.ts';
import { CommandError, type Kubectl } from '../client/kubectl.ts';
import { waitFor } from '../client/poll-until-done.ts';
import { printable } from '../client/printable.ts';
import { withProgress } from '../client/progress.ts';
import { type CreatedJob, podFailureOf, podsOf, stateOf, waitForStart } from '../job/wait-for-pod.ts';
import { CONTAINER, DEADLINE_SECONDS } from './build-job.ts';
import { progressIn, resultIn } from './parse-job-log.ts';

const LOG_TIMEOUT_MS = 60_000;

export async function waitForResult(
  kubectl: Kubectl,
  job: CreatedJob,
  signal: AbortSignal,
): Promise<History> {
  const { metadata } = await waitForStart(kubectl, job, signal);
  const logs = ['logs', metadata.name, `--container=${CONTAINER}`];
  let progress = 'Searching the binary log';
  const read = async (): Promise<readonly Pod[]> => {
    const pods = await podsOf(kubectl, job.name);
    if (stateOf(pods[0], CONTAINER).running)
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
  const failure = podFailureOf(pod, CONTAINER);
  if (failure) throw new CommandError(`the pod of the search has failed: ${failure}`);
  return stateOf(pod, CONTAINER).terminated;
}
