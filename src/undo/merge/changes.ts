/**
 * Defines the table `changes` on the Job's private server, in which an undo lists its work, and the types
 * that describe it. The other files of this folder use these terms:
 * - A step is one mistaken DDL statement, or mistaken row changes that follow each other in the binary log.
 * - A change is what one step has done to one row. `changes` has a row for each change.
 * - A part is a set of changes that the undo reverts in one transaction. Parts are numbered from 1.
 * - A merge (merge.ts) copies the affected rows from the primary, and reverts the changes in those copies.
 */
import { sql } from '../base/sql.ts';
import { columnsNamed, type ForeignKey, type ShapedColumn } from '../base/table-shape.ts';
import { ID, ROW, type Workspace } from '../base/workspace.ts';
import type { WorkingTables } from './working-tables.ts';

/**
 * The statement that creates `changes`. The columns from ROW on hold the outcome of a merge.
 * - `tbl` is the index of the row's table in `Journal.tables`.
 * - `kind` says how the change is reverted, and `bytes` estimates the size of that in the binary log.
 * - `chain` is the ID of the newest change of the same row. All changes of a row get the same `part`.
 * - ROW identifies the row's copy in the table `merged` (working-tables.ts). It is negative for a row that
 *   the primary lacks.
 * - `state` is `reverted` if the merge has changed that copy, and `done` if there was nothing that it could
 *   change. It is `blocked` if a conflict keeps the whole row as it is.
 * - `conflict` is the reason why the row cannot be reverted. If that concerns only columns of an updated row,
 *   `state` is `reverted` or `done`.
 * - `foreign_key` is the index in `Journal.foreignKeys` of the key that has caused the conflict.
 * - `columns` lists the positions of the conflicting columns, and `old_again` those of the columns to which a
 *   later write has given their old values.
 *
 * In the row format REDUNDANT, NULL takes as much room as a number, so a merge can update the rows in place.
 */
export const CREATE_CHANGES = sql`
  CREATE TABLE changes (
    ${ID} BIGINT PRIMARY KEY, step INT, tbl INT, kind ENUM('putBack', 'remove', 'change'), bytes BIGINT,
    chain BIGINT, part INT DEFAULT 1,
    ${ROW} BIGINT, state ENUM('done', 'reverted', 'blocked'), conflict VARCHAR(16), foreign_key INT,
    columns TEXT, old_again TEXT,
    KEY (tbl, step), KEY (part, tbl, step)) ROW_FORMAT = REDUNDANT`;

export type ChangeKind = 'putBack' | 'remove' | 'change';

/** A summary of the changes that one step has made to one table. */
export interface TableStep {
  readonly step: number;
  readonly table: WorkingTables;
  /**
   * `columns` are the table's present columns that already existed at the step, without the generated ones.
   * `changed` are those of them that the step has changed in at least one row.
   */
  readonly columns: readonly ShapedColumn[];
  readonly changed: readonly ShapedColumn[];
  /** The columns that were added after the step, and that would have given all its rows one known value. */
  readonly filled: readonly ShapedColumn[];
  /** The columns that were added since, and whose values for those rows are unknown. */
  readonly unknown: readonly ShapedColumn[];
  readonly kinds: ReadonlySet<ChangeKind>;
}

export interface Journal {
  readonly workspace: Workspace;
  readonly tables: readonly WorkingTables[];
  readonly foreignKeys: readonly ForeignKey[];
  /**
   * True if the undo knows which rows were orphans before their step, that is, lacked the parent to which a
   * foreign key refers. A restored copy shows that, but the binary log does not.
   */
  readonly knowsOrphans: boolean;
  /** The steps, newest first. Each has an entry for every table that it has changed. */
  readonly steps: readonly (readonly TableStep[])[];
}

/** The numbers of the first and the last part that one merge covers. */
export interface PartRange {
  readonly first: number;
  readonly last: number;
}

export const isInParts = ({ first, last }: PartRange): string => `changes.part BETWEEN ${first} AND ${last}`;

/** True if reverting the step's updates may change a row's value in one of the columns `names`. */
export const mayChange = ({ table, changed }: TableStep, names: readonly string[]): boolean =>
  columnsNamed(table.shape, names).some((column) =>
    column.generated ? changed.length > 0 : changed.includes(column),
  );
