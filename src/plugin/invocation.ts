/** Defines the parsed command line that a subcommand receives, and the checks of its arguments. */
import { CommandError, type Kubectl } from './client/kubectl.ts';
import type { HistoryFlags } from './history/parse-query.ts';
import type { PromoteOptions } from './promote.ts';

export interface Invocation {
  readonly kubectl: Kubectl;
  readonly args: readonly string[];
  /** The arguments after `--`. */
  readonly rest: readonly string[];
  readonly json: boolean;
  readonly allNamespaces: boolean;
  readonly read: boolean;
  /** The target time of a point-in-time restore (--at). */
  readonly at: string | undefined;
  /** The GTID of the first transaction that a restore leaves out (--before). */
  readonly before: string | undefined;
  /** The GTID set of the transactions that a restore does not replay (--skip). */
  readonly skip: string | undefined;
  /** True if the restored Mysql is to run no scheduled events (--events-off). */
  readonly hasEventsOff: boolean;
  /** The file with the manifest of a deleted Mysql (-f). */
  readonly manifest: string | undefined;
  /** The operator's image, for the Jobs of `history` and `undo` (--image). */
  readonly image: string | undefined;
  readonly filters: HistoryFlags;
  readonly database: string | undefined;
  readonly keepsDefiners: boolean;
  readonly splitsTransactions: boolean;
  readonly tables: readonly string[];
  readonly promotion: PromoteOptions;
  readonly undo: UndoFlags;
}

export interface UndoFlags {
  /** The tables to leave as they are, as DATABASE.TABLE (--exclude). */
  readonly excluded: readonly string[];
  /** True if the plan is confirmed in advance (--yes). */
  readonly isConfirmed: boolean;
  readonly isDryRun: boolean;
  readonly skipsConflicts: boolean;
  /** True if tables that have replaced the old ones may be moved (--set-aside). */
  readonly setsAside: boolean;
  /** True if the old rows are to be restored even if the binary log has them (--restore). */
  readonly restores: boolean;
  /** The file for the conflicting rows, or `-` for standard output (--conflicts). */
  readonly conflicts: string | undefined;
}

export const printResult = (text: string): number => {
  console.log(text);
  return 0;
};

export const required = (value: string | undefined, what: string): string => {
  if (!value) throw new CommandError(`${what} is missing: kubectl mysql --help shows how`);
  return value;
};

/**
 * Throws CommandError for a surplus argument. Ignoring it would be unsafe, because it could be a second file,
 * or the database that the user meant.
 */
export function refuseExtraArguments([extra]: readonly string[]): void {
  if (extra !== undefined)
    throw new CommandError(`${extra} is one argument too many: kubectl mysql --help shows how`);
}
