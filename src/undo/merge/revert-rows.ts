/**
 * Reverts one step in the working copy of one table. A column is reverted if it still has the mistake's
 * value, is left alone if it has the old value, and is a conflict otherwise.
 */
import { all, any, copiesOf, copyOf, holds, isSame, listOf, matches, of } from '../base/column-sql.ts';
import type { UndoSession } from '../base/session.ts';
import { hasKeyword, isComputed, plainColumns, type ShapedColumn } from '../base/table-shape.ts';
import { ID, ROW } from '../base/workspace.ts';
import type { ChangeKind, TableStep } from './journal.ts';
import { INEXACT } from './working-tables.ts';

/** The parts whose changes are merged together. */
export interface PartRange {
  readonly first: number;
  readonly last: number;
}

export const isInRange = (alias: string, { first, last }: PartRange): string =>
  `${alias}.part BETWEEN ${first} AND ${last}`;

/** Returns the condition that a row of `changes` belongs to a step of a table, and to the parts. */
export const isOfStep = (alias: string, { step, table }: TableStep, parts: PartRange): string =>
  `${alias}.tbl = ${table.number} AND ${alias}.step = ${step} AND ${isInRange(alias, parts)}`;

export class StepReversal {
  readonly #db: UndoSession;
  readonly #step: TableStep;
  readonly #parts: PartRange;

  constructor(db: UndoSession, step: TableStep, parts: PartRange) {
    this.#db = db;
    this.#step = step;
    this.#parts = parts;
  }

