/** The containers beside the first one of a pod that serves. Each has a life of its own: it fails, and gets another image, while the first runs on. */
import { at, type JsonObject, textAt } from '../api/json.ts';
import { objectsAt, timestamp } from '../api/objects.ts';
import { imageTrouble } from './images.ts';
import type { Running } from './runtime.ts';

export const CREATING = { reason: 'ContainerCreating' };
export const CRASHING = { reason: 'CrashLoopBackOff', message: 'back-off 5m0s restarting failed container' };

export const failedWith = (message: string): JsonObject => ({
  lastState: { terminated: { exitCode: 1, reason: 'Error', message } },
});
const REPLACED = { lastState: { terminated: { exitCode: 0, reason: 'Completed' } } };

/** Lets the runtime run each of them from the image that the pod names now. Returns their statuses. */
export function syncSidecars(pod: JsonObject, running: Running | undefined, now: Date): JsonObject[] {
  return objectsAt(pod, 'spec', 'containers')
    .slice(1)
    .map((container) => {
      const [name = '', image = ''] = [textAt(container, 'name'), textAt(container, 'image')];
      const before = objectsAt(pod, 'status', 'containerStatuses').find((one) => one.name === name);
      // a kubelet ends the old container before it pulls the new image
      const trouble = imageTrouble(image);
      const state = running?.runSidecar?.(name, trouble ? undefined : image);
      const isRunning = !trouble && (state?.isRunning ?? true);
      const hasRun = Boolean(at(before, 'state', 'running') ?? at(before, 'lastState'));
      const startedAt = before?.image === image ? textAt(before, 'state', 'running', 'startedAt') : undefined;
      const restartsBefore = Number(before?.restartCount ?? 0);
      const restartCount = state?.restarts ?? restartsBefore + Number(isRunning && hasRun && !startedAt);
      const since = (restartCount === restartsBefore && startedAt) || timestamp(now);
      return {
        name,
        image,
        imageID: '',
        restartCount,
        ready: isRunning,
        started: isRunning,
        ...(hasRun && (!isRunning || restartCount > 0) && REPLACED),
        ...(state?.failure && failedWith(state.failure)),
        state: isRunning
          ? { running: { startedAt: since } }
          : { waiting: trouble ?? (state?.failure ? CRASHING : CREATING) },
      };
    });
}
