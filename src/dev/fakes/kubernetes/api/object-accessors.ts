/** Reads common fields of untyped Kubernetes objects. */
import { at, isObject, type Json, type JsonObject, textAt } from './json-helpers.ts';

export const nameOf = (object: JsonObject): string => textAt(object, 'metadata', 'name') ?? '';
export const namespaceOf = (object: JsonObject): string => textAt(object, 'metadata', 'namespace') ?? '';
export const uidOf = (object: JsonObject): string => textAt(object, 'metadata', 'uid') ?? '';
export const isTerminating = (object: JsonObject): boolean =>
  at(object, 'metadata', 'deletionTimestamp') !== undefined;

/** Returns the objects in the list at `path`, or an empty array if there is no list. */
export function objectsAt(value: Json | undefined, ...path: readonly string[]): JsonObject[] {
  const list = at(value, ...path);
  return Array.isArray(list) ? list.filter(isObject) : [];
}

/** Returns the strings in the list at `path`, or an empty array if there is no list. */
export function textsAt(value: Json | undefined, ...path: readonly string[]): string[] {
  const list = at(value, ...path);
  return Array.isArray(list) ? list.filter((item) => typeof item === 'string') : [];
}

export const conditionOf = (object: JsonObject, type: string): JsonObject | undefined =>
  objectsAt(object, 'status', 'conditions').find((condition) => condition.type === type);

export const isReady = (pod: JsonObject): boolean => conditionOf(pod, 'Ready')?.status === 'True';

/** Formats a time as Kubernetes does, without fractions of a second. */
export const timestamp = (date: Date): string => date.toISOString().replace(/\.\d+Z$/, 'Z');
