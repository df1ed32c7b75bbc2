/**
 * Tracks whether a session's ROW_COUNT(), FOUND_ROWS() and warnings are still those of the client's last
 * statement. The pooler's own statements overwrite them, and no SQL can restore them.
 */
import type { ResponseStreamParser } from '../protocol/response-stream-parser.ts';
import type { Diagnostic, Traits } from './classify-statement.ts';

export type Outcome = Pick<ResponseStreamParser, 'error' | 'warnings' | 'hasRows'>;

export class Diagnostics {
  mayHaveWarnings = false;
  /**
   * The warning count of the last command, which the response to a ping repeats. It is undefined after an
   * error, because an error packet has no count.
   */
  count: number | undefined = 0;
  /**
   * The server's response to SHOW WARNINGS, saved before the pooler's own statements cleared the warnings.
   */
  savedWarnings: Buffer | undefined;
  /**
   * True if the last statement used SQL_CALC_FOUND_ROWS, so the client will probably read FOUND_ROWS() next.
   */
  expectsFoundRows = false;
  readonly #lost = new Set<Diagnostic>();

  get needsSaving(): boolean {
    return this.mayHaveWarnings && !this.#lost.has('warnings');
  }

  /**
   * Returns the first diagnostic, such as ROW_COUNT(), that the statement reads and the pooler has
   * overwritten.
   */
  lostFor({ reads }: Traits): Diagnostic | undefined {
    return reads.find((one) => this.#lost.has(one));
  }

  lose(...which: readonly Diagnostic[]): void {
    for (const one of which) if (one !== 'warnings' || this.mayHaveWarnings) this.#lost.add(one);
  }

  /**
   * Updates the diagnostics after a client's command. `traits` is undefined if the command ran no SQL
   * statement.
   */
  ran(traits: Traits | undefined, { error, warnings, hasRows }: Outcome): void {
    const hasWarnings = error !== undefined || warnings > 0;
    this.mayHaveWarnings ||= hasWarnings;
    this.count = error ? undefined : warnings;
    // Any error makes the saved warnings stale, because even a command without a statement adds its error to
    // the list.
    if (error) this.savedWarnings = undefined;
    if (traits || error) this.#lost.delete('row-count');
    if (!traits) return;
    this.expectsFoundRows = traits.calculatesFoundRows;
    if (traits.isSelect && hasRows && !error) this.#lost.delete('found-rows');
    if (traits.keepsWarnings) return;
    this.#lost.delete('warnings');
    this.savedWarnings = undefined;
    this.mayHaveWarnings = hasWarnings;
  }

  /**
   * Updates the diagnostics after COM_STMT_PREPARE, which replaces the warnings but not ROW_COUNT() or
   * FOUND_ROWS().
   */
  prepared({ error, warnings }: ResponseStreamParser, { keepsWarnings }: Traits): void {
    if (keepsWarnings && !error) return;
    this.#lost.delete('warnings');
    this.savedWarnings = undefined;
    this.mayHaveWarnings = error !== undefined || warnings > 0;
  }
}
