/** Finds the DDL through which a column's values can appear under another name. */
import type { Change } from '../../api/history.ts';
import type { RawStatement } from '../../mysql/binlog/query-event.ts';
import { StatementCursor } from '../../mysql/binlog/statement-cursor.ts';
import type { Selection } from './selection.ts';

export interface TableRef {
  readonly database: string;
  readonly table: string;
}

export const nameOf = ({ database, table }: TableRef): string => `${database}.${table}`;

export type Rename =
  | {
      readonly of: 'columns';
      readonly table: TableRef;
      readonly columns: NonNullable<Change['renamedColumns']>;
    }
  | { readonly of: 'table'; readonly from: TableRef; readonly to: TableRef }
  /** CREATE TABLE … LIKE, after which the new table may get the rows of the other. */
  | { readonly of: 'copy'; readonly from: TableRef; readonly to: TableRef }
  /** CREATE TABLE … SELECT from unknown tables. `isSent` is true if the source selects the new table. */
  | { readonly of: 'selected'; readonly to: TableRef; readonly isSent: boolean }
  | { readonly of: 'dropped'; readonly table: TableRef };

/** Returns what a statement does to names, in its order. `changes` are its description. */
export function renamesIn(
  statement: RawStatement,
  changes: readonly Change[],
  selection: Selection,
): Rename[] {
  return changes.flatMap(({ verb, database, table: name, renamedColumns, renamedTo }): Rename[] => {
    if (!database || !name) return [];
    const table = { database, table: name };
    if (verb === 'DROP TABLE') return [{ of: 'dropped', table }];
    if (verb === 'CREATE TABLE') return copyIn(statement, table, selection.has(database, name));
    return [
      ...(renamedColumns ? [{ of: 'columns' as const, table, columns: renamedColumns }] : []),
      ...(renamedTo ? [{ of: 'table' as const, from: table, to: renamedTo }] : []),
    ];
  });
}

function copyIn(statement: RawStatement, to: TableRef, isSent: boolean): Rename[] {
  const cursor = new StatementCursor(statement, false);
  cursor.takeAll('CREATE TABLE', 'IF NOT EXISTS');
  cursor.qualifiedName();
  const model = cursor.take('LIKE', '( LIKE') && cursor.qualifiedName();
  if (model) return [{ of: 'copy', from: { database: model.database, table: model.name }, to }];
  // The log has CREATE TABLE … SELECT without its query, and with these keywords at its end.
  return cursor.findOutsideParentheses('START TRANSACTION') ? [{ of: 'selected', to, isSent }] : [];
}

/** Returns the renames that lead from the names after these statements back to the names before them. */
export const reversed = (renames: readonly Rename[]): Rename[] =>
  renames.toReversed().flatMap((rename): Rename[] => {
    if (rename.of === 'table') return [{ of: 'table', from: rename.to, to: rename.from }];
    if (rename.of !== 'columns') return [];
    return [{ ...rename, columns: rename.columns.map(({ from, to }) => ({ from: to, to: from })) }];
  });
