/** Applies a source's events to an empty database, and compares that with the original. */
import assert from 'node:assert/strict';
import type { Connection, RowDataPacket } from 'mysql2/promise';
import { quoteBytes, quoteName } from '../../../../src/mysql/sql/quote.ts';
import type { Received } from '../../../support/event-receiver.ts';

interface Column {
  readonly name: string;
  readonly type: string;
  readonly charset: string | null;
}

type Row = Readonly<Record<string, unknown>>;

const base64 = (text: string): string => `FROM_BASE64('${text}')`;
const utf8 = (text: string): string => `CONVERT(${quoteBytes(text)} USING utf8mb4)`;
const float = (value: number): string => (Object.is(value, -0) ? '-0e0' : value.toExponential());

/** Returns the SQL for a value of an event, by the mapping in the reference and nothing of the decoder. */
function literalOf({ type, charset }: Column, value: unknown): string {
  if (value === null) return 'NULL';
  if (type === 'vector')
    return quoteBytes(Buffer.from(new Float32Array(value as number[]).buffer).toString('latin1'), 'latin1');
  if (typeof value === 'number') return /float|double/.test(type) ? float(value) : `${value}`;
  if (typeof value === 'object') {
    const { srid, wkb, base64: bytes } = value as { srid: number; wkb?: string; base64: string };
    return wkb ? `CONCAT(REVERSE(UNHEX(LPAD(HEX(${srid}), 8, '0'))), ${base64(wkb)})` : base64(bytes);
  }
  const text = String(value);
  if (/bigint|decimal|bit/.test(type)) return text;
  if (/date|time/.test(type)) return `'${text.replace('T', ' ').replace('Z', '')}'`;
  return charset || type === 'json' ? utf8(text) : base64(text);
}

/** The mirror keeps text as bytes, and JSON as text, because MySQL's parser changes some doubles. */
function mirrorType({ type, charset }: Column, definition: string): string {
  if (charset || type === 'json') return 'LONGBLOB';
  return /float|double/.test(type) ? type : definition;
}

/** Returns a JSON text in a form that ignores the layout, but keeps big integers and the kind of a number. */
const canonical = (json: string): string =>
  JSON.stringify(
    JSON.parse(json, (_, value, { source }: { source?: string } = {}) =>
      typeof value === 'number'
        ? /[.e]/.test(source ?? '')
          ? `double ${float(value)}`
          : `integer ${source}`
        : value,
    ),
  );

export class Mirror {
  readonly #db: Connection;
  readonly #original: string;
  readonly #name: string;
  readonly #columns = new Map<string, Column[]>();

