/**
 * Reads the state and the rows of real servers by plain SQL. It uses none of the operator's reports or
 * checksums, because those are what the test judges.
 */
import assert from 'node:assert/strict';
import type { Connection } from 'mysql2/promise';
import { scaled } from '../../../support/eventually.ts';
import { connectAs } from '../pod.ts';

export const DATABASE = 'app';

/** The lines of each table, by `database.table`. The first names the columns, and the rest are sorted. */
export type Tables = ReadonlyMap<string, readonly string[]>;

/** The error at which a member's applier has stopped. `table` is set if MySQL's message names one. */
export interface Stop {
  readonly gtid: string;
  readonly errno: string;
  readonly table: string | undefined;
}

export interface MemberState {
  readonly name: string;
  /** MEMBER_STATE of Group Replication, or UNREACHABLE if the server does not answer. */
  readonly state: string;
  readonly stop?: Stop;
  /** The member's rows. They are read only if it is ONLINE and has applied the expected transactions. */
  readonly tables?: Tables;
}

const APPLIER_ERRORS = `SELECT APPLYING_TRANSACTION, LAST_ERROR_NUMBER, LAST_ERROR_MESSAGE
  FROM performance_schema.replication_applier_status_by_worker
  WHERE LAST_ERROR_NUMBER NOT IN (0, 3030) AND NOT GTID_SUBSET(APPLYING_TRANSACTION, @@global.gtid_executed)
  ORDER BY LENGTH(APPLYING_TRANSACTION), APPLYING_TRANSACTION`;

const COLUMNS = `SELECT TABLE_NAME, COLUMN_NAME FROM information_schema.COLUMNS JOIN information_schema.TABLES
  USING (TABLE_SCHEMA, TABLE_NAME) WHERE TABLE_SCHEMA = '${DATABASE}' AND TABLE_TYPE = 'BASE TABLE'
  ORDER BY TABLE_NAME, ORDINAL_POSITION`;

export class Member implements Disposable {
  readonly name: string;
  readonly #port: number;
  readonly #password: string;
  #connection: Connection | undefined;
  /** The rows at a GTID set. A clone changes rows without a transaction, but it also ends the connection. */
  #known: { readonly executed: string; readonly tables: Tables } | undefined;

  constructor(name: string, port: number, password: string) {
    [this.name, this.#port, this.#password] = [name, port, password];
  }

  /** Returns the member's state, with its rows once it has applied the GTID set `expected`. */
  async state(expected: string): Promise<MemberState> {
    const { name } = this;
    try {
      const [[state, hasApplied] = []] = await this.#query(
        `SELECT (SELECT MEMBER_STATE FROM performance_schema.replication_group_members
          WHERE MEMBER_ID = @@server_uuid), GTID_SUBSET('${expected}', @@global.gtid_executed)`,
      );
      if (state === 'ONLINE')
        return { name, state, ...(hasApplied === '1' && { tables: await this.tables() }) };
      const [[gtid, errno, message] = []] = await this.#query(APPLIER_ERRORS);
      const table = new RegExp(`table '?(${DATABASE}\\.\\w+)`, 'i').exec(message ?? '')?.[1];
      return { name, state: state ?? 'OFFLINE', ...(gtid && errno && { stop: { gtid, errno, table } }) };
    } catch {
      return { name, state: 'UNREACHABLE' };
    }
  }

  async executed(): Promise<string> {
    const [[executed] = []] = await this.#query('SELECT @@global.gtid_executed');
    return executed?.replaceAll('\n', '') ?? assert.fail(`${this.name} has no gtid_executed`);
  }

  /** Returns every column of every row, including invisible and generated columns. */
  async tables(): Promise<Tables> {
    const executed = await this.executed();
    if (this.#known?.executed === executed) return this.#known.tables;
    const tables = new Map<string, readonly string[]>();
    for (const [table, found] of Map.groupBy(await this.#query(COLUMNS), ([table]) => table)) {
      const columns = found.map(([, column]) => `\`${column}\``).join();
      const rows = await this.#query(`SELECT ${columns} FROM ${DATABASE}.\`${table}\``);
      tables.set(`${DATABASE}.${table}`, [columns, ...rows.map((row) => JSON.stringify(row)).sort()]);
    }
    this.#known = { executed, tables };
    return tables;
  }

  /** Returns each value as the bytes that the server has sent, so that the driver rounds nothing. */
  async #query(sql: string): Promise<(string | null)[][]> {
    try {
      if (!this.#connection) {
        this.#connection = await connectAs('root', this.#password, this.#port);
        await this.#connection.query("SET time_zone = '+00:00', character_set_results = binary");
      }
      const [rows] = await this.#connection.query({
        sql,
        rowsAsArray: true,
        timeout: scaled(60_000),
        typeCast: (field) => field.buffer()?.toString('latin1') ?? null,
      });
      return rows as (string | null)[][];
    } catch (error) {
      this[Symbol.dispose]();
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#connection?.destroy();
    this.#connection = this.#known = undefined;
  }
}

export interface Difference {
  readonly table: string;
  /** The first line that only the primary has, and the first that only the copy has. */
  readonly example: string;
}

/** Returns the tables in which a copy differs from the primary, including those that only one of them has. */
export function differences(primary: Tables, copy: Tables): Difference[] {
  const firstOnlyIn = (lines: readonly string[], others: readonly string[]): string => {
    const known = new Set(others);
    return lines.find((line) => !known.has(line))?.slice(0, 200) ?? 'nothing';
  };
  return [...new Set([...primary.keys(), ...copy.keys()])].flatMap((table) => {
    const [wanted, found] = [primary.get(table) ?? [], copy.get(table) ?? []];
    if (wanted.join('\n') === found.join('\n')) return [];
    return { table, example: `lacks ${firstOnlyIn(wanted, found)}, adds ${firstOnlyIn(found, wanted)}` };
  });
}
