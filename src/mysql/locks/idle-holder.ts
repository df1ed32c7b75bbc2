/** Finds the idle session or the prepared XA transaction behind which statements queue on a server. */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import type { IdleHolder } from '../activity/describe-lock-holders.ts';
import { IS_CONFLICTING, LOCKED_OBJECT, WANTED_AND_HELD } from '../sessions/lock-waits.ts';
import type { Sql } from '../sql/queryable.ts';
import { IS_XA_LOCK } from './find-locks-blocking-account-changes.ts';

/** Statements count as queued, and a holder as idle, after this many seconds. */
const MIN_WAIT_SECONDS = 5;
/** How many waiting statements are examined. DDL and the oldest come first, because they head the queues. */
const MAX_WAITERS = 3;
const WANTS_EXCLUSIVE = `THREAD_ID IN (SELECT OWNER_THREAD_ID FROM performance_schema.metadata_locks
  WHERE LOCK_STATUS = 'PENDING' AND LOCK_TYPE IN ('EXCLUSIVE', 'SHARED_NO_WRITE', 'SHARED_NO_READ_WRITE'))`;

const WAITS_FOR_METADATA = "PROCESSLIST_STATE LIKE 'Waiting for % metadata lock'";
/**
 * A wait for a row lock has no state of its own. These are the states in which a statement takes row locks.
 */
const MAY_WAIT_FOR_ROW =
  "PROCESSLIST_STATE IN ('update', 'updating', 'statistics', 'executing', 'Searching rows for update')";
/**
 * A cheap SQL condition on performance_schema.threads for a client that may be stuck waiting for a lock. If
 * no row meets it, `readIdleHolder` will find nothing.
 */
export const MAY_BE_QUEUED = `NAME = 'thread/sql/one_connection' AND PROCESSLIST_USER <> '${OPERATOR_USER}'
  AND PROCESSLIST_TIME >= ${MIN_WAIT_SECONDS} AND (${WAITS_FOR_METADATA} OR ${MAY_WAIT_FOR_ROW})`;

const IS_IDLE = `h.PROCESSLIST_COMMAND = 'Sleep' AND h.PROCESSLIST_TIME >= ${MIN_WAIT_SECONDS}`;

const metadataHolder = (waiters: string): string => `SELECT STRAIGHT_JOIN
    IF(${IS_XA_LOCK}, 0, h.PROCESSLIST_ID) AS id, h.PROCESSLIST_USER AS user, ${LOCKED_OBJECT} AS object
  FROM ${WANTED_AND_HELD} LEFT JOIN performance_schema.threads h ON h.THREAD_ID = held.OWNER_THREAD_ID
  WHERE w.THREAD_ID IN (${waiters}) AND held.LOCK_STATUS = 'GRANTED' AND ${IS_CONFLICTING} AND (${IS_XA_LOCK} OR ${IS_IDLE})
  ORDER BY id, object LIMIT 1`;

/**
 * Returns a query for an idle holder of the row locks that these threads wait for. The holder is found by its
 * transaction, because BLOCKING_THREAD_ID names the waiter itself when the row was just inserted. A prepared
 * XA transaction has the session id 0.
 */
const rowHolder = (waiters: string): string => `SELECT
    trx.trx_mysql_thread_id AS id, h.PROCESSLIST_USER AS user, 'rows' AS object
  FROM performance_schema.data_lock_waits waits
  JOIN information_schema.INNODB_TRX trx ON trx.trx_id = waits.BLOCKING_ENGINE_TRANSACTION_ID
  LEFT JOIN performance_schema.threads h ON h.PROCESSLIST_ID = trx.trx_mysql_thread_id
  WHERE waits.REQUESTING_THREAD_ID IN (${waiters}) AND (trx.trx_mysql_thread_id = 0 AND trx.trx_state = 'RUNNING' OR ${IS_IDLE})
  ORDER BY id LIMIT 1`;

/**
 * Returns an idle lock holder that blocks other statements, or undefined if nothing waits or the holders are
 * active. Needs MySQL 8.0.
 */
export async function readIdleHolder(sql: Sql): Promise<IdleHolder | undefined> {
  for (const [state, holderOf] of [
    [WAITS_FOR_METADATA, metadataHolder],
    [MAY_WAIT_FOR_ROW, rowHolder],
  ] as const) {
    const waiters = await sql.rows(`SELECT THREAD_ID AS thread FROM performance_schema.threads
      WHERE ${MAY_BE_QUEUED} AND ${state} ORDER BY ${WANTS_EXCLUSIVE} DESC, PROCESSLIST_TIME DESC LIMIT ${MAX_WAITERS}`);
    if (waiters.length === 0) continue;
    const [row] = await sql.rows(holderOf(waiters.map(({ thread }) => thread).join()));
    if (!row) continue;
    const session = Number(row.id);
    return { holder: session > 0 ? { session, user: String(row.user) } : 'xa', object: String(row.object) };
  }
  return undefined;
}
