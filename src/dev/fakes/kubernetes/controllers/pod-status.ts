/** Makes the status of a pod from its place and the readiness of its containers. */
import { at, type Json, type JsonObject, textAt } from '../api/json.ts';
import { conditionOf, objectsAt, timestamp } from '../api/objects.ts';
import { imageTrouble } from './images.ts';
import { progressOf } from './progress.ts';
import type { Ended } from './runtime.ts';
import { CRASHING, CREATING, failedWith } from './sidecars.ts';

export type PodPlace =
  | { readonly is: 'unschedulable'; readonly why: string }
  /** On its node; its volumes are not mounted yet. */
  | { readonly is: 'creating' }
  | {
      readonly is: 'placed';
      readonly address: string;
      readonly ready: boolean;
      /** A container cannot be made, for example because it lacks a Secret. */
      readonly trouble?: string | undefined;
      /** Its first container ends each time it is started, with these words. */
      readonly failure?: string | undefined;
      /** Its containers do their work and end: those that have ended. */
      readonly ended?: readonly Ended[] | undefined;
      /** The statuses of all containers but the first. Undefined: they are as the first. */
      readonly sidecars?: readonly JsonObject[] | undefined;
    };

/** The kubelet leaves pods of another scheduler alone. */
export const isOurs = (pod: JsonObject): boolean => {
  const scheduler = textAt(pod, 'spec', 'schedulerName');
  return scheduler === undefined || scheduler === 'default-scheduler';
};

export const phaseOf = (pod: JsonObject): string | undefined => textAt(pod, 'status', 'phase');
export const hasEnded = (pod: JsonObject): boolean => ['Succeeded', 'Failed'].includes(phaseOf(pod) ?? '');

const troubleOf = (container: JsonObject) => imageTrouble(textAt(container, 'image') ?? '');

export const isToEnd = (pod: JsonObject): boolean =>
  ['Never', 'OnFailure'].includes(textAt(pod, 'spec', 'restartPolicy') ?? '');

/** Then nothing of it runs. A pod that serves does without the image of a sidecar. */
export function lacksImage(pod: JsonObject): boolean {
  const needed = objectsAt(pod, 'spec', 'containers').slice(0, isToEnd(pod) ? undefined : 1);
  return [...objectsAt(pod, 'spec', 'initContainers'), ...needed].some(
    (container) => troubleOf(container) !== undefined,
  );
}

export function podStatus(pod: JsonObject, place: PodPlace, now: Date): JsonObject {
  const condition = (type: string, holds: boolean, more: JsonObject = {}): Json => {
    const status = holds ? 'True' : 'False';
    const before = conditionOf(pod, type);
    const since = before?.status === status ? before.lastTransitionTime : undefined;
    return { type, status, lastTransitionTime: since ?? timestamp(now), ...more };
  };
  if (place.is === 'unschedulable') {
    const message = `0/1 nodes are available: 1 ${place.why}.`;
    return {
      phase: 'Pending',
      conditions: [condition('PodScheduled', false, { reason: 'Unschedulable', message })],
    };
  }
  const { address, ready = false, trouble, failure, ended, sidecars } = place.is === 'placed' ? place : {};
  const creating = trouble ? { reason: 'CreateContainerConfigError', message: trouble } : CREATING;
  const startTime = textAt(pod, 'status', 'startTime') ?? timestamp(now);
  const running = address !== undefined && !lacksImage(pod) && !trouble;
  const placed = { ...(address ? { podIP: address, podIPs: [{ ip: address }] } : {}), startTime };
  const conditions = (initialized: boolean, isReady: boolean) => [
    condition('PodScheduled', true),
    condition('Initialized', initialized),
    condition('ContainersReady', isReady),
    condition('Ready', isReady),
  ];
  if (ended && running) {
    const { phase, isInitialized, ...statuses } = progressOf(pod, ended, Date.parse(startTime));
    return { phase, ...placed, conditions: conditions(isInitialized, phase === 'Running'), ...statuses };
  }
  const statuses = objectsAt(pod, 'spec', 'containers').map((container) => ({
    name: at(container, 'name') ?? '',
    image: at(container, 'image') ?? '',
    imageID: '',
    restartCount: failure ? 5 : 0,
    ready,
    started: running && !failure,
    ...(failure ? failedWith(failure) : {}),
    state:
      running && !failure
        ? { running: { startedAt: startTime } }
        : { waiting: failure ? CRASHING : ((address ? troubleOf(container) : undefined) ?? creating) },
  }));
  const haveAllRun = sidecars?.every((one) => one.started || one.lastState) ?? true;
  return {
    phase: running && haveAllRun ? 'Running' : 'Pending',
    ...placed,
    conditions: conditions(true, ready && (sidecars?.every((one) => one.ready) ?? true)),
    containerStatuses: sidecars ? [...statuses.slice(0, 1), ...sidecars] : statuses,
  };
}
