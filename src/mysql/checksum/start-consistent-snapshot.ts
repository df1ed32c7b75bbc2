/**
 * Starts the same consistent snapshot in several sessions, and determines its GTID set. That set can only be
 * read reliably under a lock, and managed services refuse the global read lock. A separate session therefore
 * locks all tables briefly.
 */

import { describeHolder, LONG_HELD_SECONDS } from '../activity/describe-lock-holders.ts';
import { readLongHeldLocks } from '../locks/find-locks-blocking-account-changes.ts';
import { lockWithDeadline } from '../locks/lock-tables-with-deadline.ts';
import { listTables, quoteTable, type SchemaFilter, type TableName } from '../sql/catalog.ts';
import { serverError } from '../sql/classify-errors.ts';
import { lockTimeoutFor } from '../sql/lock-timeouts.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../sql/queryable.ts';
import { queryGtidExecuted } from './prepare-session.ts';

export interface SnapshotRequest extends SchemaFilter {
  /**
   * The session that locks the tables. It and all `readers` must be connected to the same server, and set up
   * by `prepareSession`.
   */
  readonly locker: Queryable;
  readonly readers: readonly Queryable[];
  readonly sleep: (milliseconds: number) => Promise<unknown>;
  readonly say?: (text: string) => void;
}

export interface Snapshot {
  /** The GTID set of the snapshot. The tables contain the writes of exactly these transactions. */
  readonly executed: string;
  readonly tables: readonly TableName[];
}

export class NoSnapshot extends Error {
  override readonly name = 'NoSnapshot';
}

/**
 * The lock type for each attempt. The types alternate because steady writes can starve a read lock. A write
 * lock is not starved, but it also blocks readers, and a read-only server refuses it.
 */
const LOCKS = ['READ', 'WRITE', 'READ', 'WRITE', 'READ', 'WRITE'] as const;
/** The wait_timeout of the locking session, in seconds. It releases the locks if this program vanishes. */
const LOCK_IDLE_SECONDS = 20;
/** The pause between two attempts to lock the tables, during which blocking transactions can end. */
const PAUSE_MS = 3_000;
const ER_QUERY_INTERRUPTED = 1317;

/**
 * Starts the snapshot, and leaves each reader in an open transaction. The snapshot covers only InnoDB tables,
 * and does not hide later DDL. Throws NoSnapshot if all attempts fail.
 */
export async function startSnapshot(request: SnapshotRequest): Promise<Snapshot> {
  let why = '';
  for (const [attempt, lock] of LOCKS.entries()) {
    if (attempt > 0) await request.sleep(PAUSE_MS);
    try {
      const snapshot = await snapshotUnder(lock, request);
      if (typeof snapshot !== 'string') return snapshot;
      why = snapshot;
    } catch (error) {
      if (serverError(error) === undefined) throw error;
      if (lock === 'READ' || !why) why = reasonOf(error);
    }
    request.say?.(`the tables are not locked yet: ${why}`);
  }
  throw new NoSnapshot(
    `the tables cannot be locked for a moment (${why}): end long transactions, or try at a quieter time`,
  );
}

const reasonOf = (error: unknown): string =>
  serverError(error) === ER_QUERY_INTERRUPTED
    ? 'open transactions have not ended in time'
    : (error as Error).message;

/** Makes one attempt with the given lock type. Returns the snapshot, or the reason why the attempt failed. */
async function snapshotUnder(lock: string, request: SnapshotRequest): Promise<Snapshot | string> {
  const { locker, readers } = request;
  const run = (sql: string) => locker.query(sql, QUERY_TIMEOUT_MS);
  const tables = await listTables(locker, request);
  // Skip the attempt if another session has held a conflicting lock for long. LOCK TABLES would keep the
  // other tables locked while it waits for that one.
  const conflicts = lock === 'READ' ? "held.LOCK_TYPE NOT IN ('SHARED_READ', 'SHARED_READ_ONLY')" : 'TRUE';
  const locks = await readLongHeldLocks(locker, `held.OBJECT_TYPE = 'TABLE' AND ${conflicts}`);
  const held = locks.find(
    ({ database, seconds }) =>
      seconds >= LONG_HELD_SECONDS && tables.some(({ schema }) => schema === database),
  );
  if (held) return `${describeHolder(held.holder)} holds a lock in ${held.database}`;
  let executed: string;
  await run(`SET ${lockTimeoutFor('lockTables')}, wait_timeout = ${LOCK_IDLE_SECONDS}`);
  try {
    if (tables.length > 0)
      await lockWithDeadline(
        locker,
        readers[0] ?? locker,
        `LOCK TABLES ${tables.map((table) => `${quoteTable(table)} ${lock}`)}`,
      );
    executed = await queryGtidExecuted(locker);
    await Promise.all(
      readers.map((reader) =>
        reader.query('START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY', QUERY_TIMEOUT_MS),
      ),
    );
  } finally {
    // If the connection was lost, the locks were released too early and the snapshot may be inconsistent.
    // UNLOCK TABLES then throws, so that the snapshot is not used.
    await run('UNLOCK TABLES');
    await run(`SET ${lockTimeoutFor('readTables')}, wait_timeout = 86400`);
  }
  // List the tables again, because table locks do not block CREATE TABLE.
  const isComplete = JSON.stringify(await listTables(locker, request)) === JSON.stringify(tables);
  return isComplete ? { executed, tables } : 'tables are being created';
}
