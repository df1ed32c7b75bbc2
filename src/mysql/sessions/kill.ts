/**
 * The only place where the reconciler and the agent kill the sessions of other clients. The callers decide
 * which sessions end and when, and this file skips those whose KILL would crash mysqld.
 *
 * Code that interrupts its own session does not come here, because it knows which statement is running and
 * may lack the privileges for the guard: see `killAbandonedSession` and `lockWithDeadline`.
 */
import { v84 } from '../dialects/v84.ts';
import { START, STOP } from '../group/start-stop-sql.ts';
import { noRowsOnServerError, serverError } from '../sql/classify-errors.ts';
import { IS_BINLOG_READER } from './filters.ts';

export type UntypedRow = Readonly<Record<string, unknown>>;
/** Runs a query on the server and returns its rows. */
export type QueryRows = (query: string) => Promise<readonly UntypedRow[]>;

/** MySQL's error number for a KILL of a session that does not exist (ER_NO_SUCH_THREAD). */
const NO_SUCH_THREAD = 1094;

/**
 * An SQL condition for a session that may be writing to the binary log, and so is unsafe to kill on a full
 * volume. XA PREPARE and FLUSH LOGS write in the state `starting`. Binlog dump threads are excluded: they
 * never write, and must be killable so that logs can be purged.
 */
const MAY_WRITE_LOG = `PROCESSLIST_COMMAND <> 'Sleep' AND IFNULL(PROCESSLIST_INFO, '') NOT IN ('${START}', '${STOP}')
  AND PROCESSLIST_STATE IN ('waiting for handler commit', 'query end', 'starting') AND NOT ${IS_BINLOG_READER}`;
/**
 * The age from which a commit is assumed to wait for disk space, on a server whose error log cannot be
 * queried.
 */
const STUCK_COMMIT_SECONDS = 2;

async function mayWaitForDiskSpace(rows: QueryRows, id: number): Promise<boolean> {
  const [commit] = await rows(
    `SELECT PROCESSLIST_TIME AS seconds FROM performance_schema.threads WHERE PROCESSLIST_ID = ${id} AND ${MAY_WRITE_LOG}`,
  );
  if (!commit) return false;
  const [volume] = await rows(`SELECT ${v84.waitsForRoom} AS is_full`).catch(noRowsOnServerError);
  return volume ? Number(volume.is_full) === 1 : Number(commit.seconds) >= STUCK_COMMIT_SECONDS;
}

/**
 * Kills a session and returns true. Returns false if the session has already ended, or if its commit waits on
 * a full volume: a KILL would fail that write to the binary log, and mysqld would abort.
 */
export async function killSession(rows: QueryRows, id: number): Promise<boolean> {
  if (await mayWaitForDiskSpace(rows, id)) return false;
  try {
    await rows(`KILL ${id}`);
    return true;
  } catch (error) {
    if (serverError(error) !== NO_SUCH_THREAD) throw error;
    return false;
  }
}

/**
 * Kills each session whose `id` the query selects, except those whose commit waits on a full volume (see
 * `killSession`). Returns the number of selected sessions, including those that were skipped or had already
 * ended.
 */
export async function killMatchingSessions(
  sql: { readonly rows: QueryRows },
  query: string,
): Promise<number> {
  const sessions = await sql.rows(query);
  for (const { id } of sessions) await killSession((statement) => sql.rows(statement), Number(id));
  return sessions.length;
}
