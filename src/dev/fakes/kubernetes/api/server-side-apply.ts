/**
 * Implements server-side apply, which merges a field manager's intent (its applied configuration) into the
 * live object according to field ownership. See "Server-Side Apply" in the Kubernetes documentation.
 */

import {
  isSame,
  type Manager,
  type ManagerId,
  type Managers,
  othersOwning,
  sameFields,
} from './field-managers.ts';
import { copy, isObject, type Json, type JsonObject, same } from './json-helpers.ts';
import { itemKey, type MergeStrategy } from './list-merge-strategies.ts';
import { byDepth, elementsOf, type FieldSet, fieldsOf, humanPath, type Path } from './managed-field-paths.ts';
import { StatusError } from './status-error.ts';

export interface Merged {
  readonly object: JsonObject;
  /** The fields of the applied configuration, which are exactly those that the manager now owns. */
  readonly owned: FieldSet;
  /**
   * The fields that other managers lose, because they were taken by force or removed with their enclosing map
   * or list item.
   */
  readonly taken: readonly Path[];
}

/**
 * Merges an applied configuration into the live object. Unless `force` is set, throws a Conflict that names
 * the manager and field if a field of another manager would change.
 */
export function applyIntent(
  live: JsonObject,
  intent: JsonObject,
  managers: Managers,
  id: ManagerId,
  options: { readonly force: boolean; readonly shape: MergeStrategy },
): Merged {
  const { force, shape } = options;
  const wanted = fieldsOf(intent, shape);
  const current = fieldsOf(live, shape);
  const contested = [...wanted].filter(([path, value]) => {
    // Null represents the mere presence of an empty map or a list item, which never conflicts with another
    // manager.
    const differs = value !== null && !same(value, current.get(path));
    return differs && othersOwning(managers, path, id).length > 0;
  });
  if (contested.length > 0 && !force)
    throw conflictOf(
      contested.map(([path]) => path),
      managers,
      id,
    );

  const object = mergeInto(copy(live), intent, shape);
  const before = managers.find((one) => isSame(one, id))?.fields ?? new Set();
  const dropped = [...before].filter((path) => !wanted.has(path));
  for (const path of dropped.filter((one) => othersOwning(managers, one, id).length === 0))
    remove(object, elementsOf(path), shape);
  const left = fieldsOf(object, shape);
  const vanished = [...current.keys()].filter((path) => !left.has(path));
  const owned = new Set(wanted.keys());
  return {
    object,
    owned: sameFields(before, owned) ? before : owned,
    taken: [...contested.map(([path]) => path), ...vanished],
  };
}

function conflictOf(paths: readonly Path[], managers: Managers, id: ManagerId): StatusError {
  const conflicts = paths
    .toSorted(byDepth)
    .flatMap((path) =>
      othersOwning(managers, path, id).map((owner) => ({ owner: described(owner), field: humanPath(path) })),
    )
    .sort((a, b) => (a.owner < b.owner ? -1 : a.owner > b.owner ? 1 : 0));
  const causes = conflicts.map(({ owner, field }) => ({
    reason: 'FieldManagerConflict',
    message: `conflict with ${owner}`,
    field,
  }));
  return new StatusError('Conflict', `Apply failed with ${listed(conflicts)}`, { causes });
}

interface FieldConflict {
  readonly owner: string;
  readonly field: string;
}

/**
 * Formats field conflicts for the error message: a single one on one line, and several grouped by their
 * owner.
 */
function listed(conflicts: readonly FieldConflict[]): string {
  const [only, ...others] = conflicts;
  if (only && others.length === 0) return `1 conflict: conflict with ${only.owner}: ${only.field}`;
  const groups = [...Map.groupBy(conflicts, ({ owner }) => owner)].map(([owner, owned]) =>
    [`conflicts with ${owner}:`, ...owned.map(({ field }) => `- ${field}`)].join('\n'),
  );
  return `${conflicts.length} conflicts: ${groups.join('\n')}`;
}

