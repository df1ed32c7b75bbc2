/**
 * Copies the present ("live") rows from the primary into the undo's working tables on the Job's private
 * server, a batch at a time. See working-tables.ts for those tables.
 */
import { isMissing } from '../../mysql/accounts/tenant-owners-table.ts';
import { type Column, quoteTable, type TableName } from '../../mysql/sql/catalog.ts';
import type { Rows } from '../../mysql/sql/queryable.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import {
  all,
  any,
  copiesOf,
  hasInexactJson,
  listOf,
  literalOf,
  loggedBytes,
  of,
  textOfValue,
} from '../base/column-sql.ts';
import type { UndoSession } from '../base/session.ts';
import { sql } from '../base/sql.ts';
import { named, plainColumns } from '../base/table-shape.ts';
import { hasInvalidText, InvalidText } from '../base/valid-text.ts';
import { ROW, type Workspace } from '../base/workspace.ts';
import type { NotedReads } from './noted-reads.ts';
import { INEXACT, rowsInBatch, type WorkingTables } from './working-tables.ts';

type Lock = 'UPDATE' | 'SHARE';

/** A query in the workspace for the distinct values of some columns. */
export interface Values {
  readonly columns: readonly Column[];
  readonly select: string;
}

/**
 * The start of a query on the primary's table `t`. Without the hint, MySQL may scan a table for a long list
 * of keys, and would then wait for the locks of rows that the undo does not need.
 */
export const SELECT_BY_INDEX = 'SELECT /*+ INDEX(t) */';

const tupleOf = (columns: readonly Column[], row: Rows[number]): string =>
  `(${columns.map((column, at) => literalOf(column, row[at]))})`;

/** Yields conditions that together select the rows in which the columns `names` have these values. */
export async function* conditionsFor(
  { db }: Workspace,
  { columns, select }: Values,
  names: readonly string[],
  batchRows: number,
): AsyncGenerator<string> {
  await db.run('DROP TEMPORARY TABLE IF EXISTS wanted');
  const count = await db.change(
    sql`
      CREATE TEMPORARY TABLE wanted (${ROW} BIGINT PRIMARY KEY)
      SELECT ROW_NUMBER() OVER () AS ${ROW}, chosen.* FROM (${select}) AS chosen`,
  );
  for (let first = 1; first <= count; first += batchRows) {
    const rows = await db.queryBytes(
      `SELECT ${columns.map((column) => textOfValue('', column))} FROM wanted WHERE ${ROW} BETWEEN ${first} AND ${first + batchRows - 1}`,
    );
    const whole = rows.filter((row) => !row.includes(null));
    if (whole.length > 0) yield isAmong(names, columns, whole);
  }
}

/** Returns the condition that the columns `names` have the values of one of these rows. */
function isAmong(names: readonly string[], columns: readonly Column[], rows: Rows): string {
  // An ENUM or a SET is written as its number, but IN compares it as text if it is one of several columns.
  if (columns.length === 1 || !columns.some(({ type }) => type === 'enum' || type === 'set'))
    return `(${listOf('', named(names))}) IN (${rows.map((row) => tupleOf(columns, row))})`;
  const isRow = (row: Rows[number]): string =>
    all(columns.map((column, at) => `${quoteName(names[at] ?? '')} = ${literalOf(column, row[at])}`));
  return any(rows.map(isRow));
}

export class LiveRows implements AsyncDisposable {
  readonly #workspace: Workspace;
  readonly #primary: UndoSession;
  readonly #noted: NotedReads | undefined;
  /** The working tables that `lookUp` has created. */
  readonly #found: string[] = [];

  /**
   * If `noted` is given, the rows are read without locks, and each query is kept in `noted` so that it can be
   * repeated with locks later. Otherwise the rows stay locked until the transaction of `primary` ends.
   */
  constructor(workspace: Workspace, primary: UndoSession, noted: NotedReads | undefined) {
    this.#workspace = workspace;
    this.#primary = primary;
    this.#noted = noted;
  }

