/**
 * Represents an object's fields as a set of paths, for tracking field ownership. A path consists of FieldsV1
 * elements (`f:name`, `k:{…}`, `v:…`), joined by a separator that no element contains. A path that ends with
 * `.` refers to the map or list item itself.
 */
import { isObject, type Json, type JsonObject } from './json-helpers.ts';
import { itemKey, type MergeStrategy } from './list-merge-strategies.ts';

export type Path = string;
export type FieldSet = ReadonlySet<Path>;

const SEPARATOR = '\u0001';
/** The metadata fields that the API server controls, which no field manager owns. */
const SERVER_METADATA: ReadonlySet<string> = new Set([
  'name',
  'namespace',
  'uid',
  'resourceVersion',
  'generation',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
  'managedFields',
  'selfLink',
  'generateName',
]);

/**
 * Returns the leaf fields of an object, by path. Empty maps and keyed list items can be owned too, so they
 * are included with the value null.
 */
export function fieldsOf(object: JsonObject, shape: MergeStrategy): Map<Path, Json> {
  const found = new Map<Path, Json>();
  for (const [key, value] of Object.entries(object)) {
    if (key === 'apiVersion' || key === 'kind') continue;
    if (key === 'metadata' && isObject(value)) {
      const own = Object.fromEntries(Object.entries(value).filter(([name]) => !SERVER_METADATA.has(name)));
      if (Object.keys(own).length > 0) collect(own, shape.child(key), 'f:metadata', found);
    } else {
      collect(value, shape.child(key), `f:${key}`, found);
    }
  }
  return found;
}

function collect(value: Json, shape: MergeStrategy, path: Path, into: Map<Path, Json>): void {
  if (Array.isArray(value) && shape.list.type === 'map') {
    for (const item of value) {
      const place = `${path}${SEPARATOR}k:${itemKey(item, shape.list.keys)}`;
      into.set(`${place}${SEPARATOR}.`, null);
      collect(item, shape.item(), place, into);
    }
  } else if (Array.isArray(value) && shape.list.type === 'set') {
    for (const item of value) into.set(`${path}${SEPARATOR}v:${JSON.stringify(item)}`, item);
  } else if (isObject(value) && !shape.atomicMap) {
    const entries = Object.entries(value);
    if (entries.length === 0) into.set(path, null);
    for (const [key, child] of entries) collect(child, shape.child(key), `${path}${SEPARATOR}f:${key}`, into);
  } else {
    into.set(path, value);
  }
}

export const elementsOf = (path: Path): string[] => path.split(SEPARATOR);

/**
 * Compares two paths in the order in which Kubernetes lists fields: at each level, leaves come before nested
 * fields.
 */
export function byDepth(a: Path, b: Path): number {
  const left = elementsOf(a);
  const right = elementsOf(b);
  const at = left.findIndex((element, index) => element !== right[index]);
  const leftEnds = at === left.length - 1;
  const rightEnds = at === right.length - 1;
  if (leftEnds !== rightEnds) return leftEnds ? -1 : 1;
  return (left[at] ?? '') < (right[at] ?? '') ? -1 : 1;
}

/** Formats a path as kubectl prints it in a conflict, such as `.spec.containers[name="mysqld"].image`. */
export function humanPath(path: Path): string {
  return elementsOf(path)
    .filter((element) => element !== '.')
    .map((element) => {
      if (element.startsWith('f:')) return `.${element.slice(2)}`;
      if (element.startsWith('v:')) return `[=${element.slice(2)}]`;
      const keys: unknown = JSON.parse(element.slice(2));
      return `[${Object.entries(keys as JsonObject)
        .map(([key, value]) => `${key}=${JSON.stringify(value)}`)
        .join(',')}]`;
    })
    .join('');
}

/** Converts a field set to FieldsV1, the wire format of managedFields. */
export function toFieldsV1(set: FieldSet): JsonObject {
  const root: JsonObject = {};
  for (const path of [...set].sort()) {
    let node = root;
    for (const element of elementsOf(path)) {
      const next = node[element];
      const child: JsonObject = isObject(next) ? next : {};
      node[element] = child;
      node = child;
    }
  }
  return root;
}

/** Converts a FieldsV1 tree to a field set, for a client that writes managedFields itself. */
export function fromFieldsV1(tree: JsonObject, path: readonly string[] = []): Set<Path> {
  const found = new Set<Path>();
  for (const [element, child] of Object.entries(tree)) {
    const inner = isObject(child) ? Object.keys(child) : [];
    if (inner.length === 0) found.add([...path, element].join(SEPARATOR));
    else if (isObject(child)) for (const one of fromFieldsV1(child, [...path, element])) found.add(one);
  }
  return found;
}
