/** What the task `tables` reads anyway, and other tasks need. */
export class TableFindings {
  /** Changes when the error log grows. Undefined where that log is no table. */
  logWrittenAt: string | undefined;
  /** Changes when a statement or a transaction is rolled back. */
  rollbacks: string | undefined;
  /** Whether an incompatible table has that name, in any database. Undefined until the first scan. */
  isIncompatible: ((name: string) => boolean) | undefined;
  /** Changes with the tables that are not InnoDB. Empty while none is known. */
  otherEngines = '';
  /** Goes up with each scan, and so soon after DDL. */
  scans = 0;
}
