/**
 * Measured: a real API server drops empty values from the spec of a workload or a Pod when it stores it, because its own types leave
 * them out. Custom resources keep theirs.
 */
import { isObject, type Json, type JsonObject } from './json.ts';
import type { Kind } from './kinds.ts';

/** Maps with keys that users choose: an empty value in such a map stays, an empty map goes. */
const MAPS: ReadonlySet<string> = new Set([
  'labels',
  'annotations',
  'matchLabels',
  'nodeSelector',
  'limits',
  'requests',
]);

const WITH_PODS: ReadonlySet<string> = new Set(['StatefulSet', 'Deployment', 'Job', 'CronJob', 'Pod']);

/** Changes `object` in place. */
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

/** Any other empty object has a meaning, as in `emptyDir: {}`, and stays. */
const isDropped = (key: string, value: Json): boolean =>
  value === '' ||
  (Array.isArray(value) && value.length === 0) ||
  (MAPS.has(key) && isObject(value) && Object.keys(value).length === 0);
