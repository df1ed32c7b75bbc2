/** Finds the sessions and prepared XA transactions whose locks are in the way, so that the status can name them. */
import { OPERATOR_USER } from '../../api/accounts.ts';
import { ALL_ACCOUNTS, type HeldLock } from '../activity/lock-holders.ts';
import { serverError } from '../sql/failure.ts';
import { LOCK_TIMEOUT_SECONDS } from '../sql/lock-timeouts.ts';
import { QUERY_TIMEOUT, type Queryable } from '../sql/queryable.ts';

/**
 * True if the metadata lock `held`, left-joined with its thread `h`, is that of a prepared XA transaction.
 * After a restart the main thread has such locks. Otherwise the server has copied them, in sql/mdl.cc, and
 * they still name the thread that prepared the transaction, which may have ended or gone on to other work.
 */
export const IS_XA_LOCK = `(h.THREAD_ID IS NULL OR h.NAME = 'thread/sql/main'
  OR held.SOURCE LIKE 'mdl.cc:%' AND held.LOCK_DURATION = 'TRANSACTION' AND held.LOCK_TYPE = 'SHARED_WRITE')`;

/** The locks of FLUSH TABLES WITH READ LOCK, of LOCK INSTANCE, and of LOCK TABLES on the table of accounts. */
const BLOCKS_ACCOUNTS = `(held.OBJECT_TYPE IN ('GLOBAL', 'BACKUP LOCK') AND held.LOCK_TYPE = 'SHARED'
  OR (held.OBJECT_SCHEMA, held.OBJECT_NAME, held.LOCK_TYPE) = ('mysql', 'user', 'SHARED_READ_ONLY'))`;
/** PROCESSLIST_TIME counts whole seconds of the clock, so it can be 1 for a statement that has just begun. */
const IS_LASTING = `(h.PROCESSLIST_TIME > ${LOCK_TIMEOUT_SECONDS} OR held.LOCK_DURATION = 'EXPLICIT' AND held.OBJECT_SCHEMA IS NULL
  OR h.THREAD_ID IN (SELECT THREAD_ID FROM performance_schema.events_transactions_current
    WHERE STATE = 'ACTIVE' AND TIMER_WAIT >= ${LOCK_TIMEOUT_SECONDS}e12))`;
/** The limit keeps a member's report small. A statement on a further database runs into its timeout. */
const MOST_DATABASES = 200;

/** The holder is its padded id and its user, so the minimum is an XA transaction (0) or the oldest session. */
const lastingLocks = (condition: string): string => `SELECT
    IF(${BLOCKS_ACCOUNTS}, '${ALL_ACCOUNTS}', held.OBJECT_SCHEMA),
    MIN(IF(${IS_XA_LOCK}, '0', CONCAT(LPAD(h.PROCESSLIST_ID, 20, '0'), ' ', h.PROCESSLIST_USER)))
  FROM performance_schema.metadata_locks held
  LEFT JOIN performance_schema.threads h ON h.THREAD_ID = held.OWNER_THREAD_ID
  WHERE held.LOCK_STATUS = 'GRANTED' AND (${condition})
    AND (${BLOCKS_ACCOUNTS} OR held.OBJECT_SCHEMA NOT IN ('mysql', 'information_schema', 'performance_schema'))
    AND (${IS_XA_LOCK} AND held.LOCK_TYPE = 'SHARED_WRITE'
      OR ${IS_LASTING} AND h.PROCESSLIST_USER NOT IN ('${OPERATOR_USER}', 'system user'))
  GROUP BY 1 ORDER BY 1 LIMIT ${MOST_DATABASES}`;

/**
 * One lock for each database, of those that have lasted longer than our statements wait. `condition` selects
 * among the rows `held` of performance_schema.metadata_locks. The list is empty if the server does not tell.
 */
export async function readLastingLocks(server: Queryable, condition = 'TRUE'): Promise<HeldLock[]> {
  const rows = await server.query(lastingLocks(condition), QUERY_TIMEOUT).catch((error: unknown) => {
    if (serverError(error) === undefined) throw error;
    return [];
  });
  return rows.map(([database, holder]) => {
    const [session, ...user] = String(holder).split(' ');
    return {
      database: String(database),
      holder: Number(session) > 0 ? { session: Number(session), user: user.join(' ') } : 'xa',
    };
  });
}
