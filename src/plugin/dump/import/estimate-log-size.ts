/**
 * Estimates what rows count towards a group's transaction size limit: their binary log, and a hash for each
 * unique key. Their SQL text can be several times smaller or larger than that.
 */

import { COLUMN, type ColumnDefinition, columnsOf } from '../parse/create-table.ts';
import type { InsertHead, Row } from '../parse/insert-rows.ts';
import type { MaskedSql } from '../parse/search-outside-quotes.ts';

/**
 * A size in bytes. The import splits by the high estimate, so that the parts fit, and refuses by the low one,
 * so that it refuses nothing that fits.
 */
export interface Estimate {
  readonly low: number;
  readonly high: number;
}

export interface ColumnLayout {
  readonly name: string;
  /** The name as the table's definition spells it, with its quotes. */
  readonly sqlName: string;
  /**
   * How a value's size follows from its literal. `recoded text` may be stored in a character set other than
   * UTF-8, and `encoded` is JSON or a geometry.
   */
  readonly storage: 'fixed' | 'bytes' | 'text' | 'recoded text' | 'encoded' | 'unknown';
  /** The size of a fixed-size value, or the overhead of another. */
  readonly base: Estimate;
  /** A high estimate of the value that the column gets if a row has none for it. */
  readonly defaultBytes: number;
  /** True if that value is computed and of variable size, so that it may repeat the rest of the row. */
  readonly mayCopyRow: boolean;
  readonly isVisible: boolean;
}

export interface TableLayout {
  /** The table's columns, or none if its definition is unknown. */
  readonly columns: readonly ColumnLayout[];
  /** The size of a row apart from its values. */
  readonly perRow: Estimate;
}

/** The size of one key's hash in a transaction's write set. */
const KEY: Estimate = { low: 14, high: 32 };
export const UNKNOWN_LAYOUT: TableLayout = { columns: [], perRow: { low: KEY.low, high: 512 } };
const UNKNOWN_COLUMN: ColumnLayout = {
  name: '',
  sqlName: '',
  storage: 'unknown',
  base: { low: 0, high: 32 },
  defaultBytes: 0,
  mayCopyRow: false,
  isVisible: true,
};
/** A shorter string in an unknown column may be a date, a number or an ENUM value, which take less space. */
const LONG_VALUE_BYTES = 1_024;
/** The most bytes that one byte of a literal takes when it is stored. JSON reaches this. */
const MAX_GROWTH = 5;

/** The sizes follow "Data Type Storage Requirements" in MySQL's manual. The first match wins. */
const TYPES: readonly (readonly [
  type: RegExp,
  storage: ColumnLayout['storage'],
  low: number,
  high: number,
])[] = [
  [/^(tinyint|bool|boolean|year|enum)$/, 'fixed', 1, 2],
  [/^(smallint|mediumint|date)$/, 'fixed', 2, 3],
  [/^(int|integer)$/, 'fixed', 4, 4],
  [/^(bigint|serial|double)$/, 'fixed', 8, 8],
  [/^(float|real|datetime|timestamp)$/, 'fixed', 4, 8],
  [/^(time|bit|set)$/, 'fixed', 1, 8],
  [/^(decimal|dec|numeric)$/, 'fixed', 1, 30],
  [/^binary$/, 'fixed', 1, 256],
  [/blob$|^varbinary$/, 'bytes', 1, 4],
  [/text$|char$/, 'text', 1, 4],
  [/^json$|^geom|point$|linestring$|polygon$/, 'encoded', 4, 32],
];
const OTHER_CHARACTER_SET = /\b(?:CHARACTER\s+SET|CHARSET|COLLATE)\b[\s=]*(?!utf8|ascii)\w/i;

