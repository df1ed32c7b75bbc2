/**
 * `kubectl mysql rebuild-full-text`: rebuilds the full-text indexes on the primary. Replication repeats the
 * rebuild on the other members.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isFollower, type Mysql } from '../api/mysql.ts';
import { fromHex, toHex } from '../mysql/agent-protocol/hex.ts';
import { FULL_TEXT_INDEXES } from '../mysql/full-text/list-tables-during-restore.ts';
import {
  needsRebuild,
  REBUILD_SESSION,
  rebuildTableSql,
  setStopwordsSql,
} from '../mysql/full-text/rebuild-index-statements.ts';
import {
  READ_STOPWORDS,
  SERVER_STOPWORDS,
  type Stopwords,
  stopwordsIn,
} from '../mysql/full-text/stopwords.ts';
import { quoteTable, shownTable, type TableName } from '../mysql/sql/catalog.ts';
import { isLockTimeout, serverError } from '../mysql/sql/classify-errors.ts';
import { asHexPreparedStatements } from '../mysql/sql/cli-escaping.ts';
import { hasSettingDependentColumn } from '../mysql/sql/parse-show-create-table.ts';
import { QUERY_TIMEOUT_MS, type Rows } from '../mysql/sql/queryable.ts';
import { quoteBytes } from '../mysql/sql/quote.ts';
import { countWithNoun } from '../util/count-with-noun.ts';
import { messageOf } from '../util/error-message.ts';
import { CommandError, type Kubectl } from './client/kubectl.ts';
import { withProgress } from './client/progress.ts';
import { ReopeningSession } from './client/reopening-session.ts';
import { primaryOf } from './client/sql-session.ts';

/**
 * How many times to check, LOCK_PAUSE_MS apart, whether a table's open transactions have ended before
 * skipping the table.
 */
const LOCK_CHECKS = 10;
const LOCK_PAUSE_MS = 500;
const ER_SCHEMA_READ_ONLY = 3989;
const TABLES = `SELECT DISTINCT HEX(TABLE_SCHEMA), HEX(TABLE_NAME) FROM ${FULL_TEXT_INDEXES} ORDER BY 1, 2`;
const OBSTACLES = {
  storedColumn:
    'it has a stored column that may depend on the time zone or another setting: run OPTIMIZE TABLE with the settings of its writers',
  unknownStopwords: 'its stopwords cannot be read: run OPTIMIZE TABLE, which takes those of the servers',
  ownStopwords:
    'it has stopwords of its own, which a secondary or a restore would lose: set them in spec.config, or take those of the servers with OPTIMIZE TABLE',
  readOnly:
    'its database is READ ONLY: run ALTER DATABASE with READ ONLY = 0, repeat this command, and set it back to 1',
  locked:
    'another session holds a lock on it: end long transactions and queries on it, and repeat this command',
} as const;

/** Runs the statements in order, and resolves with the rows of all of them. */
async function run(db: ReopeningSession, ...statements: readonly string[]): Promise<Rows> {
  const rows = [];
  for (const statement of statements) rows.push(...(await db.query(statement)));
  return rows;
}

const differs = (own: Stopwords, server: Stopwords | undefined): boolean =>
  own.isOn !== server?.isOn || (own.isOn && own.list !== '' && own.list !== server.list);

const locksOn = ({ schema, name }: TableName): string =>
  `SELECT CONCAT_WS(' ', OWNER_THREAD_ID, OWNER_EVENT_ID, OBJECT_INSTANCE_BEGIN) FROM performance_schema.metadata_locks
  WHERE OBJECT_TYPE = 'TABLE' AND HEX(OBJECT_SCHEMA) = '${toHex(schema)}' AND HEX(OBJECT_NAME) = '${toHex(name)}'`;

/**
 * Waits for the transactions that now hold a metadata lock on the table. It polls, so that no other session
 * queues behind it. Retrying the ALTER TABLE instead would block writers for a whole table copy each time,
 * because the ALTER waits for open readers only at its end.
 */
