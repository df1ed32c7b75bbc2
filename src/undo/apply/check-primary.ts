/**
 * Checks the primary within an undo's transaction, before its rows are sent and before they are committed.
 */
import { Permanent, Retryable } from '../../errors.ts';
import { quoteTable, shownTable } from '../../mysql/sql/catalog.ts';
import { listOf, matches, textOfValue } from '../base/column-sql.ts';
import { CannotUndo, type UndoSession } from '../base/session.ts';
import { sql } from '../base/sql.ts';
import { columnsNamed, namesOf, readShape, type TableShape } from '../base/table-shape.ts';
import type { Workspace } from '../base/workspace.ts';
import type { Journal } from '../merge/changes.ts';
import { conditionsFor, SELECT_BY_INDEX, type Values } from '../merge/live-rows.ts';
import { tableNamed, type WorkingTables } from '../merge/working-tables.ts';

/**
 * Throws Permanent if the table's columns or unique keys have changed since the plan, because row events
 * identify columns only by position. The first query takes a metadata lock, which keeps DDL out until the
 * transaction ends.
 */
export async function assertUnaltered(
  primary: UndoSession,
  { shape: planned, location }: WorkingTables,
): Promise<void> {
  const table = location() ?? planned;
  await primary.run(`SELECT 1 FROM ${quoteTable(table)} LIMIT 0`);
  const layoutOf = (shape: TableShape | undefined): string =>
    JSON.stringify([
      shape?.columns.map(({ name, definition, collation, generated }) => [
        name,
        definition,
        collation,
        generated,
      ]),
      shape?.uniques,
    ]);
  if (layoutOf(await readShape(primary, table)) !== layoutOf(planned))
    throw new Permanent(
      `${shownTable(planned)} has been altered since the plan was made. Run the same command again`,
    );
}

/**
 * Selects the values that the undo removes from these columns. They occur in `live`, the copy of the
 * primary's rows, and not in `merged`, which has those rows as the undo should leave them.
 */
export function removedValues({ shape, live, merged }: WorkingTables, names: readonly string[]): Values {
  const columns = columnsNamed(shape, names);
  const select = sql`
    SELECT DISTINCT ${listOf('live', columns)} FROM ${live} AS live
    WHERE NOT EXISTS (SELECT 1 FROM ${merged} AS merged WHERE ${matches('merged', columns, 'live')})`;
  return { columns, select };
}

/**
 * Compares checksums after the rows have been sent, and throws CannotUndo unless the primary has exactly the
 * rows of `merged` under all keys that the undo has read or written. JSON is left out, because its copies may
 * be inexact, and so are the columns that the undo has not read.
 */
export async function assertMerged(
  workspace: Workspace,
  primary: UndoSession,
  table: WorkingTables,
): Promise<void> {
  const { shape, merged, batchRows, blankColumns } = table;
  const values = shape.columns
    .filter(({ type, generated }) => type !== 'json' && generated !== 'virtual')
    .filter((column) => !blankColumns.includes(column))
    .map((column) => `IFNULL(CRC32(${textOfValue('', column)}), '')`);
  const sum = `SELECT IFNULL(SUM(CRC32(CONCAT_WS(',', ${values})) + 1), 0) FROM`;
  const sumOn = async (db: UndoSession, from: string): Promise<bigint> =>
    BigInt((await db.run(`${sum} ${from}`))[0]?.[0] ?? 0);
  const columns = columnsNamed(shape, namesOf(shape.key));
  const kept = { columns, select: `SELECT ${listOf('', columns)} FROM ${merged}` };
  let found = 0n;
  for (const keys of [kept, removedValues(table, namesOf(columns))])
    for await (const condition of conditionsFor(workspace, keys, namesOf(columns), batchRows))
      found += await sumOn(primary, `${quoteTable(table.location() ?? shape)} WHERE ${condition}`);
  if (found !== (await sumOn(workspace.db, merged)))
    throw new CannotUndo(
      `the rows of ${shownTable(shape)} came out other than planned, so they were rolled back`,
    );
}

/**
 * Throws Retryable if a row refers to values that the undo has just removed, so that the next attempt sees
 * that child and reports a conflict. The constraint checks have found no such child, but a client may have
 * inserted one since: the undo's row locks prevent that only for foreign keys to the primary key.
 */
export async function assertNoOrphans(
  { workspace, tables, foreignKeys }: Journal,
  primary: UndoSession,
  changed: readonly WorkingTables[],
): Promise<void> {
  for (const { parent, child, columns: referring, parentColumns } of foreignKeys) {
    const own = tableNamed(changed, parent);
    const columns = own ? columnsNamed(own.shape, parentColumns) : [];
    if (!own || `${namesOf(columns)}` === `${namesOf(own.shape.key)}`) continue;
    const children = tableNamed(tables, child)?.location() ?? child;
    for await (const condition of conditionsFor(
      workspace,
      removedValues(own, parentColumns),
      referring,
      own.batchRows,
    ))
      if (
        await primary.number(
          `${SELECT_BY_INDEX} 1 FROM ${quoteTable(children)} AS t WHERE ${condition} LIMIT 1 FOR SHARE`,
        )
      )
        throw new Retryable(`a new row of ${shownTable(child)} refers to a row that the undo would remove`);
  }
}
