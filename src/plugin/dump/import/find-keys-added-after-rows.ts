/**
 * Finds the keys that a dump adds after a table's rows, as phpMyAdmin does, so that they can be moved into
 * CREATE TABLE. Group Replication rejects rows for a table without a primary key.
 */

import { SYSTEM_SCHEMAS } from '../../../mysql/sql/catalog.ts';
import { ALTER_TABLE, columnsAt, type Statement, tableOf } from '../parse/classify-statements.ts';
import { hasKey, withItems } from '../parse/create-table.ts';
import { type MaskedSql, pattern } from '../parse/search-outside-quotes.ts';

const KEY = /\b(PRIMARY\s+KEY|UNIQUE|SERIAL)\b|\bKEY\s*[,)]/i;
const ADDS_INDEX = /^\s*ADD\s+(CONSTRAINT\s+(\S+\s+)?)?(PRIMARY|UNIQUE|KEY|INDEX|FULLTEXT|SPATIAL)\b/i;

export class KeysAddedAfterRows {
  /** The index definitions to add to each CREATE TABLE, keyed by its statement number. */
  readonly definitions = new Map<number, string>();
  /** The numbers of the ALTER TABLE statements to skip, because their keys move into CREATE TABLE. */
  readonly moved = new Set<number>();
  /**
   * The tables that would receive rows without having a primary key, keyed by their CREATE TABLE's statement
   * number.
   */
  readonly keyless = new Map<number, { readonly table: string; readonly line: number }>();
  readonly #waiting = new Map<
    string,
    { readonly number: number; readonly line: number; readonly sql: MaskedSql }
  >();

  see(statement: Statement): void {
    const { kind, sql, number, line, database } = statement;
    if (SYSTEM_SCHEMAS.includes(database)) return;
    const table = tableOf(statement);
    if (kind === 'create table') {
      if (columnsAt(sql) && !hasKey(sql) && !sql.is(/\bTEMPORARY\b/i))
        this.#waiting.set(table, { number, line, sql });
      else this.#waiting.delete(table);
      return;
    }
    const created = this.#waiting.get(table);
    if (!created) return;
    if (kind === 'rows') return void this.keyless.set(created.number, { table, line: created.line });
    if (sql.is(/^\s*(LOCK|TRUNCATE)\b|\b(DIS|EN)ABLE\s+KEYS\b|\bTRIGGER\b/i)) return;
    // Keys cannot move past any other statement on the table, because they could change its result.
    this.#waiting.delete(table);
    if (kind !== 'alter table' || !sql.is(KEY)) return;
    const { items } = sql.list(sql.match(ALTER_TABLE)[0]?.length ?? 0);
    if (!items.every((item) => item.is(ADDS_INDEX))) return;
    const keys = items.map((item) => item.replace(pattern`\bADD\b`, () => '').text).join(',');
    this.definitions.set(created.number, keys);
    this.moved.add(number);
    if (hasKey(withItems(created.sql, keys))) this.keyless.delete(created.number);
  }
}
