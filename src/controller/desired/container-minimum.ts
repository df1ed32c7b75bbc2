/**
 * The least that a LimitRange allows a container, where that is more than the agent's share. It is learnt from the refusal of a pod and kept on
 * the StatefulSet, so it takes neither a permission nor a request at rest.
 */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/names.ts';

/** Quantities by resource. */
export type ContainerMinimum = Readonly<Record<string, string>>;

const NOTED = /(cpu|memory)=([\d.]+\w*)/g;
/** As the admission plugin LimitRanger words it. */
const REFUSED = /minimum (cpu|memory) usage per Container is ([\d.]+\w*), but/g;

export function containerMinimum(
  spec: MysqlSpec,
  live: StatefulSet | undefined,
  refusal = '',
): ContainerMinimum | undefined {
  const noted = live?.metadata?.annotations?.[ANNOTATION.containerMinimum] ?? '';
  const found = [...noted.matchAll(NOTED), ...refusal.matchAll(REFUSED)];
  if (spec.agent?.resources || found.length === 0) return undefined;
  return Object.fromEntries(found.map(([, resource, least]) => [resource, least]));
}

export const minimumNote = (minimum: ContainerMinimum): string =>
  Object.entries(minimum)
    .map((entry) => entry.join('='))
    .sort()
    .join();
