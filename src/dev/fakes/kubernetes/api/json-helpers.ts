/**
 * Types and helpers for untyped JSON. The fake API server accepts objects of any kind, so it checks each
 * value's type when reading it.
 */
import { isRecord } from '../../../../util/is-record.ts';

export type Json = null | boolean | number | string | Json[] | JsonObject;
export interface JsonObject {
  [key: string]: Json;
}

export const isObject = (value: unknown): value is JsonObject => isRecord(value);

/** Returns the value at a path of field names, or undefined if there is none. */
export function at(value: Json | undefined, ...path: readonly string[]): Json | undefined {
  return path.reduce<Json | undefined>((node, key) => (isObject(node) ? node[key] : undefined), value);
}

export const textAt = (value: Json | undefined, ...path: readonly string[]): string | undefined => {
  const found = at(value, ...path);
  return typeof found === 'string' ? found : undefined;
};

export const metadataOf = (object: JsonObject): JsonObject => {
  const { metadata } = object;
  return isObject(metadata) ? metadata : {};
};

/** The name of a value's type in JSON Schema. */
export function typeOf(value: Json): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'number') return Number.isInteger(value) ? 'integer' : 'number';
  return typeof value;
}

/**
 * Returns a deep copy. It is several times faster than structuredClone, because JSON has neither Dates nor
 * cycles.
 */
export function copy<T extends Json>(value: T): T;
export function copy(value: Json): Json {
  if (Array.isArray(value)) return value.map((item) => copy(item));
  if (!isObject(value)) return value;
  const result = { ...value };
  for (const key in value) {
    const item = value[key];
    if (typeof item === 'object') result[key] = copy(item);
  }
  return result;
}

/** Deep equality of JSON; the order of keys does not matter. */
export function same(a: Json | undefined, b: Json | undefined): boolean {
  if (a === b) return true;
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, i) => same(item, b[i]));
  if (!isObject(a) || !isObject(b)) return false;
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => key in b && same(a[key], b[key]));
}

/** A copy in which the keys of all objects are sorted, as Go writes maps. */
export function sorted(value: Json): Json {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isObject(value)) return value;
  const result: JsonObject = {};
  for (const key of Object.keys(value).sort()) result[key] = sorted(value[key] ?? null);
  return result;
}
