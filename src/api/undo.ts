/**
 * Defines what `kubectl mysql undo` and its Job exchange as JSON. The Job gets the request in UNDO_REQUEST,
 * prints lines to its log, and waits for an answer to its plan. No line holds a row value.
 */
import { createHash } from 'node:crypto';

/** The first version of MySQL with all the statements that an undo sends. */
export const OLDEST_UNDO_VERSION = '8.0.23';

export interface UndoTable {
  readonly database: string;
  readonly table: string;
}

export interface UndoRequest {
  /** The transactions to revert, as a GTID set in the form that `formatGtidSet` gives it. */
  readonly gtids: string;
  /** The tables to leave as they are. */
  readonly excluded: readonly UndoTable[];
}

/** The user's consent to a plan. */
export interface UndoAnswer {
  readonly skipsConflicts: boolean;
  readonly splitsTransactions: boolean;
}

/** The reasons why a row or a column cannot be reverted, each with its meaning for the user. */
export const CONFLICTS = {
  changed: 'changed by a later write',
  deleted: 'deleted by a later write',
  duplicate: 'another row has its key or a unique value',
  noParent: 'its parent row is gone, or is another one now',
  hasChildren: 'other rows refer to it',
  check: 'the result would violate a CHECK constraint',
  json: 'it must be inserted anew, and its JSON cannot be copied exactly',
} as const;
export type ConflictKind = keyof typeof CONFLICTS;

/** The numbers of rows of one table. A row with a conflict in some columns may count under `change` too. */
export interface TableCounts extends UndoTable {
  readonly putBack: number;
  readonly remove: number;
  readonly change: number;
  readonly conflicts: Readonly<Partial<Record<ConflictKind, number>>>;
}

export interface UndoResult {
  readonly tables: readonly TableCounts[];
  /** The objects to create again, such as "the table shop.orders" or "the column shop.orders.note". */
  readonly objects: readonly string[];
  /** SQL that the user has to run, such as the reverse of a rename, or the constraints of a column. */
  readonly statements: readonly string[];
  /** What else the user must know, in whole sentences. */
  readonly notes: readonly string[];
  /** The GTID set that this undo has committed so far, in this run or an earlier one. It may be empty. */
  readonly committed: string;
}

export interface UndoPlan extends UndoResult {
  /** False if the Job has nothing to change, and so needs no answer. */
  readonly hasWork: boolean;
  /** Set if the rows do not fit one transaction of the group, and so need `splitsTransactions`. */
  readonly split?: { readonly bytes: number; readonly limit: number };
}

/**
 * A line of the Job's log. `plan` comes once. After an answer, `result` or `error` follows. After an `error`,
 * `committed` tells what the undo has changed, and `hasConflicts` that it has stopped at new conflicts. In
 * each case the program then keeps running for a while, so that the plugin can fetch the conflicts.
 */
export type UndoLine =
  | { readonly progress: string }
  | { readonly plan: UndoPlan }
  | { readonly result: UndoResult }
  | { readonly error: string; readonly committed?: string; readonly hasConflicts?: boolean };

/** A line that `backup undo-conflicts` prints. Binary values are hexadecimal, after `0x`. */
export interface ConflictRow extends UndoTable {
  readonly conflict: ConflictKind;
  readonly key: Readonly<Record<string, string | null>>;
  /** The columns that later writes have changed, if the conflict is `changed`. */
  readonly columns?: readonly string[];
  /** The row before the mistake, or null if the mistake has inserted it. */
  readonly before: Readonly<Record<string, string | null>> | null;
}

/** Returns 64 hexadecimal digits that are the same whenever the user repeats a command. */
export function undoIdOf({ gtids, excluded }: UndoRequest): string {
  const tables = new Set(excluded.map(({ database, table }) => JSON.stringify([database, table])));
  return createHash('sha256')
    .update(JSON.stringify([gtids, [...tables].sort()]))
    .digest('hex');
}
