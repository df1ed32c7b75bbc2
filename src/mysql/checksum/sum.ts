/**
 * The checksum of rows: the sum of 60 bits of each row's SHA-256, so it depends neither on their order nor on how a table is cut. The server
 * computes it. CHECKSUM TABLE depends on the row format, and 9.7 has neither MD5 nor SHA-1.
 */

import { type Column, exactFloat, quoteTable, type Table } from '../sql/catalog.ts';
import type { Queryable } from '../sql/queryable.ts';
import { quoteName } from '../sql/quote.ts';
import { type Range, ranges, WHOLE } from './ranges.ts';

export interface Sum {
  readonly rows: number;
  /** 16 hexadecimal digits. */
  readonly checksum: string;
}

const toSum = (rows: number, sum: bigint): Sum => ({
  rows,
  checksum: BigInt.asUintN(64, sum).toString(16).padStart(16, '0'),
});

export const NO_ROWS: Sum = toSum(0, 0n);
export const addSums = (a: Sum, b: Sum): Sum =>
  toSum(a.rows + b.rows, BigInt(`0x${a.checksum}`) + BigInt(`0x${b.checksum}`));
export const sameSum = (a: Sum, b: Sum): boolean => a.rows === b.rows && a.checksum === b.checksum;

/** Milliseconds for a range, and for a table that cannot be cut. */
const TIMEOUT = { range: 600_000, table: 86_400_000 };

const LARGE = /text$|blob$|^geom|point$|linestring$|polygon$|^vector$/;

/** Bytes that tell a value from every other one of its column. NULL for NULL. */
function bytesOf({ name, type }: Column): string {
  const column = quoteName(name);
  // as text, a FLOAT has only six digits. An addition would lose the sign of zero
  if (type === 'float') return exactFloat(column);
  // the text of a product has at most 22 characters, too few for -1.2345678901234567e-10
  if (type === 'double') return `CAST(${column} AS JSON)`;
  // the empty text may be a member, or stand for an invalid value
  if (type === 'enum' || type === 'set' || type === 'bit') return `CAST(${column} AS UNSIGNED)`;
  // a date or a binary string in a document prints as a string does, so the paths of the strings that look like one count too
  if (type === 'json')
    return `CONCAT(SHA2(${column}, 256), ${['%:%:%', '____-__-__'].map((like) => `IFNULL(SHA2(JSON_SEARCH(${column}, 'all', '${like}'), 256), '-')`)})`;
  // CONCAT and CAST give NULL beyond max_allowed_packet
  if (LARGE.test(type)) return `SHA2(${column}, 256)`;
  return column;
}

/** CONCAT_WS leaves out a NULL. A short string may hold the separator, so its length comes first. */
function fieldsOf(column: Column): string {
  const bytes = bytesOf(column);
  return /char$|binary$/.test(column.type)
    ? `IFNULL(LENGTH(${bytes}), 'N'), ${bytes}`
    : `IFNULL(${bytes}, 'N')`;
}

/** It makes the whole binary, so that no value is converted. A CAST of each value would cost half as much again. */
const SEPARATOR = "CAST(',' AS BINARY)";

function rowHash({ columns }: Table): string {
  const values = columns.filter(({ generated }) => generated !== 'virtual').map(fieldsOf);
  return `CAST(CONV(LEFT(SHA2(CONCAT_WS(${SEPARATOR}, '', ${values.join(', ') || "''"}), 256), 15), 16, 10) AS UNSIGNED)`;
}

/** Counts a row's JSON values whose text exceeds max_allowed_packet, which the server takes for empty. Text is at most six times as long. */
const tooLong = ({ columns }: Table): string =>
  columns
    .filter(({ type }) => type === 'json')
    .map(({ name }) => quoteName(name))
    .map((json) => `IFNULL(6 * JSON_STORAGE_SIZE(${json}) > @@max_allowed_packet AND LENGTH(${json}) = 0, 0)`)
    .join(' + ') || '0';

/**
 * An aggregate keeps a copy of its first row, in which a CHAR has its declared length at most, and each byte of a surrogate counts as a character.
 * So the rows of such a table are hashed before they reach it, which takes 8 % more time.
 */
const mayBeCut = ({ type, charset = '' }: Column): boolean => type === 'char' && charset.startsWith('utf8');
/** Keeps the server from merging a derived table into its query. */
const UNMERGED = 'LIMIT 18446744073709551615';

/** The table has values of which the server makes no checksum. */
export class Unreadable extends Error {
  override readonly name = 'Unreadable';
}

/** With `lock`, nobody changes or adds a row of the range until the transaction ends. */
export async function sumOf(db: Queryable, table: Table, range: Range = WHOLE, lock = false): Promise<Sum> {
  // a scan of another index would lock all rows
  const index = lock && table.key ? `FORCE INDEX (${quoteName(table.key.index)})` : '';
  const from = `FROM ${quoteTable(table)} ${index} WHERE ${range.condition}`;
  const locking = lock ? ' LOCK IN SHARE MODE' : '';
  const totals = (hash: string, long: string): string =>
    `SELECT COUNT(*), IFNULL(SUM(${hash}), 0), IFNULL(SUM(${long}), 0)`;
  const [[rows, sum, unread] = []] = await db.query(
    table.columns.some(mayBeCut)
      ? `${totals('hash', 'too_long')} FROM (SELECT ${rowHash(table)} AS hash, ${tooLong(table)} AS too_long ${from} ${UNMERGED}${locking}) AS hashes`
      : `${totals(rowHash(table), tooLong(table))} ${from}${locking}`,
    table.key ? TIMEOUT.range : TIMEOUT.table,
  );
  if (Number(unread) > 0) throw new Unreadable('a JSON value in it is longer than max_allowed_packet');
  return toSum(Number(rows), BigInt(sum ?? 0));
}

/** For a session with a snapshot, or a server at rest. `onProgress` gets the rows so far, and may pause or throw. */
export async function sumOfTable(
  db: Queryable,
  table: Table,
  onProgress: (rows: number) => unknown = () => undefined,
): Promise<Sum> {
  let sum = NO_ROWS;
  for await (const range of ranges(db, table)) {
    sum = addSums(sum, await sumOf(db, table, range));
    await onProgress(sum.rows);
  }
  return sum;
}
