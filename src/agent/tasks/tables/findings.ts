/** What the task `tables` reads anyway, and the task `rejected` needs. */
export class TableFindings {
  /** Changes when the error log grows. Undefined where that log is no table. */
  logWrittenAt: string | undefined;
  /** Whether an incompatible table has that name, in any database. Undefined until the first scan. */
  isIncompatible: ((name: string) => boolean) | undefined;
}
