/** Judges the constraints on the result of all steps, and takes back the rows that would violate one. */
import type { TableName } from '../../mysql/sql/catalog.ts';
import { CannotUndo } from '../base/session.ts';
import { isSameTable, namesOf } from '../base/table-shape.ts';
import { type Journal, mayChange, type PartRange, type TableStep } from './changes.ts';
import { ConstraintStatements, type NumberedKey } from './constraint-sql.ts';
import type { LiveRows, Values } from './live-rows.ts';
import { tableNamed, type WorkingTables } from './working-tables.ts';

export interface Check {
  /** The statement that blocks the violating rows. */
  readonly block: string;
  readonly statements: ConstraintStatements;
  /** True if the check's result depends on whether a row was an orphan before its step. */
  readonly needsOrphans?: true;
}

/** Each round reads all changes, and may block only one more row. */
const MAX_ROUNDS = 100;

/**
 * A blocked row can make others violate a constraint, so the checks are repeated until they find none.
 * Resolves with true if a row was blocked by a check that has `needsOrphans`.
 */
export async function checkConstraints(
  journal: Journal,
  live: LiveRows,
  steps: readonly TableStep[],
  parts: PartRange,
): Promise<boolean> {
  const { db } = journal.workspace;
  const checks = await listChecks(journal, live, steps, parts);
  let lacksParents = false;
  for (let at = 0, passed = 0, rounds = 0; passed < checks.length; at = (at + 1) % checks.length) {
    const check = checks[at];
    passed += 1;
    if (!check || (await db.change(check.block)) === 0) continue;
    passed = 0;
    rounds += 1;
    lacksParents ||= check.needsOrphans === true;
    if (rounds > MAX_ROUNDS + checks.length)
      throw new CannotUndo(
        'a conflict leads to a long chain of others, as when all keys have shifted by one',
      );
    for (const statement of check.statements.restoreBlocked()) await db.run(statement);
  }
  return lacksParents;
}

type Reader = Pick<LiveRows, 'copy' | 'lookUp'>;

/** Returns the checks that the steps can fail, and copies the further live rows on which they depend. */
export async function listChecks(
  { tables, foreignKeys, knowsOrphans }: Pick<Journal, 'tables' | 'foreignKeys' | 'knowsOrphans'>,
  live: Reader,
  steps: readonly TableStep[],
  parts: PartRange,
): Promise<Check[]> {
  /** Returns a working table that has the rows of a live table with these values. */
  const rowsWith = async (table: TableName, names: readonly string[], values: Values): Promise<string> => {
    const own = tableNamed(tables, table);
    if (!own) return live.lookUp(table, names, values);
    await live.copy(own, names, values, 'SHARE');
    return own.merged;
  };
  const keys = foreignKeys.map((key, number): NumberedKey => ({ ...key, number }));
  const checks: Check[] = [];
  for (const [table, own] of Map.groupBy(steps, (step) => step.table)) {
    const { shape } = table;
    const statements = new ConstraintStatements(table, parts);
    const add = (block: string): number => checks.push({ block, statements });
    const gives = (names: readonly string[]): boolean =>
      own.some((step) => step.kinds.has('putBack') || mayChange(step, names));
    const takes = (names: readonly string[]): boolean =>
      own.some((step) => step.kinds.has('remove') || mayChange(step, names));
    for (const block of checksWithinTable(table, own, statements, { gives, takes })) add(block);
    // The rows with the primary keys of the mistakes have been copied already.
    for (const names of shape.uniques.slice(1).map(namesOf).filter(gives))
      await rowsWith(shape, names, statements.newValues(names));
    for (const key of keys.filter((one) => isSameTable(one.child, shape) && gives(one.columns))) {
      const parents = await rowsWith(key.parent, key.parentColumns, statements.newValues(key.columns));
      checks.push(
        ...checksOfChildren(table, statements, key, {
          parents,
          own: tableNamed(tables, key.parent),
          knowsOrphans,
        }),
      );
    }
    for (const key of keys.filter((one) => isSameTable(one.parent, shape) && takes(one.parentColumns))) {
      const children = await rowsWith(key.child, key.columns, statements.lostValues(key.parentColumns));
      add(statements.blockParents(key, children, tableNamed(tables, key.child)));
    }
  }
  return checks;
}

/** `parents` is the working table with the parents, and `own` is their table if the undo changes it too. */
const checksOfChildren = (
  table: WorkingTables,
  statements: ConstraintStatements,
  key: NumberedKey,
  { parents, own, knowsOrphans }: { parents: string; own: WorkingTables | undefined; knowsOrphans: boolean },
): Check[] => [
  ...(own ? [{ block: statements.blockChildrenOfBlocked(key, own), statements }] : []),
  ...(own && !knowsOrphans
    ? [{ block: statements.blockChildrenOfBlocked(key, own, true), statements, needsOrphans: true as const }]
    : []),
  {
    block: statements.blockOrphans(key, parents, table.isRecreated && own?.isRecreated ? own : undefined),
    statements,
    needsOrphans: true,
  },
];

/** `gives` and `takes` tell whether the steps may give rows values in some columns, or take theirs away. */
function checksWithinTable(
  { shape }: WorkingTables,
  steps: readonly TableStep[],
  statements: ConstraintStatements,
  { gives, takes }: Readonly<Record<'gives' | 'takes', (names: readonly string[]) => boolean>>,
): string[] {
  const lacking = steps.filter(({ unknown, kinds }) => unknown.length > 0 && kinds.has('putBack'));
  const hasJson = shape.columns.some(({ type }) => type === 'json');
  const uniques = shape.uniques.filter((key) => gives(namesOf(key)));
  return [
    ...(lacking.length > 0 ? [statements.blockMissingValues(lacking.map(({ step }) => step))] : []),
    ...(gives(namesOf(shape.columns)) ? shape.checks.map((check) => statements.blockFailedCheck(check)) : []),
    ...uniques.map((key) => statements.blockDuplicates(key)),
    ...uniques.filter((key) => hasJson && takes(namesOf(key))).map((key) => statements.blockInexactJson(key)),
  ];
}
