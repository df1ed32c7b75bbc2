/**
 * Finds the sessions and prepared XA transactions whose locks would block a change of databases or accounts,
 * so that the status can name them.
 */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { ALL_ACCOUNTS, type HeldLock, LONG_HELD_SECONDS } from '../activity/describe-lock-holders.ts';
import { isClient } from '../sessions/filters.ts';
import { noRowsOnServerError } from '../sql/classify-errors.ts';
import { LOCK_TIMEOUT_SECONDS } from '../sql/lock-timeouts.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../sql/queryable.ts';

/**
 * An SQL condition that the metadata lock `held`, left-joined with its owner thread `h`, belongs to a
 * prepared XA transaction. It matches three cases: the thread that prepared the transaction has ended; the
 * main thread has recovered the lock after a restart; or the lock is a copy that MySQL made for the prepared
 * transaction, which has sql/mdl.cc as its SOURCE.
 */
export const IS_XA_LOCK = `(h.THREAD_ID IS NULL OR h.NAME = 'thread/sql/main'
  OR held.SOURCE LIKE 'mdl.cc:%' AND held.LOCK_DURATION = 'TRANSACTION' AND held.LOCK_TYPE = 'SHARED_WRITE')`;

/**
 * An SQL condition for the locks that block account management: those of FLUSH TABLES WITH READ LOCK, LOCK
 * INSTANCE, and LOCK TABLES on the grant tables.
 */
const BLOCKS_ACCOUNTS = `(held.OBJECT_TYPE IN ('GLOBAL', 'BACKUP LOCK') AND held.LOCK_TYPE = 'SHARED'
  OR held.OBJECT_SCHEMA = 'mysql' AND held.LOCK_TYPE = 'SHARED_READ_ONLY' AND held.OBJECT_NAME IN
    ('user', 'db', 'tables_priv', 'columns_priv', 'procs_priv', 'proxies_priv', 'role_edges', 'default_roles', 'global_grants'))`;
/**
 * An SQL condition for locks of unknown age: explicit locks, and those of an XA transaction whose client has
 * gone.
 */
const HAS_NO_AGE = `(h.PROCESSLIST_USER IS NULL OR ${BLOCKS_ACCOUNTS} OR held.LOCK_TYPE IN ('SHARED_READ_ONLY', 'SHARED_NO_READ_WRITE'))`;
/**
 * An SQL expression for a lock's age, capped at `LONG_HELD_SECONDS`. It subtracts 1 from PROCESSLIST_TIME,
 * which counts whole seconds of the clock and so can be 1 for a statement that has just begun.
 */
const SECONDS = `IF(${HAS_NO_AGE}, ${LONG_HELD_SECONDS}, LEAST(${LONG_HELD_SECONDS},
  GREATEST(IFNULL(h.PROCESSLIST_TIME, 0) - 1, IFNULL(trx.TIMER_WAIT DIV 1000000000000, 0))))`;
/**
 * The maximum number of locked databases to list, which keeps a member report small. A statement on a locked
 * database beyond this limit runs into its lock timeout.
 */
const MAX_DATABASES = 200;

/**
 * Returns a query for the oldest lock in each database. The second column joins the lock's age, the holder's
 * id or `xa`, and its user. MAX picks the oldest lock, and always the same one among long-held locks, so that
 * the status is stable.
 */
const lastingLocks = (condition: string): string => `SELECT
    IF(${BLOCKS_ACCOUNTS}, '${ALL_ACCOUNTS}', held.OBJECT_SCHEMA),
    MAX(CONCAT_WS(' ', LPAD(${SECONDS}, 2, '0'), IF(${IS_XA_LOCK}, 'xa', h.PROCESSLIST_ID), h.PROCESSLIST_USER))
  FROM performance_schema.metadata_locks held
  LEFT JOIN performance_schema.threads h ON h.THREAD_ID = held.OWNER_THREAD_ID
  LEFT JOIN performance_schema.events_transactions_current trx ON trx.THREAD_ID = h.THREAD_ID AND trx.STATE = 'ACTIVE'
  WHERE held.LOCK_STATUS = 'GRANTED' AND (${condition})
    AND (${BLOCKS_ACCOUNTS} OR held.OBJECT_SCHEMA NOT IN ('mysql', 'information_schema', 'performance_schema'))
    AND (${IS_XA_LOCK} AND held.LOCK_TYPE = 'SHARED_WRITE'
      OR ${isClient('h')} AND h.PROCESSLIST_USER <> '${OPERATOR_USER}'
        AND (trx.AUTOCOMMIT = 'NO' OR ${SECONDS} >= ${LOCK_TIMEOUT_SECONDS}))
  GROUP BY 1 ORDER BY 1 LIMIT ${MAX_DATABASES}`;

/**
 * Returns the oldest lock in each database, among those that may be held for long: explicit locks, and the
 * locks of open transactions and of statements that have run longer than our lock timeout. `condition`
 * filters performance_schema.metadata_locks, whose alias is `held`. The list is empty if the server refuses
 * the query.
 */
export async function readLongHeldLocks(server: Queryable, condition = 'TRUE'): Promise<HeldLock[]> {
  const rows = await server.query(lastingLocks(condition), QUERY_TIMEOUT_MS).catch(noRowsOnServerError);
  return rows.map(([database, holder]) => {
    const [seconds, session, ...user] = String(holder).split(' ');
    return {
      database: String(database),
      seconds: Number(seconds),
      holder: Number(session) > 0 ? { session: Number(session), user: user.join(' ') } : 'xa',
    };
  });
}
