/**
 * Builds the statements that revert one step in the undo's copy of one table's rows, without regard to
 * constraints. A step is one mistaken DDL statement, or consecutive mistaken row changes. A column is
 * reverted if it still has the mistake's value, is left alone if it has the old value, and is a conflict
 * otherwise. The statements record each outcome in the table `changes`, whose columns changes.ts explains.
 *
 * In each statement, `old` is a row before the step, `mistaken` is that row after the step, `live` is the row
 * on the primary, and `merged` is the live row with the newer steps reverted.
 */
import { all, any, copiesOf, copyOf, holds, isSame, listOf, matches, of } from '../base/column-sql.ts';
import { sql } from '../base/sql.ts';
import { hasKeyword, namesOf, plainColumns, type ShapedColumn } from '../base/table-shape.ts';
import { ID, ROW } from '../base/workspace.ts';
import { type ChangeKind, isInParts, mayChange, type PartRange, type TableStep } from './changes.ts';
import { DISPLACED, INEXACT } from './working-tables.ts';

/**
 * Returns the statements that revert a step, in the order in which they must run. Steps are reverted newest
 * first, and `isLast` is true for the table's oldest one.
 */
export function revertStep(step: TableStep, parts: PartRange, isLast: boolean): string[] {
  const build = new StepStatements(step, parts);
  const { kinds, table } = step;
  const changesKey = mayChange(step, namesOf(table.shape.key));
  const statements: (readonly [isNeeded: boolean, build: () => string | string[]])[] = [
    [kinds.has('remove'), () => build.decideRemovals()],
    [kinds.has('change'), () => build.decideUpdates()],
    [changesKey, () => build.findRowsWithOldKey()],
    [kinds.has('change'), () => build.adoptExactJson()],
    [kinds.has('remove'), () => build.removeRows()],
    [kinds.has('change'), () => build.revertColumns()],
    [kinds.has('putBack'), () => [build.findRowsThatAreBack(), build.decidePutBacks(), build.putRowsBack()]],
    [!isLast && (changesKey || kinds.has('putBack')), () => build.displaceRivals()],
  ];
  return statements.flatMap(([isNeeded, statement]) => (isNeeded ? statement() : []));
}

/** Returns the condition that the step has changed a column: the rows `old` and `mistaken` differ in it. */
export const wasChanged = (column: ShapedColumn): string => `NOT ${isSame('old', 'mistaken', column)}`;
const isRevertible = (column: ShapedColumn): string =>
  all([wasChanged(column), holds('merged', 'mistaken', column)]);
const isOldAgain = (column: ShapedColumn): string =>
  all([wasChanged(column), holds('merged', 'old', column)]);
const isOverwritten = (column: ShapedColumn): string =>
  all([
    wasChanged(column),
    `NOT ${holds('merged', 'mistaken', column)}`,
    `NOT ${holds('merged', 'old', column)}`,
  ]);

export class StepStatements {
  readonly #step: TableStep;
  readonly #parts: PartRange;

  constructor(step: TableStep, parts: PartRange) {
    this.#step = step;
    this.#parts = parts;
  }

  /**
   * Decides for each row that the step has inserted whether the undo removes it. A row that a later write has
   * changed stays, and has a conflict.
   */
  decideRemovals(): string {
    const { table, columns, filled } = this.#step;
    const known = [...columns, ...filled];
    const isUntouched = all(known.map((column) => holds('merged', 'mistaken', column)));
    return sql`
      UPDATE changes
        STRAIGHT_JOIN ${table.after} AS mistaken ON mistaken.${ID} = changes.${ID}
        LEFT JOIN ${table.merged} AS merged ON ${this.#hasKeyOf('mistaken')}
      SET changes.${ROW} = merged.${ROW},
        changes.state = CASE WHEN merged.${ROW} IS NULL THEN 'done' WHEN ${isUntouched} THEN 'reverted' ELSE 'blocked' END,
        changes.conflict = IF(merged.${ROW} IS NULL OR ${isUntouched}, NULL, 'changed'),
        changes.columns = ${this.#positions(known, (column) => `NOT ${holds('merged', 'mistaken', column)}`)}
      WHERE ${this.#is('remove')}`;
  }

