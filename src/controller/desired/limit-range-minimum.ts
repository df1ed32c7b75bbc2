/**
 * Tracks a LimitRange's minimum CPU and memory per container, where the agent's container would otherwise get
 * less. The minimum is parsed from the error with which a pod was rejected, and stored in an annotation on
 * the StatefulSet. This needs no permission to read LimitRanges, and no request in a steady state.
 */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';

/** The minimum Kubernetes quantity for each resource name, such as `cpu` or `memory`. */
export type ContainerMinimum = Readonly<Record<string, string>>;

const ANNOTATION_ENTRY = /(cpu|memory)=([\d.]+\w*)/g;
/** Matches the error with which the LimitRanger admission plugin rejects a container that is too small. */
const REFUSED = /minimum (cpu|memory) usage per Container is ([\d.]+\w*), but/g;

export function containerMinimum(
  spec: MysqlSpec,
  live: StatefulSet | undefined,
  refusal = '',
): ContainerMinimum | undefined {
  const recorded = live?.metadata?.annotations?.[ANNOTATION.containerMinimum] ?? '';
  const found = [...recorded.matchAll(ANNOTATION_ENTRY), ...refusal.matchAll(REFUSED)];
  if (spec.agent?.resources || found.length === 0) return undefined;
  return Object.fromEntries(found.map(([, resource, amount]) => [resource, amount]));
}

export const minimumAnnotation = (minimum: ContainerMinimum): string =>
  Object.entries(minimum)
    .map((entry) => entry.join('='))
    .sort()
    .join();
