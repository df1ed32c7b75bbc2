/**
 * Computes the checksum of a set of rows on the server. The checksum is the sum of 60 bits of each row's
 * SHA-256, so it depends neither on the row order nor on how the table is split into ranges. The alternatives
 * do not work: CHECKSUM TABLE depends on the row format, and MySQL 9.7 has neither MD5 nor SHA-1.
 */

import { type Column, exactFloat, quoteTable, type Table } from '../sql/catalog.ts';
import type { Queryable } from '../sql/queryable.ts';
import { quoteName } from '../sql/quote.ts';
import { RANGE_SCAN, type Range, ranges, WHOLE } from './split-key-ranges.ts';

export interface RowChecksum {
  readonly rows: number;
  /** The sum of the row hashes modulo 2^64, as 16 hexadecimal digits. */
  readonly checksum: string;
}

const toSum = (rows: number, sum: bigint): RowChecksum => ({
  rows,
  checksum: BigInt.asUintN(64, sum).toString(16).padStart(16, '0'),
});

export const NO_ROWS: RowChecksum = toSum(0, 0n);
export const addChecksums = (a: RowChecksum, b: RowChecksum): RowChecksum =>
  toSum(a.rows + b.rows, BigInt(`0x${a.checksum}`) + BigInt(`0x${b.checksum}`));
export const sameChecksum = (a: RowChecksum, b: RowChecksum): boolean =>
  a.rows === b.rows && a.checksum === b.checksum;

/** The timeouts of a checksum query in milliseconds: for one range, and for a table that cannot be split. */
const TIMEOUT_MS = { range: 600_000, table: 86_400_000 };

const LARGE = /text$|blob$|^geom|point$|linestring$|polygon$|^vector$/;

/**
 * The longest JSON text in which all matching strings are searched for. That search takes quadratic time, and
 * neither max_execution_time nor KILL interrupts it. At this length it takes some 30 ms at worst.
 */
const MAX_SEARCHED_BYTES = 16_384;

/**
 * Returns an SQL expression for the bytes of a JSON column. A date or a binary value in a document prints
 * like a string, so the paths of the real strings that look like such values are hashed too. In a long
 * document, only the first path of each form is.
 */
function bytesOfJson(column: string): string {
  const paths = (which: 'all' | 'one'): string =>
    `CONCAT(${['%:%:%', '____-__-__'].map((like) => `IFNULL(SHA2(JSON_SEARCH(${column}, '${which}', '${like}'), 256), '-')`)})`;
  // The storage size would be cheaper, but it differs between servers after a partial update. A text that
  // exceeds max_allowed_packet has the length 0.
  const isShort = `LENGTH(${column}) BETWEEN 1 AND ${MAX_SEARCHED_BYTES}`;
  return `CONCAT(SHA2(${column}, 256), IF(${isShort}, ${paths('all')}, ${paths('one')}))`;
}

/**
 * True if an ENUM or a SET may have a member beyond U+FFFF. MySQL prints such a character in a definition as
 * `?`, so equal definitions and equal numeric values do not prove equal text.
 */
export const mayHaveUnprintableMember = ({ type, definition }: Column): boolean =>
  (type === 'enum' || type === 'set') && definition.includes('?');

/**
 * Returns an SQL expression whose bytes differ for any two distinct values of the column. The expression is
 * NULL if the value is NULL.
 */
function bytesOf(described: Column): string {
  const { name, type } = described;
  const column = quoteName(name);
  // A FLOAT prints with only six digits, so it must be widened. Widening it by an addition would lose the
  // sign of zero.
  if (type === 'float') return exactFloat(column);
  // A DOUBLE is printed through JSON. The multiplication used for FLOAT prints at most 22 characters, which
  // is too few for -1.2345678901234567e-10.
  if (type === 'double') return `CAST(${column} AS JSON)`;
  if (mayHaveUnprintableMember(described)) return `CONCAT(CAST(${column} AS UNSIGNED), SHA2(${column}, 256))`;
  // Use the numeric value, because an empty string can be either a declared ENUM value or an invalid one.
  if (type === 'enum' || type === 'set' || type === 'bit') return `CAST(${column} AS UNSIGNED)`;
  if (type === 'json') return bytesOfJson(column);
  // Hash large values first, because CONCAT and CAST return NULL for results longer than max_allowed_packet.
  if (LARGE.test(type)) return `SHA2(${column}, 256)`;
  return column;
}

/**
 * Returns the CONCAT_WS arguments for one column. NULL becomes 'N', because CONCAT_WS would skip it. An
 * unhashed string is preceded by its length, because it may contain the separator.
 */
