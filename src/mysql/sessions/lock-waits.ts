/**
 * Finds which sessions wait for the locks of which others. Locks are read only from performance_schema, which
 * a server allows even during an election.
 */
import { isClient } from './filters.ts';

type QueryRows = (query: string) => Promise<readonly Readonly<Record<string, unknown>>[]>;

export interface LockWait {
  /** The processlist id of the waiting session. `holder` is that of the session that blocks it. */
  readonly waiter: number;
  readonly holder: number;
  /** The user name of the session that holds the lock. */
  readonly user: string;
  /** A description of the locked object for messages, such as `table shop.orders`. */
  readonly object: string;
  /** True if the holder is the donor session of a clone, for a joiner or a backup. */
  readonly isClone?: true;
}

/** The maximum number of lock waits to read at once. Further ones appear once these have ended. */
const MAX_WAITS = 500;

/** An SQL condition that is true if the waiting thread `w` is a replication applier of any channel. */
const IS_APPLIER =
  "w.NAME IN ('thread/sql/replica_worker', 'thread/sql/replica_sql', 'thread/sql/slave_worker', 'thread/sql/slave_sql')";

const WRITES = "'SHARED_WRITE', 'SHARED_WRITE_LOW_PRIO'";
const NO_WRITES = "'SHARED_NO_WRITE', 'SHARED_NO_READ_WRITE'";
const UPGRADABLE = `'SHARED_UPGRADABLE', ${NO_WRITES}`;
/**
 * Returns an SQL condition that two metadata lock types conflict. It covers one half of the symmetric matrix
 * in MySQL's sql/mdl.cc, so callers must test both orders.
 */
const excludes = (one: string, other: string): string =>
  `${one} = 'EXCLUSIVE' OR ${one} = 'SHARED' AND ${other} = 'INTENTION_EXCLUSIVE'
  OR ${one} = 'SHARED_NO_READ_WRITE' AND ${other} NOT IN ('SHARED', 'SHARED_HIGH_PRIO')
  OR ${one} IN ('SHARED_READ_ONLY', ${NO_WRITES}) AND ${other} IN (${WRITES})
  OR ${one} IN (${UPGRADABLE}) AND ${other} IN (${UPGRADABLE})`;
/**
 * An SQL condition that `held` is a stronger lock request that is still pending, behind which the ordinary
 * read or write `wanted` must queue.
 */
const IS_AHEAD = `held.LOCK_STATUS = 'PENDING' AND held.LOCK_TYPE IN ('SHARED', 'EXCLUSIVE', ${NO_WRITES})
  AND wanted.LOCK_TYPE IN ('INTENTION_EXCLUSIVE', 'SHARED_READ', ${WRITES})`;

const countOf = (thread: string, type: string): string =>
  `(SELECT COUNT_STAR FROM performance_schema.events_statements_summary_by_thread_by_event_name
    WHERE THREAD_ID = ${thread}.THREAD_ID AND EVENT_NAME = 'statement/sql/${type}')`;
/**
 * Returns an SQL condition that the thread with this alias has run LOCK TABLES more often than UNLOCK TABLES.
 */
export const hasLockedTables = (thread: string): string =>
  `${countOf(thread, 'lock_tables')} > ${countOf(thread, 'unlock_tables')}`;
/**
 * An SQL condition that a writer is blocked by LOCK TABLES … READ LOCAL, as mysqldump takes it. That lock has
 * the same type as the lock of any SELECT.
 */
const IS_READ_LOCAL = `held.LOCK_TYPE = 'SHARED_READ' AND wanted.LOCK_TYPE IN (${WRITES}) AND ${hasLockedTables('h')}`;

const statementStartOf = (thread: string): string =>
  `(SELECT MIN(TIMER_START) FROM performance_schema.events_statements_current
    WHERE THREAD_ID = ${thread}.THREAD_ID AND END_EVENT_ID IS NULL)`;
const BEGAN_LATER = `IFNULL(${statementStartOf('h')} > ${statementStartOf('w')}, FALSE)`;
const unquoted = (text: string): string => `LOWER(REPLACE(CONVERT(${text} USING utf8mb4), '\`', ''))`;
const FLUSH = unquoted('w.PROCESSLIST_INFO');
/**
 * An SQL condition that the waiting FLUSH TABLES lists tables, but not the table of the lock `held`. It is
 * false for a long statement, whose text the server truncates.
 */
const NAMES_OTHER_TABLES = `IFNULL(${FLUSH} RLIKE '^flush +tables? +[a-z0-9_]' AND LENGTH(w.PROCESSLIST_INFO) < 1000
  AND LOCATE(${unquoted('held.OBJECT_NAME')}, SUBSTRING(${FLUSH}, LENGTH('flush tables '))) = 0, FALSE)`;

const select = (object: string): string =>
  `SELECT STRAIGHT_JOIN w.PROCESSLIST_ID AS waiter, h.PROCESSLIST_ID AS holder, h.PROCESSLIST_USER AS user,
    h.PROCESSLIST_COMMAND AS command, ${object} AS object`;
/** An SQL expression that describes the object of the metadata lock `held` for messages. */
export const LOCKED_OBJECT = `IF(held.OBJECT_SCHEMA IS NULL, 'the server',
  CONCAT(LOWER(held.OBJECT_TYPE), ' ', CONCAT_WS('.', held.OBJECT_SCHEMA, held.OBJECT_NAME)))`;

