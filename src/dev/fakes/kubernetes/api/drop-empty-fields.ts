/**
 * Drops empty values from the spec of a workload or pod. A real API server was observed to do so, because its
 * Go types omit empty fields. Custom resources keep their empty values.
 */
import { isObject, type Json, type JsonObject } from './json-helpers.ts';
import type { Kind } from './kinds.ts';

/**
 * The fields that are maps with user-defined keys. An empty value inside such a map is kept, but an empty map
 * is dropped.
 */
const MAPS: ReadonlySet<string> = new Set([
  'labels',
  'annotations',
  'matchLabels',
  'nodeSelector',
  'limits',
  'requests',
]);

const WITH_PODS: ReadonlySet<string> = new Set(['StatefulSet', 'Deployment', 'Job', 'CronJob', 'Pod']);

/** Removes empty strings, lists and maps from the spec of a workload or pod, in place. */
export function dropEmpties({ kind }: Kind, object: JsonObject): void {
  if (WITH_PODS.has(kind)) dropWithin(object.spec ?? null);
}

function dropWithin(value: Json): void {
  if (Array.isArray(value)) value.forEach(dropWithin);
  if (!isObject(value)) return;
  for (const [key, child] of Object.entries(value)) {
    if (isDropped(key, child)) delete value[key];
    else if (!MAPS.has(key)) dropWithin(child);
  }
}

/**
 * True for an empty string, an empty list, or an empty map with user-defined keys. Other empty objects are
 * kept, because they have a meaning, as in `emptyDir: {}`.
 */
const isDropped = (key: string, value: Json): boolean =>
  value === '' ||
  (Array.isArray(value) && value.length === 0) ||
  (MAPS.has(key) && isObject(value) && Object.keys(value).length === 0);
