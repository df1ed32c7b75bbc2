/** Computes the resources of the pooler's container, and the Node.js heap limits that fit them. */
import type { ResourceRequirements } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../../api/mysql.ts';
import { quantity } from '../../../kubernetes/quantity.ts';
import { BUFFER_COLLECTION_FLAGS } from '../../../util/collect-buffers.ts';
import { quotaLimits } from '../../desired/limits-for-resource-quota.ts';
import { isEnoughMemory } from '../../desired/minimum-memory.ts';

const MIB = 2 ** 20;
/**
 * The minimum memory limit of the pooler. Node.js needs half of it to start.
 *
 * Legacy (data of ab5f151): Specs for that release may have a pooler memory limit below 128Mi, which suited
 * each of its two containers, so such a limit is raised.
 */
const MIN_MEMORY = '128Mi';

export function poolerResources(spec: MysqlSpec): ResourceRequirements {
  const given = spec.pooler?.resources as ResourceRequirements | undefined;
  if (!given)
    return {
      requests: { cpu: '100m', memory: '96Mi' },
      limits: { memory: '512Mi', ...quotaLimits(spec, '1') },
    };
  const { requests, limits } = given;
  if (limits?.memory === undefined || isEnoughMemory(limits.memory, MIN_MEMORY)) return given;
  // A request that equals the limit is raised with it, so that the pod keeps its QoS class.
  const reservesAll = requests?.memory !== undefined && isEnoughMemory(requests.memory, limits.memory);
  return {
    ...given,
    ...(reservesAll && { requests: { ...requests, memory: MIN_MEMORY } }),
    limits: { ...limits, memory: MIN_MEMORY },
  };
}

/**
 * Returns the Node.js flags for the container's memory limit. The heap gets half of the limit, because TLS
 * state and packet buffers live outside the heap.
 */
export function nodeFlagsWithin({ limits }: ResourceRequirements): readonly string[] {
  const limitBytes = quantity(limits?.memory ?? 0);
  return [
    // Fix the size of the young generation, or V8 shrinks and regrows it by several MiB under a steady load.
    '--min-semi-space-size=4',
    '--max-semi-space-size=4',
    ...BUFFER_COLLECTION_FLAGS,
    ...(limitBytes ? [`--max-old-space-size=${Math.floor(limitBytes / 2 / MIB)}`] : []),
    '--v8-pool-size=1',
  ];
}
