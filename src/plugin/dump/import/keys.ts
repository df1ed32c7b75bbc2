/** A group takes no rows into a table without a key, and phpMyAdmin adds all keys after the rows. A first reading of the file finds them. */

import { SYSTEM_SCHEMAS } from '../../../mysql/sql/catalog.ts';
import { ALTER_TABLE, columnsAt, type Statement, tableOf } from '../parse/read.ts';
import { pattern, type Sql } from '../parse/sql.ts';
import { hasKey, withItems } from '../parse/table.ts';

const KEY = /\b(PRIMARY\s+KEY|UNIQUE|SERIAL)\b|\bKEY\s*[,)]/i;
const ADDS_INDEX = /^\s*ADD\s+(CONSTRAINT\s+(\S+\s+)?)?(PRIMARY|UNIQUE|KEY|INDEX|FULLTEXT|SPATIAL)\b/i;

export class LateKeys {
  /** Index definitions, by the number of the CREATE TABLE that gets them. */
  readonly definitions = new Map<number, string>();
  /** The numbers of the ALTER TABLE statements that they come from. */
  readonly moved = new Set<number>();
  /** Tables that get rows while they have no key, by the number of their CREATE TABLE. */
  readonly keyless = new Map<number, { readonly table: string; readonly line: number }>();
  readonly #waiting = new Map<
    string,
    { readonly number: number; readonly line: number; readonly sql: Sql }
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
    // after any other statement on the table, an earlier key could change the result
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
