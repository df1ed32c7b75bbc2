/** Streams the rows of a range from a SELECT into a LOAD DATA, with no conversion of character sets. */
import { Readable } from 'node:stream';
import type { Range } from '../../mysql/checksum/ranges.ts';
import { type Column, exactFloat, isFloat, quoteTable, type Table } from '../../mysql/sql/catalog.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import { exactDoubles } from './json-doubles.ts';
import { FILE_FORMAT, LoadFile, type MakeRecoder } from './load-file.ts';
import type { CopySession, Warning } from './session.ts';
import { asUcs2, hasSurrogates, isUtf8Text } from './surrogates.ts';

/** A session in the snapshot, and the one that writes what it reads. */
export interface Pair {
  readonly source: CopySession;
  readonly target: CopySession;
  /** Of the target's JSON parser. */
  readonly misreadsDoubles: boolean;
}

export interface Transferred {
  readonly rows: number;
  readonly bytes: number;
  readonly warnings: readonly Warning[];
}

type TextForm = 'bytes' | 'ucs2';

/** How the values of a column travel. Most need nothing: the server reads exactly what it prints. */
interface Form {
  readonly read?: (column: string) => string;
  readonly recoder?: MakeRecoder | undefined;
  readonly write?: (variable: string) => string;
}

const unsigned = (value: string): string => `CAST(${value} AS UNSIGNED)`;

function formOf(column: Column, text: TextForm, misreadsDoubles: boolean): Form {
  const { type } = column;
  // as text, a FLOAT has only six digits. An addition would lose the sign of zero
  if (isFloat(type)) return { read: exactFloat };
  // a member may look like a number, or be empty as the error value is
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
  // a table may have generated columns only
  return {
    select: `SELECT ${values.join() || '0'} FROM ${quoteTable(table)} WHERE ${range.condition}`,
    load: `LOAD DATA LOCAL INFILE 'rows' INTO TABLE ${quoteTable(table)} ${FILE_FORMAT} (${fields.join() || '@nothing'})
      ${assignments.length > 0 ? `SET ${assignments}` : ''}`,
    recoders: columns.length > 0 ? columns.map(({ recoder }) => recoder) : [undefined],
  };
}

const BUFFERED_BYTES = 256 * 1024;

export async function transfer(
  { source, target, misreadsDoubles }: Pair,
  table: Table,
  range: Range,
  text: TextForm = 'bytes',
): Promise<Transferred> {
  const { select, load, recoders } = statementsFor(table, range, (column) =>
    formOf(column, text, misreadsDoubles),
  );
  const data = new Readable({ highWaterMark: BUFFERED_BYTES, read: () => source.resume() });
  const file = new LoadFile(recoders, (piece) => {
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

/** Slower, and for a range that `transfer` could not carry. */
export async function transferWithSurrogates(
  pair: Pair,
  table: Table,
  { condition }: Range,
): Promise<Transferred> {
  const rowsWhere = (term: string): Range => ({ condition: `(${condition}) AND ${term}` });
  const valid = await transfer(pair, table, rowsWhere(`NOT (${hasSurrogates(table)})`));
  const others = await transfer(pair, table, rowsWhere(`(${hasSurrogates(table)})`), 'ucs2');
  return {
    rows: valid.rows + others.rows,
    bytes: valid.bytes + others.bytes,
    warnings: [...valid.warnings, ...others.warnings],
  };
}
