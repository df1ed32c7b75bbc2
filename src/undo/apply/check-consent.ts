/**
 * Checks that the user's answer has every consent that a plan needs. The Job cannot leave that to the kubectl
 * plugin, which may be older and not know of every consent.
 */
import type { KeptAside, UndoAnswer, UndoPlan } from '../../api/undo.ts';
import { Permanent } from '../../errors.ts';
import { shownTable } from '../../mysql/sql/catalog.ts';

/** Rows have conflicts, and the user has not chosen to skip them. */
export class NewConflicts extends Permanent {}

export const NEEDS_SPLIT =
  'the rows do not fit one transaction of the group. To commit them in parts, pass --split-transactions';

/** Throws Permanent, naming the flag that gives the missing consent. */
export function assertConsented({ tables, split, keptAside = [] }: UndoPlan, answer: UndoAnswer): void {
  const hasConflicts = tables.some(({ conflicts }) => Object.keys(conflicts).length > 0);
  if (hasConflicts && !answer.skipsConflicts) throw new NewConflicts('the plan has conflicts');
  if (split && !answer.splitsTransactions) throw new Permanent(NEEDS_SPLIT);
  if (keptAside.length > 0 && !answer.setsAside)
    throw new Permanent(
      "new tables have to make room for the old ones. To keep them aside, pass --set-aside to a plugin of the operator's version",
    );
}

/**
 * Throws Permanent if `kept` has an entry that is not in `consented`. Both list the new tables and stored
 * objects that the undo keeps aside, that is, renames or alters to make room for the old ones.
 */
export function assertNothingNew(kept: readonly KeptAside[], consented: readonly KeptAside[]): void {
  const added = kept.find(
    (one) =>
      !consented.some(
        ({ kind, database, name }) => kind === one.kind && database === one.database && name === one.name,
      ),
  );
  if (added)
    throw new Permanent(
      `${shownTable({ schema: added.database, name: added.name })} has been created again since the plan was made. Run the same command again`,
    );
}
