/** Defines the types and operations for running the files of spec.initSql. */

/**
 * The settings of spec.initSql, as src/controller/desired/init-sql-volume.ts writes them to the ConfigMap.
 */
export interface InitSqlSettings {
  readonly when: 'now' | 'after-users' | 'never';
  /** The default database in which the files run, or an empty string for none. */
  readonly database: string;
}

/**
 * The state of a row in the progress table. A `started` file is running or was interrupted. `pending` and
 * `skipped` apply only to spec.initSql as a whole.
 */
export type RecordState = 'started' | 'failed' | 'completed' | 'pending' | 'skipped';

export interface RecordEntry {
  readonly state: RecordState;
  readonly error: string;
}

/** The file name of the row in the progress table that holds the overall state of spec.initSql. */
export const OVERALL_ENTRY = '';

/**
 * How this member's volume was created, which decides whether spec.initSql may run.
 *
 * - `old`: It was initialized without spec.initSql, or the progress table has been written since.
 * - `new`: It was initialized with spec.initSql set.
 * - `joined`: Like `new`, but the member has since been seen as a secondary.
 */
export type VolumeOrigin = 'old' | 'new' | 'joined';

export interface FileCheck {
  readonly isReadable: boolean;
  /** The number of the first line that sets SQL_LOG_BIN or GTID_PURGED. */
  readonly unloggedLine?: number | undefined;
}

export interface ClientError {
  /** The error number, SQLSTATE and line number, as far as the mysql client prints them. */
  readonly where: string;
  readonly message: string;
}

export interface InitSqlPort {
  /** Whether the files come from a Secret. */
  readonly isSecret: boolean;
  settings(): InitSqlSettings | undefined;
  /** Returns the file names in the order in which they run. */
  files(): Promise<readonly string[]>;
  check(file: string): Promise<FileCheck>;

  /** Returns how this member's volume was created. */
  origin(): Promise<VolumeOrigin>;
  /**
   * Records on a newly initialized volume that its member has been a secondary, so that its data may come
   * from an existing group.
   */
  markJoined(): Promise<void>;
  markOld(): Promise<void>;
  isRestored(): Promise<boolean>;

  isWritable(): Promise<boolean>;
  /** Returns true if the data was first initialized on this server, and not copied from another member. */
  hasBegunData(): Promise<boolean>;
  hasUserTables(): Promise<boolean>;
  /** Returns true if everything in spec.databases and spec.users has been created. */
  hasUsers(): Promise<boolean>;
  canUse(database: string): Promise<boolean>;

  /** Reads the replicated progress table, by file name. Creates the table if it is missing. */
  record(): Promise<ReadonlyMap<string, RecordEntry>>;
  openRecord(state: RecordState): Promise<void>;
  /**
   * Sets the final state of a row in the progress table, but only if the row is still `started` or `pending`.
   */
  closeEntry(file: string, entry: RecordEntry): Promise<void>;

  /**
   * Starts a mysql client for the file, which keeps running if the agent exits. The client itself records the
   * file as started before the first statement, and runs nothing if a row exists. So no file starts twice,
   * and no file is recorded without a client.
   */
  startClient(file: string, database: string): Promise<void>;
  /** Returns true if a mysql client is running or has left a result. */
  hasClient(): boolean;
  /** Waits for the mysql client to exit. Returns its error, or undefined if the file succeeded. */
  clientError(): Promise<ClientError | undefined>;
  /** Removes the mysql client's request, including any remaining copy of the file's content. */
  removeClient(): void;
}
