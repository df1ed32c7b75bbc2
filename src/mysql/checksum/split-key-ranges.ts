/**
 * Splits a table into key ranges. Together the ranges cover every possible row, despite concurrent writes.
 */

import { type Column, exactFloat, isFloat, quoteTable, type Table } from '../sql/catalog.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../sql/queryable.ts';
import { quoteName } from '../sql/quote.ts';

/** One end of a key range, as an SQL literal for each key column. */
type Bound = readonly string[];

export interface Range {
  /**
   * `after` is the exclusive lower bound, and `upTo` the inclusive upper bound. Undefined means unbounded.
   */
  readonly after?: Bound | undefined;
  readonly upTo?: Bound | undefined;
  /** The SQL condition that selects the rows of the range. */
  readonly condition: string;
}

export const WHOLE: Range = { condition: 'TRUE' };

const MAX_ROWS = 20_000;
const MAX_BYTES = 8 * 2 ** 20;
/** The number of rows per range for a table without size statistics, such as one that was just loaded. */
const CAUTIOUS_ROWS = 1_000;

export const rowsPerRange = ({ rows, bytes }: Table): number =>
  rows > 0 && bytes > 0
    ? Math.max(10, Math.min(MAX_ROWS, Math.floor((MAX_BYTES * rows) / bytes)))
    : CAUTIOUS_ROWS;

/**
 * The optimizer hint that makes a query read only a key range of the table with the alias `t`. If statistics
 * are stale, a scan of a whole covering index looks cheaper than the range, even under FORCE INDEX. With
 * INDEX_MERGE the optimizer takes the range whatever it costs, and one index leaves it nothing to merge.
 */
export const RANGE_SCAN = 'INDEX_MERGE(t)';

/**
 * Splits the range `within` into ranges of about `rows` rows. Yields at least one range and at most `most`,
 * of which the last takes the rest.
 */
export async function* ranges(
  db: Queryable,
  table: Table,
  rows = rowsPerRange(table),
  within: Range = WHOLE,
  most = Number.POSITIVE_INFINITY,
): AsyncGenerator<Range> {
  if (!table.key) return yield within;
  const { index, columns } = table.key;
  const names = columns.map(({ name }) => quoteName(name));
  let size = rows;
  let left = most;
  for (let after = within.after; ;) {
    const rest = rangeOf(names, after, within.upTo);
    if (left === 1) return yield rest;
    const [bound, next] = await db.query(
      `SELECT /*+ ${RANGE_SCAN} */ ${columns.map(asBound)} FROM ${quoteTable(table)} AS t FORCE INDEX (${quoteName(index)}) WHERE ${rest.condition}
        ORDER BY ${names} LIMIT ${size - 1}, 2`,
      QUERY_TIMEOUT_MS,
    );
    if (!bound || !next) return yield rest;
    if (columns.some((column, at) => holdsSurrogate(column, bound[at] ?? ''))) {
      size *= 2;
      continue;
    }
    const upTo = columns.map((column, at) => literalOf(column, bound[at] ?? ''));
    // Stop splitting if the bound has not advanced. A literal that does not match its own row would otherwise
    // cause an endless loop.
    if (`${upTo}` === `${after}`) return yield rest;
    yield rangeOf(names, after, upTo);
    left -= 1;
    after = upTo;
    size = rows;
  }
}

/**
 * Returns the range up to the highest key that any of the servers has now. Later inserts at the table's end
 * fall outside it. The range is unbounded if the table is empty or that key cannot be a bound.
 */
export async function presentRange(servers: readonly Queryable[], table: Table): Promise<Range> {
  if (!table.key) return WHOLE;
  const { index, columns } = table.key;
  const names = columns.map(({ name }) => quoteName(name));
  let highest: Bound | undefined;
  for (const db of servers) {
    const [last] = await db.query(
      `SELECT /*+ ${RANGE_SCAN} */ ${columns.map(asBound)} FROM ${quoteTable(table)} AS t FORCE INDEX (${quoteName(index)}) WHERE ${rangeOf(names, highest, undefined).condition}
        ORDER BY ${names.map((name) => `${name} DESC`)} LIMIT 1`,
      QUERY_TIMEOUT_MS,
    );
    if (!last) continue;
    if (columns.some((column, at) => holdsSurrogate(column, last[at] ?? ''))) return WHOLE;
    highest = columns.map((column, at) => literalOf(column, last[at] ?? ''));
  }
  return rangeOf(names, undefined, highest);
}

const isNumber = (column: Column): boolean =>
  isFloat(column.type) || /^(\w*int|decimal|year|bit)$/.test(column.type);
const isTime = ({ type }: Column): boolean => /^(date|time)/.test(type);

/**
 * True if a UTF-8 key value contains a surrogate code point. Old servers accepted those, but current ones
 * reject them in literals, so such a value cannot be a range bound.
 */
const holdsSurrogate = ({ charset = '' }: Column, hex: string): boolean =>
  charset.startsWith('utf8') && /^(..)*ED[AB]/.test(hex);

function asBound(column: Column): string {
  const name = quoteName(column.name);
  if (isFloat(column.type)) return exactFloat(name);
  if (column.type === 'bit') return `CAST(${name} AS UNSIGNED)`;
  return isNumber(column) || isTime(column) ? `CONCAT(${name})` : `HEX(${name})`;
}

/**
 * Returns the SQL literal for a key value. The value is validated first, because it comes from one server and
 * goes into statements on others.
 */
function literalOf(column: Column, value: string): string {
  const form = isNumber(column) ? /^-?[\d.]+(e-?\d+)?$/ : isTime(column) ? /^[\d :.-]+$/ : /^[\dA-F]*$/;
  if (!form.test(value)) throw new Error(`the key ${column.name} has a value that does not fit its type`);
  if (isNumber(column)) return isFloat(column.type) && !value.includes('e') ? `${value}e0` : value;
  if (isTime(column)) return `'${value}'`;
  const { charset, collation } = column;
  return charset && collation && /^\w+$/.test(charset)
    ? `_${charset} x'${value}' COLLATE ${quoteName(collation)}`
    : `x'${value}'`;
}

/** `names` are the key's quoted columns. */
export function rangeOf(names: readonly string[], after: Bound | undefined, upTo: Bound | undefined): Range {
  const terms = [after && beyond(names, after, '>', '>'), upTo && beyond(names, upTo, '<', '<=')];
  return { after, upTo, condition: terms.filter(Boolean).join(' AND ') || WHOLE.condition };
}

/**
 * Returns an SQL condition that compares a composite key with a bound. It is expanded column by column,
 * because MySQL uses no index for an inequality of row constructors.
 */
function beyond(names: readonly string[], bound: Bound, operator: string, last: string): string {
  const cases = names.map((name, at) =>
    [
      ...names.slice(0, at).map((before, index) => `${before} = ${bound[index]}`),
      `${name} ${at === names.length - 1 ? last : operator} ${bound[at]}`,
    ].join(' AND '),
  );
  return `(${cases.join(' OR ')})`;
}