  /** Finds each updated row, and decides whether it has a column to revert and whether it has a conflict. */
  decideUpdates(): string {
    const { table, changed } = this.#step;
    // A later write to any column also sets a column with ON UPDATE CURRENT_TIMESTAMP, which is no conflict.
    const written = changed.filter((column) => !hasKeyword(column, 'ON UPDATE'));
    return sql`
      UPDATE changes
        STRAIGHT_JOIN ${table.after} AS mistaken ON mistaken.${ID} = changes.${ID}
        STRAIGHT_JOIN ${table.before} AS old ON old.${ID} = changes.${ID}
        LEFT JOIN ${table.merged} AS merged ON ${this.#hasKeyOf('mistaken')}
      SET changes.${ROW} = merged.${ROW},
        changes.state = CASE WHEN merged.${ROW} IS NULL THEN 'blocked' WHEN ${any(changed.map(isRevertible))} THEN 'reverted' ELSE 'done' END,
        changes.conflict = CASE WHEN merged.${ROW} IS NULL THEN 'deleted' WHEN ${any(written.map(isOverwritten))} THEN 'changed' END,
        changes.columns = ${this.#positions(written, isOverwritten)},
        changes.old_again = IF(merged.${ROW} IS NULL, NULL, ${this.#positions(written, isOldAgain)})
      WHERE ${this.#is('change')}`;
  }

  /**
   * Clears the conflict `deleted` for each updated row that is back under its old key with its old values.
   * `decideUpdates` has looked for it only under the key that the mistake gave it.
   */
  findRowsWithOldKey(): string {
    return this.#markEqualRows(`${this.#is('change')} AND changes.conflict = 'deleted'`);
  }

  /** Marks each row that the step has deleted as `done` if a later write has inserted an equal row. */
  findRowsThatAreBack(): string {
    return this.#markEqualRows(this.#is('putBack'));
  }

  /**
   * Replaces the JSON values that could not be copied exactly from the primary with the exact ones in
   * `mistaken`, if no later write has changed them. The undo can then delete such a row and insert it again,
   * if it has to, without altering its JSON.
   */
  adoptExactJson(): string[] {
    const { shape, after, live, merged, blankColumns } = this.#step.table;
    const columns = plainColumns(shape).filter((one) => one.type === 'json' && !blankColumns.includes(one));
    if (columns.length === 0) return [];
    const isUnchanged = all(
      columns.flatMap((one) => [holds('live', 'mistaken', one), isSame('live', 'merged', one)]),
    );
    const assign = (table: string, ...more: readonly string[]): string => sql`
      UPDATE adopting
        STRAIGHT_JOIN ${after} AS mistaken ON mistaken.${ID} = adopting.${ID}
        STRAIGHT_JOIN ${table} AS copy ON copy.${ROW} = adopting.${ROW}
      SET ${[...columns.map((one) => `${of('copy', one)} = ${of('mistaken', one)}`), ...more].join(', ')}`;
    return [
      sql`
        CREATE TEMPORARY TABLE adopting
        SELECT changes.${ID}, changes.${ROW} FROM changes
          STRAIGHT_JOIN ${live} AS live ON live.${ROW} = changes.${ROW} AND live.${INEXACT}
          STRAIGHT_JOIN ${merged} AS merged ON merged.${ROW} = changes.${ROW}
          STRAIGHT_JOIN ${after} AS mistaken ON mistaken.${ID} = changes.${ID}
        WHERE ${this.#is('change')} AND ${isUnchanged}`,
      assign(live, `copy.${INEXACT} = FALSE`),
      assign(merged),
      'DROP TEMPORARY TABLE adopting',
    ];
  }

  removeRows(): string {
    return sql`
      DELETE merged FROM changes
        STRAIGHT_JOIN ${this.#step.table.merged} AS merged ON merged.${ROW} = changes.${ROW}
      WHERE ${this.#is('remove')} AND changes.state = 'reverted'`;
  }

