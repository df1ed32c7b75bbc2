/**
 * Manages the sidecars of a long-running pod, which are all containers after the first. A sidecar can crash
 * or get a new image while the first container keeps running.
 */
import { at, type Json, type JsonObject, textAt } from '../api/json-helpers.ts';
import { objectsAt, timestamp, uidOf } from '../api/object-accessors.ts';
import type { RunningContainers } from './container-runtime-interface.ts';
import { imagePullFailure, isCrashingImage } from './image-failures.ts';

export const CREATING = { reason: 'ContainerCreating' };
export const CRASHING = { reason: 'CrashLoopBackOff', message: 'back-off 5m0s restarting failed container' };

export const failedWith = (message: string): JsonObject => ({
  lastState: { terminated: { exitCode: 1, reason: 'Error', message } },
});

/**
 * Has the runtime run each sidecar from the image in the pod's current spec, and returns their container
 * statuses.
 */
export const syncSidecars = (
  pod: JsonObject,
  running: RunningContainers | undefined,
  now: Date,
): JsonObject[] =>
  objectsAt(pod, 'spec', 'containers')
    .slice(1)
    .map((container) => syncSidecar(pod, container, running, timestamp(now)));

function syncSidecar(
  pod: JsonObject,
  container: JsonObject,
  running: RunningContainers | undefined,
  now: string,
): JsonObject {
  const name = textAt(container, 'name') ?? '';
  const image = textAt(container, 'image') ?? '';
  const before = objectsAt(pod, 'status', 'containerStatuses').find((one) => one.name === name);
  const previousId = textAt(before, 'containerID');
  const previousStart = textAt(before, 'state', 'running', 'startedAt');
  // A kubelet stops the old container before it pulls the new image, so a failed pull leaves the sidecar
  // stopped.
  const trouble = imagePullFailure(image);
  const isCrashing = !trouble && isCrashingImage(image);
  const state = running?.runSidecar?.(name, trouble || isCrashing ? undefined : image);
  const isRunning = !trouble && !isCrashing && (state?.isRunning ?? true);
  const failure = isCrashing ? 'it crashes' : !trouble && !isRunning && state?.failure;

  const isStarted = isRunning || Boolean(failure);
  const isSame =
    before?.image === image &&
    (isRunning ? previousStart : at(before, 'state', 'waiting', 'reason') === CRASHING.reason);
  const restartsBefore = Number(before?.restartCount ?? 0);
  const restartCount = Math.max(
    state?.restarts ?? 0,
    restartsBefore + Number(isStarted && !isSame && previousId !== undefined),
  );
  const containerID = isStarted ? `containerd://${uidOf(pod)}-${name}-${restartCount}` : previousId;
  const isNew = containerID !== previousId;

  const end = (id: string | undefined, startedAt: string, message?: string | false): JsonObject => ({
    terminated: {
      ...(message ? { exitCode: 1, reason: 'Error', message } : { exitCode: 0, reason: 'Completed' }),
      containerID: id ?? '',
      startedAt,
      finishedAt: now,
    },
  });
  const lastEnd = (): Json | undefined => {
    if (failure && isNew) return end(containerID, now, failure);
    const hasEnded = previousStart !== undefined && (isNew || !isRunning);
    return hasEnded
      ? end(previousId, previousStart, before?.image === image && state?.failure)
      : before?.lastState;
  };
  const lastState = lastEnd();
  return {
    name,
    image,
    imageID: '',
    ...(containerID && { containerID }),
    restartCount,
    ready: isRunning,
    started: isRunning,
    ...(lastState && { lastState }),
    state: isRunning
      ? { running: { startedAt: (!isNew && previousStart) || now } }
      : { waiting: trouble ?? (failure ? CRASHING : CREATING) },
  };
}
