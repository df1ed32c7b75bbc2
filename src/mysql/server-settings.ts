/** The settings that a member reports. settings.ts reads them. */

export type Values = Readonly<Record<string, string>>;

export interface ServerSettings {
  /** In effect now. Filters stand here under the names of their options. */
  readonly running: Values;
  /** In effect from the next start on. */
  readonly persisted: Values;
  /** Undefined: the server could not be asked just now. */
  readonly binlog: BinlogSettings | undefined;
}

export interface BinlogSettings {
  /** Those of BINLOG_OPTIONS that deviate. */
  readonly running: Values;
  /** It has no binlog_do_db, and no database that binlog_ignore_db names. */
  readonly isComplete: boolean;
}
