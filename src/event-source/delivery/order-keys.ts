/** Names the rows that an event concerns, so that the queue can keep the order of each row's events. */
import type { DecodedRow } from '../values/row-encoder.ts';

/** Matches JSON that has only printable ASCII, and no escape. */
const PLAIN = /^[ -[\]-~]*$/;

/**
 * Returns the keys for `Order`, or undefined if the event must run alone in its table. `isNewOrGone` is true
 * for an insert or a delete.
 *
 * In most collations, a row that is inserted as `A` succeeds one that was deleted as `a`, and a mirror with
 * the same collation needs them in order. For ASCII, it is enough to ignore letter case and trailing spaces.
 * No such rule covers all other text.
 */
export function orderKeysOf(
  { encoder, key, formerKey }: DecodedRow,
  isNewOrGone: boolean,
): string[] | undefined {
  if (key === undefined) return undefined;
  const keys = formerKey === undefined ? [key] : [key, formerKey];
  if (!encoder.hasCollatedKey) return keys;
  if ((isNewOrGone || keys.length > 1) && !keys.every((one) => PLAIN.test(one))) return undefined;
  return keys.map((one) => one.toLowerCase().replace(/ +"/g, '"'));
}
