/** Makes the status of a pod from its place and the readiness of its containers. */
import { at, type Json, type JsonObject, textAt } from '../api/json.ts';
import { conditionOf, objectsAt, timestamp } from '../api/objects.ts';
import { imageTrouble } from './images.ts';
import { progressOf } from './progress.ts';
import type { Ended } from './runtime.ts';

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
      /** Its containers end each time they are started, with these words. */
      readonly failure?: string | undefined;
      /** Its containers do their work and end: those that have ended. */
      readonly ended?: readonly Ended[] | undefined;
    };

/** The kubelet leaves pods of another scheduler alone. */
export const isOurs = (pod: JsonObject): boolean => {
  const scheduler = textAt(pod, 'spec', 'schedulerName');
  return scheduler === undefined || scheduler === 'default-scheduler';
};

export const phaseOf = (pod: JsonObject): string | undefined => textAt(pod, 'status', 'phase');
export const hasEnded = (pod: JsonObject): boolean => ['Succeeded', 'Failed'].includes(phaseOf(pod) ?? '');

const troubleOf = (container: JsonObject) => imageTrouble(textAt(container, 'image') ?? '');

export const lacksImage = (pod: JsonObject): boolean =>
  [...objectsAt(pod, 'spec', 'initContainers'), ...objectsAt(pod, 'spec', 'containers')].some(
    (container) => troubleOf(container) !== undefined,
  );

const CREATING = { reason: 'ContainerCreating' };
const CRASHING = { reason: 'CrashLoopBackOff', message: 'back-off 5m0s restarting failed container' };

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
  const { address, ready = false, trouble, failure, ended } = place.is === 'placed' ? place : {};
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
  return {
    phase: running ? 'Running' : 'Pending',
    ...placed,
    conditions: conditions(true, ready),
    containerStatuses: objectsAt(pod, 'spec', 'containers').map((container) => ({
      name: at(container, 'name') ?? '',
      image: at(container, 'image') ?? '',
      imageID: '',
      restartCount: failure ? 5 : 0,
      ready,
      started: running && !failure,
      ...(failure ? { lastState: { terminated: { exitCode: 1, reason: 'Error', message: failure } } } : {}),
      state:
        running && !failure
          ? { running: { startedAt: startTime } }
          : { waiting: failure ? CRASHING : ((address ? troubleOf(container) : undefined) ?? creating) },
    })),
  };
}
