/** Holds the latest results of the table scanner. */

/**
 * Shares the observations of the `tables` task with other tasks, so that they need no queries of their own.
 */
export class TableFindings {
  /**
   * The time of the last write to the error log. Undefined if the server has no performance_schema.error_log.
   */
  logWrittenAt: string | undefined;
  /** The server's rollback counter, which changes when a statement or a transaction is rolled back. */
  rollbacks: string | undefined;
  /**
   * Returns true if any database has a table of that name that is incompatible with Group Replication.
   * Undefined until the first scan.
   */
  isIncompatible: ((name: string) => boolean) | undefined;
  /** An encoded list of the tables that are not InnoDB, used to detect changes. Empty while none is known. */
  otherEngines = '';
  /** The number of finished table scans. It increases soon after any DDL. */
  scans = 0;
}