  /** The tables of the mirror get the definitions that those of the original have in the end. */
  constructor(db: Connection, original: string) {
    [this.#db, this.#original, this.#name] = [db, original, `${original}_mirror`];
  }

  async #rows(sql: string): Promise<Row[]> {
    return (await this.#db.query<RowDataPacket[]>(sql))[0];
  }

  async apply(events: readonly Received[]): Promise<void> {
    await this.#db.query("SET sql_log_bin = OFF, sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00'");
    await this.#db.query(`CREATE DATABASE ${this.#name}`);
    const all = await this.#rows(
      `SELECT TABLE_NAME AS tbl, COLUMN_NAME AS name, DATA_TYPE AS type, CHARACTER_SET_NAME AS charset, COLUMN_TYPE AS definition
        FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = '${this.#original}' ORDER BY ORDINAL_POSITION`,
    );
    for (const [table, rows] of Map.groupBy(all as unknown as (Column & Row)[], ({ tbl }) => String(tbl))) {
      this.#columns.set(table, rows);
      const definitions = rows.map(
        (one) => `${quoteName(one.name)} ${mirrorType(one, String(one.definition))} NULL`,
      );
      await this.#db.query(
        `CREATE TABLE ${this.#name}.${quoteName(table)} (${definitions}, PRIMARY KEY (id))`.replace(
          '`id` int NULL',
          'id int',
        ),
      );
    }
    await this.#db.query('BEGIN');
    for (const { data } of events) await this.#applyOne(data);
    await this.#db.query('COMMIT');
  }

  /** Every table has the key `id`. An update or a delete must find its row, with the values of `before`. */
  async #applyOne({ op, before, after, key, source }: Received['data']): Promise<void> {
    const table = `${this.#name}.${quoteName(source.table)}`;
    const pairs = (row: Row, operator: string): string[] =>
      (this.#columns.get(source.table) ?? [])
        .filter(({ name }) => name in row)
        .map((column) => `${quoteName(column.name)} ${operator} ${literalOf(column, row[column.name])}`);
    if (op === 'ddl' || !this.#columns.has(source.table)) return;
    if (op === 't') return void (await this.#db.query(`DELETE FROM ${table}`));
    assert.deepEqual(key, { id: after?.id ?? before.id });
    const plain = Object.fromEntries(
      Object.entries(before ?? {}).filter(([name]) => name === 'id' || name === 'version'),
    );
    const where = `WHERE ${pairs(plain, '<=>').join(' AND ')}`;
    const statement = { c: `INSERT INTO ${table} SET`, u: `UPDATE ${table} SET`, d: `DELETE FROM ${table}` }[
      op as 'c'
    ];
    const sql = `${statement} ${pairs(after ?? {}, '=')} ${before ? where : ''}`;
    const [result] = await this.#db.query(sql);
    assert.equal((result as { affectedRows: number }).affectedRows, 1, `out of order: ${sql.slice(0, 300)}`);
  }

  /** Returns the values that differ. Text may be equal either in Unicode or in its own bytes. */
  async differences(): Promise<string[]> {
    const found: string[] = [];
    for (const [table, columns] of this.#columns) {
      const [one, other] = [this.#original, this.#name].map((database) => `${database}.${quoteName(table)}`);
      const [counts] = await this.#rows(
        `SELECT (SELECT COUNT(*) FROM ${one}) AS a, (SELECT COUNT(*) FROM ${other}) AS b`,
      );
      if (counts?.a !== counts?.b) found.push(`${table} has ${counts?.a} rows, and its mirror ${counts?.b}`);
      for (const column of columns)
        found.push(...(await this.#differencesIn(`${one} AS o LEFT JOIN ${other} AS m USING (id)`, column)));
    }
    return found;
  }

  async #differencesIn(pairs: string, { name, type, charset }: Column): Promise<string[]> {
    const [ours, theirs] = [`o.${quoteName(name)}`, `m.${quoteName(name)}`];
    const exact = (value: string) =>
      /float|double/.test(type) ? `CAST(CAST(${value} AS DOUBLE) AS BINARY)` : `CAST(${value} AS BINARY)`;
    const inUnicode = `CAST(CONVERT(${ours} USING utf8mb4) AS BINARY)`;
    const isLossless = `CHAR_LENGTH(REPLACE(CONVERT(${ours} USING utf8mb4), '?', '')) = CHAR_LENGTH(REPLACE(${ours}, '?', ''))`;
    const rows = await this.#rows(
      `SELECT o.id, ${exact(ours)} AS a, ${exact(theirs)} AS b FROM ${pairs}
        WHERE NOT (${exact(ours)} <=> ${exact(theirs)} ${charset ? `OR (${inUnicode} <=> ${theirs} AND ${isLossless})` : ''})`,
    );
    const shown = (value: unknown) =>
      (value as Buffer | null)?.toString(/char|text|binary|blob/.test(type) ? 'hex' : 'utf8').slice(0, 200);
    return rows
      .filter(({ a, b }) => type !== 'json' || !a || !b || canonical(`${a}`) !== canonical(`${b}`))
      .map(({ id, a, b }) => `${type} ${charset ?? ''} in row ${id}: ${shown(a)} became ${shown(b)}`);
  }
}
