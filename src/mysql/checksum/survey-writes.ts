/** Reads what tells whether a table of a group was written or altered, without reading the table itself. */
import { quoteTable, SYSTEM_SCHEMAS, type TableName } from '../sql/catalog.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { type Servers, settleAllOrThrow, Undecided } from './compare-range.ts';
import { awaitTransactions } from './compare-unlocked.ts';
import { queryGtidExecuted } from './prepare-session.ts';

export interface SurveyedTable extends TableName {
  /** A text that changes with each DDL statement on the table. */
  readonly definition: string;
  /** A text that changes with each write to the table, except for InnoDB's own cascades. */
  readonly writes: string;
}

export interface Survey {
  /** The primary's GTID set. The survey covers at least these transactions. */
  readonly executed: string;
  /** The InnoDB tables of the primary, by their quoted names. */
  readonly tables: ReadonlyMap<string, SurveyedTable>;
  /** The ids of the prepared XA transactions as one text, which is empty if there is none. */
  readonly prepared: string;
  /** The quoted names of the parent and the child of each foreign key that changes the child's rows. */
  readonly cascades: readonly (readonly [parent: string, child: string])[];
}

/** The maximum number of tables to compare. The names of more tables would not fit into the agent's heap. */
export const MAX_TABLES = 20_000;

/** A SELECT without the sessions' short max_execution_time. These queries lock no table. */
const SELECT = `SELECT /*+ MAX_EXECUTION_TIME(${QUERY_TIMEOUT_MS}) */`;
const SYSTEM = SYSTEM_SCHEMAS.map(quoteText).join();
/**
 * Each ALTER TABLE renews CREATE_TIME, but two within one second give the same value. So a value of the last
 * second gets a `+`, and the table looks altered once more at the next survey.
 */
const TABLES = `${SELECT} TABLE_SCHEMA, TABLE_NAME, CONCAT(UNIX_TIMESTAMP(CREATE_TIME), IF(CREATE_TIME >= NOW() - INTERVAL 1 SECOND, '+', '')),
    CREATE_OPTIONS LIKE '%partitioned%'
  FROM information_schema.TABLES WHERE ENGINE = 'InnoDB' AND TABLE_SCHEMA NOT IN (${SYSTEM}) LIMIT ${MAX_TABLES + 1}`;
/**
 * The ids of the tablespaces, which are named `schema/table` if they hold one whole table. A rename keeps
 * CREATE_TIME and resets the count of writes, so only this id shows that a name belongs to another table.
 */
const TABLESPACES = `${SELECT} NAME, SPACE FROM information_schema.INNODB_TABLESPACES_BRIEF
  WHERE NAME NOT LIKE '%#p#%' LIMIT ${2 * MAX_TABLES}`;
const CASCADES = `${SELECT} UNIQUE_CONSTRAINT_SCHEMA, REFERENCED_TABLE_NAME, CONSTRAINT_SCHEMA, TABLE_NAME
  FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE UPDATE_RULE IN ('CASCADE', 'SET NULL') OR DELETE_RULE IN ('CASCADE', 'SET NULL')`;
const WRITES = `${SELECT} OBJECT_SCHEMA, OBJECT_NAME, COUNT_WRITE
  FROM performance_schema.table_io_waits_summary_by_table WHERE COUNT_WRITE > 0 LIMIT ${2 * MAX_TABLES}`;
/** A query that returns 1 unless a setting or a lack of room keeps the server from counting some writes. */
const COUNTS_WRITES = `SELECT
  EXISTS (SELECT 1 FROM performance_schema.setup_instruments WHERE NAME = 'wait/io/table/sql/handler' AND ENABLED = 'YES')
  AND NOT EXISTS (SELECT 1 FROM performance_schema.setup_consumers WHERE NAME LIKE '%instrumentation' AND ENABLED = 'NO')
  AND EXISTS (SELECT 1 FROM performance_schema.setup_objects WHERE OBJECT_TYPE = 'TABLE' AND OBJECT_SCHEMA = '%')
  AND NOT EXISTS (SELECT 1 FROM performance_schema.setup_objects WHERE OBJECT_TYPE = 'TABLE' AND ENABLED = 'NO' AND OBJECT_SCHEMA NOT IN (${SYSTEM}))
  AND @@performance_schema_max_table_instances <> 0 AND @@performance_schema_max_table_handles <> 0 AND @@performance_schema_max_index_stat <> 0
  AND NOT EXISTS (SELECT 1 FROM performance_schema.global_status WHERE VARIABLE_VALUE > 0 AND VARIABLE_NAME IN
    ('Performance_schema_table_instances_lost', 'Performance_schema_index_stat_lost'))`;
