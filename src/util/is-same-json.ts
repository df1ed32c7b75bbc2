/** Compares JSON values. */
import { isRecord } from './is-record.ts';

/**
 * True if two JSON values are deeply equal, in any order of their keys. A key whose value is undefined
 * differs from an absent key. It uses plain loops for speed, because every reconcile compares whole objects.
 */
export function isSameJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (Array.isArray(a)) return Array.isArray(b) && isSameList(a, b);
  if (!isRecord(a) || !isRecord(b)) return false;
  let keys = 0;
  for (const key in a) {
    const other = b[key];
    if (!isSameJson(a[key], other) || (other === undefined && !(key in b))) return false;
    keys += 1;
  }
  return keys === Object.keys(b).length;
}

function isSameList(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index += 1) if (!isSameJson(a[index], b[index])) return false;
  return true;
}
