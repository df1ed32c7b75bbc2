/**
 * Notes the selected tables that have got rows without events, so that the status can say how to send them.
 * An undo of DROP TABLE, for example, fills a working table, and then gives it the old name.
 */
import { nameOf, type Rename, type TableRef } from './log/renames.ts';
import type { Selection } from './log/selection.ts';
import { isUndoTable, isWorkingTable } from './log/working-tables.ts';
import type { Position } from './position.ts';
import type { Backfill } from './send-backfill.ts';

interface Context {
  readonly position: Position;
  readonly selection: Selection;
  /** The backfill, if one has not been finished. */
  readonly backfill: Backfill | undefined;
}

export function followUnsent(renames: readonly Rename[], { position, selection, backfill }: Context): void {
  const isSelected = ({ database, table }: TableRef): boolean => selection.has(database, table);
  for (const rename of renames) {
    if (rename.of === 'dropped') position.unsent.remove(nameOf(rename.table));
    if (rename.of !== 'table') continue;
    const { from, to } = rename;
    // An online schema change replaces a table with a copy of the same rows.
    const isSameRows = isWorkingTable(from.table) && !isUndoTable(from.table);
    // A backfill goes by the tables' names, and so may miss a table that is renamed meanwhile.
    const wasSent = isSelected(from) && !backfill?.isRunning && !position.unsent.has(nameOf(from));
    if (!isSelected(to) || isSameRows || wasSent) continue;
    if (isSelected(from)) position.unsent.remove(nameOf(from));
    position.unsent.add(nameOf(to));
    backfill?.repeat(to);
  }
}