  /**
   * Gives the old value back to each column that still has the mistake's value. One statement changes all
   * columns, because a generated column may not be computable from a mix of old and new values.
   */
  revertColumns(): string {
    const { table, changed } = this.#step;
    const assignments = changed.map(
      (one) =>
        `${of('merged', one)} = IF(${isRevertible(one)}, ${copyOf('old', one)}, ${copyOf('merged', one)})`,
    );
    return sql`
      UPDATE changes
        STRAIGHT_JOIN ${table.merged} AS merged ON merged.${ROW} = changes.${ROW}
        STRAIGHT_JOIN ${table.before} AS old ON old.${ID} = changes.${ID}
        STRAIGHT_JOIN ${table.after} AS mistaken ON mistaken.${ID} = changes.${ID}
      SET ${assignments.join(', ')}
      WHERE ${this.#is('change')} AND changes.state = 'reverted'`;
  }

  /**
   * Marks the other rows that the step has deleted to be put back, and gives each the ROW that will identify
   * it in `merged`. If the undo removes a live row with the same key, as after REPLACE, the deleted row takes
   * over that row's ROW. Otherwise its ROW is its negated ID.
   */
  decidePutBacks(): string {
    const { shape, before, live, merged } = this.#step.table;
    return sql`
      UPDATE changes
        STRAIGHT_JOIN ${before} AS old ON old.${ID} = changes.${ID}
        LEFT JOIN ${live} AS live ON ${matches('live', shape.key, 'old')}
        LEFT JOIN ${merged} AS merged ON merged.${ROW} = live.${ROW}
      SET changes.state = 'reverted',
        changes.${ROW} = IF(live.${ROW} IS NOT NULL AND merged.${ROW} IS NULL, live.${ROW}, -changes.${ID})
      WHERE ${this.#is('putBack')} AND changes.state IS NULL`;
  }

  putRowsBack(): string {
    const { shape, before, merged } = this.#step.table;
    const columns = plainColumns(shape);
    return sql`
      INSERT INTO ${merged} (${ROW}, ${listOf('', columns)})
      SELECT changes.${ROW}, ${copiesOf('old', columns)} FROM changes
        STRAIGHT_JOIN ${before} AS old ON old.${ID} = changes.${ID}
      WHERE ${this.#is('putBack')} AND changes.state = 'reverted'`;
  }

  /**
   * Sets DISPLACED on each row of `merged` whose key the revert of this step has given to another row as
   * well. The older steps, which are reverted next, ignore displaced rows, and so find only the reverted row
   * under that key.
   */
  displaceRivals(): string {
    const { shape, merged } = this.#step.table;
    return sql`
      UPDATE (
        SELECT DISTINCT rival.${ROW} FROM changes
          STRAIGHT_JOIN ${merged} AS merged ON merged.${ROW} = changes.${ROW}
          STRAIGHT_JOIN ${merged} AS rival ON ${matches('rival', shape.key, 'merged')} AND rival.${ROW} <> merged.${ROW}
        WHERE ${this.#is()} AND changes.state = 'reverted'
      ) AS rivals STRAIGHT_JOIN ${merged} AS displaced ON displaced.${ROW} = rivals.${ROW}
      SET displaced.${DISPLACED} = TRUE`;
  }

  #markEqualRows(isChosen: string): string {
    const { table, columns } = this.#step;
    return sql`
      UPDATE changes
        STRAIGHT_JOIN ${table.before} AS old ON old.${ID} = changes.${ID}
        STRAIGHT_JOIN ${table.merged} AS merged ON ${this.#hasKeyOf('old')}
      SET changes.state = 'done', changes.conflict = NULL
      WHERE ${isChosen} AND ${all(columns.map((one) => holds('merged', 'old', one)))}`;
  }

  #hasKeyOf(row: 'old' | 'mistaken'): string {
    return `${matches('merged', this.#step.table.shape.key, row)} AND merged.${DISPLACED} IS NULL`;
  }

  /** Returns the expression that lists the positions of the columns which meet a condition. */
  #positions(columns: readonly ShapedColumn[], condition: (column: ShapedColumn) => string): string {
    const positions = columns.map(
      (one) => `IF(${condition(one)}, ${this.#step.table.shape.columns.indexOf(one)}, NULL)`,
    );
    return `CONCAT_WS(',', ${positions.join(', ') || 'NULL'})`;
  }

  #is(kind?: ChangeKind): string {
    const { table, step } = this.#step;
    return `changes.tbl = ${table.number} AND changes.step = ${step} AND ${isInParts(this.#parts)}${kind ? ` AND changes.kind = '${kind}'` : ''}`;
  }
}
