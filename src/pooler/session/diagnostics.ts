/** What a session remembers of its last statement. The pooler's own statements overwrite that, and no SQL restores it. */
import type { Response } from '../protocol/response.ts';
import type { Diagnostic, Traits } from './traits.ts';

export type Outcome = Pick<Response, 'error' | 'warnings' | 'hasRows'>;

export class Diagnostics {
  mayHaveWarnings = false;
  /** The last command's number of warnings, which a ping repeats. Undefined: after an error, only the server has it. */
  count: number | undefined = 0;
  /** The server's response to SHOW WARNINGS from before the probe. */
  savedWarnings: Buffer | undefined;
  /** The client is about to ask for FOUND_ROWS(). */
  expectsFoundRows = false;
  readonly #lost = new Set<Diagnostic>();

  get needsSaving(): boolean {
    return this.mayHaveWarnings && !this.#lost.has('warnings');
  }

  /** The first thing that the statement would read wrongly. */
  lostFor({ reads }: Traits): Diagnostic | undefined {
    return reads.find((one) => this.#lost.has(one));
  }

  lose(...which: readonly Diagnostic[]): void {
    for (const one of which) if (one !== 'warnings' || this.mayHaveWarnings) this.#lost.add(one);
  }

  /** `traits`: of the statement, if the command has run one. */
  ran(traits: Traits | undefined, { error, warnings, hasRows }: Outcome): void {
    const hasWarnings = error !== undefined || warnings > 0;
    this.mayHaveWarnings ||= hasWarnings;
    this.count = error ? undefined : warnings;
    // the error of a command that is no statement joins the warnings before it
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

  /** COM_STMT_PREPARE replaces the warnings, and nothing else. */
  prepared({ error, warnings }: Response, { keepsWarnings }: Traits): void {
    if (keepsWarnings && !error) return;
    this.#lost.delete('warnings');
    this.savedWarnings = undefined;
    this.mayHaveWarnings = error !== undefined || warnings > 0;
  }
}
