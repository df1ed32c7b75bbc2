/** The SQL of all clients' prepared statements. Clients of one application prepare the same, so each is kept once. */
import type { Traits } from './traits.ts';

export interface StatementText {
  /** Undefined: it was too long to keep. */
  readonly sql: string | undefined;
  readonly traits: Traits;
}

/** Of a pod's memory. */
const BUDGET_BYTES = 64 * 2 ** 20;
const [STATEMENT_BYTES, TEXT_BYTES] = [200, 300];

export class StatementTexts {
  readonly #texts = new Map<string, StatementText & { uses: number }>();
  #bytes = 0;

  get isFull(): boolean {
    return this.#bytes >= BUDGET_BYTES;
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
