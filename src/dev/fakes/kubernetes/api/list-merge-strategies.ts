/**
 * Determines how lists and maps are merged (Kubernetes API reference, x-kubernetes-list-type and
 * x-kubernetes-list-map-keys). Custom resources declare this in their schema, and tables here cover the
 * served built-in kinds. Every other list is atomic.
 */

import type { Schema } from './crd-defaults-and-pruning.ts';
import type { Kind } from './kinds.ts';

export type ListType =
  { readonly type: 'map'; readonly keys: readonly string[] } | { readonly type: 'set' | 'atomic' };

const ATOMIC: ListType = { type: 'atomic' };
const map = (...keys: string[]): ListType => ({ type: 'map', keys });

const METADATA: Readonly<Record<string, ListType>> = {
  ownerReferences: map('uid'),
  finalizers: { type: 'set' },
};

const BUILT_IN: Readonly<Record<string, ListType>> = {
  ...METADATA,
  conditions: map('type'),
  containers: map('name'),
  initContainers: map('name'),
  ephemeralContainers: map('name'),
  env: map('name'),
  volumes: map('name'),
  volumeMounts: map('mountPath'),
  imagePullSecrets: map('name'),
  topologySpreadConstraints: map('topologyKey', 'whenUnsatisfiable'),
  hostAliases: map('ip'),
  secrets: map('name'),
};

/** The map fields of built-in kinds that an apply replaces as a whole instead of merging. */
const ATOMIC_MAPS: ReadonlySet<string> = new Set([
  'selector',
  'nodeSelector',
  'labelSelector',
  'fieldRef',
  'secretKeyRef',
  'configMapKeyRef',
  'resourceFieldRef',
]);

/**
 * Describes how the value at one position in an object is merged. By default, lists are replaced as a whole
 * and maps are merged key by key.
 */
export interface MergeStrategy {
  readonly list: ListType;
  readonly atomicMap: boolean;
  /** True if an apply keeps null values in this map, because its schema preserves unknown fields. */
  readonly keepsNull?: boolean;
  child(field: string): MergeStrategy;
  item(): MergeStrategy;
}

export function mergeStrategyOf(kind: Kind): MergeStrategy {
  return kind.schema ? customShape(kind.schema, true) : builtInShape('', kind.kind);
}

function builtInShape(field: string, kind: string): MergeStrategy {
  return {
    list:
      field === 'ports'
        ? kind === 'Service'
          ? map('port', 'protocol')
          : map('containerPort', 'protocol')
        : (BUILT_IN[field] ?? ATOMIC),
    // A Service's selector is a plain map of strings, but it is atomic like a LabelSelector.
    atomicMap: ATOMIC_MAPS.has(field),
    child: (name) => builtInShape(name, kind),
    item: () => builtInShape('', kind),
  };
}

function metadataShape(field: string): MergeStrategy {
  return {
    list: METADATA[field] ?? ATOMIC,
    atomicMap: false,
    child: metadataShape,
    item: () => metadataShape(''),
  };
}

function customShape(schema: Schema | undefined, root = false): MergeStrategy {
  const type = schema?.['x-kubernetes-list-type'];
  return {
    list:
      type === 'map'
        ? map(...(schema?.['x-kubernetes-list-map-keys'] ?? []))
        : type === 'set'
          ? { type }
          : ATOMIC,
    atomicMap: schema?.['x-kubernetes-map-type'] === 'atomic',
    keepsNull: schema?.['x-kubernetes-preserve-unknown-fields'] === true,
    child: (name) => {
      if (root && name === 'metadata') return metadataShape('');
      const { properties, additionalProperties } = schema ?? {};
      return customShape(
        properties?.[name] ?? (typeof additionalProperties === 'object' ? additionalProperties : undefined),
      );
    },
    item: () => customShape(schema?.items),
  };
}

/** The defaults that Kubernetes gives to the key fields of list items before it compares the items. */
const DEFAULT_KEYS: Readonly<Record<string, string>> = { protocol: 'TCP' };

/**
 * Returns a string that identifies an item in a list of type `map`. Items with equal key fields get the same
 * string.
 */
export function itemKey(item: unknown, keys: readonly string[]): string {
  const record = typeof item === 'object' && item !== null ? (item as Record<string, unknown>) : {};
  return JSON.stringify(
    Object.fromEntries([...keys].sort().map((key) => [key, record[key] ?? DEFAULT_KEYS[key] ?? null])),
  );
}
