/**
 * Defines the working tables for one live table. They all have that table's present columns. Its unique keys
 * are not enforced in them, except for its primary key in `live`.
 */
import { shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { bytesOf } from '../../seed/copy/raw-bytes-session.ts';
import { indexOn } from '../base/column-sql.ts';
import { CannotUndo, excludeAdvice } from '../base/session.ts';
import {
  type ForeignKey,
  isSameTable,
  named,
  passiveLines,
  type ShapedColumn,
  type TableShape,
} from '../base/table-shape.ts';
import type { Trace } from '../base/trace-table.ts';
import { ID, ROW, type Workspace } from '../base/workspace.ts';
import type { RecordedRows } from '../record/recording.ts';

/** A table as the undo will write to it, which may be only after it has been created or altered. */
export interface UndoTarget {
  readonly shape: TableShape;
  /** The table's name on the primary at this moment, or undefined if it has not been created yet. */
  readonly location: () => TableName | undefined;
  /** The names of the columns that have not been added yet. */
  readonly absentColumns: () => readonly string[];
  /**
   * True if the mistakes have dropped the table, or have done nothing to it but drop columns. Such rows are
   * committed in parts without the user's consent, because the table or the columns were missing anyway.
   */
  readonly isRecreated: boolean;
  /** The recorded rows of each step, oldest first, with what DDL has done to the table since. */
  readonly recorded: readonly RecordedStep[];
}

export interface RecordedStep extends Pick<RecordedRows, 'step' | 'before' | 'after'> {
  readonly ranges: readonly Pick<RecordedRows, 'firstId' | 'lastId'>[];
  readonly trace: Trace;
}

/** The column of `live` that marks a row whose JSON could not be copied exactly. */
export const INEXACT = '_undo_inexact';

/**
 * The column of `merged` that marks a row whose key the undo has given to another row. The earlier mistakes
 * were made to that other row.
 */
export const DISPLACED = '_undo_displaced';

export interface WorkingTables extends UndoTarget {
  readonly number: number;
  /** The changed rows before and after their step, by ID. */
  readonly before: string;
  readonly after: string;
  /** The rows as they were read from the primary, by ROW. */
  readonly live: string;
  /** The same rows with the steps reverted so far. */
  readonly merged: string;
  /** A table with exactly the live columns, through which rows become row events. */
  readonly encoder: string;
  /** The number of rows to handle in one statement, so that it takes a few MiB. */
  batchRows: number;
  /** The columns that have an empty value in `live` and `merged`, because the merge does not need them. */
  blankColumns: readonly ShapedColumn[];
}

export async function createWorkingTables(
  workspace: Workspace,
  target: UndoTarget,
  number: number,
  foreignKeys: readonly ForeignKey[],
): Promise<WorkingTables> {
  const { shape } = target;
  const columns = passiveLines(shape);
  const create = async (purpose: string, ...more: readonly string[]): Promise<string> => {
    const name = workspace.newName(purpose);
    const items = [...columns, ...new Set(more.map(bytesOf))];
    await workspace.db.execute(
      `CREATE TABLE ${name} (${items.join(', ')}) ENGINE = InnoDB COLLATE ${shape.collation}`,
    );
    return name;
  };
  const keyOn = (names: readonly string[]): string => `KEY ${indexOn(named(names))}`;
  const referenced = foreignKeys.flatMap((one) =>
    isSameTable(one.parent, shape) ? keyOn(one.parentColumns) : [],
  );
  const referring = foreignKeys.flatMap((one) => (isSameTable(one.child, shape) ? keyOn(one.columns) : []));
  const uniques = shape.uniques.map((parts) => `KEY ${indexOn(parts)}`);
  return {
    ...target,
    number,
    before: await create('before', `${ID} BIGINT PRIMARY KEY`, ...referenced),
    after: await create('after', `${ID} BIGINT PRIMARY KEY`),
    live: await create(
      'live',
      `${ROW} BIGINT AUTO_INCREMENT PRIMARY KEY`,
      `${INEXACT} BOOL`,
      `UNIQUE ${indexOn(shape.key)}`,
    ),
    merged: await create(
      'merged',
      `${ROW} BIGINT PRIMARY KEY`,
      `${DISPLACED} BOOL`,
      ...uniques,
      ...referenced,
      ...referring,
    ),
    encoder: await create('encoder'),
    batchRows: 1,
    blankColumns: [],
  };
}

export const tableNamed = (tables: readonly WorkingTables[], name: TableName): WorkingTables | undefined =>
  tables.find(({ shape }) => isSameTable(shape, name));

const BATCH = { bytes: 2 * 2 ** 20, rows: 2_000 };
/** The program holds a row several times over, as hexadecimal text. */
const MAX_ROW_BYTES = 16 * 2 ** 20;

/** Returns how many rows one statement handles. Throws CannotUndo if even one is too large. */
export function rowsInBatch(table: TableName, largestBytes: number): number {
  if (largestBytes > MAX_ROW_BYTES)
    throw new CannotUndo(
      `a row of ${shownTable(table)} takes over ${MAX_ROW_BYTES / 2 ** 20} MiB with its old and new values`,
      excludeAdvice(table),
    );
  return Math.min(Math.ceil(BATCH.bytes / (largestBytes || 1)), BATCH.rows);
}
