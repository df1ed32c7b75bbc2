/**
 * How a member's server and agent share spec.resources. Together they have exactly what it names, with its ratio of limit to request. So the pod
 * keeps its QoS class, and its place in a quota and on a node.
 */
import type { Container, EnvVar, ResourceRequirements } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import type { ContainerMinimum } from './container-minimum.ts';

const MIB = 2 ** 20;
/** More than twice the agent's working set. The limit of a running pod must do for every later agent. */
const AGENT_BYTES = 64 * MIB;
/** A tenth starts the agent about as fast as the rest starts mysqld. With this much, a failover's work fits into a few CFS periods. */
const AGENT_MILLICORES = 200;
/** The bytes of the memory limit that the agent has. MySQL is sized from the whole limit (scripts/lib/memory.sh). */
const AGENT_MEMORY = 'MYSQL_AGENT_MEMORY';

/** In whole units: bytes or millicores. */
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
  /** For the server's container. */
  readonly env: readonly EnvVar[];
}

export function memberResources(spec: MysqlSpec): MemberResources {
  const whole = spec.resources as ResourceRequirements | undefined;
  const given = spec.agent?.resources as ResourceRequirements | undefined;
  const [cpu, memory] = [shareOf('cpu', whole), shareOf('memory', whole)];
  const isBestEffort = [cpu, memory].every(({ requests, limits }) => !requests && !limits);
  if (given || isBestEffort) return { server: whole, agent: given, env: [] };

  const server = structuredClone(whole ?? {});
  // where the members have no memory limit, the agent still gets one
  const agent: ResourceRequirements = memory.limits
    ? {}
    : { requests: { memory: bytesText(AGENT_BYTES / 2) }, limits: { memory: bytesText(AGENT_BYTES) } };
  for (const [name, share] of [
    ['cpu', cpu],
    ['memory', memory],
  ] as const) {
    for (const field of ['requests', 'limits'] as const) {
      const [all, part] = [unitsOf(name, whole?.[field]), share[field]];
      if (all === undefined || part === undefined) continue;
      server[field] = { ...server[field], [name]: RESOURCES[name].text(all - part) };
      agent[field] = { ...agent[field], [name]: RESOURCES[name].text(part) };
    }
  }
  return { server, agent, env: memory.limits ? [{ name: AGENT_MEMORY, value: `${memory.limits}` }] : [] };
}

/** Under a LimitRange that allows no container as small as the agent's share, it gets that minimum beside spec.resources. */
export function withMinimum(spec: MysqlSpec, minimum: ContainerMinimum): MysqlSpec {
  const resources = structuredClone(memberResources(spec).agent);
  if (!resources) return spec;
  for (const amounts of [resources.requests, resources.limits]) {
    for (const name of ['cpu', 'memory'] as const) {
      const [own, least] = [unitsOf(name, amounts), unitsOf(name, minimum)];
      if (amounts && own !== undefined && least && own < least) amounts[name] = RESOURCES[name].text(least);
    }
  }
  return { ...spec, agent: { ...spec.agent, resources } };
}

/** The agent's part of what is named. */
function shareOf(name: Name, whole: ResourceRequirements | undefined) {
  const [request, limit] = [unitsOf(name, whole?.requests), unitsOf(name, whole?.limits)];
  if (!limit) return { requests: request && RESOURCES[name].shareOf(request), limits: limit };
  const limits = RESOURCES[name].shareOf(limit);
  return { requests: request && Math.ceil(limits * (request / limit)), limits };
}

/** Undefined also for text that is no quantity: it stays with the server, and the API server says what is wrong with it. */
function unitsOf(name: Name, amounts: ResourceRequirements['limits']): number | undefined {
  const value = quantity(amounts?.[name] ?? '');
  return value === undefined || value < 0 ? undefined : RESOURCES[name].units(value);
}

function bytesText(bytes: number): string {
  if (bytes % MIB !== 0) return `${bytes}`;
  return bytes % (1_024 * MIB) === 0 ? `${bytes / (1_024 * MIB)}Gi` : `${bytes / MIB}Mi`;
}

/** The spec.resources.limits.memory from which a server's container was made. */
export function memoryLimitOf(server: Container | undefined): string | undefined {
  const own = server?.resources?.limits;
  const share = server?.env?.find(({ name }) => name === AGENT_MEMORY)?.value;
  return share ? bytesText((unitsOf('memory', own) ?? 0) + Number(share)) : own?.memory;
}
