/** Reads from a pod's status when the pod terminated, or when it should have. */

import type { ContainerStatus, Pod } from 'kubernetes-types/core/v1.d.ts';

/** Returns the statuses of a pod's init containers, followed by those of its regular containers. */
export const containerStatusesOf = ({ status }: Pod): readonly ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

/**
 * Returns when a pod succeeded or failed, in milliseconds since the epoch, or 0 if it has not finished. An
 * evicted pod may have no terminated containers, so the times of its conditions are the fallback.
 */
export function finishedAtMs(pod: Pod): number {
  const { status } = pod;
  if (status?.phase !== 'Succeeded' && status?.phase !== 'Failed') return 0;
  const ends = containerStatusesOf(pod).flatMap(({ state }) => state?.terminated?.finishedAt ?? []);
  const changes = (status.conditions ?? []).flatMap(({ lastTransitionTime }) => lastTransitionTime ?? []);
  return Math.max(1, ...(ends.length > 0 ? ends : changes).map((time) => Date.parse(time) || 0));
}

/**
 * Returns the end of a terminating pod's grace period, in milliseconds since the epoch. Returns undefined if
 * the pod is not being deleted or has finished. A pod on a lost node never finishes.
 */
export function terminationDeadlineMs(pod: Pod): number | undefined {
  const time = pod.metadata?.deletionTimestamp;
  return time && finishedAtMs(pod) === 0 ? Date.parse(time) : undefined;
}