  /** Finds the rows that the step has left, and decides which of them are reverted. It changes no row. */
  async decide(): Promise<void> {
    const { table, columns, changed, kinds } = this.#step;
    const key = table.shape.key;
    const withRow = `changes AS c STRAIGHT_JOIN ${table.after} AS a ON a.${ID} = c.${ID}
      LEFT JOIN ${table.before} AS b ON b.${ID} = c.${ID} LEFT JOIN ${table.merged} AS m ON ${matches('m', key, 'a')}`;
    const placesWhere = (
      among: readonly ShapedColumn[],
      condition: (column: ShapedColumn) => string,
    ): string =>
      `CONCAT_WS(',', NULL, ${['NULL', ...among.map((one) => `IF(${condition(one)}, ${table.shape.columns.indexOf(one)}, NULL)`)]})`;
    if (kinds.has('remove')) {
      // A column that was added since must still have its default, if that is known.
      const known = plainColumns(table.shape).filter(
        (column) => columns.includes(column) || !isComputed(column),
      );
      const isUntouched = all(known.map((column) => holds('m', 'a', column)));
      await this.#update(
        'remove',
        withRow,
        `c.${ROW} = m.${ROW}, c.state = IF(m.${ROW} IS NULL, 'done', IF(${isUntouched}, 'reverted', 'blocked')),
          c.conflict = IF(m.${ROW} IS NULL OR ${isUntouched}, NULL, 'changed'),
          c.columns = ${placesWhere(known, (column) => `NOT ${holds('m', 'a', column)}`)}`,
      );
    }
    if (!kinds.has('change')) return;
    // A later write to any column also sets a column with ON UPDATE CURRENT_TIMESTAMP, which is no conflict.
    const written = changed.filter((column) => !hasKeyword(column, 'ON UPDATE'));
    const conflicts = (column: ShapedColumn): string =>
      `NOT ${any([isSame('b', 'a', column), holds('m', 'a', column), holds('m', 'b', column)])}`;
    await this.#update(
      'change',
      withRow,
      `c.${ROW} = m.${ROW}, c.state = IF(m.${ROW} IS NULL, 'blocked', IF(${any(changed.map(isRevertible))}, 'reverted', 'done')),
        c.conflict = IF(m.${ROW} IS NULL, 'deleted', IF(${any(written.map(conflicts))}, 'changed', NULL)),
        c.columns = ${placesWhere(written, conflicts)}`,
    );
    // A row whose key has changed is not deleted if it is back under its old key.
    await this.#update(
      'change',
      this.#withOldRow(),
      "c.state = 'done', c.conflict = NULL",
      "c.conflict = 'deleted'",
    );
  }

  /**
   * Replaces inexact copies of JSON with the restored values, where no later write has changed them. Such a
   * row can then be inserted anew.
   */
  async adoptExactJson(): Promise<void> {
    const { shape, after, live, merged } = this.#step.table;
    const columns = plainColumns(shape).filter(({ type }) => type === 'json');
    if (columns.length === 0) return;
    const isUnchanged = all(columns.flatMap((column) => [holds('l', 'a', column), isSame('l', 'm', column)]));
    const rows = `SELECT c.${ID}, c.${ROW} FROM changes AS c STRAIGHT_JOIN ${live} AS l ON l.${ROW} = c.${ROW} AND l.${INEXACT}
      STRAIGHT_JOIN ${merged} AS m ON m.${ROW} = c.${ROW} STRAIGHT_JOIN ${after} AS a ON a.${ID} = c.${ID}
      WHERE ${this.#where('change')} AND ${isUnchanged}`;
    await this.#db.run(`CREATE TEMPORARY TABLE adopting ${rows}`);
    const assignments = columns.map((column) => `${of('t', column)} = ${of('a', column)}`);
    for (const [table, ...more] of [[live, `t.${INEXACT} = FALSE`], [merged]])
      await this.#db.run(
        `UPDATE adopting AS r STRAIGHT_JOIN ${after} AS a ON a.${ID} = r.${ID} STRAIGHT_JOIN ${table} AS t ON t.${ROW} = r.${ROW}
          SET ${[...assignments, ...more]}`,
      );
    await this.#db.run('DROP TEMPORARY TABLE adopting');
  }

  /** Keeps the rows that `revert` is about to change or remove, for `restoreBlocked`. */
  async save(): Promise<void> {
    const { shape, saved, merged } = this.#step.table;
    const columns = plainColumns(shape);
    await this.#db.run(`DELETE FROM ${saved}`);
    await this.#db.run(
      `INSERT INTO ${saved} (${ROW}, ${listOf('', columns)}) SELECT m.${ROW}, ${copiesOf('m', columns)}
        FROM changes AS c STRAIGHT_JOIN ${merged} AS m ON m.${ROW} = c.${ROW} WHERE ${this.#where()} AND c.state = 'reverted'`,
    );
  }

  /** Changes the working copy, whatever the table's constraints say. */
  async revert(): Promise<void> {
    const { table, changed, kinds } = this.#step;
    const withRow = `changes AS c STRAIGHT_JOIN ${table.merged} AS m ON m.${ROW} = c.${ROW}`;
    const withBefore = `STRAIGHT_JOIN ${table.before} AS b ON b.${ID} = c.${ID}`;
    if (kinds.has('remove'))
      await this.#db.run(`DELETE m FROM ${withRow} WHERE ${this.#where('remove')} AND c.state = 'reverted'`);
    // All columns change at once, because a generated column may not be computable from a mix of old and new.
    const assignments = changed.map(
      (one) => `${of('m', one)} = IF(${isRevertible(one)}, ${copyOf('b', one)}, ${copyOf('m', one)})`,
    );
    if (kinds.has('change'))
      await this.#update(
        'change',
        `${withRow} ${withBefore} STRAIGHT_JOIN ${table.after} AS a ON a.${ID} = c.${ID}`,
        assignments.join(', '),
        "c.state = 'reverted'",
      );
    if (!kinds.has('putBack')) return;
    await this.#update('putBack', this.#withOldRow(), "c.state = 'done'");
    await this.#update(
      'putBack',
      'changes AS c',
      `c.state = 'reverted', c.${ROW} = -c.${ID}`,
      'c.state IS NULL',
    );
    const columns = plainColumns(table.shape);
    await this.#db.run(
      `INSERT INTO ${table.merged} (${ROW}, ${listOf('', columns)}) SELECT c.${ROW}, ${copiesOf('b', columns)}
        FROM changes AS c ${withBefore} WHERE ${this.#where('putBack')} AND c.state = 'reverted'`,
    );
  }

  /** Returns the rows that a constraint has blocked to what they were before the step. */
  async restoreBlocked(): Promise<void> {
    const { shape, saved, merged } = this.#step.table;
    const columns = plainColumns(shape);
    const isBlocked = `${this.#where()} AND c.state = 'blocked' AND c.conflict NOT IN ('changed', 'deleted')`;
    await this.#db.run(
      `DELETE m FROM changes AS c STRAIGHT_JOIN ${merged} AS m ON m.${ROW} = c.${ROW} WHERE ${isBlocked}`,
    );
    await this.#db.run(
      `INSERT INTO ${merged} (${ROW}, ${listOf('', columns)}) SELECT s.${ROW}, ${copiesOf('s', columns)}
        FROM changes AS c STRAIGHT_JOIN ${saved} AS s ON s.${ROW} = c.${ROW} WHERE ${isBlocked}`,
    );
  }

  /** Joins each change with a row of the working copy that equals the row before the mistake. */
  #withOldRow(): string {
    const { table, columns } = this.#step;
    const isEqual = all([matches('m', table.shape.key, 'b'), ...columns.map((one) => holds('m', 'b', one))]);
    return `changes AS c STRAIGHT_JOIN ${table.before} AS b ON b.${ID} = c.${ID} STRAIGHT_JOIN ${table.merged} AS m ON ${isEqual}`;
  }

  #where(kind?: ChangeKind): string {
    return `${isOfStep('c', this.#step, this.#parts)}${kind ? ` AND c.kind = '${kind}'` : ''}`;
  }

  async #update(kind: ChangeKind, tables: string, assignments: string, condition = 'TRUE'): Promise<void> {
    await this.#db.run(`UPDATE ${tables} SET ${assignments} WHERE ${this.#where(kind)} AND ${condition}`);
  }
}

const isRevertible = (column: ShapedColumn): string =>
  all([`NOT ${isSame('b', 'a', column)}`, holds('m', 'a', column)]);