async function awaitOpenTransactions(db: ReopeningSession, table: TableName): Promise<void> {
  const locks = async () => (await db.query(locksOn(table))).flat();
  let held = await locks();
  for (let checks = 0; held.length > 0; checks += 1) {
    if (checks === LOCK_CHECKS) throw new CommandError(OBSTACLES.locked);
    await sleep(LOCK_PAUSE_MS);
    const present = await locks();
    held = held.filter((lock) => present.includes(lock));
  }
}

function reasonFor(error: unknown): string {
  if (serverError(error) === ER_SCHEMA_READ_ONLY) return OBSTACLES.readOnly;
  return isLockTimeout(error) ? OBSTACLES.locked : messageOf(error);
}

/**
 * Rebuilds one table. Resolves with false if it needs no rebuild, as it is not an InnoDB table. Throws if it
 * cannot be rebuilt.
 */
async function rebuild(
  db: ReopeningSession,
  table: TableName,
  ofServer: Stopwords | undefined,
): Promise<boolean> {
  const definition =
    (await run(db, ...asHexPreparedStatements(`SHOW CREATE TABLE ${quoteTable(table)}`)))[0]?.[1] ?? '';
  if (!needsRebuild(definition)) return false;
  if (hasSettingDependentColumn(definition)) throw new CommandError(OBSTACLES.storedColumn);
  await run(db, ...asHexPreparedStatements(`SELECT 1 FROM ${quoteTable(table)} LIMIT 1`));
  const named = `SET @table = _utf8mb3 ${quoteBytes(`${table.schema}/${table.name}`)}`;
  const stopwords = stopwordsIn(`${await run(db, named, ...READ_STOPWORDS)}`);
  if (!stopwords) throw new CommandError(OBSTACLES.unknownStopwords);
  // The table must use the server's stopwords, because the binary log does not carry a session's stopword
  // settings.
  if (differs(stopwords, ofServer)) throw new CommandError(OBSTACLES.ownStopwords);
  await awaitOpenTransactions(db, table);
  await run(db, setStopwordsSql(stopwords), ...asHexPreparedStatements(rebuildTableSql(table)));
  return true;
}

async function tablesOn(db: ReopeningSession, database: string | undefined): Promise<TableName[]> {
  const tables = (await db.query(TABLES))
    .map(([schema, name]) => ({ schema: fromHex(schema ?? ''), name: fromHex(name ?? '') }))
    .filter(({ schema }) => database === undefined || schema === database);
  if (database !== undefined && tables.length === 0)
    throw new CommandError(`--database: no table in ${database} has a full-text index`);
  return tables;
}

/**
 * Rebuilds all tables with full-text indexes, or only those in `database`. Resolves with a summary to print.
 */
export async function rebuildFullText(kubectl: Kubectl, mysql: Mysql, database?: string): Promise<string> {
  if (isFollower(mysql))
    throw new CommandError(
      `${mysql.metadata.name} follows a source, and takes no writes: rebuild the indexes there, or promote it first`,
    );
  const db = new ReopeningSession(kubectl, primaryOf(kubectl, mysql), (own) =>
    own.query(REBUILD_SESSION, QUERY_TIMEOUT_MS),
  );
  let rebuilt = 0;
  let failed = 0;
  try {
    const tables = await tablesOn(db, database);
    const ofServer = stopwordsIn(`${await db.query(SERVER_STOPWORDS)}`);
    for (const [index, table] of tables.entries()) {
      const progress = `Rebuilding ${shownTable(table)} (${index + 1} of ${tables.length}). Writes to it wait meanwhile`;
      try {
        if (
          await withProgress(
            () => progress,
            () => rebuild(db, table, ofServer),
          )
        )
          rebuilt += 1;
      } catch (error) {
        console.error(`${shownTable(table)} was not rebuilt: ${reasonFor(error)}`);
        failed += 1;
      }
    }
  } finally {
    await db.close();
  }
  const done = `Rebuilt the full-text indexes of ${countWithNoun(rebuilt, 'table')}`;
  if (failed > 0) throw new CommandError(`${done}, and left ${failed}.`);
  return `${done}.`;
}
