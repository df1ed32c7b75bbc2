/**
 * Stores the SQL of all clients' prepared statements within a memory budget. Clients of one application
 * prepare the same statements, so each text is stored once.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Traits } from './classify-statement.ts';

export interface StatementText {
  /** The statement's SQL, or undefined if it was too long to store. */
  readonly sql: string | undefined;
  readonly traits: Traits;
}

/** The estimated memory for one client's prepared statement, not counting its SQL. */
const STATEMENT_BYTES = 200;
/** The estimated memory overhead of each distinct SQL text. */
const TEXT_BYTES = 300;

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
    // The same text can mean something else under another sql_mode or character set.
    return isDeepStrictEqual(text.traits, traits) ? text : { sql: text.sql, traits };
  }

  drop({ sql }: StatementText): void {
    this.#bytes -= STATEMENT_BYTES;
    const text = sql === undefined ? undefined : this.#texts.get(sql);
    if (!text || sql === undefined || --text.uses > 0) return;
    this.#texts.delete(sql);
    this.#bytes -= TEXT_BYTES + sql.length;
  }
}
