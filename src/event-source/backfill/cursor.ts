/** Decides which table and range a backfill reads next. It takes the tables in the order of their names. */
import type { SourceSettings } from '../../api/source.ts';
import type { BackfillPosition } from '../../api/source-record.ts';
import type { TableName } from '../../mysql/sql/catalog.ts';
import { nameOf, type TableRef } from '../log/renames.ts';
import { Selection, splitTable } from '../log/selection.ts';

type Request = NonNullable<SourceSettings['backfill']>;

/**
 * The most passes over one table. A table is read again if a key update or a rename during a pass may have
 * made the backfill miss a row.
 */
const MAX_PASSES = 3;
const MAX_PROBLEMS = 10;
/** Matches the literals of split-key-ranges.ts. A saved bound is checked, because it becomes part of SQL. */
const LITERAL = /^(-?[\d.]+(e-?\d+)?|'[\d :.-]+'|x'[\dA-F]*'|_\w+ x'[\dA-F]*' COLLATE `\w+`)$/;

/** Returns the saved cursor if it is valid and belongs to the backfill `id`, and otherwise a new one. */
export function validCursor(saved: BackfillPosition | undefined, id: string): BackfillPosition {
  const after = saved?.table?.after ?? [];
  const isValid = saved?.id === id && Array.isArray(after) && after.every((literal) => LITERAL.test(literal));
  return isValid ? saved : { id, rows: 0, problems: [] };
}

/** Returns the tables that both the backfill and the source select, in order. */
export async function tablesOf(
  { tables }: Request,
  selection: Selection,
  ignoresCase: boolean,
  list: (databases: Iterable<string>) => Promise<readonly TableName[]>,
): Promise<TableRef[]> {
  const chosen = new Selection({ tables, excludeTables: [] }, ignoresCase);
  const all = await list(new Set(tables.map((entry) => splitTable(entry)[0])));
  const refs = all.flatMap(({ schema: database, name: table }) =>
    chosen.has(database, table) && selection.has(database, table) ? { database, table } : [],
  );
  return refs.sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
}

const withProblems = (cursor: BackfillPosition, ...more: readonly string[]): BackfillPosition => ({
  ...cursor,
  problems: [...cursor.problems, ...more].slice(0, MAX_PROBLEMS),
});

/**
 * Returns the cursor at the start of the next table, or marks the backfill as done after the last one.
 * `names` are the sorted `DATABASE.TABLE` names of the tables from `tablesOf`.
 */
export function atNextTable(
  cursor: BackfillPosition,
  names: readonly string[],
  request: Request,
): BackfillPosition {
  const { table: last, ...rest } = cursor;
  const at = names.findIndex((name) => name > (last?.name ?? ''));
  const name = names[at];
  if (name) return { ...rest, table: { name, number: at + 1, of: names.length, rows: 0, pass: 1 } };
  const lower = names.map((one) => one.toLowerCase());
  const matches = (entry: string): boolean =>
    lower.some((one) => (entry.endsWith('.*') ? one.startsWith(entry.slice(0, -1)) : one === entry));
  const unmatched = request.isChosen ? request.tables.filter((entry) => !matches(entry.toLowerCase())) : [];
  return withProblems(
    { ...rest, isDone: true },
    ...unmatched.map((entry) => `${entry} matches no table of the source`),
  );
}

/**
 * Returns the cursor with the current table abandoned, and with the problem recorded for the status. `why`
 * continues a sentence that begins with the table's name, such as "has no primary key".
 */
export const withoutTable = (cursor: BackfillPosition, why: string): BackfillPosition =>
  withProblems(
    { ...cursor, table: cursor.table && { ...cursor.table, isDone: true } },
    `${cursor.table?.name} ${why}`,
  );

export const repeating = (cursor: BackfillPosition): BackfillPosition => ({
  ...cursor,
  table: cursor.table && { ...cursor.table, isRepeated: true },
});

interface SentRange {
  readonly rows: number;
  /** The range's upper bound, or undefined after the table's last range. */
  readonly upTo: readonly string[] | undefined;
  readonly boundType: string;
  readonly estimate: number;
}

export function afterRange(
  cursor: BackfillPosition,
  { rows, upTo, boundType, estimate }: SentRange,
): BackfillPosition {
  if (!cursor.table) return cursor;
  const { name, number, of, pass, isRepeated } = cursor.table;
  const table = { ...cursor.table, rows: cursor.table.rows + rows, after: upTo, boundType, estimate };
  const next = { ...cursor, rows: cursor.rows + rows, table };
  if (upTo) return next;
  if (!isRepeated) return { ...next, table: { ...table, isDone: true } };
  return pass < MAX_PASSES
    ? { ...next, table: { name, number, of, rows: 0, pass: pass + 1 } }
    : withoutTable(next, 'may lack rows whose keys have changed without an event that has all columns');
}
