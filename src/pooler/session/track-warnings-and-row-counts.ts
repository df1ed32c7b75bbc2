/**
 * Tracks whether a session's ROW_COUNT(), FOUND_ROWS() and warnings on the server are still those of the
 * client's last statement. The pooler's own statements overwrite them, and only some values can be restored.
 */
import type { ResponseStreamParser } from '../protocol/response-stream-parser.ts';
import type { Diagnostic, Traits } from './classify-statement.ts';
import type { SavedWarnings } from './saved-warnings.ts';

export type Outcome = Pick<
  ResponseStreamParser,
  'error' | 'warnings' | 'hadWarnings' | 'hasRows' | 'rowCount'
>;

/** The largest FOUND_ROWS() that is restored. That takes a SELECT of as many rows. */
const MAX_FOUND_ROWS = 1_000;

export class Diagnostics {
  /**
   * The warning count of the last command, which the response to a ping repeats. It is undefined after an
   * error, because an error packet has no count.
   */
  count: number | undefined = 0;
  savedWarnings: SavedWarnings | undefined;
  /**
   * True if the last statement used SQL_CALC_FOUND_ROWS, so the client will probably read FOUND_ROWS() next.
   */
  expectsFoundRows = false;
  /** The value of ROW_COUNT() on a direct connection, which follows from the client's last response. */
  rowCount = 0;
  /** The value of ROW_COUNT() on the server connection, or undefined if that is not known. */
  serverRowCount: number | undefined = 0;
  /** The value to give FOUND_ROWS() before the client's next command, if any. It is 0 for a lost value. */
  foundRowsToRestore: number | undefined;
  /** True once a statement has arrived that will replace the row count and the warnings unread. */
  areObsolete = false;
  #isFoundRowsLost = false;
  #warnings: 'none' | 'on-server' | 'overwritten' = 'none';

  get needsSaving(): boolean {
    return this.#warnings === 'on-server';
  }

  /** True if ROW_COUNT() must be set again. Without writing to a table, it can only be set to 0 or -1. */
  get needsRowCount(): boolean {
    return this.rowCount <= 0 && this.rowCount !== this.serverRowCount;
  }

  get needsRestoring(): boolean {
    return this.needsRowCount || this.foundRowsToRestore !== undefined;
  }

  /** True if a statement of the pooler would overwrite a value that may be impossible to restore. */
  get areIrreplaceable(): boolean {
    return this.expectsFoundRows || (!this.areObsolete && (this.rowCount > 0 || this.needsSaving));
  }

  /** Returns the first diagnostic that the query reads and the server connection does not have. */
  lostFor({ reads }: Traits): Diagnostic | undefined {
    return reads.find((one) => {
      if (one === 'row-count') return this.rowCount !== this.serverRowCount;
      return one === 'found-rows' ? this.#isFoundRowsLost : this.#warnings === 'overwritten';
    });
  }

  /** Records that a statement is running, so that its predecessor's diagnostics need no more protection. */
  begins(): void {
    this.areObsolete = true;
    this.expectsFoundRows = false;
  }

  /** Records that the pooler's own statements have replaced the row count and the warnings. */
  overwritten(): void {
    this.serverRowCount = undefined;
    if (this.needsSaving) this.#warnings = this.savedWarnings?.rows === 0 ? 'none' : 'overwritten';
  }

  /** Records FOUND_ROWS() as read by the SELECT that overwrites it. The value is NaN if that has failed. */
  readFoundRows(value: number): void {
    if (this.foundRowsToRestore !== undefined) return;
    // A lost value was replaced with 0, so any other value comes from a later statement of the client.
    if (value !== 0) this.#isFoundRowsLost = !(value <= MAX_FOUND_ROWS);
    this.foundRowsToRestore = this.#isFoundRowsLost ? 0 : value;
  }

  /**
   * Updates the diagnostics after a client's command. `traits` is undefined if the command ran no SQL
   * statement.
   */
  ran(traits: Traits | undefined, { error, warnings, hadWarnings, hasRows, rowCount }: Outcome): void {
    this.areObsolete = false;
    this.count = error ? undefined : warnings;
    this.rowCount = rowCount ?? this.rowCount;
    this.serverRowCount = rowCount ?? this.serverRowCount;
    if (!traits) {
      // A command without a statement adds its error to the earlier warnings, so the saved ones are stale.
      if (error) this.savedWarnings = undefined;
      if (error && this.#warnings === 'none') this.#warnings = 'on-server';
      return;
    }
    this.expectsFoundRows = traits.calculatesFoundRows;
    const hasSelected = traits.setsFoundRows || (traits.hasCallOrExecute && hasRows);
    this.#isFoundRowsLost &&= !hasSelected || error !== undefined;
    const mayHaveKept = traits.keepsWarnings && (hadWarnings || this.needsSaving);
    this.replacedWarnings(mayHaveKept || this.count !== 0);
  }

  /** Records that a statement or COM_STMT_PREPARE has replaced the warnings. */
  replacedWarnings(mayHaveAny: boolean): void {
    this.savedWarnings = undefined;
    this.#warnings = mayHaveAny ? 'on-server' : 'none';
  }
}