  /**
   * Copies the primary's rows that have these values in the columns `names` into the working tables `live`
   * and `merged`. It skips the rows that it has copied before.
   */
  async copy(table: WorkingTables, names: readonly string[], values: Values, lock: Lock): Promise<void> {
    const { db } = this.#workspace;
    const { shape, live, merged, batchRows, blankColumns } = table;
    const location = table.location();
    if (!location || names.some((name) => table.absentColumns().includes(name))) return;
    const plain = plainColumns(shape);
    const columns = plain.filter(
      (column) => !table.absentColumns().includes(column.name) && !blankColumns.includes(column),
    );
    const blanks = blankColumns.map(({ type }) => (type === 'json' ? "'null'" : "''"));
    const known = await db.number(`SELECT MAX(${ROW}) FROM ${live}`);
    const select = `${SELECT_BY_INDEX} ${columns.map((column) => textOfValue('', column))}, ${hasInexactJson(columns)}`;
    for await (const condition of conditionsFor(this.#workspace, values, names, batchRows)) {
      const from = `FROM ${quoteTable(location)} AS t WHERE ${condition}`;
      // Measure the rows first, to choose how many to read at once. They may have grown since the mistake,
      // and parents and children can have any size and number.
      const [[total, largest, isInvalid] = []] = await this.#read(
        `${SELECT_BY_INDEX} COUNT(*), MAX(${loggedBytes('', columns)}), MAX(${hasInvalidText('', columns)}) ${from}`,
        lock,
      );
      if (Number(isInvalid)) throw new InvalidText(shape);
      // A page that is not full ends the loop. With room for one extra row, a batch of keys that finds one
      // row for each key needs no second query.
      const page = rowsInBatch(shape, Number(largest)) + 1;
      for (let offset = 0, isFull = Number(total) > 0; isFull; offset += page) {
        const rows = await this.#read(`${select} ${from} LIMIT ${page} OFFSET ${offset}`, lock);
        isFull = rows.length === page;
        const tuples = rows.map(
          (row) => `${tupleOf(columns, row).slice(0, -1)}, ${[Number(row.at(-1)), ...blanks]})`,
        );
        if (rows.length > 0)
          await db.run(
            `INSERT INTO ${live} (${listOf('', [...columns, { name: INEXACT }, ...blankColumns])}) VALUES ${tuples} ON DUPLICATE KEY UPDATE ${ROW} = ${ROW}`,
          );
      }
    }
    await db.run(
      `INSERT INTO ${merged} (${ROW}, ${listOf('', plain)}) SELECT ${ROW}, ${copiesOf('', plain)} FROM ${live} WHERE ${ROW} > ${known}`,
    );
  }

  /**
   * Finds out which of the values occur in the columns `names` of a table that the undo does not change.
   * Returns a new working table with those values, under those names.
   */
  async lookUp(table: TableName, names: readonly string[], values: Values): Promise<string> {
    const { db } = this.#workspace;
    const found = this.#workspace.newName('found');
    this.#found.push(found);
    const columns = values.columns.map((column, at) => ({ ...column, name: names[at] ?? '' }));
    const renamed = values.columns.map(
      (column, at) => `${of('chosen', column)} AS ${of('', columns[at] ?? column)}`,
    );
    await db.run(
      `CREATE TABLE ${found} (KEY (${listOf('', columns)})) SELECT ${renamed} FROM (${values.select}) AS chosen LIMIT 0`,
    );
    for await (const condition of conditionsFor(this.#workspace, values, names, LOOKUP_ROWS)) {
      const rows = await this.#read(
        `${SELECT_BY_INDEX} DISTINCT ${columns.map((column) => textOfValue('', column))} FROM ${quoteTable(table)} AS t WHERE ${condition}`,
        'SHARE',
        true,
      );
      if (rows.length > 0)
        await db.run(`INSERT INTO ${found} VALUES ${rows.map((row) => tupleOf(columns, row))}`);
    }
    return found;
  }

  /** Runs a query on the primary. With `mayBeMissing`, a table that does not exist has no rows. */
  async #read(query: string, lock: Lock, mayBeMissing = false): Promise<Rows> {
    const locking = `${query} FOR ${lock}`;
    const rows = await this.#primary
      .queryBytes(this.#noted ? query : locking)
      .catch((error: unknown) => (mayBeMissing && isMissing(error) ? [] : Promise.reject(error)));
    await this.#noted?.note(locking, rows);
    return rows;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // An error here would hide the one that has ended the merge.
    for (const table of this.#found)
      await this.#workspace.db.run(`DROP TABLE ${table}`).catch(() => undefined);
  }
}

const LOOKUP_ROWS = 1_000;
