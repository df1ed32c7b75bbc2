/** `kubectl mysql rebuild-full-text`: builds the full-text indexes anew on the primary, and through replication on all members. */
import { isFollower, type Mysql } from '../api/mysql.ts';
import { FULL_TEXT_INDEXES } from '../mysql/full-text/listing.ts';
import { REBUILD_SESSION, rebuildOf } from '../mysql/full-text/rebuild.ts';
import { fromHex } from '../mysql/protocol/hex.ts';
import { quoteTable, shownTable, type TableName } from '../mysql/sql/catalog.ts';
import { prepared } from '../mysql/sql/client-text.ts';
import { QUERY_TIMEOUT, type Rows } from '../mysql/sql/queryable.ts';
import { messageOf } from '../util/message-of.ts';
import { CommandError, type Kubectl } from './client/kubectl.ts';
import { counted, withProgress } from './client/progress.ts';
import { ReopeningSession } from './client/reopening-session.ts';
import { primaryOf } from './client/sql-session.ts';

/** Seconds. While a change waits for an open transaction, all other statements on its table wait too. */
const LOCK_WAIT_SECONDS = 10;
const SESSION = `${REBUILD_SESSION}, lock_wait_timeout = ${LOCK_WAIT_SECONDS}`;
const TABLES = `SELECT DISTINCT HEX(TABLE_SCHEMA), HEX(TABLE_NAME) FROM ${FULL_TEXT_INDEXES} ORDER BY 1, 2`;

function secondariesOf(mysql: Mysql): string[] {
  const { metadata, status: { members = [], primary } = {} } = mysql;
  if (isFollower(mysql))
    throw new CommandError(
      `${metadata.name} follows a source, and takes no writes: rebuild the indexes there, or promote it first`,
    );
  const absent = members.find(({ state }) => state !== 'ONLINE');
  if (absent)
    throw new CommandError(`${absent.name} is ${absent.state}: try again when all members are ONLINE`);
  return members.map(({ name }) => name).filter((name) => name !== primary);
}

async function run(db: ReopeningSession, statement: string): Promise<Rows> {
  let rows: Rows = [];
  for (const part of prepared(statement)) rows = await db.query(part);
  return rows;
}

/** False: it is not of InnoDB. */
async function rebuild(
  table: TableName,
  primary: ReopeningSession,
  secondaries: readonly ReopeningSession[],
): Promise<boolean> {
  const [[, definition] = []] = await run(primary, `SHOW CREATE TABLE ${quoteTable(table)}`);
  const steps = rebuildOf(table, definition ?? '');
  if (!steps) return false;
  for (const member of [primary, ...secondaries]) await run(member, steps.search);
  for (const change of steps.changes) await run(primary, change);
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

/** Resolves with the report for the user. */
export async function rebuildFullText(kubectl: Kubectl, mysql: Mysql, database?: string): Promise<string> {
  const open = (pod: string) => new ReopeningSession(kubectl, pod, (db) => db.query(SESSION, QUERY_TIMEOUT));
  const [secondaries, primary] = [secondariesOf(mysql).map(open), open(primaryOf(kubectl, mysql))];
  let [rebuilt, failed] = [0, 0];
  try {
    const tables = await tablesOn(primary, database);
    for (const [index, table] of tables.entries()) {
      const progress = `Rebuilding ${shownTable(table)} (${index + 1} of ${tables.length}). Writes to it wait meanwhile`;
      try {
        if (
          await withProgress(
            () => progress,
            () => rebuild(table, primary, secondaries),
          )
        )
          rebuilt += 1;
      } catch (error) {
        console.error(`${shownTable(table)} was not rebuilt: ${messageOf(error)}`);
        failed += 1;
      }
    }
  } finally {
    await Promise.all([primary, ...secondaries].map((db) => db.close()));
  }
  const done = `Rebuilt the full-text indexes of ${counted(rebuilt, 'table')}.`;
  if (failed > 0) throw new CommandError(`${done} For the ${failed} that failed, run the command again`);
  return done;
}
