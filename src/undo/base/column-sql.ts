/** Builds the SQL that compares, reads and writes values exactly, whatever their type and collation. */

import type { Bytes } from '../../mysql/copy/raw-bytes-session.ts';
import { type Column, exactFloat, isFloat } from '../../mysql/sql/catalog.ts';
import { quoteBytes, quoteName } from '../../mysql/sql/quote.ts';
import type { KeyPart } from './table-shape.ts';

type Named = { readonly name: string };

const isNumber = ({ type }: Column): boolean => /^(tiny|small|medium|big)?int$|^(decimal|year)$/.test(type);
const isTime = ({ type }: Column): boolean => /^(date|time)/.test(type);
/** True for the types that are stored as a number, but are printed as text or bytes. */
const isCoded = ({ type }: Column): boolean => type === 'enum' || type === 'set' || type === 'bit';
export const isScalar = (column: Column): boolean =>
  isNumber(column) || isTime(column) || isFloat(column.type);

/** Returns a column of the table with this alias. An empty alias leaves the name unqualified. */
export const of = (alias: string, { name }: Named): string => `${alias && `${alias}.`}${quoteName(name)}`;
export const listOf = (alias: string, columns: readonly Named[]): string =>
  columns.map((column) => of(alias, column)).join(', ');

export const indexOn = (parts: readonly KeyPart[]): string =>
  `(${parts.map((part) => `${of('', part)}${part.prefix ? `(${part.prefix})` : ''}`).join(', ')})`;

/**
 * Returns the expression that copies a column's value into a column of the same definition. It copies an
 * ENUM, SET or BIT as its number, because two members of an ENUM can have the same text.
 */
export const copyOf = (alias: string, column: Column): string =>
  isCoded(column) ? `CAST(${of(alias, column)} AS UNSIGNED)` : of(alias, column);
export const copiesOf = (alias: string, columns: readonly Column[]): string =>
  columns.map((column) => copyOf(alias, column)).join(', ');

/** Returns the expression whose text `literalOf` turns back into the value. */
export const textOfValue = (alias: string, column: Column): string =>
  isFloat(column.type) ? exactFloat(of(alias, column)) : copyOf(alias, column);

/** Returns the literal for a result of `textOfValue`, which a session has read without any conversion. */
export function literalOf(column: Column, value: Bytes | null | undefined): string {
  if (value === null || value === undefined) return 'NULL';
  if (!isScalar(column) && !isCoded(column)) return stringLiteralOf(column, value);
  if (!/^[\d.:e+ -]+$/.test(value)) throw new Error(`${quoteName(column.name)} has a value of another type`);
  if (isTime(column)) return `'${value}'`;
  // Without an exponent, a literal is a DECIMAL, which has at most 65 digits and no negative zero.
  return isFloat(column.type) && !value.includes('e') ? `${value}e0` : value;
}

const stringLiteralOf = (
  { type, charset = type === 'json' ? 'utf8mb4' : 'binary' }: Column,
  value: Bytes,
): string => `_${charset} ${quoteBytes(value, 'latin1')}`;

const bytesIn = (expression: string): string => `CAST(${expression} AS BINARY)`;
const reparsed = (json: string): string => `CAST(CAST(${json} AS CHAR) AS JSON)`;
const isSameJson = (one: string, other: string): string =>
  `(${one} <=> ${other} AND ${bytesIn(one)} <=> ${bytesIn(other)})`;

/** Returns the condition that two rows have the same bytes in a column, whatever its collation says. */
export function isSame(one: string, other: string, column: Column): string {
  if (column.type === 'json') return isSameJson(of(one, column), of(other, column));
  const valueIn = (alias: string): string =>
    isScalar(column) || isCoded(column) ? copyOf(alias, column) : bytesIn(of(alias, column));
  return `(${valueIn(one)} <=> ${valueIn(other)})`;
}

export const all = (conditions: readonly string[]): string => `(${conditions.join(' AND ') || 'TRUE'})`;
export const any = (conditions: readonly string[]): string => `(${conditions.join(' OR ') || 'FALSE'})`;

/** Returns the condition that none of these columns is NULL. */
export const hasValues = (alias: string, columns: readonly Named[]): string =>
  all(columns.map((column) => `${of(alias, column)} IS NOT NULL`));

export const areSame = (one: string, other: string, columns: readonly Column[]): string =>
  all(columns.map((column) => isSame(one, other, column)));

/**
 * Like `isSame`, but for a row that was `copied` from the primary and a `restored` one, which was recorded
 * from a restore or from the binary log. JSON is copied from the primary as text, which loses the types of
 * dates and decimals, and sometimes the last digit of a double. So a copy also counts as the same if it
 * equals the recorded value after such a round trip.
 */
export const holds = (copied: string, restored: string, column: Column): string =>
  column.type === 'json'
    ? any([isSame(copied, restored, column), isSameJson(of(copied, column), reparsed(of(restored, column)))])
    : isSame(copied, restored, column);

/** Returns the condition that a row has a JSON value which its text does not reproduce. */
export const hasInexactJson = (columns: readonly Column[]): string =>
  any(
    columns
      .filter(({ type, generated }) => type === 'json' && !generated)
      .map((column) => `NOT ${isSameJson(of('', column), reparsed(of('', column)))}`),
  );

/**
 * Returns the condition that the rows `one` and `other` have equal values in a key, compared as an index
 * does: by collation, and only up to a prefix length. `parts` are the key's columns in `one`, and `theirs`
 * the corresponding columns in `other`.
 */
export const matches = (
  one: string,
  parts: readonly KeyPart[],
  other: string,
  theirs: readonly KeyPart[] = parts,
): string =>
  all(
    parts.map((part, index) => {
      const [left, right] = [of(one, part), of(other, theirs[index] ?? part)];
      return part.prefix
        ? `LEFT(${left}, ${part.prefix}) = LEFT(${right}, ${part.prefix})`
        : `${left} = ${right}`;
    }),
  );

const INTEGER_BYTES: Readonly<Record<string, number>> = { tinyint: 1, smallint: 2, mediumint: 3, int: 4 };

/** Returns an estimate of the bytes that a row takes in the binary log. */
export const loggedBytes = (alias: string, columns: readonly Column[]): string =>
  columns
    .map((column) => {
      if (column.type === 'json') return `IFNULL(JSON_STORAGE_SIZE(${of(alias, column)}) + 4, 0)`;
      if (isScalar(column) || isCoded(column)) return INTEGER_BYTES[column.type] ?? 8;
      return `IFNULL(LENGTH(${of(alias, column)}) + 2, 0)`;
    })
    .join(' + ');
