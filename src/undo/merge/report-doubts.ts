/**
 * Writes the notes on results of an undo that are not conflicts, but that the user should check. It reads the
 * outcomes that a merge has left in the table `changes` (see changes.ts).
 */
import { isMissing } from '../../mysql/accounts/tenant-owners-table.ts';
import { quoteTable, shownTable } from '../../mysql/sql/catalog.ts';
import { shownName } from '../../mysql/sql/quote.ts';
import { listOf } from '../base/column-sql.ts';
import type { UndoSession } from '../base/session.ts';
import { sql } from '../base/sql.ts';
import { columnsNamed, plainColumns } from '../base/table-shape.ts';
import { ID } from '../base/workspace.ts';
import { isInParts, type Journal, type PartRange, type TableStep } from './changes.ts';
import { conditionsFor, SELECT_BY_INDEX } from './live-rows.ts';
import { rowCount } from './report-outcomes.ts';
import { tableNamed, type WorkingTables } from './working-tables.ts';

/** Returns the notes for these parts of the undo, as whole sentences. It reads the primary without locks. */
export async function listDoubts(
  journal: Journal,
  primary: UndoSession,
  parts: PartRange,
): Promise<string[]> {
  return [
    ...(await notesOnOldValues(journal, parts)),
    ...(await notesOnChildren(journal, primary, parts)),
    ...[...Map.groupBy(journal.steps.flat(), ({ table }) => table)].flatMap(([table, steps]) =>
      notesOnAddedColumns(table, steps),
    ),
    ...journal.tables.flatMap(notesOnLostColumns),
  ];
}

async function notesOnOldValues({ workspace: { db }, tables }: Journal, parts: PartRange): Promise<string[]> {
  const counts = new Map<string, number>();
  const found = await db.run(
    `SELECT tbl, old_again, COUNT(*) FROM changes WHERE ${isInParts(parts)} AND old_again <> '' GROUP BY 1, 2 ORDER BY 1, 2`,
  );
  for (const [number, positions, rows] of found) {
    const shape = tables[Number(number)]?.shape;
    if (!shape) continue;
    for (const position of String(positions).split(',')) {
      const column = `${shownTable(shape)}.${shownName(shape.columns[Number(position)]?.name ?? '')}`;
      counts.set(column, (counts.get(column) ?? 0) + Number(rows));
    }
  }
  return [...counts].map(
    ([column, rows]) =>
      `${column} is left as it is in ${rowCount(rows)}, because a later write has given it its old value again. Check it if it is a sum or a counter.`,
  );
}

/**
 * Returns a note for each foreign key by which rows refer to a parent that stays deleted. A DELETE without
 * foreign key checks leaves the children in place, and they then belong to any new row with the parent's key.
 */
async function notesOnChildren(
  { workspace, tables, foreignKeys }: Journal,
  primary: UndoSession,
  parts: PartRange,
): Promise<string[]> {
  const notes: string[] = [];
  const blocked = await workspace.db.run(
    `SELECT DISTINCT tbl FROM changes WHERE ${isInParts(parts)} AND kind = 'putBack' AND state = 'blocked'`,
  );
  const parents = blocked.flatMap(([number]) => tables[Number(number)] ?? []);
  for (const { name, parent, child, columns: referring, parentColumns } of foreignKeys) {
    const [own, children] = [tableNamed(parents, parent), tableNamed(tables, child)];
    if (!own || children?.isRecreated) continue;
    const columns = columnsNamed(own.shape, parentColumns);
    const select = sql`
      SELECT DISTINCT ${listOf('old', columns)} FROM changes STRAIGHT_JOIN ${own.before} AS old ON old.${ID} = changes.${ID}
      WHERE changes.tbl = ${own.number} AND ${isInParts(parts)} AND changes.kind = 'putBack' AND changes.state = 'blocked'`;
    let rows = 0;
    for await (const condition of conditionsFor(workspace, { columns, select }, referring, own.batchRows))
      rows += await primary
        .number(`${SELECT_BY_INDEX} COUNT(*) FROM ${quoteTable(child)} AS t WHERE ${condition}`)
        .catch((error: unknown) => (isMissing(error) ? 0 : Promise.reject(error)));
    if (rows > 0)
      notes.push(
        `In ${shownTable(child)}, the foreign key ${shownName(name)} of ${rowCount(rows)} has the key of a row of ${shownTable(parent)} that stays deleted. A child of that old row now belongs to a new one, or to none.`,
      );
  }
  return notes;
}

function notesOnAddedColumns({ shape, recorded }: WorkingTables, steps: readonly TableStep[]): string[] {
  const puttingBack = steps.filter(({ kinds }) => kinds.has('putBack'));
  const added = recorded.flatMap(({ step, trace }) =>
    puttingBack.some((one) => one.step === step) ? trace.added : [],
  );
  const names = columnsNamed(
    { columns: plainColumns(shape) },
    added.flatMap(({ name, isOwn }) => (isOwn ? [] : name)),
  );
  return [...new Set(names)].map((column) => {
    const name = `${shownTable(shape)}.${shownName(column.name)}`;
    return puttingBack.some(({ unknown }) => unknown.includes(column))
      ? `${name} was added after the mistake, and the value that it would have given to the deleted rows is unknown, or no longer fits it.`
      : `${name} was added after the mistake. A row that is put back gets the default with which it was added, and not what later statements have filled in.`;
  });
}

function notesOnLostColumns({ shape, recorded }: WorkingTables): string[] {
  const lost = recorded.flatMap(({ before, trace }) =>
    plainColumns(before.shape).flatMap(({ name }) => (trace.nameOf(name) ? [] : name)),
  );
  return [...new Set(lost)].map(
    (name) =>
      `${shownTable(shape)}.${shownName(name)} was dropped after the mistake. Its old values do not come back, nor into a column that was filled from it.`,
  );
}
