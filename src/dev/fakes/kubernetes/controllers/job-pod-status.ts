/**
 * Builds the status of a pod that runs to completion, such as a Job's. Init containers run in sequence, and
 * then all other containers at once. A failed container fails the pod and is not restarted (restartPolicy
 * Never).
 */
import { type JsonObject, textAt } from '../api/json-helpers.ts';
import { objectsAt, timestamp } from '../api/object-accessors.ts';
import type { ContainerExit } from './container-runtime-interface.ts';

export type Phase = 'Pending' | 'Running' | 'Succeeded' | 'Failed';

/**
 * Returns a pod's phase and container statuses. `ended` lists the exits so far in container order, and
 * `started` is the pod's start time in milliseconds since the epoch.
 */
export function jobPodStatusOf(pod: JsonObject, ended: readonly ContainerExit[], started: number) {
  const inits = objectsAt(pod, 'spec', 'initContainers');
  const containers = objectsAt(pod, 'spec', 'containers');
  const hasFailed = ended.some(({ exitCode }) => exitCode !== 0);
  const isInitialized =
    ended.length >= inits.length && !ended.slice(0, inits.length).some((one) => one.exitCode);
  const isOver = ended.length >= inits.length + containers.length || (hasFailed && !isInitialized);
  const phase: Phase = isOver ? (hasFailed ? 'Failed' : 'Succeeded') : isInitialized ? 'Running' : 'Pending';

  const statusOf = (container: JsonObject, index: number): JsonObject => {
    const end = ended[index];
    const begun = ended[Math.min(index, inits.length) - 1]?.at ?? started;
    const isRunning = !end && !isOver && (index === ended.length || (isInitialized && index >= inits.length));
    return {
      name: textAt(container, 'name') ?? '',
      image: textAt(container, 'image') ?? '',
      imageID: '',
      restartCount: 0,
      ready: index < inits.length ? end?.exitCode === 0 : isRunning,
      started: isRunning,
      state: end
        ? { terminated: terminated(end, begun) }
        : isRunning
          ? { running: { startedAt: timestamp(new Date(begun)) } }
          : { waiting: { reason: 'PodInitializing' } },
    };
  };
  return {
    phase,
    isInitialized,
    initContainerStatuses: inits.map(statusOf),
    containerStatuses: containers.map((container, index) => statusOf(container, inits.length + index)),
  };
}

const terminated = ({ exitCode, message, at }: ContainerExit, begun: number): JsonObject => ({
  exitCode,
  reason: exitCode === 0 ? 'Completed' : 'Error',
  ...(message ? { message } : {}),
  startedAt: timestamp(new Date(begun)),
  finishedAt: timestamp(new Date(at)),
});
