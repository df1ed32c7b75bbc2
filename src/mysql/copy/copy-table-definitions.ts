/**
 * Reads the source's database and table definitions, creates them on the target, and detects changes during
 * the copy.
 */
import { hash } from 'node:crypto';
import {
  describeTable,
  exactFloat,
  layoutOf,
  quoteTable,
  shownTable,
  type Table,
  type TableName,
} from '../sql/catalog.ts';
import {
  autoIncrementOf,
  floatsWithDefault,
  tablespaceOf,
  withoutAutoIncrement,
  withUnnamedDefault,
} from '../sql/parse-show-create-table.ts';
import { quoteName, quoteText, shownName } from '../sql/quote.ts';
import { CopyFailed, changedDuringCopy } from './copy-errors.ts';
import { type Bytes, bytesOf, type CopySession, textOf } from './raw-bytes-session.ts';
import type { Ddl } from './run-ddl.ts';

export interface Database {
  readonly name: string;
  readonly collation: string;
  readonly statement: Bytes;
}

export interface TableDefinition extends TableName {
  readonly statement: Bytes;
  readonly created: string;
}

export interface Definitions {
  readonly databases: readonly Database[];
  readonly tables: readonly TableDefinition[];
  /** The source's count of RENAME TABLE statements. Two tables that swap names may leave no other trace. */
  readonly renames: string;
}

export async function showCreate(db: CopySession, table: TableName): Promise<Bytes> {
  const [[, statement] = []] = await db.queryBytes(`SHOW CREATE TABLE ${quoteTable(table)}`);
  return statement ?? '';
}

export async function readDefinitions(
  source: CopySession,
  excluded: readonly string[],
): Promise<Definitions> {
  const chosen = `NOT IN (${excluded.map(quoteText)})`;
  const [[, renames] = []] = await source.query("SHOW GLOBAL STATUS LIKE 'Com_rename_table'");
  const databases: Database[] = [];
  for (const [name, collation] of await source.query(
    `SELECT SCHEMA_NAME, DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME ${chosen} ORDER BY 1`,
  )) {
    const [[, statement] = []] = await source.queryBytes(`SHOW CREATE DATABASE ${quoteName(name ?? '')}`);
    databases.push({ name: name ?? '', collation: collation ?? '', statement: statement ?? '' });
  }
  const tables: TableDefinition[] = [];
  for (const [schema, name, created] of await source.query(
    `SELECT TABLE_SCHEMA, TABLE_NAME, CREATE_TIME FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA ${chosen}
      ORDER BY 1, 2`,
  )) {
    const table = { schema: schema ?? '', name: name ?? '' };
    tables.push({ ...table, created: created ?? '', statement: await showCreate(source, table) });
  }
  return { databases, tables, renames: renames ?? '' };
}

/**
 * Throws CopyFailed if DDL changed the source's definitions between two readings. Table locks do not block
 * CREATE TABLE, and a snapshot does not cover DDL.
 */
export function assertUnchanged(before: Definitions, after: Definitions): void {
  // Hash each table separately, to save memory when there are thousands of definitions.
  const digestOf = (table: TableDefinition): string =>
    hash('sha256', JSON.stringify({ ...table, statement: withoutAutoIncrement(table.statement) }));
  const comparable = ({ databases, tables }: Definitions): string =>
    JSON.stringify([databases, tables.map(digestOf)]);
  if (comparable(before) !== comparable(after)) throw changedDuringCopy('tables were');
  if (before.renames !== after.renames)
    throw new CopyFailed(
      'RENAME TABLE has run on the source during the copy, in any database, and may have swapped two tables: ' +
        'run no DDL until the state is Following, and pause jobs that rotate tables, also those of mysql.slow_log and mysql.general_log',
    );
}

/**
 * Throws CopyFailed if the snapshot has other tables than the definitions. A short-lived table can be in the
 * snapshot but in neither reading of the definitions, and replication would stop at its next statement.
 */
export function assertSameNames({ tables }: Definitions, inSnapshot: readonly TableName[]): void {
  if (`${tables.map(quoteTable)}` !== `${inSnapshot.map(quoteTable)}`) throw changedDuringCopy('tables were');
}

export async function describeAllTables(source: CopySession, { tables }: Definitions): Promise<Table[]> {
  const described: Table[] = [];
  for (const name of tables) {
    const table = await describeTable(source, name);
    if (!table) throw changedDuringCopy('tables were');
    described.push(table);
  }
  return described;
}

export async function createTables(target: Ddl, { databases, tables }: Definitions): Promise<void> {
  for (const { name, statement } of databases)
    await target.create(`the database ${shownName(name)}`, statement);
  for (const name of new Set(tables.flatMap(({ statement }) => tablespaceOf(statement) ?? [])))
    await target.create('a tablespace', `CREATE TABLESPACE ${name}`);
  for (const table of tables) await createTable(target, table);
}

export async function createTable(target: Ddl, table: TableDefinition): Promise<void> {
  await target.use(table.schema);
  await target.create(`the table ${shownTable(table)}`, table.statement).catch((error: unknown) => {
    const [column] = withUnnamedDefault(table.statement).map(textOf);
    if (!column || !(error instanceof CopyFailed) || error.targetLost) throw error;
    throw new CopyFailed(
      `${error.message}: MySQL cannot print the default of ${column}, a member beyond U+FFFF. ` +
        `Run ALTER TABLE ${quoteTable(table)} ALTER ${column} DROP DEFAULT on the source, or have it cloned`,
    );
  });
}

/**
 * Throws CopyFailed if a table's columns differ on the target. Row-based replication matches columns by
 * position and type, and outside strict mode a server may change a type silently.
 */
export async function assertSameColumns(target: CopySession, tables: readonly Table[]): Promise<void> {
  for (const table of tables) {
    const copy = await describeTable(target, table);
    if (!copy || layoutOf(copy) !== layoutOf(table))
      throw new CopyFailed(`the columns of ${shownTable(table)} come out differently here`);
  }
}

/**
 * Raises the target's AUTO_INCREMENT counters to the source's values after the copy. A snapshot does not
 * cover counters, but later values are at least as high, so no ID that the source assigned is reused.
 */
export async function raiseAutoIncrementCounters(
  target: Ddl,
  before: Definitions,
  after: Definitions,
): Promise<void> {
  for (const [at, table] of after.tables.entries()) {
    const counter = autoIncrementOf(table.statement);
    if (counter === undefined || counter === autoIncrementOf(before.tables[at]?.statement ?? '')) continue;
    await target.create(
      `the table ${shownTable(table)}`,
      bytesOf(`ALTER TABLE ${quoteTable(table)} AUTO_INCREMENT = ${counter}`),
    );
  }
}

/**
 * Returns the statements that set the exact defaults of FLOAT columns, of which SHOW CREATE TABLE prints only
 * six digits. DEFAULT() gives the exact value, but for a NOT NULL column only if the table has a row.
 */
export async function exactFloatDefaults(source: CopySession, { tables }: Definitions): Promise<Bytes[]> {
  const statements: Bytes[] = [];
  for (const table of tables)
    for (const column of floatsWithDefault(table.statement).map(textOf)) {
      const [[exact] = []] = await source.query(
        `SELECT ${exactFloat(`DEFAULT(t.${column})`)} FROM (SELECT 1) AS one LEFT JOIN (SELECT ${column} FROM ${quoteTable(table)} LIMIT 1) AS t ON TRUE`,
      );
      if (exact)
        statements.push(
          bytesOf(`ALTER TABLE ${quoteTable(table)} ALTER ${column} SET DEFAULT ${quoteText(exact)}`),
        );
    }
  return statements;
}
