/**
 * Types and helpers for untyped JSON. The fake API server accepts objects of any kind, so it checks each
 * value's type when reading it.
 */
import { isRecord } from '../../../../util/is-record.ts';
import { isSameJson } from '../../../../util/is-same-json.ts';

export type Json = null | boolean | number | string | Json[] | JsonObject;
export interface JsonObject {
  [key: string]: Json;
}

export const isObject = (value: unknown): value is JsonObject => isRecord(value);

/** Returns the value at a path of field names, or undefined if there is none. */
export function at(value: Json | undefined, ...path: readonly string[]): Json | undefined {
  let node = value;
  for (const key of path) node = isObject(node) ? node[key] : undefined;
  return node;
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
export const same: (a: Json | undefined, b: Json | undefined) => boolean = isSameJson;

/** A copy in which the keys of all objects are sorted, as Go writes maps. */
export function sorted(value: Json): Json {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isObject(value)) return value;
  const result: JsonObject = {};
  for (const key of Object.keys(value).sort()) result[key] = sorted(value[key] ?? null);
  return result;
}
