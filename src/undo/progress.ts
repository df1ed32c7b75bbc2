/**
 * Works out which rows of an undo have been committed, from the undo's GTIDs on the primary. An undo commits
 * its rows either in one transaction, or divided into several, which are called parts.
 */
import type { GtidSet } from '../mysql/gtid.ts';
import { shownTable } from '../mysql/sql/catalog.ts';
import type { OwnGtids } from './base/own-gtids.ts';
import { CannotUndo, NeedsRestore } from './base/session.ts';
import { LOGGED_SIZE, sizeOfChange } from './merge/change-size.ts';
import type { Journal, PartRange } from './merge/changes.ts';
import { type Division, divideEachStep, divideIntoParts } from './merge/divide-into-parts.ts';

export type Progress =
  /** No row has been committed, and all are to be in one transaction. */
  | { readonly stage: 'whole' }
  /** The rows are divided into `count` parts. Earlier runs have committed the first `committed` of them. */
  | { readonly stage: 'parts'; readonly count: number; readonly committed: number }
  /** An earlier run has committed all rows in one transaction. */
  | { readonly stage: 'finished' };

/** Returns the parts that are yet to be committed, or undefined if there are none. */
export function dueParts(progress: Progress): PartRange | undefined {
  switch (progress.stage) {
    case 'whole':
      return { first: 1, last: 1 };
    case 'parts':
      return progress.committed < progress.count
        ? { first: progress.committed + 1, last: progress.count }
        : undefined;
    case 'finished':
      return undefined;
  }
}

export const isResumed = (progress: Progress): boolean =>
  progress.stage === 'finished' || (progress.stage === 'parts' && progress.committed > 0);

/** Estimates the size of one transaction with all rows, as the group counts it. */
export const estimateBytes = (journal: Journal): Promise<number> =>
  journal.workspace.db.number(`SELECT SUM(${sizeOfChange(journal)}) FROM changes`);

export interface DivisionContext {
  readonly own: OwnGtids;
  readonly executed: GtidSet;
  /** The size in bytes of the largest transaction that the group accepts. */
  readonly limit: number;
  readonly isFromLog: boolean;
}

/**
 * Divides the rows into parts, and returns how many there are and how many are committed. If an earlier run
 * has committed parts, the rows must be divided exactly as in that run. Throws if that division cannot be
 * reproduced, or if a part exceeds the group's transaction size limit.
 */
export async function divide(journal: Journal, context: DivisionContext): Promise<Progress> {
  // The limit decides whether rows that depend on each other in a cycle are split over several parts. An
  // earlier run may have had another limit, so the two extremes are tried as well.
  const size = sizeOfChange(journal);
  const byLimits = [size, LOGGED_SIZE].flatMap((one) =>
    [context.limit, 0, Number.POSITIVE_INFINITY].map((limit) => () => divideIntoParts(journal, limit, one)),
  );
  const progress = await matchDivision([...byLimits, () => divideEachStep(journal)], context);
  const [[table] = []] = await journal.workspace.db.run(
    `SELECT MIN(tbl) FROM changes GROUP BY part HAVING SUM(${size}) > ${Math.min(context.limit, Number.MAX_SAFE_INTEGER)}`,
  );
  const shape = table ? journal.tables[Number(table)]?.shape : undefined;
  if (shape)
    throw new CannotUndo(
      `rows of ${shownTable(shape)} can only be reverted together, and exceed group_replication_transaction_size_limit`,
      'Raise that limit in spec.config for the undo, or restore with kubectl mysql restore --before GTID',
    );
  return progress;
}

/**
 * Tries each way to divide the rows, in order, until one matches the GTIDs of the parts that are committed.
 * If no part is committed, the first way matches. It sets `own.division` to that division's digest, from
 * which the parts get their GTIDs.
 */
export async function matchDivision(
  divisions: readonly (() => Promise<Division>)[],
  { own, executed, isFromLog }: Omit<DivisionContext, 'limit'>,
): Promise<Progress> {
  for (const division of divisions) {
    const { count, digest } = await division();
    own.division = digest;
    const committed = own.lastIn(executed, 'parts');
    if (committed > 0 || !own.hasBegun(executed, 'parts')) return { stage: 'parts', count, committed };
  }
  if (isFromLog) throw new NeedsRestore('an earlier run has divided the rows in another way');
  throw new CannotUndo(
    'an earlier run has committed parts of this undo, and has divided the rows in another way, so it is unknown which rows those had',
    'If that run did not finish, revert any change of the tables since, and run its command again, with the same choice of --restore. Or undo the parts that it has committed, and restore with kubectl mysql restore --before GTID',
  );
}
