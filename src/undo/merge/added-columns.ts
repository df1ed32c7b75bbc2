/**
 * Finds the value that a row from the time of a mistake would have got in a column that was added later. That
 * is the default at the time of the ALTER TABLE, which a migration often changes or drops in its next
 * statement.
 */

import { TARGET_DEFAULTS } from '../../mysql/copy/session-variables.ts';
import { serverError } from '../../mysql/sql/classify-errors.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { hasKeyword, isComputed, readShape, type ShapedColumn } from '../base/table-shape.ts';
import type { AddedColumn } from '../base/trace-table.ts';
import { WORKSPACE, type Workspace } from '../base/workspace.ts';

export type AddedValue =
  /** The column's present default is a constant, and is still the one with which it was added. */
  | { readonly is: 'default' }
  /** Its default is still the same expression, which gives each row a value of its own. */
  | { readonly is: 'expression' }
  /**
   * The ADD COLUMN has been repeated on `table`, a table on the Job's private server. Its only row has the
   * value, in `column`.
   */
  | { readonly is: 'replayed'; readonly table: string; readonly column: ShapedColumn }
  | { readonly is: 'unknown' };

/** Matches the functions whose result depends on when a statement runs. */
const USES_CLOCK = /\b(now|cur(date|time)|sysdate|utc_\w+|unix_timestamp)\(/i;

export async function findAddedValue(
  workspace: Workspace,
  column: ShapedColumn,
  { initial, isAltered }: AddedColumn,
  collation: string,
): Promise<AddedValue> {
  if (!isAltered && !isComputed(column)) return { is: 'default' };
  if (!initial) {
    const isExpression = hasKeyword(column, 'DEFAULT(?= \\()') && !USES_CLOCK.test(column.line);
    return { is: isExpression && !isAltered ? 'expression' : 'unknown' };
  }
  const { db } = workspace;
  const table = workspace.newName('added');
  await db.run(`CREATE TABLE ${table} (id INT PRIMARY KEY) COLLATE ${collation} SELECT 1 AS id`);
  try {
    await db.run(
      `SET timestamp = ${initial.timestamp}, time_zone = ${quoteText(initial.timeZone ?? '+00:00')}`,
    );
    // MySQL decides what a column without a default gives to existing rows, so let it add the column again.
    await db.run(`ALTER TABLE ${table} ADD COLUMN value ${initial.definition}`);
  } catch (error) {
    if (serverError(error) === undefined) throw error;
  } finally {
    await db.run(`SET ${TARGET_DEFAULTS}`);
  }
  const [, replayed] = (await readShape(db, { schema: WORKSPACE, name: table }))?.columns ?? [];
  return replayed ? { is: 'replayed', table, column: replayed } : { is: 'unknown' };
}
