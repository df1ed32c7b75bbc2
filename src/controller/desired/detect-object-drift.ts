/**
 * Checks whether a live object is up to date, without writing it. A digest in an annotation shows whether the
 * same desired object was applied last, which also detects fields that are no longer wanted. A comparison of
 * the fields then detects edits by others.
 */
import { createHmac, hash } from 'node:crypto';
import type { KubernetesObject } from '../../api/kubernetes-object.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import { isRecord } from '../../util/is-record.ts';
import { isSameJson } from '../../util/is-same-json.ts';

/**
 * The last values that were hashed, as private copies, newest first. Consecutive reconciles of a Mysql build
 * the same objects, and comparing one costs a fraction of sorting, serialising and hashing it.
 */
const recent: { readonly value: unknown; readonly digest: string }[] = [];
/** The capacity of `recent`, which is enough for all digests of one Mysql. */
const MAX_RECENT = 48;

/**
 * Returns a short, stable hash of a value. The order of object keys does not matter, but the order of array
 * items does.
 */
export function digest(value: unknown): string {
  const known = recent.find((entry) => isSameJson(value, entry.value));
  if (known) return known.digest;
  const copy = sorted(value);
  const result = hash('sha256', JSON.stringify(copy) ?? 'null', 'hex').slice(0, 16);
  if (recent.unshift({ value: copy, digest: result }) > MAX_RECENT) recent.pop();
  return result;
}

/**
 * Returns an HMAC of a value that contains passwords. Without the key, the result cannot be used to test
 * password guesses.
 */
export const keyedDigest = (key: string, value: unknown): string =>
  createHmac('sha256', key).update(JSON.stringify(value)).digest('base64url');

/**
 * The maps that server-side apply replaces as a whole (`x-kubernetes-map-type: atomic`). They must match
 * exactly, because an extra key changes what they select.
 */
const ATOMIC_MAPS: ReadonlySet<string> = new Set(['selector', 'nodeSelector']);

/** Returns a copy of the object with its own digest in an annotation. */
export function withDigest<T extends KubernetesObject>(object: T): T {
  const annotations = { ...object.metadata?.annotations, [ANNOTATION.applied]: digest(object) };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/**
 * True if `wanted` is exactly what was last applied to the live object. The object may have been edited
 * since.
 */
export const isAppliedFrom = (wanted: KubernetesObject, live: KubernetesObject | undefined): boolean =>
  live?.metadata?.annotations?.[ANNOTATION.applied] === digest(wanted);

/**
 * True if every field of `wanted` has the same value in `live`. Extra fields in `live`, such as defaults or
 * other managers' additions, are ignored because server-side apply would not remove them. An empty wanted
 * value may be absent, because the API server drops such values. Lists of named objects are compared by name,
 * and other lists and selectors as a whole. Quantities are compared by value.
 */
export function isSubsetOf(wanted: unknown, live: unknown): boolean {
  if (wanted === live || wanted === undefined || wanted === null) return true;
  if (live === undefined) return isEmpty(wanted);
  if (Array.isArray(wanted)) return Array.isArray(live) && listIsSubsetOf(wanted, live);
  if (isRecord(wanted)) return isRecord(live) && recordIsSubsetOf(wanted, live);
  return sameQuantity(wanted, live);
}

function recordIsSubsetOf(wanted: Record<string, unknown>, live: Record<string, unknown>): boolean {
  for (const key in wanted) {
    const matches = ATOMIC_MAPS.has(key)
      ? canonical(wanted[key]) === canonical(live[key] ?? {})
      : isSubsetOf(wanted[key], live[key]);
    if (!matches) return false;
  }
  return true;
}

function listIsSubsetOf(wanted: readonly unknown[], live: readonly unknown[]): boolean {
  return wanted.every(isNamed)
    ? wanted.every((item) =>
        live.some((one) => isNamed(one) && one.name === item.name && isSubsetOf(item, one)),
      )
    : wanted.length === live.length && wanted.every((item, index) => isSubsetOf(item, live[index]));
}

/**
 * True for a value that the API server would drop. 0 and false are not empty: they are stored where their
 * absence means something else, as in `automountServiceAccountToken: false`, and so must be restored if
 * removed.
 */
const isEmpty = (value: unknown): boolean =>
  value === undefined ||
  value === null ||
  value === '' ||
  (Array.isArray(value) ? value.length === 0 : isRecord(value) && Object.values(value).every(isEmpty));

const isNamed = (value: unknown): value is { readonly name: unknown } =>
  isRecord(value) && !isEmpty(value.name);

function sameQuantity(a: unknown, b: unknown): boolean {
  if (typeof a === typeof b && typeof a !== 'string') return false;
  if ((typeof a !== 'string' && typeof a !== 'number') || (typeof b !== 'string' && typeof b !== 'number'))
    return false;
  const value = quantity(a);
  return value !== undefined && value === quantity(b);
}

const canonical = (value: unknown): string => JSON.stringify(sorted(value)) ?? 'null';

/** Returns a deep copy with sorted keys. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isRecord(value)) return value;
  const copy: Record<string, unknown> = {};
  for (const key of Object.keys(value).sort()) copy[key] = sorted(value[key]);
  return copy;
}
