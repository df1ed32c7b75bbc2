/**
 * Implements the scale subresource, which presents the replica count of any scalable kind as a Scale object.
 */
import { at, copy, isObject, type Json, type JsonObject, metadataOf, textAt } from './json-helpers.ts';
import type { Kind } from './kinds.ts';
import { StatusError } from './status-error.ts';

const keysOf = (path: string): string[] => path.split('.').filter((key) => key !== '');

export function toScale(kind: Kind, object: JsonObject): JsonObject {
  const { scale } = kind;
  if (!scale) throw new StatusError('NotFound', 'the server could not find the requested resource');
  const selector = scale.selector ? selectorText(at(object, ...keysOf(scale.selector))) : undefined;
  const { name, namespace, uid, resourceVersion, creationTimestamp } = object.metadata as JsonObject;
  return {
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    metadata: { name, namespace, uid, resourceVersion, creationTimestamp } as JsonObject,
    spec: { replicas: at(object, ...keysOf(scale.specReplicas)) ?? 0 },
    status: { replicas: at(object, ...keysOf(scale.statusReplicas)) ?? 0, ...(selector ? { selector } : {}) },
  };
}

/**
 * Returns a selector as a string. A custom resource already stores a string, while a built-in kind has a
 * LabelSelector.
 */
function selectorText(selector: Json | undefined): string | undefined {
  if (typeof selector === 'string') return selector;
  const labels = at(selector, 'matchLabels');
  if (!isObject(labels)) return undefined;
  return Object.keys(labels)
    .sort()
    .map((name) => `${name}=${String(labels[name])}`)
    .join();
}

/**
 * Returns a copy of the object with the Scale's replica count and, if given, its resourceVersion. Throws
 * BadRequest if the count is not a number.
 */
export function withScale(kind: Kind, object: JsonObject, scale: JsonObject): JsonObject {
  const replicas = at(scale, 'spec', 'replicas') ?? 0;
  if (typeof replicas !== 'number') throw new StatusError('BadRequest', 'spec.replicas must be a number');
  const result = copy(object);
  const version = textAt(scale, 'metadata', 'resourceVersion');
  if (version) metadataOf(result).resourceVersion = version;
  const path = keysOf(kind.scale?.specReplicas ?? '');
  const last = path.pop() ?? '';
  const parent = path.reduce<JsonObject>((node, key) => {
    const child = node[key];
    const next: JsonObject = isObject(child) ? child : {};
    node[key] = next;
    return next;
  }, result);
  parent[last] = replicas;
  return result;
}