/** The server's counts of statements that can rename a table, and of uses of a table that it missed. */
const COUNTERS =
  "SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_alter_table', 'Com_rename_table', 'Performance_schema_table_handles_lost')";

const keyOf = (schema: string | null = '', name: string | null = ''): string =>
  quoteTable({ schema: schema ?? '', name: name ?? '' });

/** Returns the server's count of writes by table, or undefined if it does not count all of them. */
async function writesOn(db: Queryable): Promise<ReadonlyMap<string, string> | undefined> {
  const [[isCounting] = []] = await db.query(COUNTS_WRITES, QUERY_TIMEOUT_MS);
  if (isCounting !== '1') return undefined;
  const rows = await db.query(WRITES, QUERY_TIMEOUT_MS);
  return new Map(rows.map(([schema, name, count]) => [keyOf(schema, name), count ?? '']));
}

/** Runs a query for names and values, and returns the values by name. */
async function valuesOf(db: Queryable, sql: string): Promise<ReadonlyMap<string, string>> {
  return new Map((await db.query(sql, QUERY_TIMEOUT_MS)).map(([name, value]) => [name ?? '', value ?? '']));
}

/**
 * Surveys the primary's tables. Throws Undecided if a secondary lags or there are too many tables.
 *
 * The primary counts a write when the statement runs, which may be long before its commit. A secondary counts
 * it after the commit, so the counts of all servers are used. If a server does not count, each transaction
 * makes all tables look written.
 */
export async function surveyWrites({ original, copies }: Servers): Promise<Survey> {
  const query = (sql: string) => original.db.query(sql, QUERY_TIMEOUT_MS);
  const executed = await queryGtidExecuted(original.db);
  await settleAllOrThrow(copies.map((copy) => awaitTransactions(copy, executed)));
  const listed = await query(TABLES);
  if (listed.length > MAX_TABLES) throw new Undecided(`there are more than ${MAX_TABLES} tables`);
  const counts = await settleAllOrThrow([original, ...copies].map(({ db }) => writesOn(db)));
  const counters = await settleAllOrThrow([original, ...copies].map(({ db }) => valuesOf(db, COUNTERS)));
  const counted = (name: string): number =>
    counters.reduce((sum, own) => sum + Number(own.get(name) ?? 0), 0);
  // A statement that gets no table handle is not counted, but raises this counter. So all tables look written
  // while it rises, and no longer.
  const uncounted = counted('Performance_schema_table_handles_lost');
  const tablespaces = await valuesOf(original.db, TABLESPACES);
  // EXCHANGE PARTITION moves rows without a write and keeps CREATE_TIME. So each ALTER TABLE counts as a
  // write to all partitioned tables.
  const alters = counted('Com_alter_table');
  const renames = counted('Com_rename_table');
  const tables = new Map<string, SurveyedTable>();
  for (const [schema, name, createdAt, isPartitioned] of listed) {
    const key = keyOf(schema, name);
    const tablespace = tablespaces.get(`${schema}/${name}`);
    const definition = [createdAt, tablespace].join();
    // Without a tablespace of its own, any statement that can rename a table counts as a write to it.
    const moves = isPartitioned === '1' || tablespace === undefined ? alters + renames : '';
    const writes = counts.includes(undefined)
      ? executed
      : [uncounted, moves, ...counts.map((own) => own?.get(key))].join();
    tables.set(key, { schema: schema ?? '', name: name ?? '', definition, writes });
  }
  const cascades = (await query(CASCADES)).map(
    ([parentSchema, parent, schema, child]) => [keyOf(parentSchema, parent), keyOf(schema, child)] as const,
  );
  const prepared = (await query('XA RECOVER CONVERT XID')).join(' ');
  return { executed, tables, prepared, cascades };
}
