/**
 * Computes the rows that an undo should leave. A merge copies the affected rows from the primary to the Job's
 * private server, and reverts the mistakes in those copies while it keeps the later writes. It writes nothing
 * to the primary. See changes.ts for the terms step and part, and working-tables.ts for the copies.
 */
import { shownTable } from '../../mysql/sql/catalog.ts';
import { listOf, matches } from '../base/column-sql.ts';
import type { UndoSession } from '../base/session.ts';
import { sql } from '../base/sql.ts';
import { columnsNamed, namesOf } from '../base/table-shape.ts';
import { ID, ROW } from '../base/workspace.ts';
import { isInParts, type Journal, mayChange, type PartRange, type TableStep } from './changes.ts';
import { checkConstraints } from './check-constraints.ts';
import { ConstraintStatements } from './constraint-sql.ts';
import { LiveRows, type Values } from './live-rows.ts';
import { NotedReads } from './noted-reads.ts';
import { revertStep } from './revert-sql.ts';
import type { WorkingTables } from './working-tables.ts';

export interface Merged {
  /** The tables in which the merged parts have changes. */
  readonly tables: readonly WorkingTables[];
  /**
   * For each of `tables`, the number of the last row in its working copy that is read FOR UPDATE if the merge
   * takes locks. Rows with a higher number were copied later to check constraints, and are read FOR SHARE.
   */
  readonly lastExclusiveRows: ReadonlyMap<WorkingTables, number>;
  /**
   * True if a row was blocked because its foreign key finds no parent. That conflict is false if the row was
   * already an orphan before the mistake, which only a restore can show.
   */
  readonly lacksParents: boolean;
  /** What the merge has read from the primary, if it has locked no rows. */
  readonly reads: NotedReads | undefined;
}

/**
 * Merges the changes of these parts. Afterwards, each table's `live` has the rows as they are on the primary,
 * its `merged` has them as the undo should leave them, and `changes` has each change's outcome. With `locks`,
 * the rows stay locked on the primary until the session's transaction ends.
 */
export async function merge(
  journal: Journal,
  primary: UndoSession,
  parts: PartRange,
  locks: boolean,
): Promise<Merged> {
  const { db, say } = journal.workspace;
  const reads = locks ? undefined : await NotedReads.begin(db);
  await using live = new LiveRows(journal.workspace, primary, reads);
  await clear(journal, parts);
  const due = new Set(
    (await db.run(`SELECT DISTINCT tbl, step FROM changes WHERE ${isInParts(parts)}`)).map(String),
  );
  const steps = journal.steps.flat().filter(({ table, step }) => due.has(`${table.number},${step}`));
  const byTable = Map.groupBy(steps, ({ table }) => table);
  const lastExclusiveRows = new Map<WorkingTables, number>();
  for (const [table, own] of byTable) {
    say(`reading the present rows of ${shownTable(table.shape)}`);
    for (const keys of keysToRead(table, own, parts))
      await live.copy(table, namesOf(table.shape.key), keys, 'UPDATE');
    lastExclusiveRows.set(table, await db.number(`SELECT MAX(${ROW}) FROM ${table.live}`));
  }
  say('merging the old rows with the later writes');
  for (const [table, own] of byTable) {
    const statements = own.flatMap((step) => revertStep(step, parts, step === own.at(-1)));
    if (own.length > 1) statements.push(...new ConstraintStatements(table, parts).dropEqualRows());
    for (const statement of statements) await db.run(statement);
  }
  const lacksParents = await checkConstraints(journal, live, steps, parts);
  return { tables: [...byTable.keys()], lastExclusiveRows, lacksParents, reads };
}

async function clear({ workspace: { db }, tables }: Journal, parts: PartRange): Promise<void> {
  await db.run(sql`
    UPDATE changes SET state = NULL, conflict = NULL, foreign_key = NULL, old_again = NULL, ${ROW} = NULL
    WHERE ${isInParts(parts)} AND state IS NOT NULL`);
  for (const { live, merged } of tables)
    for (const name of [live, merged])
      if (await db.number(`SELECT 1 FROM ${name} LIMIT 1`)) await db.run(`TRUNCATE ${name}`);
}

/**
 * Returns the queries for the primary keys of the rows to copy from the primary. The first selects the keys
 * that the rows had after the steps, and the second, if needed, those that they had before. Both leave out
 * the keys that have been copied already.
 */
export function keysToRead(table: WorkingTables, steps: readonly TableStep[], parts: PartRange): Values[] {
  const { key } = table.shape;
  const columns = columnsNamed(table.shape, namesOf(key));
  const keysIn = (side: string): Values => ({
    columns,
    select: sql`
      SELECT DISTINCT ${listOf('recorded', key)} FROM changes
        STRAIGHT_JOIN ${side} AS recorded ON recorded.${ID} = changes.${ID}
      WHERE changes.tbl = ${table.number} AND ${isInParts(parts)}
        AND NOT EXISTS (SELECT 1 FROM ${table.live} AS live WHERE ${matches('live', key, 'recorded')})`,
  });
  const hasOldKeys = steps.some((step) => step.kinds.has('putBack') || mayChange(step, namesOf(key)));
  return [keysIn(table.after), ...(hasOldKeys ? [keysIn(table.before)] : [])];
}
