import type { ContainerStatus, Pod } from 'kubernetes-types/core/v1.d.ts';

/** What is known of a pod's containers, in the order in which they run. */
export const containersOf = ({ status }: Pod): readonly ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

/**
 * When a pod that runs to an end has ended, in milliseconds since 1970; 0 while it runs. An evicted pod may have no containers that tell, but its
 * conditions have times.
 */
export function endOf(pod: Pod): number {
  const { status } = pod;
  if (status?.phase !== 'Succeeded' && status?.phase !== 'Failed') return 0;
  const ends = containersOf(pod).flatMap(({ state }) => state?.terminated?.finishedAt ?? []);
  const changes = (status.conditions ?? []).flatMap(({ lastTransitionTime }) => lastTransitionTime ?? []);
  return Math.max(1, ...(ends.length > 0 ? ends : changes).map((time) => Date.parse(time) || 0));
}

/** When a deleted pod that has not ended should have, in milliseconds since 1970. On a lost node it never does. */
export function dueToEnd(pod: Pod): number | undefined {
  const time = pod.metadata?.deletionTimestamp;
  return time && endOf(pod) === 0 ? Date.parse(time) : undefined;
}
