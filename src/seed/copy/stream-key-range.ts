/** Streams the rows of a range from a SELECT into a LOAD DATA, with no conversion of character sets. */
import { Readable } from 'node:stream';
import type { Range } from '../../mysql/checksum/split-key-ranges.ts';
import type { CopySession, Warning } from '../../mysql/copy/raw-bytes-session.ts';
import { type Column, exactFloat, isFloat, quoteTable, type Table } from '../../mysql/sql/catalog.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import { FILE_FORMAT, LoadDataEncoder, type MakeRecoder } from './encode-load-data-input.ts';
import { exactDoubles } from './preserve-json-doubles.ts';
import { asUcs2, hasSurrogates, isUtf8Text } from './utf8-surrogates.ts';

/** A source session that reads from the snapshot, and the target session that writes those rows. */
export interface SessionPair {
  readonly source: CopySession;
  readonly target: CopySession;
  /** True if the target's JSON parser reads some doubles inexactly. */
  readonly misreadsDoubles: boolean;
}

export interface StreamedRange {
  readonly rows: number;
  readonly bytes: number;
  readonly warnings: readonly Warning[];
}

type TextForm = 'bytes' | 'ucs2';

/**
 * The conversions that a column's values need when they are read, sent and written. Most types need none,
 * because the server parses exactly what it prints.
 */
interface Form {
  readonly read?: (column: string) => string;
  readonly recoder?: MakeRecoder | undefined;
  readonly write?: (variable: string) => string;
}

const unsigned = (value: string): string => `CAST(${value} AS UNSIGNED)`;

function formOf(column: Column, text: TextForm, misreadsDoubles: boolean): Form {
  const { type } = column;
  // A FLOAT prints with only six digits, so read it as a double. Converting it by an addition would lose the
  // sign of zero.
  if (isFloat(type)) return { read: exactFloat };
  // Copy ENUM and SET values by number. As text, a value may look like a number, or be empty like the error
  // value.
  if (type === 'enum' || type === 'set') return { read: unsigned, write: unsigned };
  if (type === 'json')
    return {
      recoder: misreadsDoubles ? exactDoubles : undefined,
      write: (value) => `CONVERT(${value} USING utf8mb4)`,
    };
  if (text === 'ucs2' && isUtf8Text(column))
    return { recoder: asUcs2, write: (value) => `CONVERT(${value} USING ucs2)` };
  return {};
}

function statementsFor(table: Table, range: Range, formFor: (column: Column) => Form) {
  const columns = table.columns
    .filter(({ generated }) => !generated)
    .map((column, at) => ({ name: quoteName(column.name), variable: `@v${at}`, ...formFor(column) }));
  const values = columns.map(({ name, read }) => read?.(name) ?? name);
  const fields = columns.map(({ name, variable, write }) => (write ? variable : name));
  const assignments = columns.flatMap(({ name, variable, write }) =>
    write ? [`${name} = ${write(variable)}`] : [],
  );
  // The placeholders `0` and `@nothing` serve a table that has only generated columns.
  return {
    select: `SELECT ${values.join() || '0'} FROM ${quoteTable(table)} WHERE ${range.condition}`,
    load: `LOAD DATA LOCAL INFILE 'rows' INTO TABLE ${quoteTable(table)} ${FILE_FORMAT} (${fields.join() || '@nothing'})
      ${assignments.length > 0 ? `SET ${assignments}` : ''}`,
    recoders: columns.length > 0 ? columns.map(({ recoder }) => recoder) : [undefined],
  };
}

const BUFFERED_BYTES = 256 * 1024;

export async function streamKeyRange(
  { source, target, misreadsDoubles }: SessionPair,
  table: Table,
  range: Range,
  text: TextForm = 'bytes',
): Promise<StreamedRange> {
  const { select, load, recoders } = statementsFor(table, range, (column) =>
    formOf(column, text, misreadsDoubles),
  );
  const data = new Readable({ highWaterMark: BUFFERED_BYTES, read: () => source.resume() });
  const file = new LoadDataEncoder(recoders, (piece) => {
    if (!data.push(piece)) source.pause();
  });
  const read = async (): Promise<void> => {
    await source.stream(select, file);
    file.flush();
    data.push(null);
    source.resume();
  };
  const [warnings] = await Promise.all([target.load(load, data), read()]);
  return { rows: file.rows, bytes: file.bytes, warnings };
}

/**
 * Copies a key range in which UTF-8 columns contain UTF-16 surrogate code points. MySQL refuses those as
 * UTF-8 input, so the affected rows are sent as UCS-2. This is the slower fallback for a range that
 * `streamKeyRange` could not copy exactly.
 */
export async function streamKeyRangeWithSurrogates(
  pair: SessionPair,
  table: Table,
  { condition }: Range,
): Promise<StreamedRange> {
  const rowsWhere = (term: string): Range => ({ condition: `(${condition}) AND ${term}` });
  const valid = await streamKeyRange(pair, table, rowsWhere(`NOT (${hasSurrogates(table)})`));
  const others = await streamKeyRange(pair, table, rowsWhere(`(${hasSurrogates(table)})`), 'ucs2');
  return {
    rows: valid.rows + others.rows,
    bytes: valid.bytes + others.bytes,
    warnings: [...valid.warnings, ...others.warnings],
  };
}
