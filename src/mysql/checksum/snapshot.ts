/**
 * One snapshot in several sessions, with its GTID set. MySQL tells that set only under a lock, and managed services refuse the global one. So
 * another session locks all tables for a moment.
 */

import { describeHolder, LONG_HELD_SECONDS } from '../activity/lock-holders.ts';
import { lockWithDeadline } from '../locks/deadline.ts';
import { readLastingLocks } from '../locks/lasting.ts';
import { listTables, quoteTable, type Selection, type TableName } from '../sql/catalog.ts';
import { serverError } from '../sql/failure.ts';
import { lockTimeoutFor } from '../sql/lock-timeouts.ts';
import { QUERY_TIMEOUT, type Queryable } from '../sql/queryable.ts';
import { executedOf } from './query.ts';

export interface SnapshotRequest extends Selection {
  /** Sessions of one server, after `prepareSession`. */
  readonly locker: Queryable;
  readonly readers: readonly Queryable[];
  readonly sleep: (milliseconds: number) => Promise<unknown>;
  readonly say?: (text: string) => void;
}

export interface Snapshot {
  /** The snapshot has what these transactions wrote to the tables, and nothing else. */
  readonly executed: string;
  readonly tables: readonly TableName[];
}

export class NoSnapshot extends Error {
  override readonly name = 'NoSnapshot';
}

/** Under steady writes a read lock may never get its turn. A write lock does, but it holds up readers too, and a read-only server refuses it. */
const LOCKS = ['READ', 'WRITE', 'READ', 'WRITE', 'READ', 'WRITE'] as const;
/** Seconds. wait_timeout frees the writers should this program vanish. */
const LOCK_IDLE = 20;
/** The time between two attempts, in which the transactions that were in the way can end. */
const PAUSE_MS = 3_000;
const ER_QUERY_INTERRUPTED = 1317;

/** The readers stay in their transactions. A snapshot does not cover later DDL, and only InnoDB has one. */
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

/** Resolves with the snapshot, or with the reason why this attempt has none. */
async function snapshotUnder(lock: string, request: SnapshotRequest): Promise<Snapshot | string> {
  const { locker, readers } = request;
  const run = (sql: string) => locker.query(sql, QUERY_TIMEOUT);
  const tables = await listTables(locker, request);
  // LOCK TABLES keeps the tables that it has while it waits for the next, so a hopeless attempt is left out.
  const conflicts = lock === 'READ' ? "held.LOCK_TYPE NOT IN ('SHARED_READ', 'SHARED_READ_ONLY')" : 'TRUE';
  const locks = await readLastingLocks(locker, `held.OBJECT_TYPE = 'TABLE' AND ${conflicts}`);
  const held = locks.find(
    ({ database, seconds }) =>
      seconds >= LONG_HELD_SECONDS && tables.some(({ schema }) => schema === database),
  );
  if (held) return `${describeHolder(held.holder)} holds a lock in ${held.database}`;
  let executed: string;
  await run(`SET ${lockTimeoutFor('lockTables')}, wait_timeout = ${LOCK_IDLE}`);
  try {
    if (tables.length > 0)
      await lockWithDeadline(
        locker,
        readers[0] ?? locker,
        `LOCK TABLES ${tables.map((table) => `${quoteTable(table)} ${lock}`)}`,
      );
    executed = await executedOf(locker);
    await Promise.all(
      readers.map((reader) =>
        reader.query('START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY', QUERY_TIMEOUT),
      ),
    );
  } finally {
    // fails if the locks were lost too early
    await run('UNLOCK TABLES');
    await run(`SET ${lockTimeoutFor('readTables')}, wait_timeout = 86400`);
  }
  // table locks do not hold up CREATE TABLE
  const isComplete = JSON.stringify(await listTables(locker, request)) === JSON.stringify(tables);
  return isComplete ? { executed, tables } : 'tables are being created';
}
