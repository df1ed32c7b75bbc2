/** Merges the reverse of the mistakes with the primary's present rows, in the workspace. */
import { shownTable } from '../../mysql/sql/catalog.ts';
import { matches } from '../base/column-sql.ts';
import { CannotUndo, type UndoSession } from '../base/session.ts';
import { columnsNamed, namesOf } from '../base/table-shape.ts';
import { ID, ROW } from '../base/workspace.ts';
import { type ConstraintCheck, ConstraintChecks } from './constraint-checks.ts';
import type { Journal, TableStep } from './journal.ts';
import { LiveRows } from './live-rows.ts';
import { isInRange, type PartRange, StepReversal } from './revert-rows.ts';
import type { WorkingTables } from './working-tables.ts';

/**
 * Leaves the primary's rows in the `live` tables, the wanted rows in the `merged` ones, and each row's
 * outcome in `changes`. With `locks`, the rows are locked on the primary. Returns the tables that have
 * changes.
 */
export async function merge(
  journal: Journal,
  primary: UndoSession,
  parts: PartRange,
  locks: boolean,
): Promise<WorkingTables[]> {
  const { db, say } = journal.workspace;
  const live = new LiveRows(journal.workspace, primary, locks);
  const inRange = isInRange('c', parts);
  await db.run(
    `UPDATE changes AS c SET state = NULL, conflict = NULL, ${ROW} = NULL WHERE ${inRange} AND state IS NOT NULL`,
  );
  const due = new Set(
    (await db.run(`SELECT DISTINCT tbl, step FROM changes AS c WHERE ${inRange}`)).map(String),
  );
  const steps = journal.steps.map((all) =>
    all.filter(({ table, step }) => due.has(`${table.number},${step}`)),
  );
  const tables = [...new Set(steps.flat().map(({ table }) => table))];
  for (const { live: copy, merged } of journal.tables)
    for (const name of [copy, merged])
      if (await db.number(`SELECT 1 FROM ${name} LIMIT 1`)) await db.run(`TRUNCATE ${name}`);
  for (const table of tables) {
    say(`reading the present rows of ${shownTable(table.shape)}`);
    const { key } = table.shape;
    const columns = columnsNamed(table.shape, namesOf(key));
    for (const side of [table.after, table.before]) {
      const from = `changes AS c STRAIGHT_JOIN ${side} AS v ON v.${ID} = c.${ID} WHERE c.tbl = ${table.number} AND ${inRange}
        AND NOT EXISTS (SELECT 1 FROM ${table.live} AS l WHERE ${matches('l', key, 'v')})`;
      await live.copy(table, namesOf(key), { columns, from }, 'UPDATE');
    }
  }
  say('merging the old rows with the later writes');
  for (const step of steps.filter(({ length }) => length > 0)) await mergeStep(journal, live, step, parts);
  return tables;
}

/** Reverts a step, and then takes back the rows that violate a constraint. */
async function mergeStep(
  journal: Journal,
  live: LiveRows,
  step: readonly TableStep[],
  parts: PartRange,
): Promise<void> {
  const { db } = journal.workspace;
  const reversals = step.map((one) => new StepReversal(db, one, parts));
  const constraints = new ConstraintChecks(journal, live, step, parts);
  const checks = constraints.all();
  for (const reversal of reversals) {
    await reversal.decide();
    await reversal.adoptExactJson();
    if (checks.length > 0) await reversal.save();
    await reversal.revert();
  }
  await blockViolations(db, checks, reversals);
  for (const table of constraints.created) await db.run(`DROP TABLE ${table}`);
}

/** Each round reads all changes, and may block only one more row. */
const MAX_ROUNDS = 100;

/** A blocked row can make others violate a constraint, so the checks are repeated until they find none. */
async function blockViolations(
  db: UndoSession,
  checks: readonly ConstraintCheck[],
  reversals: readonly StepReversal[],
): Promise<void> {
  const statements: string[] = [];
  for (const { conflict, prepare } of checks)
    for (const from of await prepare())
      statements.push(
        `UPDATE (SELECT DISTINCT c.${ID} FROM ${from}) AS found STRAIGHT_JOIN changes ON changes.${ID} = found.${ID}
          SET state = 'blocked', conflict = '${conflict}'`,
      );
  for (let at = 0, passed = 0, rounds = 0; passed < statements.length; at = (at + 1) % statements.length) {
    const isBlocked = (await db.change(String(statements[at]))) > 0;
    passed = isBlocked ? 0 : passed + 1;
    rounds += Number(isBlocked);
    if (rounds > MAX_ROUNDS + statements.length)
      throw new CannotUndo(
        'a conflict leads to a long chain of others, as when all keys have shifted by one',
      );
    if (isBlocked) for (const reversal of reversals) await reversal.restoreBlocked();
  }
}
