/** What the containers of a Job request. A quota refuses a pod that leaves out a request or limit which it counts, so they name what the members name. */
import type { ResourceRequirements } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import type { JobKind, Step } from './job-step.ts';
import { memberResources } from './member-resources.ts';

/** Where CPU is short, it is shared by the requests, and the databases go first. */
const LITTLE_CPU = '100m';
const DISK = 'ephemeral-storage';

export function jobResources(
  spec: MysqlSpec,
  kind: JobKind,
  { of, withServer }: Pick<Step, 'of' | 'withServer'>,
): ResourceRequirements | undefined {
  const given = spec.jobPodTemplate?.resources;
  if (given) return given as ResourceRequirements;
  // Kubernetes gives pods that ask for something far more CPU than pods that do not, and a backup would starve the database that it copies
  if (!spec.resources) return undefined;
  // no member runs yet, and the node that gets the volume must have room for one
  if (kind === 'restore') return withServer ? shareOf(spec, of) : (spec.resources as ResourceRequirements);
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

/** Together they request what a member does. Each has the member's limits: a row passes through both, and may be as large as the server takes. */
function shareOf({ agent: _, ...spec }: MysqlSpec, of: Step['of']): ResourceRequirements {
  const { server, agent } = memberResources(spec);
  const { requests = {}, limits = {} } = (spec.resources ?? {}) as ResourceRequirements;
  const part = of === 'operator' ? agent : server;
  // a limit without a request is the request too
  const shares = { ...part?.limits, ...part?.requests };
  // the request of any other resource must equal its limit
  const names = Object.keys({ ...limits, ...requests }).filter(
    (name) => of === 'member' || ['cpu', 'memory', DISK].includes(name),
  );
  const most = present(Object.fromEntries(names.map((name) => [name, limits[name]])));
  return {
    requests: present(Object.fromEntries(names.map((name) => [name, shares[name] ?? '0']))),
    ...(Object.keys(most).length > 0 ? { limits: most } : {}),
  };
}

const present = (amounts: Readonly<Record<string, string | number | undefined>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(amounts).flatMap(([name, amount]) => (amount === undefined ? [] : [[name, `${amount}`]])),
  );
