/**
 * Computes the resource requests and limits of a Job's containers. They set the same kinds of resources as
 * the members, because a ResourceQuota rejects a pod that omits a request or limit which it counts.
 */
import type { EnvVar, ResourceRequirements } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import type { JobKind, Step } from './job-step-types.ts';
import { memberResources } from './split-member-resources.ts';

/**
 * The maximum CPU request of a backup or verification. It is small so that the databases take priority,
 * because a busy node shares CPU in proportion to the requests.
 */
const MAX_CPU_REQUEST = '100m';
const DISK = 'ephemeral-storage';
const MIB = 2 ** 20;
/** The size of a chunk of the buffer pool in MiB. InnoDB rounds the pool up to whole chunks. */
const CHUNK_MIB = 128;
const MAX_POOL_MIB = 65_536;
/** The MiB that a Job's mysqld takes beside its buffer pool, with a few hundred tables. */
const SERVER_MIB = { backup: 240, replay: 340 };
/** The ratio of the memory that a buffer pool uses to its configured size. InnoDB adds control structures. */
const POOL_OVERHEAD = 1.125;
/**
 * The memory request of a Job's mysqld if the spec names no memory limit. A LimitRange may then set a limit
 * as low as 512Mi, and Kubernetes refuses a pod that requests more than its limit.
 */
const REQUEST_WITHOUT_LIMIT = '384Mi';

/** What decides the size of a Job's mysqld, besides the spec. */
export interface JobWork {
  readonly kind: JobKind;
  /** The size of the Job's scratch volume, or 0 if it has none. */
  readonly scratchBytes: number;
}

/** Returns the members' memory limit in MiB, or 0 if the spec names none. */
const limitMib = ({ resources }: MysqlSpec): number => (quantity(resources?.limits?.memory ?? 0) ?? 0) / MIB;

/**
 * Returns the MiB of the buffer pool of a mysqld on a scratch volume. A replay gets the same as in a restore
 * (scripts/lib/memory.sh), so that a verification shows how long that takes, but no more than the volume
 * holds. A backup gets little, because it only recovers the clone, and must find a node at any time.
 */
function poolMib(spec: MysqlSpec, { kind, scratchBytes }: JobWork): number {
  const limit = limitMib(spec);
  const wanted = Math.max(CHUNK_MIB, kind === 'backup' ? limit / 16 : scratchBytes / MIB);
  const pool = Math.min(wanted, limit / 2 - 128, MAX_POOL_MIB);
  return Math.max(32, pool < CHUNK_MIB ? Math.floor(pool) : pool - (pool % CHUNK_MIB));
}

/** Returns the memory that such a mysqld uses once its buffer pool is full. */
function serverMemory(spec: MysqlSpec, work: JobWork): string {
  if (!limitMib(spec)) return REQUEST_WITHOUT_LIMIT;
  const beside = SERVER_MIB[work.kind === 'backup' ? 'backup' : 'replay'];
  return `${Math.floor(Math.min(poolMib(spec, work) * POOL_OVERHEAD + beside, limitMib(spec)))}Mi`;
}

/** Returns the variable that keeps the buffer pool within the request of `jobResources`, if one is needed. */
export const poolEnv = (spec: MysqlSpec, work: JobWork): readonly EnvVar[] =>
  limitMib(spec) && !spec.jobPodTemplate?.resources && work.kind !== 'restore'
    ? [{ name: 'MYSQL_POOL_MIB', value: `${poolMib(spec, work)}` }]
    : [];

export function jobResources(
  spec: MysqlSpec,
  work: JobWork,
  { of, withServer }: Pick<Step, 'of' | 'withServer'>,
): ResourceRequirements | undefined {
  const given = spec.jobPodTemplate?.resources;
  if (given) return given as ResourceRequirements;
  // Request nothing if the members request nothing. Kubernetes gives pods with requests far more CPU than
  // pods without, so a backup would starve the database that it copies.
  if (!spec.resources) return undefined;
  // A restore requests as much as a member. No member runs yet, and the node that gets the volume must have
  // room for one.
  if (work.kind === 'restore')
    return withServer ? shareOf(spec, of) : (spec.resources as ResourceRequirements);
  const { requests = {}, limits = {} } = spec.resources;
  const cpu = requests.cpu ?? limits.cpu;
  const isBelowMax = (quantity(cpu ?? 0) ?? 0) < (quantity(MAX_CPU_REQUEST) ?? 0);
  // The Job's own mysqld takes 250 MiB, plus 17 kB for each table that it opens in a fresh copy. A member
  // that joins by a clone needs as much, so the members' memory limit is enough here too.
  const [memory, memoryLimit] =
    of === 'operator' ? ['128Mi', '384Mi'] : [serverMemory(spec, work), limits.memory];
  const jobLimits = present({ cpu: limits.cpu, memory: memoryLimit, [DISK]: limits[DISK] });
  return {
    requests: present({ cpu: isBelowMax ? cpu : MAX_CPU_REQUEST, memory, [DISK]: requests[DISK] }),
    ...(Object.keys(jobLimits).length > 0 ? { limits: jobLimits } : {}),
  };
}

/**
 * Returns the resources of one of two containers that run side by side in a restore. Together they request as
 * much as a member. Each gets the member's full limits, because every row passes through both and may be as
 * large as the server allows.
 */
function shareOf({ agent: _, ...spec }: MysqlSpec, of: Step['of']): ResourceRequirements {
  const { server, agent } = memberResources(spec);
  const { requests = {}, limits = {} } = (spec.resources ?? {}) as ResourceRequirements;
  const part = of === 'operator' ? agent : server;
  // Kubernetes uses the limit as the request if no request is set.
  const shares = { ...part?.limits, ...part?.requests };
  // Give extended resources only to the server's container. They cannot be split, because their request must
  // equal their limit.
  const names = Object.keys({ ...limits, ...requests }).filter(
    (name) => of === 'member' || ['cpu', 'memory', DISK].includes(name),
  );
  const jobLimits = present(Object.fromEntries(names.map((name) => [name, limits[name]])));
  return {
    requests: present(Object.fromEntries(names.map((name) => [name, shares[name] ?? '0']))),
    ...(Object.keys(jobLimits).length > 0 ? { limits: jobLimits } : {}),
  };
}

const present = (amounts: Readonly<Record<string, string | number | undefined>>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(amounts).flatMap(([name, amount]) => (amount === undefined ? [] : [[name, `${amount}`]])),
  );
