/**
 * Detects the selected tables that gain rows through a rename, and so without row events. The status then
 * recommends a backfill. For example, the kubectl plugin's `undo` reverts a DROP TABLE by filling a temporary
 * copy, and renaming that to the old name.
 */
import { nameOf, type Rename, type TableRef } from './log/renames.ts';
import type { Selection } from './log/selection.ts';
import { isUndoTable, isWorkingTable } from './log/working-tables.ts';
import type { Position } from './position.ts';
import type { Backfill } from './send-backfill.ts';

interface Context {
  readonly position: Position;
  readonly selection: Selection;
  /** The backfill, unless there is none or it had finished when this connection began. */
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
    // The sink already has the rows if the old name was selected too. That is not certain while a backfill
    // runs, because it reads the tables in the order of their names, and so may miss one that is renamed.
    const wasSent = isSelected(from) && !backfill?.isRunning && !position.unsent.has(nameOf(from));
    if (!isSelected(to) || isSameRows || wasSent) continue;
    if (isSelected(from)) position.unsent.remove(nameOf(from));
    position.unsent.add(nameOf(to));
    backfill?.repeat(to);
  }
}
