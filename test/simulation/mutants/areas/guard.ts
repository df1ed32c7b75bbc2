/** A guard of the operator, with the smallest edit that removes it and the tests that must notice. */
export interface Guard {
  readonly name: string;
  /** What goes wrong without it. */
  readonly against: string;
  readonly file: string;
  /** Stands in the file exactly once. */
  readonly find: string;
  readonly replace: string;
  /** Test files, and scenarios as `plans WORKLOADS KINDS`. One that fails is enough. */
  readonly killers: readonly string[];
  /** For slow test files: only their tests whose name matches are run. As `a|b`, it also names the earlier tests that one needs. */
  readonly testPattern?: string;
  /** Only older servers need it, so its tests get that of MYSQLD_BEFORE_DIR, if there is one. */
  readonly isForOlderServer?: true;
}
