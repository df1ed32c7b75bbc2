/**
 * Defines the working table `changes`, which has a row for each row that a step has changed, and its types.
 */
import { sql } from '../base/sql.ts';
import { columnsNamed, type ForeignKey, type ShapedColumn } from '../base/table-shape.ts';
import { ID, ROW, type Workspace } from '../base/workspace.ts';
import type { WorkingTables } from './working-tables.ts';

/**
 * - `kind` says what reverting the row takes, and `bytes` how much of the binary log that takes.
 * - `chain` is the ID of the newest change of the same row, and `part` the transaction that commits them all.
 * - ROW is the row in `merged`. It is negative for a row that the primary lacks.
 * - `state` is `reverted` if the merge has changed the row, `done` if there was nothing to change, and
 *   `blocked` if a conflict leaves it as it is.
 * - `foreign_key` is the index of the key that has caused the conflict, in `Journal.foreignKeys`.
 * - `columns` lists the positions of the conflicting columns, and `old_again` of those that a later write has
 *   given their old values.
 *
 * In this row format, NULL takes as much room as a number. So a merge can update the rows in place.
 */
export const CREATE_CHANGES = sql`
  CREATE TABLE changes (
    ${ID} BIGINT PRIMARY KEY, step INT, tbl INT, kind ENUM('putBack', 'remove', 'change'), bytes BIGINT,
    chain BIGINT, part INT DEFAULT 1,
    ${ROW} BIGINT, state ENUM('done', 'reverted', 'blocked'), conflict VARCHAR(16), foreign_key INT,
    columns TEXT, old_again TEXT,
    KEY (tbl, step), KEY (part, tbl, step)) ROW_FORMAT = REDUNDANT`;

export type ChangeKind = 'putBack' | 'remove' | 'change';

/** The changes that one step has made to one table. */
export interface TableStep {
  readonly step: number;
  readonly table: WorkingTables;
  /** The live columns that existed at the time, and those of them that an update has changed. */
  readonly columns: readonly ShapedColumn[];
  readonly changed: readonly ShapedColumn[];
  /** The columns that were added since, and that gave all rows of that time one known value. */
  readonly filled: readonly ShapedColumn[];
  /** The columns that were added since, and whose values for those rows are unknown. */
  readonly unknown: readonly ShapedColumn[];
  readonly kinds: ReadonlySet<ChangeKind>;
}

export interface Journal {
  readonly workspace: Workspace;
  readonly tables: readonly WorkingTables[];
  readonly foreignKeys: readonly ForeignKey[];
  /** False if the rows were recorded from the log, which does not say which of them were orphans. */
  readonly knowsOrphans: boolean;
  /** The steps, newest first. */
  readonly steps: readonly (readonly TableStep[])[];
}

/** The parts whose changes are merged together. */
export interface PartRange {
  readonly first: number;
  readonly last: number;
}

export const isInParts = ({ first, last }: PartRange): string => `changes.part BETWEEN ${first} AND ${last}`;

/** True if reverting a step's updates may give a row other values in these columns. */
export const mayChange = ({ table, changed }: TableStep, names: readonly string[]): boolean =>
  columnsNamed(table.shape, names).some((column) =>
    column.generated ? changed.length > 0 : changed.includes(column),
  );
