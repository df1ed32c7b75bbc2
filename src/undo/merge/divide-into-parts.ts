/**
 * Divides the rows of an undo into parts. A part is one transaction, and can be committed after the parts
 * before it without breaking a constraint. The result depends only on the mistakes and the tables'
 * definitions, so that a run which resumes the undo finds the same parts. See changes.ts for the terms change
 * and step.
 */
import { ID } from '../base/workspace.ts';
import { LOGGED_SIZE } from './change-size.ts';
import type { Journal, TableStep } from './changes.ts';
import {
  assignParts,
  CREATE_ORDER_TABLES,
  copyParts,
  DROP_ORDER_TABLES,
  linkChains,
  listChains,
  listWaits,
  MEASURE_REST,
  placeReadyChains,
  placeRest,
} from './parts-sql.ts';

/**
 * The maximum length of a sequence of rows that are put in order because each must be reverted before the
 * next, as a parent before its child. Rows that wait for a longer sequence, or for a cycle, share one last
 * part, unless `divide` finds that it may split them.
 */
const MAX_DEPTH = 100;

export interface Division {
  readonly count: number;
  /** A text that differs for any other division. It becomes part of the parts' GTIDs. */
  readonly digest: string;
}

/**
 * Gives each row of the table `changes` the number of its part. `limit` is the size in bytes of the largest
 * transaction that the group accepts, and `size` is the SQL expression for the bytes of one change.
 */
export async function divideIntoParts(journal: Journal, limit: number, size: string): Promise<Division> {
  const { db, say } = journal.workspace;
  say('dividing the changes into transactions');
  const steps = journal.steps.flat();
  for (const [table, own] of Map.groupBy(steps, (step) => step.table))
    for (const statement of own.length > 1 ? linkChains(table, own) : []) await db.run(statement);
  const count = steps.length > 0 ? await divide(journal, steps, 0, limit, size) : 0;
  // The digest includes the number of changes in each step. Two members' logs can differ in which mistakes
  // are adjacent and so form one step. The same rows then have other IDs, so the division is another one.
  const sizes =
    journal.steps.length > 1 ? await db.run('SELECT COUNT(*) FROM changes GROUP BY step ORDER BY step') : [];
  return { count, digest: [await digestOf(journal), ...sizes].join(' ') };
}

/**
 * Like `divideIntoParts`, but no part has changes of more than one step.
 *
 * Legacy (data of 4e1b551): That release divided each step by itself, so an undo of several steps that it has
 * begun is finished in those parts.
 */
export async function divideEachStep(journal: Journal): Promise<Division> {
  await journal.workspace.db.run(`UPDATE changes SET chain = ${ID}`);
  let count = 0;
  for (const step of journal.steps)
    count = await divide(journal, step, count, Number.POSITIVE_INFINITY, LOGGED_SIZE);
  return { count, digest: await digestOf(journal) };
}

const digestOf = async ({ workspace: { db } }: Journal): Promise<string> =>
  `${await db.run(`SELECT COUNT(*), SUM(CRC32(CONCAT(${ID}, ' ', part))) FROM changes`)}`;

/** Gives the changes of these steps the parts after `previous`, and returns the number of the last one. */
async function divide(
  { workspace: { db }, tables, foreignKeys }: Journal,
  steps: readonly TableStep[],
  previous: number,
  limit: number,
  size: string,
): Promise<number> {
  for (const statement of [...CREATE_ORDER_TABLES, listChains(steps, size), ...listWaits(steps, foreignKeys)])
    await db.run(statement);
  for (let depth = 0, placed = 1; placed > 0 && depth < MAX_DEPTH; depth += 1)
    placed = await db.change(placeReadyChains(depth));
  const rest = await db.run(MEASURE_REST);
  const isTooLarge = rest.reduce((sum, [, bytes]) => sum + Number(bytes), 0) > limit / 2;
  // `rest` measures the rows that could not be put in order. If they exceed half the limit, they may be split
  // in any order, but only if clients have lost their tables or columns to a DROP anyway.
  const splitsRest = isTooLarge && rest.every(([table]) => tables[Number(table)]?.isRecreated);
  if (splitsRest) await db.run(placeRest(MAX_DEPTH));
  await db.run(assignParts(previous + 1));
  const last = Math.max(previous, await db.number('SELECT MAX(part) FROM chains'));
  await db.run(copyParts(steps, last + 1));
  await db.run(DROP_ORDER_TABLES);
  return rest.length > 0 && !splitsRest ? last + 1 : last;
}
