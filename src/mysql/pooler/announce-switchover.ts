/**
 * Announces a planned change of the primary to the poolers, by taking a named lock that they check through a
 * stored procedure. Each pooler then holds back new statements, lets open transactions end, and closes its
 * own session.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { POOLER_USER } from '../../api/operator-account-names.ts';
import type { Sql } from '../sql/queryable.ts';
import { NEVER_WAIT_FOR_GROUP } from '../sql/session-init-sql.ts';
import { CHANGE_LOCK } from './primary-check-procedure.ts';

/**
 * How long to wait for the poolers to disconnect. It is short because all of a pooler's clients are blocked
 * meanwhile, even those without an open transaction.
 */
const POOLERS_WAIT_MS = 5_000;
const POLL_MS = 20;
const STATEMENT_TIMEOUT_MS = 2_000;

/**
 * Takes the lock that announces the change. It returns no row on a server that has never had a pooler, and 0
 * if another session is already announcing a change.
 */
const TAKE_LOCK = `SELECT GET_LOCK(${CHANGE_LOCK}, 0) FROM mysql.user WHERE Host = '%' AND User = '${POOLER_USER}'`;
const POOLERS = `SELECT PROCESSLIST_ID AS id FROM performance_schema.threads WHERE PROCESSLIST_USER = '${POOLER_USER}'`;

/**
 * The session that holds the named lock that warns the poolers of a planned change of the primary. Closing
 * the session releases the lock.
 */
export type SwitchoverLockSession = Sql & Disposable;

/**
 * Announces a change of the primary on a new session, and waits until the poolers have disconnected or the
 * timeout has passed. Returns undefined if the server has no pooler or the announcement fails. It never
 * rejects, so that it cannot prevent the change.
 */
export async function announceSwitchover(
  open: () => Promise<SwitchoverLockSession>,
): Promise<SwitchoverLockSession | undefined> {
  const session = await open().catch(() => undefined);
  if (!session) return undefined;
  await session.results(NEVER_WAIT_FOR_GROUP, STATEMENT_TIMEOUT_MS).catch(() => undefined);
  if ((await session.value(TAKE_LOCK, STATEMENT_TIMEOUT_MS).catch(() => undefined)) === undefined)
    return void session[Symbol.dispose]();
  await untilPoolersLeave(session).catch(() => undefined);
  return session;
}

/**
 * Waits until the poolers' current sessions have ended, for at most POOLERS_WAIT_MS. Sessions opened later
 * are ignored, because they already see the announcement.
 */
async function untilPoolersLeave(sql: Sql): Promise<void> {
  const read = async () => new Set((await sql.rows(POOLERS, STATEMENT_TIMEOUT_MS)).map(({ id }) => id));
  const until = performance.now() + POOLERS_WAIT_MS;
  let awaited = await read();
  while (awaited.size > 0 && performance.now() < until) {
    await sleep(POLL_MS);
    awaited = awaited.intersection(await read());
  }
}
