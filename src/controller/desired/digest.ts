/**
 * Whether a live object is as desired, without a write. Two questions are asked. Was this very intent applied last? A digest in an annotation tells,
 * so that a field that is no longer wanted is noticed too. Does the live object still hold it? Somebody may have edited it.
 */
import { createHmac, hash } from 'node:crypto';
import type { KubernetesObject } from '../../api/live.ts';
import { ANNOTATION } from '../../api/names.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import { isRecord } from '../../util/is-record.ts';

/** Short and stable: object keys are sorted, arrays keep their order. */
export const digest = (value: unknown): string => hash('sha256', canonical(value), 'hex').slice(0, 16);

/** For values with passwords: without the key, nobody can try guesses against it. */
export const keyedDigest = (key: string, value: unknown): string =>
  createHmac('sha256', key).update(JSON.stringify(value)).digest('base64url');

/** Maps that server-side apply replaces as a whole (`x-kubernetes-map-type: atomic`). One more key in them changes what they select. */
const ATOMIC_MAPS: ReadonlySet<string> = new Set(['selector', 'nodeSelector']);

/** The object with the digest of itself in its annotations. */
export function withDigest<T extends KubernetesObject>(object: T): T {
  const annotations = { ...object.metadata?.annotations, [ANNOTATION.applied]: digest(object) };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Whether a live object was last applied from this very intent; somebody may have edited it since. */
export const isAppliedFrom = (wanted: KubernetesObject, live: KubernetesObject | undefined): boolean =>
  live?.metadata?.annotations?.[ANNOTATION.applied] === digest(wanted);

/**
 * Whether every field of `wanted` is in `live`. Further fields of `live` (defaults of the API server, additions of others) do not count, as
 * server-side apply would not remove them. An empty wanted value that is absent in `live` is no difference: the API server does not keep those.
 * Lists of named objects are compared item by item, by name. Other lists, and selectors, are compared as a whole. Quantities are equal by value.
 */
export function isHeldBy(wanted: unknown, live: unknown): boolean {
  if (wanted === undefined || wanted === null) return true;
  if (live === undefined) return isEmpty(wanted);
  if (Array.isArray(wanted)) return Array.isArray(live) && listIsHeldBy(wanted, live);
  if (isRecord(wanted)) {
    return (
      isRecord(live) &&
      Object.entries(wanted).every(([key, value]) =>
        ATOMIC_MAPS.has(key) ? canonical(value) === canonical(live[key] ?? {}) : isHeldBy(value, live[key]),
      )
    );
  }
  return wanted === live || sameQuantity(wanted, live);
}

function listIsHeldBy(wanted: readonly unknown[], live: readonly unknown[]): boolean {
  return wanted.every(isNamed)
    ? wanted.every((item) =>
        live.some((one) => isNamed(one) && one.name === item.name && isHeldBy(item, one)),
      )
    : wanted.length === live.length && wanted.every((item, index) => isHeldBy(item, live[index]));
}

/**
 * 0 and false are not empty. The API server keeps them where their absence would mean something else, as in `automountServiceAccountToken: false`,
 * so one that somebody removed must come back.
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

/** A copy with sorted keys. In a plain loop: it goes over every owned object in every reconcile. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isRecord(value)) return value;
  const copy: Record<string, unknown> = {};
  for (const key of Object.keys(value).sort()) copy[key] = sorted(value[key]);
  return copy;
}
