/** What the containers of a Job request. A quota refuses a pod that leaves out a request or limit which it counts, so they name what the members name. */
import type { ResourceRequirements } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import type { JobKind, Step } from './job-step.ts';

/** Where CPU is short, it is shared by the requests, and the databases go first. */
const LITTLE_CPU = '100m';
const DISK = 'ephemeral-storage';

export function jobResources(
  spec: MysqlSpec,
  kind: JobKind,
  of: Step['of'],
): ResourceRequirements | undefined {
  const given = spec.jobPodTemplate?.resources;
  if (given) return given as ResourceRequirements;
  // Kubernetes gives pods that ask for something far more CPU than pods that do not, and a backup would starve the database that it copies
  if (!spec.resources) return undefined;
  // no member runs yet, and the node that gets the volume must have room for one
  if (kind === 'restore') return spec.resources as ResourceRequirements;
  const { requests = {}, limits = {} } = spec.resources;
  const cpu = requests.cpu ?? limits.cpu;
  const isLittle = (quantity(cpu ?? 0) ?? 0) < (quantity(LITTLE_CPU) ?? 0);
  // A private server takes 250 MiB, and 17 kB for each table that it opens in a fresh copy. A member that joins by a clone needs as much, so what
  // limits the members is enough here, too.
  const [memory, mostMemory] = of === 'operator' ? ['128Mi', '384Mi'] : ['384Mi', limits.memory];
  const most = present({ cpu: limits.cpu, memory: mostMemory, [DISK]: limits[DISK] });
  return {
    requests: present({ cpu: isLittle ? cpu : LITTLE_CPU, memory, [DISK]: requests[DISK] }),
    ...(Object.keys(most).length > 0 ? { limits: most } : {}),
  };
}

const present = (amounts: Readonly<Record<string, string | number | undefined>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(amounts).flatMap(([name, amount]) => (amount === undefined ? [] : [[name, `${amount}`]])),
  );
