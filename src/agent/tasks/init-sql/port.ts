/** What the agent needs to run the files of spec.initSql. */

/** From the ConfigMap (src/controller/desired/init-sql.ts). */
export interface InitSqlSettings {
  readonly when: 'now' | 'after-users' | 'never';
  /** The default database of the files. May be empty. */
  readonly database: string;
}

/** `started`: it runs, or was interrupted. The others are those of the whole. */
export type RecordState = 'started' | 'failed' | 'completed' | 'pending' | 'skipped';

export interface RecordEntry {
  readonly state: RecordState;
  readonly error: string;
}

/** In the record, the entry without a file name stands for the whole. */
export const WHOLE = '';

/**
 * - `old`: it was made without spec.initSql, or has had its record.
 * - `new`: it was made under spec.initSql.
 * - `joined`: the same, but the member has since been seen as a secondary.
 */
export type Origin = 'old' | 'new' | 'joined';

export interface FileCheck {
  readonly isReadable: boolean;
  /** The first line that sets SQL_LOG_BIN or GTID_PURGED. */
  readonly unloggedLine?: number | undefined;
}

export interface ClientError {
  /** Number, SQLSTATE and line, as far as the client tells them. */
  readonly where: string;
  readonly message: string;
}

export interface InitSqlPort {
  /** Whether the files come from a Secret. */
  readonly isSecret: boolean;
  settings(): InitSqlSettings | undefined;
  /** In the order in which they run. */
  files(): Promise<readonly string[]>;
  check(file: string): Promise<FileCheck>;

  /** Of this member's volume. */
  origin(): Promise<Origin>;
  /** Turns `new` into `joined`. */
  markJoined(): Promise<void>;
  markOld(): Promise<void>;
  isRestored(): Promise<boolean>;

  isWritable(): Promise<boolean>;
  /** Whether its data began empty on this very server. */
  hasBegunData(): Promise<boolean>;
  hasUserTables(): Promise<boolean>;
  /** Whether spec.databases and spec.users all exist. */
  hasUsers(): Promise<boolean>;
  canUse(database: string): Promise<boolean>;

  /** A replicated table, by file. Creates it if need be. */
  record(): Promise<ReadonlyMap<string, RecordEntry>>;
  openRecord(state: RecordState): Promise<void>;
  /** Only while it is started or pending. */
  closeEntry(file: string, entry: RecordEntry): Promise<void>;

  /**
   * The client runs on when the agent ends. It enters the file as started before its first statement, and runs nothing if there is an entry: so
   * no file starts twice, and none is entered that no client has got.
   */
  startClient(file: string, database: string): Promise<void>;
  /** Whether one runs, or has left an outcome. */
  hasClient(): boolean;
  /** Waits for it. Undefined: the file has succeeded. */
  clientError(): Promise<ClientError | undefined>;
  /** With all that is left of the file's text. */
  removeClient(): void;
}
