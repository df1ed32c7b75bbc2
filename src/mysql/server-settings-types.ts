/** The types of the server settings in a member report. config/read-safety-settings.ts reads the settings. */

export type SettingValues = Readonly<Record<string, string>>;

export interface ServerSettings {
  /** The settings that are in effect now. Replication filters are listed under the names of their options. */
  readonly running: SettingValues;
  /** The persisted variables, which take effect at the next start. */
  readonly persisted: SettingValues;
  /** The binary log's settings, or undefined if the query for them is blocked at the moment. */
  readonly binlog: BinlogSettings | undefined;
}

export interface BinlogSettings {
  /** The values of those `BINLOG_OPTIONS` that turn the binary log off or filter it. */
  readonly running: SettingValues;
  /**
   * True if the binary log covers all databases: binlog_do_db is unset, and binlog_ignore_db names none that
   * exists.
   */
  readonly isComplete: boolean;
}
