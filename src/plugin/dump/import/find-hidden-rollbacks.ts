/**
 * Finds the statements that may roll back indirectly, such as the CALL of a procedure with a ROLLBACK. A
 * COMMIT that the import adds before one would keep rows that the dump meant to discard.
 */

import type { Statement } from '../parse/classify-statements.ts';
import { programKind } from './rewrite-routine-types-and-engines.ts';

export class HiddenRollbacks {
  /**
   * The SQL that a word may run, both in lower case: the bodies of the procedures of that name in any
   * database, or for `execute` all text that may have been prepared.
   */
  readonly #bodies = new Map<string, string>();

  /** `procedures` has the name and the body of each procedure on the server. */
  constructor(procedures: readonly (readonly string[])[]) {
    for (const [name = '', body = ''] of procedures) this.#add(name, body);
  }

  see({ sql, table }: Statement): void {
    if (programKind(sql) === 'PROCEDURE') this.#add(table, sql.text);
    else if (sql.is(/^\s*(SET|PREPARE)\b/i) && /ROLLBACK|CALL/i.test(sql.text))
      this.#add('execute', sql.text);
  }

  /** True if the statement, or any SQL that it may run, mentions a rollback or a savepoint. */
  isIn({ sql }: Statement): boolean {
    const reached = new Set([sql.text.toLowerCase()]);
    for (const text of reached) {
      if (/\b(rollback|savepoint)\b/.test(text)) return true;
      if (!/\b(call|execute)\b/.test(text)) continue;
      for (const [name, body] of this.#bodies) if (text.includes(name)) reached.add(body);
    }
    return false;
  }

  #add(name: string, body: string): void {
    const key = name.toLowerCase();
    this.#bodies.set(key, `${this.#bodies.get(key) ?? ''} ${body.toLowerCase()}`);
  }
}
