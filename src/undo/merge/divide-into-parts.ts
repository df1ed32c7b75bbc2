/**
 * Divides the changes into parts, each of which can be committed by itself without breaking a constraint. The
 * result depends only on the mistakes and the tables' definitions, so that a later run finds the same parts.
 */
import { areSame, listOf, matches } from '../base/column-sql.ts';
import { columnsNamed, isSameTable, type KeyPart, namesOf } from '../base/table-shape.ts';
import { ID } from '../base/workspace.ts';
import type { Journal, TableStep } from './journal.ts';

/** The size of a part. It is far below the smallest limit of a group, and keeps each part's locks brief. */
export const PART_BYTES = 4 * 2 ** 20;
/** Changes that depend on a longer chain of others, or on a cycle, all go into one last part. */
const MAX_DEPTH = 100;

/** Sets `part` in `changes`, and returns the number of parts. */
export async function divideIntoParts(journal: Journal): Promise<number> {
  const { db, say } = journal.workspace;
  say('dividing the changes into transactions');
  await db.run('CREATE TABLE waits (earlier BIGINT, later BIGINT, KEY (later))');
  await db.run(`CREATE TABLE depths (${ID} BIGINT PRIMARY KEY, depth INT)`);
  let parts = 0;
  for (const step of journal.steps) {
    const isOfStep = `c.tbl IN (${step.map(({ table }) => table.number)}) AND c.step = ${step[0]?.step}`;
    for (const pairs of dependencies(journal, step)) await db.run(`INSERT INTO waits ${pairs}`);
    const isPlaced = (id: string): string => `EXISTS (SELECT 1 FROM depths AS d WHERE d.${ID} = ${id})`;
    for (let depth = 0, placed = 1; placed > 0 && depth < MAX_DEPTH; depth += 1)
      placed = await db.change(
        `INSERT INTO depths SELECT c.${ID}, ${depth} FROM changes AS c WHERE ${isOfStep} AND NOT ${isPlaced(`c.${ID}`)}
          AND NOT EXISTS (SELECT 1 FROM waits AS w WHERE w.later = c.${ID} AND NOT ${isPlaced('w.earlier')})`,
      );
    // The highest keys come first, so that the first part raises the counter of a truncated table.
    await db.run(
      `UPDATE (SELECT c.${ID}, SUM(bytes) OVER (ORDER BY depth, c.${ID} DESC ROWS UNBOUNDED PRECEDING) - bytes AS offset
          FROM depths JOIN changes AS c USING (${ID}) WHERE ${isOfStep}) AS placed
        STRAIGHT_JOIN changes ON changes.${ID} = placed.${ID} SET part = ${parts + 1} + offset DIV ${PART_BYTES}`,
    );
    const lastPart = `SELECT MAX(part) FROM changes AS c WHERE ${isOfStep} AND ${isPlaced(`c.${ID}`)}`;
    parts = Math.max(parts, await db.number(lastPart));
    const rest = `${isOfStep} AND NOT ${isPlaced(`c.${ID}`)}`;
    await db.run(`UPDATE changes AS c SET part = ${parts + 1} WHERE ${rest}`);
    parts += await db.number(`SELECT 1 FROM changes AS c WHERE ${rest} LIMIT 1`);
  }
  await db.run('DROP TABLE waits, depths');
  return parts;
}

type Moment = 'before' | 'after';
type Side = readonly [step: TableStep, moment: Moment, key: readonly KeyPart[]];

/** Returns queries for the pairs of changes of which the first must not be reverted after the second. */
function dependencies({ foreignKeys }: Journal, steps: readonly TableStep[]): string[] {
  const named = (names: readonly string[]): KeyPart[] => names.map((name) => ({ name }));
  // A row must give up a unique value before another row gets it back.
  const byValue = steps.flatMap((step) =>
    step.table.shape.uniques.map((key) => pairsOf([step, 'after', key], [step, 'before', key])),
  );
  const byReference = foreignKeys.flatMap((foreignKey) => {
    const [parent, child] = [foreignKey.parent, foreignKey.child].map((name) =>
      steps.find(({ table }) => isSameTable(table.shape, name)),
    );
    if (!parent || !child) return [];
    const [referenced, referring] = [named(foreignKey.parentColumns), named(foreignKey.columns)];
    // A parent comes back before its children, and goes after them.
    return [
      pairsOf([parent, 'before', referenced], [child, 'before', referring]),
      pairsOf([child, 'after', referring], [parent, 'after', referenced]),
    ];
  });
  return [...byValue, ...byReference];
}

function pairsOf(earlier: Side, later: Side): string {
  return `SELECT e.${ID}, l.${ID} FROM ${rowsOf(earlier)} AS e JOIN ${rowsOf(later)} AS l
    ON ${matches('e', earlier[2], 'l', later[2])} AND e.${ID} <> l.${ID}`;
}

/** Selects the rows that had these values only before the step, or only after it. */
function rowsOf([{ table, step }, moment, key]: Side): string {
  const columns = columnsNamed(table.shape, namesOf(key));
  return `(SELECT DISTINCT t.${ID}, ${listOf('t', columns)} FROM changes AS c STRAIGHT_JOIN ${table[moment]} AS t ON t.${ID} = c.${ID}
    LEFT JOIN ${table[moment === 'before' ? 'after' : 'before']} AS o ON o.${ID} = c.${ID}
    WHERE c.tbl = ${table.number} AND c.step = ${step} AND (o.${ID} IS NULL OR NOT ${areSame('t', 'o', columns)}))`;
}