function columnLayout({ name, type, definition }: ColumnDefinition, create: MaskedSql): ColumnLayout {
  const [, storage = 'unknown', low = 0, high = 32] = TYPES.find(([names]) => names.test(type)) ?? [];
  const mayCopyRow = storage !== 'fixed' && definition.is(/\b(AS|DEFAULT)\s*\(/i);
  const characters = mayCopyRow
    ? Number(/(?:CHAR|BINARY)\s*\((\d+)/i.exec(definition.mask)?.[1] ?? LONG_VALUE_BYTES)
    : (/\bDEFAULT\s*(\S+)/i.exec(definition.mask)?.[1]?.length ?? 0);
  return {
    name,
    sqlName: definition.match(COLUMN)[2] ?? '',
    storage: storage === 'text' && create.is(OTHER_CHARACTER_SET) ? 'recoded text' : storage,
    base: { low, high },
    defaultBytes: high + (storage === 'fixed' ? 0 : 2 * characters),
    mayCopyRow,
    isVisible: !definition.is(/\bINVISIBLE\b/i),
  };
}

/** Reads a CREATE TABLE statement. */
export function layoutOf(create: MaskedSql): TableLayout {
  const columns = columnsOf(create).map((column) => columnLayout(column, create));
  if (columns.length === 0) return UNKNOWN_LAYOUT;
  const keys = 1 + (create.mask.match(/\b(UNIQUE|SERIAL|REFERENCES)\b/gi)?.length ?? 0);
  const nullBitmap = Math.ceil(columns.length / 8);
  return { columns, perRow: { low: KEY.low + nullBitmap, high: keys * KEY.high + nullBitmap } };
}

/** Returns the bytes that a string, hexadecimal or bit literal stands for, or 0 for any other value. */
function literalBytes(value: string): number {
  const [prefix, opening = ''] = /^(?:_\w+\s*|N)?(0x|[xb]?'|"|UNHEX\(')/i.exec(value) ?? [];
  if (!prefix) return 0;
  if (opening.length > 1)
    return Math.max(0, value.length - prefix.length - 2) >> (/^b/i.test(opening) ? 3 : 1);
  let bytes = 0;
  for (let at = prefix.length; at < value.length - 1; bytes += 1)
    at += value[at] === '\\' || value[at] === opening ? 2 : 1;
  return bytes;
}

/** Returns the total size of a row's long literals, whatever the types of their columns. */
export const longValueBytes = ({ values }: Row): number =>
  values.reduce((sum, value) => sum + (value.length < LONG_VALUE_BYTES ? 0 : literalBytes(value)), 0);

const NOT_ASCII = /[\x80-\xff]/;

/** Estimates the part of a value's size that depends on its length. */
function contentSize(value: string, storage: ColumnLayout['storage']): Estimate {
  if (storage === 'fixed') return { low: 0, high: 0 };
  const bytes = literalBytes(value);
  switch (storage) {
    case 'bytes':
      return { low: bytes, high: bytes || value.length };
    case 'text':
      // One byte of a dump in latin1 can take three in UTF-8.
      return { low: bytes, high: value.length * (NOT_ASCII.test(value) ? 3 : 1) };
    case 'recoded text':
      return { low: NOT_ASCII.test(value) ? bytes / 3 : bytes, high: value.length * 4 };
    case 'encoded':
      // The binary form of JSON drops white space, but adds a type and an offset to each element.
      return { low: bytes / 4, high: value.length * MAX_GROWTH };
    case 'unknown':
      return { low: bytes < LONG_VALUE_BYTES ? 0 : bytes, high: value.length * MAX_GROWTH };
  }
}

/** Estimates the events that each INSERT adds to the log before its rows. They describe the table. */
export const statementSize = ({ columns }: TableLayout): Estimate => ({
  low: 70 + columns.length,
  high: columns.reduce((sum, { name }) => sum + name.length + 8, 256),
});

/**
 * Returns a generous size for the rows of an INSERT without parsing them, which is several times faster. It
 * takes each parenthesis for the start of a row.
 */
export function roughSize({ text }: MaskedSql, layout: TableLayout): number {
  const { columns, perRow } = layout;
  let rows = 0;
  for (let at = text.indexOf('('); at >= 0; at = text.indexOf('(', at + 1)) rows += 1;
  const emptyRow = columns.reduce((sum, { defaultBytes }) => sum + defaultBytes, perRow.high);
  const copies = columns.filter(({ mayCopyRow }) => mayCopyRow).length;
  return statementSize(layout).high + rows * emptyRow + (MAX_GROWTH + copies) * text.length;
}

/** Returns a function that estimates each row of the INSERT that begins with `head`. */
export function rowEstimator({ columns, perRow }: TableLayout, head: InsertHead): (row: Row) => Estimate {
  const byName = new Map(columns.map((column) => [column.name, column]));
  const listed =
    head.columns?.map((name) => byName.get(name)) ?? columns.filter(({ isVisible }) => isVisible);
  const defaults = columns.reduce((sum, { defaultBytes }) => sum + defaultBytes, 0);
  const copies = columns.filter(({ mayCopyRow }) => mayCopyRow).length;
  return ({ values, from, end }) => {
    let { low } = perRow;
    // Begin with a row of defaults, and replace those for which the row has a value.
    let high = perRow.high + defaults + copies * (end - from);
    values.forEach((value, at) => {
      if (/^(NULL|DEFAULT|)$/i.test(value)) return;
      const { storage, base, defaultBytes } = listed[at] ?? UNKNOWN_COLUMN;
      const content = contentSize(value, storage);
      low += base.low + content.low;
      high += base.high + content.high - defaultBytes;
    });
    return { low, high };
  };
}
