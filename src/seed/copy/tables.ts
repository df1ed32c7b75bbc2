/** The definitions of databases and tables: reading them, creating them, and noticing that they have changed. */
import { hash } from 'node:crypto';
import {
  describeTable,
  exactFloat,
  layoutOf,
  quoteTable,
  shownTable,
  type Table,
  type TableName,
} from '../../mysql/sql/catalog.ts';
import {
  counterOf,
  floatsWithDefault,
  tablespaceOf,
  withoutCounter,
  withUnnamedDefault,
} from '../../mysql/sql/create-table.ts';
import { quoteName, quoteText, shownName } from '../../mysql/sql/quote.ts';
import type { Ddl } from './ddl.ts';
import { CopyFailed, changedDuringCopy } from './failure.ts';
import { type Bytes, bytesOf, type CopySession, textOf } from './session.ts';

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
  /** Two tables that swap their names may leave no other trace. */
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

/** Table locks do not hold up CREATE TABLE, and a snapshot does not cover DDL. */
export function assertUnchanged(before: Definitions, after: Definitions): void {
  // table by table, as thousands of definitions must fit in memory
  const digestOf = (table: TableDefinition): string =>
    hash('sha256', JSON.stringify({ ...table, statement: withoutCounter(table.statement) }));
  const comparable = ({ databases, tables }: Definitions): string =>
    JSON.stringify([databases, tables.map(digestOf)]);
  if (comparable(before) !== comparable(after)) throw changedDuringCopy('tables were');
  if (before.renames !== after.renames)
    throw new CopyFailed(
      'RENAME TABLE has run on the source during the copy, in any database, and may have swapped two tables: ' +
        'run no DDL until the state is Following, and pause jobs that rotate tables, also those of mysql.slow_log and mysql.general_log',
    );
}

/** A table that exists only around the snapshot is in neither reading of the definitions, and replication would stop at its next statement. */
export function assertSameNames({ tables }: Definitions, inSnapshot: readonly TableName[]): void {
  if (`${tables.map(quoteTable)}` !== `${inSnapshot.map(quoteTable)}`) throw changedDuringCopy('tables were');
}

export async function describeAll(source: CopySession, { tables }: Definitions): Promise<Table[]> {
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

/** Row replication goes by the position and the type of a column, and outside strict mode a server may change a type silently. */
export async function assertSameColumns(target: CopySession, tables: readonly Table[]): Promise<void> {
  for (const table of tables) {
    const copy = await describeTable(target, table);
    if (!copy || layoutOf(copy) !== layoutOf(table))
      throw new CopyFailed(`the columns of ${shownTable(table)} come out differently here`);
  }
}

/** Counters are not part of a snapshot. Those of a later moment are at least as high, so no value that the source has given out is used again. */
export async function raiseCounters(target: Ddl, before: Definitions, after: Definitions): Promise<void> {
  for (const [at, table] of after.tables.entries()) {
    const counter = counterOf(table.statement);
    if (counter === undefined || counter === counterOf(before.tables[at]?.statement ?? '')) continue;
    await target.create(
      `the table ${shownTable(table)}`,
      bytesOf(`ALTER TABLE ${quoteTable(table)} AUTO_INCREMENT = ${counter}`),
    );
  }
}

/** SHOW CREATE TABLE prints six digits of such a default. The server tells the others, but for a NOT NULL column only beside a row. */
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
