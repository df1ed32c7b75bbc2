/**
 * Decides whether the pooler may refuse a step with error 1235. It uses only what the generator declares and
 * what the direct server answers, so a fault in the pooler's reading of SQL cannot cancel out.
 */
export const DIAGNOSTICS = ['row-count', 'found-rows', 'warnings'] as const;
export type Diagnostic = (typeof DIAGNOSTICS)[number];

export interface Effects {
  /** The diagnostics of earlier commands that it reads, unless the pooler must save them at a handover. */
  readonly reads: readonly Diagnostic[];
  /** The diagnostics that it replaces with its own. MySQL defines FOUND_ROWS() only after a SELECT. */
  readonly renews: readonly Diagnostic[];
}

export interface Statement extends Effects {
  readonly sql: string;
}

/** Declares a statement whose first word shows its kind, as no comment has been added yet. */
export function statement(sql: string, ...reads: readonly Diagnostic[]): Statement {
  if (/^(SHOW (COUNT\S+ )?(WARNINGS|ERRORS)|GET )/i.test(sql)) return { sql, reads, renews: ['row-count'] };
  const isSelect = /^(SELECT|WITH|TABLE|VALUES|\()/.test(sql) && !/^WITH .*\) UPDATE /.test(sql);
  return { sql, reads, renews: isSelect ? DIAGNOSTICS : ['row-count', 'warnings'] };
}

/** Joins statements into one query, in which each reads what those before it have renewed. */
export const inOneQuery = (statements: readonly Statement[]): Statement =>
  statements.reduce((before, { sql, reads, renews }) => ({
    sql: `${before.sql};${sql}`,
    reads: [...before.reads, ...reads.filter((one) => !before.renews.includes(one))],
    renews: [...before.renews, ...renews],
  }));

/** Tracks which diagnostics of one client a handover has lost. */
export class LostDiagnostics {
  readonly #lost = new Set<Diagnostic>();
  #handovers = 0;
  #isInTransaction = false;
  #hasWarnings = false;

  /** Takes the pooler's count of handovers. If it has risen, one of them may have been this client's. */
  noteHandovers(count: number): void {
    if (count > this.#handovers && !this.#isInTransaction)
      for (const one of DIAGNOSTICS) if (one !== 'warnings' || this.#hasWarnings) this.#lost.add(one);
    this.#handovers = count;
  }

  /** Takes the direct server's answer to a step of this client. */
  noteAnswer({ renews = [] }: Partial<Effects>, lines: readonly string[]): void {
    const last = lines.at(-1);
    // A step without a response has renewed nothing, as when its statement could not be prepared.
    if (last === undefined) return;
    const hasFailed = last.startsWith('error ');
    for (const one of renews) if (one !== 'found-rows' || !hasFailed) this.#lost.delete(one);
    if (renews.includes('warnings')) this.#hasWarnings = false;
    this.#hasWarnings ||= lines.some((line) => /^error |^(ok|eof|prepared) .*warnings=[1-9]/.test(line));
    // An error packet has no status flags, and a failed statement may have committed implicitly.
    if (/^(ok|eof|error) /.test(last)) this.#isInTransaction = last.includes('[in-transaction');
  }

  areReadBy({ reads = [] }: Partial<Effects>): boolean {
    return reads.some((one) => this.#lost.has(one));
  }
}
