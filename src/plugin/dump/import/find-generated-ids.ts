/**
 * Finds the tables whose rows may get their IDs from the counter, as in a script that inserts a user and then
 * refers to it as user 1. Their counters are raised only after the import. Dump tools write every ID.
 */

import { type Statement, tableOf } from '../parse/classify-statements.ts';

/** Matches the statements that may insert rows into tables which they do not name first. */
const MAY_INSERT = /^\s*(CALL|EXECUTE|LOAD|BINLOG)\b|^\s*CREATE\s+TABLE\b.*\bSELECT\b/is;

export class GeneratedIds {
  readonly #tables = new Set<string>();
  #isAnywhere = false;

  see(statement: Statement): void {
    if (statement.isInDump) return;
    if (statement.kind === 'rows') this.#tables.add(tableOf(statement).toLowerCase());
    else this.#isAnywhere ||= statement.sql.is(MAY_INSERT);
  }

  mayBeIn(statement: Statement): boolean {
    return this.#isAnywhere || this.#tables.has(tableOf(statement).toLowerCase());
  }
}
