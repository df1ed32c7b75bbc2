/** Cuts a table into ranges of its key. Together they cover every possible row, whatever is written meanwhile. */

import { type Column, exactFloat, isFloat, quoteTable, type Table } from '../sql/catalog.ts';
import { QUERY_TIMEOUT, type Queryable } from '../sql/queryable.ts';
import { quoteName } from '../sql/quote.ts';

/** A literal for each column of the key. */
type Bound = readonly string[];

export interface Range {
  /** Exclusive and inclusive. Undefined: open. */
  readonly after?: Bound | undefined;
  readonly upTo?: Bound | undefined;
  /** For a WHERE clause. */
  readonly condition: string;
}

export const WHOLE: Range = { condition: 'TRUE' };

const MOST_ROWS = 20_000;
const MOST_BYTES = 8 * 2 ** 20;
/** While the server has no estimate, as just after a load. */
const CAUTIOUS_ROWS = 1_000;

const rowsPerRange = ({ rows, bytes }: Table): number =>
  rows > 0 && bytes > 0
    ? Math.max(10, Math.min(MOST_ROWS, Math.floor((MOST_BYTES * rows) / bytes)))
    : CAUTIOUS_ROWS;

/** Ranges of about `rows` rows within another one. There is always at least one. */
export async function* ranges(
  db: Queryable,
  table: Table,
  rows = rowsPerRange(table),
  within: Range = WHOLE,
): AsyncGenerator<Range> {
  if (!table.key) return yield within;
  const { index, columns } = table.key;
  const names = columns.map(({ name }) => quoteName(name));
  for (let [after, size] = [within.after, rows]; ; ) {
    const rest = rangeOf(names, after, within.upTo);
    const [bound, next] = await db.query(
      `SELECT ${columns.map(asBound)} FROM ${quoteTable(table)} FORCE INDEX (${quoteName(index)}) WHERE ${rest.condition}
        ORDER BY ${names} LIMIT ${size - 1}, 2`,
      QUERY_TIMEOUT,
    );
    if (!bound || !next) return yield rest;
    if (columns.some((column, at) => holdsSurrogate(column, bound[at] ?? ''))) {
      size *= 2;
      continue;
    }
    const upTo = columns.map((column, at) => literalOf(column, bound[at] ?? ''));
    // a bound that the server does not find again would be a loop without an end
    if (`${upTo}` === `${after}`) return yield rest;
    yield rangeOf(names, after, upTo);
    [after, size] = [upTo, rows];
  }
}

const isNumber = (column: Column): boolean =>
  isFloat(column.type) || /^(\w*int|decimal|year|bit)$/.test(column.type);
const isTime = ({ type }: Column): boolean => /^(date|time)/.test(type);

/** Old servers took surrogates in UTF-8. No literal may hold one now, so such a key is no bound. */
const holdsSurrogate = ({ charset = '' }: Column, hex: string): boolean =>
  charset.startsWith('utf8') && /^(..)*ED[AB]/.test(hex);

function asBound(column: Column): string {
  const name = quoteName(column.name);
  if (isFloat(column.type)) return exactFloat(name);
  if (column.type === 'bit') return `CAST(${name} AS UNSIGNED)`;
  return isNumber(column) || isTime(column) ? `CONCAT(${name})` : `HEX(${name})`;
}

/** The value is another server's, and goes into a statement. */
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

function rangeOf(names: readonly string[], after: Bound | undefined, upTo: Bound | undefined): Range {
  const terms = [after && beyond(names, after, '>', '>'), upTo && beyond(names, upTo, '<', '<=')];
  return { after, upTo, condition: terms.filter(Boolean).join(' AND ') || WHOLE.condition };
}

/** Spelled out, as MySQL uses no index for an inequality of row constructors. */
function beyond(names: readonly string[], bound: Bound, operator: string, last: string): string {
  const cases = names.map((name, at) =>
    [
      ...names.slice(0, at).map((before, index) => `${before} = ${bound[index]}`),
      `${name} ${at === names.length - 1 ? last : operator} ${bound[at]}`,
    ].join(' AND '),
  );
  return `(${cases.join(' OR ')})`;
}
