/** Builds a pod's status from its scheduling state and the states of its containers. */
import { at, type Json, type JsonObject, textAt } from '../api/json-helpers.ts';
import { conditionOf, objectsAt, timestamp } from '../api/object-accessors.ts';
import type { ContainerExit } from './container-runtime-interface.ts';
import { imagePullFailure } from './image-failures.ts';
import { jobPodStatusOf } from './job-pod-status.ts';
import { CRASHING, CREATING, failedWith } from './sync-sidecars.ts';

export type PodStartState =
  | { readonly is: 'unschedulable'; readonly why: string }
  /** The pod is scheduled, but its volumes are not mounted yet. */
  | { readonly is: 'creating' }
  | {
      readonly is: 'placed';
      readonly address: string;
      readonly ready: boolean;
      /** The reason why a container cannot be created, such as a missing Secret. */
      readonly trouble?: string | undefined;
      /** The termination message of the pod's first container, if that container is in a crash loop. */
      readonly failure?: string | undefined;
      /** The exits of the containers that have finished. It is only set for a pod that runs to completion. */
      readonly ended?: readonly ContainerExit[] | undefined;
      /**
       * The statuses of all containers but the first. If undefined, they have the same state as the first.
       */
      readonly sidecars?: readonly JsonObject[] | undefined;
    };

/** True if the pod uses the default scheduler. The fake kubelet does not start other pods. */
export const usesDefaultScheduler = (pod: JsonObject): boolean => {
  const scheduler = textAt(pod, 'spec', 'schedulerName');
  return scheduler === undefined || scheduler === 'default-scheduler';
};

export const phaseOf = (pod: JsonObject): string | undefined => textAt(pod, 'status', 'phase');
export const hasEnded = (pod: JsonObject): boolean => ['Succeeded', 'Failed'].includes(phaseOf(pod) ?? '');

const troubleOf = (container: JsonObject) => imagePullFailure(textAt(container, 'image') ?? '');

export const runsToCompletion = (pod: JsonObject): boolean =>
  ['Never', 'OnFailure'].includes(textAt(pod, 'spec', 'restartPolicy') ?? '');

/**
 * True if a missing image keeps the whole pod from starting. A long-running pod still starts if only a
 * sidecar's image is missing.
 */
export function lacksImage(pod: JsonObject): boolean {
  const needed = objectsAt(pod, 'spec', 'containers').slice(0, runsToCompletion(pod) ? undefined : 1);
  return [...objectsAt(pod, 'spec', 'initContainers'), ...needed].some(
    (container) => troubleOf(container) !== undefined,
  );
}

export function podStatus(pod: JsonObject, place: PodStartState, now: Date): JsonObject {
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
    const { phase, isInitialized, ...statuses } = jobPodStatusOf(pod, ended, Date.parse(startTime));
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
