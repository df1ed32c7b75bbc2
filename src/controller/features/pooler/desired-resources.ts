/** The resources of a pooler's container, and the heap that fits into them. */
import type { ResourceRequirements } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../../api/mysql.ts';
import { quantity } from '../../../kubernetes/quantity.ts';
import { isEnough } from '../../desired/memory.ts';
import { quotaLimits } from '../../desired/quota-limits.ts';

const MIB = 2 ** 20;
/** Node needs half of it to start. A smaller limit was right for each of the two containers of an earlier release. */
const LEAST_MEMORY = '128Mi';

export function poolerResources(spec: MysqlSpec): ResourceRequirements {
  const given = spec.pooler?.resources as ResourceRequirements | undefined;
  if (!given)
    return {
      requests: { cpu: '100m', memory: '96Mi' },
      limits: { memory: '512Mi', ...quotaLimits(spec, '1') },
    };
  const { requests, limits } = given;
  if (limits?.memory === undefined || isEnough(limits.memory, LEAST_MEMORY)) return given;
  // so that the pod keeps its QoS class
  const reservesAll = requests?.memory !== undefined && isEnough(requests.memory, limits.memory);
  return {
    ...given,
    ...(reservesAll && { requests: { ...requests, memory: LEAST_MEMORY } }),
    limits: { ...limits, memory: LEAST_MEMORY },
  };
}

/** The heap gets half of the limit, because TLS and packets are outside of it. */
export function nodeFlagsWithin({ limits }: ResourceRequirements): readonly string[] {
  const limitBytes = quantity(limits?.memory ?? 0);
  return [
    // one size, or V8 shrinks and regrows the young generation by several MiB under a steady load
    '--min-semi-space-size=4',
    '--max-semi-space-size=4',
    // V8 collects relayed buffers when they reach a multiple of this. By default large rows leave tens of MiB of them
    '--scavenger-max-new-space-capacity-mb=1',
    '--no-concurrent-array-buffer-sweeping',
    ...(limitBytes ? [`--max-old-space-size=${Math.floor(limitBytes / 2 / MIB)}`] : []),
    '--v8-pool-size=1',
  ];
}
