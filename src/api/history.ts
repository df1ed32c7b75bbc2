/**
 * Defines the request and the result of `kubectl mysql history`, which the plugin and its Job exchange as
 * JSON. The result is also the output of `-o json`. It holds names, but no row values and no statement text.
 */

export const CHANGE_KINDS = ['insert', 'update', 'delete', 'ddl'] as const;
export type ChangeKind = (typeof CHANGE_KINDS)[number];

/** One kind of change that a transaction has made to one object. */
export interface Change {
  /** `other` stands for what the log does not describe further, such as an incident. */
  readonly kind: ChangeKind | 'other';
  /** The keywords that name a statement, such as `DROP TABLE` or `XA COMMIT`. Row changes have none. */
  readonly verb?: string;
  readonly database?: string;
  readonly table?: string;
  /** The name of an object that is neither a database nor a table, such as a procedure. */
  readonly object?: string;
  /**
   * What an ALTER TABLE does, each kind once: keywords such as `ADD COLUMN`, `DROP COLUMN`, `MODIFY COLUMN`,
   * `CHANGE COLUMN`, `RENAME COLUMN`, `RENAME TO`, `ADD INDEX` or `TRUNCATE PARTITION`. `OTHER` stands for a
   * clause that could not be read.
   */
  readonly alterations?: readonly string[];
  /** The table's new name. The renames of one statement are listed in their order. */
  readonly renamedTo?: { readonly database: string; readonly table: string };
  /** The columns to which an ALTER TABLE gives another name. */
  readonly renamedColumns?: readonly { readonly from: string; readonly to: string }[];
  /** The number of logged rows. Cascades within InnoDB are not logged. */
  readonly rows?: number;
  /** The columns that an update has changed in any row. A column of unknown name is `@` and its position. */
  readonly columns?: readonly string[];
}

export interface HistoryEntry {
  readonly gtid: string;
  /** The original commit time, in RFC 3339 with microseconds. */
  readonly time: string;
  /** The transaction's size in the binary log. */
  readonly bytes: number;
  /** The CONNECTION_ID() of the session that has written the transaction, on the primary of that time. */
  readonly session?: number;
  readonly changes: readonly Change[];
  /** True if `kubectl mysql undo` has committed the transaction. */
  readonly isUndo?: boolean;
  /**
   * True if `beforeGtid` may fail or stop at another transaction with this GTID, because the archive began
   * anew after a restore, a loss or a gap. Restore to a `targetTime` just before `time` instead.
   */
  readonly isAmbiguous?: boolean;
  /**
   * True if the transaction is known not to be part of the present data, because it was undone by a restore,
   * was lost, or belongs to an earlier Mysql of this name. Such a transaction is also ambiguous.
   */
  readonly isAbandoned?: boolean;
}

/**
 * The highest `limit` of a query. It bounds the memory of a search, and the size of its result, which travels
 * in a container's log that the kubelet rotates at 10 MiB by default.
 */
export const MAX_LIMIT = 10_000;

/** Selects transactions. One and the same change must match `database`, `tables`, `kinds` and `columns`. */
export interface HistoryQuery {
  /** `since` and `until` are inclusive, in RFC 3339. */
  readonly since?: string;
  readonly until?: string;
  readonly database?: string;
  readonly tables?: readonly string[];
  readonly kinds?: readonly ChangeKind[];
  /** Selects the updates that have changed any of these columns. */
  readonly columns?: readonly string[];
  readonly sessions?: readonly number[];
  readonly minBytes?: number;
  /** The maximum number of transactions to return. The newest ones are kept. */
  readonly limit: number;
}

/** A part of the requested period that could not be read. `from` or `to` is absent if unknown. */
export interface HistoryGap {
  readonly from?: string;
  readonly to?: string;
  readonly why: string;
}

export interface History {
  /** The matching transactions, newest first. */
  readonly transactions: readonly HistoryEntry[];
  /** The periods that were read, newest first. `source` is `bucket` or the name of a member. */
  readonly covered: readonly { readonly source: string; readonly from: string; readonly to: string }[];
  readonly gaps: readonly HistoryGap[];
  /**
   * What else the user must know about the search, such as a source that failed. Each is worded like `why`.
   */
  readonly notes?: readonly string[];
  /** True if the search has stopped at the limit, so that older transactions may match too. */
  readonly isTruncated: boolean;
}

/** A line of the Job's output. The transactions come newest first, and the last line is `end` or `error`. */
export type HistoryLine =
  | { readonly progress: string }
  | { readonly transaction: HistoryEntry }
  | { readonly end: Omit<History, 'transactions'> & { readonly count: number } }
  | { readonly error: string };
