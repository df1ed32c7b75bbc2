/**
 * Commits one transaction of an undo on the primary. The transaction locks the affected rows, computes their
 * reverted values (the merge, see merge/merge.ts), sends them, and checks the result.
 */
import type { OwnGtids } from '../base/own-gtids.ts';
import type { Primary } from '../base/primary.ts';
import type { Journal, PartRange } from '../merge/changes.ts';
import { type Merged, merge } from '../merge/merge.ts';
import { findsConflict } from '../merge/report-outcomes.ts';
import { NewConflicts } from './check-consent.ts';
import { assertMerged, assertNoOrphans, assertUnaltered } from './check-primary.ts';
import { HeldParents, sendBarrier } from './hold-parents.ts';
import { sendRows } from './send-rows.ts';

export interface CommitContext {
  readonly primary: Primary;
  readonly own: OwnGtids;
  readonly journal: Journal;
}

/**
 * Reverts the rows of `parts` (see merge/changes.ts) under this GTID, unless the GTID has been committed
 * already. Throws NewConflicts if a row has a conflict and `skipsConflicts` is false.
 *
 * `planned` is the merge of exactly these parts that was made for the plan, if the working tables still hold
 * its result. It is reused if the rows on the primary have not changed since.
 */
export async function commitRows(
  { primary, own, journal }: CommitContext,
  gtid: string,
  parts: PartRange,
  skipsConflicts: boolean,
  planned?: Merged,
): Promise<void> {
  using parents = new HeldParents(primary, journal);
  let unused = planned;
  await primary.transaction(gtid, async (db) => {
    await parents.beginAttempt();
    // This callback runs again after a transient error. Each attempt changes the working tables, so only the
    // first one can use the plan's merge.
    const earlier = unused;
    unused = undefined;
    const merged =
      (await earlier?.reads?.stillHold(db)) && earlier ? earlier : await merge(journal, db, parts, true);
    const { tables } = merged;
    if (!skipsConflicts && (await findsConflict(journal, parts)))
      throw new NewConflicts('clients have changed some of the rows since the plan was made');
    for (const table of tables) await assertUnaltered(db, table);
    const leaving = await sendRows(journal, db, tables);
    for (const table of tables) await assertMerged(journal.workspace, db, table);
    await assertNoOrphans(journal, db, tables);
    await parents.hold(leaving, merged);
  });
  if (parents.needsBarrier) await sendBarrier(primary, own);
}
