/**
 * Tracks an object's field managers and the fields that each owns. They are stored separately from the
 * object, and sent to clients as managedFields.
 */

import { isObject, type Json, type JsonObject, same, textAt } from './json-helpers.ts';
import { type FieldSet, fromFieldsV1, type Path, toFieldsV1 } from './managed-field-paths.ts';

export interface Manager {
  readonly name: string;
  readonly operation: 'Apply' | 'Update';
  readonly subresource: string;
  readonly apiVersion: string;
  readonly time: string;
  readonly fields: FieldSet;
}

export type Managers = readonly Manager[];

/** Identifies an entry of managedFields. A manager has one entry for each operation and subresource. */
export type ManagerId = Pick<Manager, 'name' | 'operation' | 'subresource'>;

export const isSame = (a: ManagerId, b: ManagerId): boolean =>
  a.name === b.name && a.operation === b.operation && a.subresource === b.subresource;

/** Returns the managers other than `id` that own the field at `path`. */
export const othersOwning = (managers: Managers, path: Path, id: ManagerId): Managers =>
  managers.filter((manager) => !isSame(manager, id) && manager.fields.has(path));

/**
 * Returns the field managers with the entry of `manager` replaced, and with the fields in `taken` removed
 * from all other entries. Entries that own no field are dropped.
 */
export function withManager(managers: Managers, manager: Manager, taken: Iterable<Path> = []): Managers {
  const lost = new Set(taken);
  const others = managers
    .filter((one) => !isSame(one, manager))
    .map((one) => (one.fields.isDisjointFrom(lost) ? one : { ...one, fields: one.fields.difference(lost) }));
  return [...others, manager].filter((one) => one.fields.size > 0);
}

/**
 * Returns an object's managers after an update or patch, which gives `manager` every field that it changed.
 */
export function afterUpdate(
  managers: Managers,
  manager: Manager,
  before: ReadonlyMap<Path, Json>,
  after: ReadonlyMap<Path, Json>,
): Managers {
  const changed = [...after].filter(([path, value]) => !before.has(path) || !same(value, before.get(path)));
  const touched = changed.map(([path]) => path);
  const gone = [...before.keys()].filter((path) => !after.has(path));
  if (touched.length + gone.length === 0) return managers;
  const own = managers.find((one) => isSame(one, manager))?.fields ?? new Set<Path>();
  const asBefore = gone.length === 0 && touched.every((path) => own.has(path));
  const fields = asBefore ? own : own.union(new Set(touched)).difference(new Set(gone));
  return withManager(managers, { ...manager, fields }, [...touched, ...gone]);
}

/** Whether the same managers own the same fields. The times of their last writes do not count. */
export const sameManagers = (a: Managers, b: Managers): boolean =>
  a.length === b.length &&
  a.every((one) => b.some((other) => isSame(one, other) && sameFields(one.fields, other.fields)));

export const sameFields = (a: FieldSet, b: FieldSet): boolean => a.size === b.size && a.isSubsetOf(b);

/**
 * A cache of the FieldsV1 form of each field set. Every read of an object needs its managedFields, and few
 * writes change them.
 */
const written = new WeakMap<FieldSet, JsonObject>();

function fieldsV1Of(fields: FieldSet): JsonObject {
  const tree = written.get(fields) ?? toFieldsV1(fields);
  written.set(fields, tree);
  return tree;
}

export const toManagedFields = (managers: Managers): Json =>
  managers.map(({ name, operation, subresource, apiVersion, time, fields }) => ({
    manager: name,
    operation,
    apiVersion,
    time,
    fieldsType: 'FieldsV1',
    fieldsV1: fieldsV1Of(fields),
    ...(subresource ? { subresource } : {}),
  }));

/**
 * Parses managedFields that a client wrote, as kubectl does when it migrates from client-side to server-side
 * apply.
 */
export const fromManagedFields = (entries: Json | undefined): Managers =>
  (Array.isArray(entries) ? entries : []).filter(isObject).map((entry) => ({
    name: textAt(entry, 'manager') ?? 'unknown',
    operation: entry.operation === 'Apply' ? 'Apply' : 'Update',
    subresource: textAt(entry, 'subresource') ?? '',
    apiVersion: textAt(entry, 'apiVersion') ?? '',
    time: textAt(entry, 'time') ?? '',
    fields: isObject(entry.fieldsV1) ? fromFieldsV1(entry.fieldsV1) : new Set(),
  }));
