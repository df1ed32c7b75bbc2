/**
 * Reads the AUTO_INCREMENT counters of the server's tables, and saves them on the server while an import
 * replaces those tables. A saved counter outlasts an interrupted import, so that the next one can restore it.
 */

import { OWNERS_SCHEMA } from '../../../api/operator-account-names.ts';
import { lockTimeoutFor, SHORT_LOCK_TIMEOUT } from '../../../mysql/sql/lock-timeouts.ts';
import { quoteBytes, quoteName, quoteText } from '../../../mysql/sql/quote.ts';
import type { SqlSession } from '../../client/sql-session.ts';
import type { TableName } from '../parse/dropped-tables.ts';
import { MaskedSql } from '../parse/search-outside-quotes.ts';
import { counterSetBy } from './counter-clauses.ts';

export interface SavedCounter extends TableName {
  readonly next: bigint;
}

const TABLE = 'import_counters';
const SAVED = `${OWNERS_SCHEMA}.${TABLE}`;
const COUNTED = "FROM information_schema.COLUMNS WHERE EXTRA LIKE '%auto_increment%'";

export const quoteTable = ({ database, table }: TableName): string =>
  `${quoteName(database)}.${quoteName(table)}`;
const named = ({ database, table }: TableName): string =>
  `TABLE_SCHEMA = ${quoteText(database)} AND TABLE_NAME = ${quoteText(table)}`;
const savedKey = ({ database, table }: TableName): string =>
  `${quoteBytes(database, 'latin1')}, ${quoteBytes(table, 'latin1')}`;

export type CounterStore = Pick<StoredCounters, keyof StoredCounters>;

export class StoredCounters {
  readonly #session: Pick<SqlSession, 'rows'>;
  #isPrepared = false;

  /** The session must have the plugin's settings, and must not be the one that runs the dump. */
  constructor(session: Pick<SqlSession, 'rows'>) {
    this.#session = session;
  }

  /** Returns the tables that have an AUTO_INCREMENT column. */
  async tables(): Promise<readonly TableName[]> {
    const rows = await this.#session.rows(`SELECT TABLE_SCHEMA, TABLE_NAME ${COUNTED}`);
    return rows.map(([database = '', table = '']) => ({ database, table }));
  }

  /**
   * Returns the next value of a table's counter, or undefined if there is no such table or it has no counter.
   * The value comes from SHOW CREATE TABLE, because information_schema caches it for a day.
   */
  async read(name: TableName): Promise<bigint | undefined> {
    if ((await this.#session.rows(`SELECT 1 ${COUNTED} AND ${named(name)}`)).length === 0) return undefined;
    const [[, create = ''] = []] = await this.#session.rows(`SHOW CREATE TABLE ${quoteTable(name)}`);
    return counterSetBy({ kind: 'create table', sql: new MaskedSql(create) }) ?? 1n;
  }

  async raise({ next, ...name }: SavedCounter): Promise<void> {
    await this.prepare();
    await this.#session.rows(`ALTER TABLE ${quoteTable(name)} AUTO_INCREMENT = ${next}`);
  }

  /** Returns the counters that unfinished imports have saved. */
  async saved(): Promise<readonly SavedCounter[]> {
    if (!(await this.#exists())) return [];
    const rows = await this.#session.rows(`SELECT database_name, table_name, next_value FROM ${SAVED}`);
    return rows.map(([database = '', table = '', next = '']) => ({ database, table, next: BigInt(next) }));
  }

  /** Creates the table for saved counters, and lets the session wait for locks as long as the dump's does. */
  async prepare(): Promise<void> {
    if (this.#isPrepared) return;
    await this.#session.rows(`SET ${lockTimeoutFor('importTables')}`);
    if (!(await this.#exists())) {
      await this.#session.rows(`CREATE DATABASE IF NOT EXISTS ${OWNERS_SCHEMA}`);
      await this.#session.rows(`CREATE TABLE IF NOT EXISTS ${SAVED} (
        database_name VARBINARY(256), table_name VARBINARY(256), next_value BIGINT UNSIGNED NOT NULL,
        PRIMARY KEY (database_name, table_name)) ENGINE = InnoDB`);
    }
    this.#isPrepared = true;
  }

  /** Saves counters. `prepare` must have been called. */
  async save(counters: readonly SavedCounter[]): Promise<void> {
    if (counters.length === 0) return;
    // Do not wait here: the dump holds a table lock, and a global read lock between the two would stall all
    // writes in a deadlock that MySQL cannot see.
    await this.#session.rows(`SET ${SHORT_LOCK_TIMEOUT}`);
    await this.#session.rows(
      `REPLACE INTO ${SAVED} VALUES ${counters.map((one) => `(${savedKey(one)}, ${one.next})`)}`,
    );
    await this.#session.rows(`SET ${lockTimeoutFor('importTables')}`);
  }

  async forget(names: readonly TableName[]): Promise<void> {
    if (names.length === 0) return;
    await this.#session.rows(
      `DELETE FROM ${SAVED} WHERE (database_name, table_name) IN (${names.map((one) => `(${savedKey(one)})`)})`,
    );
  }

  async #exists(): Promise<boolean> {
    const query = `SELECT 1 FROM information_schema.TABLES WHERE ${named({ database: OWNERS_SCHEMA, table: TABLE })}`;
    return (await this.#session.rows(query)).length > 0;
  }
}
