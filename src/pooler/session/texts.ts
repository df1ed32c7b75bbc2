/** The SQL of all clients' prepared statements. Clients of one application prepare the same, so each is kept once. */
import type { Traits } from './traits.ts';

export interface StatementText {
  /** Undefined: it was too long to keep. */
  readonly sql: string | undefined;
  readonly traits: Traits;
}

/** What each client's statement and each distinct text take, besides the SQL. */
const [STATEMENT_BYTES, TEXT_BYTES] = [200, 300];

export class StatementTexts {
  readonly #texts = new Map<string, StatementText & { uses: number }>();
  readonly #budgetBytes: number;
  #bytes = 0;

  constructor(budgetBytes: number) {
    this.#budgetBytes = budgetBytes;
  }

  get isFull(): boolean {
    return this.#bytes >= this.#budgetBytes;
  }

  keep({ sql, traits }: StatementText): StatementText {
    this.#bytes += STATEMENT_BYTES;
    if (sql === undefined) return { sql, traits };
    const text = this.#texts.get(sql) ?? { sql, traits, uses: 0 };
    if (text.uses === 0) this.#bytes += TEXT_BYTES + sql.length;
    text.uses += 1;
    this.#texts.set(sql, text);
    return text;
  }

  drop({ sql }: StatementText): void {
    this.#bytes -= STATEMENT_BYTES;
    const text = sql === undefined ? undefined : this.#texts.get(sql);
    if (!text || sql === undefined || --text.uses > 0) return;
    this.#texts.delete(sql);
    this.#bytes -= TEXT_BYTES + sql.length;
  }
}