const described = ({ name, subresource, operation, apiVersion }: Manager): string =>
  JSON.stringify(name) +
  (subresource ? ` with subresource ${JSON.stringify(subresource)}` : '') +
  (operation === 'Update' ? ` using ${apiVersion}` : '');

/** Merges `intent` into `base` in place. Each list is merged according to its list type. */
function mergeInto(base: JsonObject, intent: JsonObject, shape: MergeStrategy): JsonObject {
  for (const [key, value] of Object.entries(intent)) {
    if (value !== null || shape.keepsNull) base[key] = merged(base[key], value, shape.child(key));
  }
  return base;
}

function merged(base: Json | undefined, intent: Json, shape: MergeStrategy): Json {
  if (Array.isArray(intent)) return mergedList(Array.isArray(base) ? base : [], intent, shape);
  if (isObject(intent) && isObject(base) && !shape.atomicMap) return mergeInto(base, intent, shape);
  return copy(intent);
}

function mergedList(base: Json[], intent: Json[], shape: MergeStrategy): Json[] {
  const { list } = shape;
  switch (list.type) {
    case 'atomic':
      return copy(intent);
    case 'set':
      return mergedItems(base, intent, (item) => JSON.stringify(item), copy);
    case 'map':
      return mergedItems(
        base,
        intent,
        (item) => itemKey(item, list.keys),
        (item, live) => merged(live, item, shape.item()),
      );
    default:
      return list satisfies never;
  }
}

/**
 * Merges two lists as Kubernetes does. The items follow the order of `intent`, and an item that is only in
 * the live list stays before the next item that both lists have.
 */
function mergedItems(
  base: readonly Json[],
  intent: readonly Json[],
  keyOf: (item: Json) => string,
  merge: (item: Json, live: Json | undefined) => Json,
): Json[] {
  const live = new Map(base.map((item) => [keyOf(item), item]));
  const wanted = new Set(intent.map(keyOf));
  const shared = intent.map(keyOf).filter((key) => live.has(key));
  const rest = [...live.keys()];
  const result: Json[] = [];
  const takeUntil = (end: string | undefined): void => {
    while (rest[0] !== undefined && rest[0] !== end) {
      const key = rest.shift() ?? '';
      const item = live.get(key);
      if (!wanted.has(key) && item !== undefined) result.push(item);
    }
  };
  for (const item of intent) {
    const key = keyOf(item);
    takeUntil(shared[0]);
    result.push(merge(item, live.get(key)));
    if (key === shared[0]) shared.shift();
  }
  takeUntil(undefined);
  return result;
}

/** Removes the value at a path, and every map or list that this leaves empty. */
function remove(node: Json | undefined, path: readonly string[], shape: MergeStrategy): void {
  const [element, ...rest] = path;
  if (element === undefined || node === undefined) return;
  if (element.startsWith('f:') && isObject(node)) {
    const key = element.slice(2);
    if (rest.length === 0) {
      // If the manager had applied an empty map and others have since added fields to it, keep the map,
      // because they own those fields.
      if (isEmpty(node[key]) || !isObject(node[key]) || shape.child(key).atomicMap) delete node[key];
    } else {
      const child = node[key];
      remove(child, rest, shape.child(key));
      if (isEmpty(child)) delete node[key];
    }
  } else if (Array.isArray(node)) {
    removeItem(node, element, rest, shape);
  }
}

function removeItem(node: Json[], element: string, rest: readonly string[], shape: MergeStrategy): void {
  const { list } = shape;
  const index = node.findIndex((item) =>
    element.startsWith('v:')
      ? JSON.stringify(item) === element.slice(2)
      : list.type === 'map' && `k:${itemKey(item, list.keys)}` === element,
  );
  if (index === -1) return;
  if (rest.length === 0 || rest[0] === '.') node.splice(index, 1);
  else remove(node[index], rest, shape.item());
}

const isEmpty = (value: Json | undefined): boolean =>
  (isObject(value) && Object.keys(value).length === 0) || (Array.isArray(value) && value.length === 0);
