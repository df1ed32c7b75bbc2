/** Names the rows that an event concerns, so that the queue can keep the order of each row's events. */
import type { DecodedRow } from '../values/row-encoder.ts';

/** Matches JSON that has only printable ASCII, and no escape. */
const PLAIN = /^[ -[\]-~]*$/;

/**
 * Returns the keys of the rows that an event changes, for `Order.keys`. Returns undefined if the event must
 * not be in flight with any other of its table. `isNewOrGone` is true for an insert or a delete.
 *
 * In most collations `a` and `A` are the same key, so a sink with such a collation must get the delete of `a`
 * before the insert of `A`. ASCII keys are therefore compared without letter case and trailing spaces. No
 * such rule covers other text, so an insert, delete or key change with any other text key gets undefined.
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