function fieldsOf(column: Column): string {
  const bytes = bytesOf(column);
  return /char$|binary$/.test(column.type)
    ? `IFNULL(LENGTH(${bytes}), 'N'), ${bytes}`
    : `IFNULL(${bytes}, 'N')`;
}

/**
 * The separator between a row's values. A binary separator makes the whole concatenation binary, so that no
 * value changes its character set. Casting each value instead would take 50% longer.
 */
const SEPARATOR = "CAST(',' AS BINARY)";

function rowHash({ columns }: Table): string {
  const values = columns.filter(({ generated }) => generated !== 'virtual').map(fieldsOf);
  return `CAST(CONV(LEFT(SHA2(CONCAT_WS(${SEPARATOR}, '', ${values.join(', ') || "''"}), 256), 15), 16, 10) AS UNSIGNED)`;
}

/**
 * Returns an SQL expression that counts a row's JSON values whose text exceeds max_allowed_packet. The server
 * treats such text as empty. The text is at most six times the storage size, so smaller values are skipped.
 */
const tooLong = ({ columns }: Table): string =>
  columns
    .filter(({ type }) => type === 'json')
    .map(({ name }) => quoteName(name))
    .map((json) => `IFNULL(6 * JSON_STORAGE_SIZE(${json}) > @@max_allowed_packet AND LENGTH(${json}) = 0, 0)`)
    .join(' + ') || '0';

/**
 * True if an aggregate query may truncate the column's value. An aggregate copies its first row and limits a
 * CHAR to its declared length, counting each byte of a surrogate as a character. A table with such a column
 * is therefore hashed in a derived table first, which takes 8% longer.
 */
const mayBeTruncated = ({ type, charset = '' }: Column): boolean =>
  type === 'char' && charset.startsWith('utf8');
/** A LIMIT clause that only keeps the optimizer from merging a derived table into the outer query. */
const UNMERGED = 'LIMIT 18446744073709551615';

/**
 * Returns the optimizer hints that read a range by the table's key. Unlike FORCE INDEX, they are no error on
 * a copy that lacks the index. An index name that would end the comment is left out.
 */
function hintsFor({ key }: Table): string {
  if (!key) return '';
  const index = key.index.includes('*/') ? '' : `INDEX(t ${quoteName(key.index)}) `;
  return `/*+ ${index}${RANGE_SCAN} */ `;
}

/** Thrown if a table has values for which the server cannot compute a checksum. */
export class Unreadable extends Error {
  override readonly name = 'Unreadable';
}

/**
 * Returns the row count and checksum of a range. With `lock`, other sessions cannot change or insert rows in
 * the range until the caller's transaction ends.
 */
export async function checksumOfRange(
  db: Queryable,
  table: Table,
  range: Range = WHOLE,
  lock = false,
): Promise<RowChecksum> {
  // Force the range's index for a locking read, because a scan of another index would lock all rows.
  const index = lock && table.key ? `FORCE INDEX (${quoteName(table.key.index)})` : '';
  const from = `FROM ${quoteTable(table)} AS t ${index} WHERE ${range.condition}`;
  const locking = lock ? ' LOCK IN SHARE MODE' : '';
  const select = `SELECT ${hintsFor(table)}`;
  const totals = (hash: string, long: string): string =>
    `COUNT(*), IFNULL(SUM(${hash}), 0), IFNULL(SUM(${long}), 0)`;
  const [[rows, sum, unread] = []] = await db.query(
    table.columns.some(mayBeTruncated)
      ? `SELECT ${totals('hash', 'too_long')} FROM (${select}${rowHash(table)} AS hash, ${tooLong(table)} AS too_long ${from} ${UNMERGED}${locking}) AS hashes`
      : `${select}${totals(rowHash(table), tooLong(table))} ${from}${locking}`,
    table.key ? TIMEOUT_MS.range : TIMEOUT_MS.table,
  );
  if (Number(unread) > 0) throw new Unreadable('a JSON value in it is longer than max_allowed_packet');
  return toSum(Number(rows), BigInt(sum ?? 0));
}

/**
 * Returns the row count and checksum of a whole table. The session must have a snapshot, or the server must
 * take no writes. `onProgress` receives the number of rows read so far, and may pause or throw.
 */
export async function checksumOfTable(
  db: Queryable,
  table: Table,
  onProgress: (rows: number) => unknown = () => undefined,
): Promise<RowChecksum> {
  let sum = NO_ROWS;
  for await (const range of ranges(db, table)) {
    sum = addChecksums(sum, await checksumOfRange(db, table, range));
    await onProgress(sum.rows);
  }
  return sum;
}