/** Joins each thread `w` that waits for a metadata lock `wanted` with all locks `held` on the same object. */
export const WANTED_AND_HELD = `performance_schema.threads w
  JOIN performance_schema.metadata_locks wanted ON wanted.OWNER_THREAD_ID = w.THREAD_ID AND wanted.LOCK_STATUS = 'PENDING'
  JOIN performance_schema.metadata_locks held ON held.OBJECT_TYPE = wanted.OBJECT_TYPE
    AND IFNULL(HEX(held.OBJECT_SCHEMA), '') = IFNULL(HEX(wanted.OBJECT_SCHEMA), '')
    AND IFNULL(HEX(held.OBJECT_NAME), '') = IFNULL(HEX(wanted.OBJECT_NAME), '')`;
/** True if the lock `held` of the thread `h` keeps the lock `wanted` from being granted. */
export const IS_CONFLICTING = `(${excludes('held.LOCK_TYPE', 'wanted.LOCK_TYPE')} OR ${excludes('wanted.LOCK_TYPE', 'held.LOCK_TYPE')} OR ${IS_READ_LOCAL})`;

const QUERIES = {
  metadata: `${select(LOCKED_OBJECT)} FROM ${WANTED_AND_HELD}
    JOIN performance_schema.threads h ON h.THREAD_ID = held.OWNER_THREAD_ID
    WHERE (held.LOCK_STATUS = 'GRANTED' OR ${IS_AHEAD}) AND ${IS_CONFLICTING}`,
  /**
   * Finds the sessions that block a FLUSH TABLES, which waits for the tables that were open when it began.
   */
  flush: `${select(LOCKED_OBJECT)} FROM performance_schema.threads w
    JOIN performance_schema.metadata_locks held ON held.OBJECT_TYPE = 'TABLE' AND held.LOCK_STATUS = 'GRANTED'
    JOIN performance_schema.threads h ON h.THREAD_ID = held.OWNER_THREAD_ID
    WHERE w.PROCESSLIST_STATE = 'Waiting for table flush' AND NOT h.PROCESSLIST_STATE <=> w.PROCESSLIST_STATE
      AND held.OBJECT_SCHEMA <> 'performance_schema' AND NOT ${NAMES_OTHER_TABLES}
      AND (h.PROCESSLIST_COMMAND <> 'Sleep' AND h.PROCESSLIST_TIME > 1 AND NOT ${BEGAN_LATER} OR ${hasLockedTables('h')})`,
  /**
   * Finds the sessions on a donor that wait for a running clone, as DDL does during some of its stages. Only
   * information_schema shows that thread state.
   */
  clone: `${select("'the data files, for a clone'")} FROM performance_schema.threads w
    JOIN performance_schema.threads h ON h.PROCESSLIST_COMMAND = 'clone'
    WHERE w.PROCESSLIST_ID IN (SELECT ID FROM information_schema.PROCESSLIST WHERE STATE LIKE 'Waiting for clone%')`,
  /** Finds the sessions that wait for InnoDB row locks, and their blockers. This query needs MySQL 8.0. */
  row: `${select("'rows'")} FROM performance_schema.data_lock_waits waits
    JOIN performance_schema.threads w ON w.THREAD_ID = waits.REQUESTING_THREAD_ID
    JOIN performance_schema.threads h ON h.THREAD_ID = waits.BLOCKING_THREAD_ID WHERE TRUE`,
} as const;

export type LockKind = keyof typeof QUERIES;

/**
 * Returns the waits for locks of this kind that clients hold. `waiters` is an SQL condition on the waiting
 * thread `w` in performance_schema.threads. A pair of sessions may appear more than once.
 */
export async function readLockWaits(
  rows: QueryRows,
  waiters: string,
  kind: LockKind = 'metadata',
): Promise<LockWait[]> {
  const found = await rows(
    `${QUERIES[kind]} AND (${waiters}) AND ${isClient('h')} AND h.THREAD_ID <> w.THREAD_ID LIMIT ${MAX_WAITS}`,
  );
  return found.map(({ waiter, holder, user, command, object }) => ({
    waiter: Number(waiter),
    holder: Number(holder),
    user: String(user),
    object: String(object),
    ...(command === 'clone' && { isClone: true }),
  }));
}

/**
 * Returns the client locks for which replication appliers wait. The lock tables are expensive to read on a
 * busy server, so only those that the threads' states point to are read.
 */
export async function readApplierBlockers(rows: QueryRows, showsRowLocks: boolean): Promise<LockWait[]> {
  const threads = await rows(
    `SELECT IF(PROCESSLIST_COMMAND = 'clone', 'clone', PROCESSLIST_STATE) AS state FROM performance_schema.threads w
      WHERE ${IS_APPLIER} OR PROCESSLIST_COMMAND = 'clone'`,
  );
  const kinds = new Set(threads.flatMap(({ state }) => kindAwaitedIn(String(state)) ?? []));
  if (!showsRowLocks) kinds.delete('row');
  const found: LockWait[] = [];
  for (const kind of kinds) found.push(...(await readLockWaits(rows, IS_APPLIER, kind)));
  return found;
}

function kindAwaitedIn(state: string): LockKind | undefined {
  if (/^Waiting for .* lock$/i.test(state)) return 'metadata';
  if (state === 'Waiting for table flush') return 'flush';
  if (state === 'clone') return 'clone';
  // A wait for a row lock has no thread state of its own, so any thread that seems active may be in one.
  return /waiting/i.test(state) ? undefined : 'row';
}
