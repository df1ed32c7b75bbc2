/**
 * Determines how long a member's pod may take to end. mysqld writes the changed pages of its buffer pool to
 * disk, and run.sh kills it as soon as that makes no progress.
 */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { agentContainerOf } from '../../api/find-agent-container.ts';
import { SERVER_CONTAINER } from '../../api/object-names-labels-and-ports.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import { memoryLimitOf } from './split-member-resources.ts';

/** The least grace period. stop.sh needs up to 45 s of it to hand over the primary role. */
export const MIN_GRACE_SECONDS = 120;
/**
 * A volume of 3,000 IOPS writes 47 MiB of pages a second, and the pool takes up to two thirds of the memory.
 */
const MEMORY_BYTES_PER_SECOND = 32 * 2 ** 20;
/** The grace period in a rolling update, which is in no hurry. */
const ROLLOUT_GRACE_SECONDS = 3_600;

/**
 * Returns the pod's own grace period, which drains and scaling use. It grows only with the memory limit,
 * because Kubernetes may delay the deletion of a namespace by half of it.
 */
export const gracePeriodFor = (memoryLimit: string | number | undefined): number =>
  Math.max(MIN_GRACE_SECONDS, Math.ceil((quantity(memoryLimit ?? '') ?? 0) / MEMORY_BYTES_PER_SECOND));

/**
 * Returns the grace period with which a rolling update deletes the pod. A pod with a foreign container gets
 * no extra time, because one that ignores SIGTERM would use it all. Neither does a Pending pod, in which a
 * foreign init container may still run.
 */
export function rolloutGracePeriodOf({ spec, status }: Pod): number {
  const own = [SERVER_CONTAINER, 'exporter', agentContainerOf(spec)?.name];
  const sidecars = spec?.initContainers?.filter(({ restartPolicy }) => restartPolicy === 'Always') ?? [];
  const isOnlyOurs = [...(spec?.containers ?? []), ...sidecars].every(({ name }) => own.includes(name));
  return Math.max(
    spec?.terminationGracePeriodSeconds ?? 0,
    gracePeriodFor(memoryLimitOf(spec?.containers[0])),
    isOnlyOurs && agentContainerOf(spec) && status?.phase !== 'Pending' ? ROLLOUT_GRACE_SECONDS : 0,
  );
}
