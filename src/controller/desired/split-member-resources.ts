/**
 * Splits spec.resources between a member's server and agent containers. Their sum equals spec.resources, and
 * both keep its ratio of limit to request. The pod therefore keeps its QoS class, its quota usage and its
 * size for scheduling.
 */
import type { Container, EnvVar, ResourceRequirements } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import type { ContainerMinimum } from './limit-range-minimum.ts';

const MIB = 2 ** 20;
/**
 * The maximum share of memory for the agent, which is more than twice its working set. The margin is needed
 * because a running pod's limit must suffice for every later version of the agent.
 */
const AGENT_BYTES = 64 * MIB;
/**
 * The maximum CPU that the agent's container gets out of spec.resources. It is enough to do the agent's work
 * in a failover within a few CFS periods. Below this cap the agent gets a tenth of the member's CPU, with
 * which it starts about as fast as mysqld does.
 */
const AGENT_MILLICORES = 200;
/**
 * The environment variable that holds the agent's share of the memory limit, in bytes. The scripts need it
 * because they size MySQL from the pod's whole limit (scripts/lib/memory.sh).
 */
const AGENT_MEMORY = 'MYSQL_AGENT_MEMORY';

/** How to convert, format and split one kind of resource in whole units, which are bytes or millicores. */
interface Resource {
  readonly units: (value: number) => number;
  readonly text: (units: number) => string;
  readonly shareOf: (units: number) => number;
}

const RESOURCES = {
  cpu: {
    units: (cores) => Math.round(cores * 1_000),
    text: (millicores) => `${millicores}m`,
    shareOf: (millicores) => Math.min(AGENT_MILLICORES, Math.floor(millicores / 10)),
  },
  memory: {
    units: Math.ceil,
    text: bytesText,
    shareOf: (bytes) => Math.min(AGENT_BYTES, Math.floor(bytes / 4)),
  },
} as const satisfies Record<string, Resource>;
type Name = keyof typeof RESOURCES;

export interface MemberResources {
  readonly server: ResourceRequirements | undefined;
  readonly agent: ResourceRequirements | undefined;
  /** Environment variables for the server's container, which give it the agent's share of the memory. */
  readonly env: readonly EnvVar[];
}

export function memberResources(spec: MysqlSpec): MemberResources {
  const whole = spec.resources as ResourceRequirements | undefined;
  const given = spec.agent?.resources as ResourceRequirements | undefined;
  const cpu = shareOf('cpu', whole);
  const memory = shareOf('memory', whole);
  const isBestEffort = [cpu, memory].every(({ requests, limits }) => !requests && !limits);
  if (given || isBestEffort) return { server: whole, agent: given, env: [] };

  const server = structuredClone(whole ?? {});
  // The agent gets a memory limit even if the members have none.
  const agent: ResourceRequirements = memory.limits
    ? {}
    : { requests: { memory: bytesText(AGENT_BYTES / 2) }, limits: { memory: bytesText(AGENT_BYTES) } };
  for (const [name, share] of [
    ['cpu', cpu],
    ['memory', memory],
  ] as const) {
    for (const field of ['requests', 'limits'] as const) {
      const all = unitsOf(name, whole?.[field]);
      const part = share[field];
      if (all === undefined || part === undefined) continue;
      server[field] = { ...server[field], [name]: RESOURCES[name].text(all - part) };
      agent[field] = { ...agent[field], [name]: RESOURCES[name].text(part) };
    }
  }
  return { server, agent, env: memory.limits ? [{ name: AGENT_MEMORY, value: `${memory.limits}` }] : [] };
}

/**
 * Returns the spec with the agent's resources raised to a LimitRange's minimum per container. The agent then
 * gets them in addition to spec.resources.
 */
export function withMinimum(spec: MysqlSpec, minimum: ContainerMinimum): MysqlSpec {
  const resources = structuredClone(memberResources(spec).agent);
  if (!resources) return spec;
  for (const amounts of [resources.requests, resources.limits]) {
    for (const name of ['cpu', 'memory'] as const) {
      const own = unitsOf(name, amounts);
      const least = unitsOf(name, minimum);
      if (amounts && own !== undefined && least && own < least) amounts[name] = RESOURCES[name].text(least);
    }
  }
  return { ...spec, agent: { ...spec.agent, resources } };
}

/** Returns the agent's share of the request and the limit of one resource, in bytes or millicores. */
function shareOf(name: Name, whole: ResourceRequirements | undefined) {
  const request = unitsOf(name, whole?.requests);
  const limit = unitsOf(name, whole?.limits);
  if (!limit) return { requests: request && RESOURCES[name].shareOf(request), limits: limit };
  const limits = RESOURCES[name].shareOf(limit);
  return { requests: request && Math.ceil(limits * (request / limit)), limits };
}

/**
 * Returns an amount in bytes or millicores, or undefined if it is missing or invalid. An invalid amount stays
 * on the server's container, so that the API server reports the error.
 */
function unitsOf(name: Name, amounts: ResourceRequirements['limits']): number | undefined {
  const value = quantity(amounts?.[name] ?? '');
  return value === undefined || value < 0 ? undefined : RESOURCES[name].units(value);
}

function bytesText(bytes: number): string {
  if (bytes % MIB !== 0) return `${bytes}`;
  return bytes % (1_024 * MIB) === 0 ? `${bytes / (1_024 * MIB)}Gi` : `${bytes / MIB}Mi`;
}

/**
 * Returns the spec.resources.limits.memory from which a server's container was built, by adding the agent's
 * share back.
 */
export function memoryLimitOf(server: Container | undefined): string | undefined {
  const own = server?.resources?.limits;
  const share = server?.env?.find(({ name }) => name === AGENT_MEMORY)?.value;
  return share ? bytesText((unitsOf('memory', own) ?? 0) + Number(share)) : own?.memory;
}
