/**
 * Compares one key range of a table between servers while writes continue.
 *
 * The range is first read without a lock. A mismatch may only be a write that has not replicated yet, so the
 * range is split to narrow the mismatch down. The remaining part is then read again, while the original
 * server blocks writes to it and the copies have caught up.
 */
import { parseGtidSet, subtract, union } from '../gtid.ts';
import type { Table } from '../sql/catalog.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { queryGtidExecuted } from './prepare-session.ts';
import { addChecksums, checksumOfRange, NO_ROWS, type RowChecksum, sameChecksum } from './row-checksum.ts';
import { type Range, ranges } from './split-key-ranges.ts';

export interface Server {
  readonly name: string;
  readonly db: Queryable;
}

export interface Servers {
  readonly original: Server;
  /** The servers to compare with the original. They must replicate from it and keep its GTIDs. */
  readonly copies: readonly Server[];
}

/** Thrown if a table cannot be compared at the moment. The message gives the reason. */
export class Undecided extends Error {
  override readonly name = 'Undecided';
}

/** How many seconds to wait for the copies to catch up. `locked` applies while a lock blocks writers. */
export const CATCH_UP_SECONDS = { unlocked: 60, locked: 1 };
/** The maximum number of rows to lock at once. */
const MAX_LOCKED_ROWS = 100;
/** The number of parts into which a range is split if it has too many rows to lock. */
const PARTS = 16;
/** The maximum number of rows to lock at once in a range that cannot be split by its key. */
const MAX_UNSPLITTABLE_ROWS = 100_000;

const agree = (sums: readonly RowChecksum[]): boolean =>
  sums.every((sum) => sameChecksum(sum, sums[0] ?? sum));
export const addChecksumsPairwise = (a: readonly RowChecksum[], b: readonly RowChecksum[]): RowChecksum[] =>
  b.map((sum, at) => addChecksums(a[at] ?? NO_ROWS, sum));

/** Like Promise.all, but waits for every promise before it rejects, so that no session is left busy. */
export async function settleAllOrThrow<Value>(work: readonly Promise<Value>[]): Promise<Value[]> {
  await Promise.allSettled(work);
  return Promise.all(work);
}

/**
 * Waits until all copies have applied the original's executed GTID set, and returns that set. Throws
 * Undecided if a copy takes longer than `seconds`.
 */
export async function catchUp({ original, copies }: Servers, seconds: number): Promise<string> {
  const executed = await queryGtidExecuted(original.db);
  await settleAllOrThrow(
    copies.map(async ({ name, db }) => {
      const [[late] = []] = await db.query(
        `SELECT WAIT_FOR_EXECUTED_GTID_SET(${quoteText(executed)}, ${seconds})`,
        QUERY_TIMEOUT_MS,
      );
      if (late !== '0') throw new Undecided(`${name} is more than ${seconds} s behind ${original.name}`);
    }),
  );
  return executed;
}

/**
 * Compares one key range of a table between the original server and its replicas (the copies), and adds each
 * replica that is proven to differ to `differing`. Returns the range's checksum on each server, the original
 * first.
 *
 * A mismatch may only be replica lag, so it is confirmed by a second read while the range takes no writes.
 * That step locks rows, and is skipped for replicas that are already in `differing`. Their checksums may
 * therefore differ through lag alone.
 */
export async function compareRange(
  servers: Servers,
  table: Table,
  range: Range,
  differing: Set<Server>,
): Promise<RowChecksum[]> {
  const { original, copies } = servers;
  const sums = await rangeChecksumsOf(servers, table, range);
  const open = { original, copies: copies.filter((copy) => !differing.has(copy)) };
  const everyone = [original, ...copies];
  if (agree(sums.filter((_, at) => !differing.has(everyone[at] ?? original)))) return sums;
  await catchUp(open, CATCH_UP_SECONDS.unlocked);
  const rows = sums[0]?.rows ?? 0;
  const prove = async (): Promise<RowChecksum[]> => {
    const exactly =
      table.engine === 'InnoDB' && rows <= MAX_UNSPLITTABLE_ROWS ? compareLocked : compareWhileIdle;
    const [own = NO_ROWS, ...theirs] = await exactly(open, table, range);
    for (const [at, copy] of open.copies.entries()) {
      const sum = theirs[at] ?? NO_ROWS;
      sums[everyone.indexOf(copy)] = sum;
      if (!sameChecksum(sum, own)) differing.add(copy);
    }
    return sums.with(0, own);
  };
  if (rows <= MAX_LOCKED_ROWS || !table.key) return prove();

  let total: RowChecksum[] = [];
  const size = Math.max(MAX_LOCKED_ROWS, Math.ceil(rows / PARTS));
  for await (const part of ranges(original.db, table, size, range)) {
    // The range cannot be split if all its rows have the same value in the usable key columns.
    if (part.condition === range.condition) return prove();
    total = addChecksumsPairwise(total, await compareRange(servers, table, part, differing));
  }
  return total;
}

export const rangeChecksumsOf = (
  { original, copies }: Servers,
  table: Table,
  range: Range,
): Promise<RowChecksum[]> =>
  settleAllOrThrow([original, ...copies].map(({ db }) => checksumOfRange(db, table, range)));

/**
 * Throws Undecided if a replica has transactions that the original server lacks, because a checksum mismatch
 * then proves nothing. That happens after a failover, or when a secondary commits slightly before its
 * primary. GTIDs with a UUID that the original does not know are ignored, such as the empty transactions that
 * mark a follower's timelines.
 */
async function assertNoCopyAhead({ original, copies }: Servers): Promise<void> {
  const theirs = union(
    ...(await settleAllOrThrow(copies.map(({ db }) => queryGtidExecuted(db)))).map(parseGtidSet),
  );
  const own = parseGtidSet(await queryGtidExecuted(original.db));
  if ([...subtract(theirs, own).keys()].some((source) => own.has(source)))
    throw new Undecided(`another server is ahead of ${original.name}`);
}

/**
 * Waits up to a second for the commits in progress to appear in gtid_executed. A commit makes its rows
 * visible and releases its locks shortly before that.
 */
async function awaitCommits({ db }: Server): Promise<void> {
  const [[owned] = []] = await db.query('SELECT @@GLOBAL.gtid_owned', QUERY_TIMEOUT_MS);
  const gtids = owned?.replace(/#\d+/g, '');
  // Ignore a timeout. gtid_owned also lists the transaction of an applier that is blocked by this
  // comparison's row locks, and that one cannot commit yet.
  if (gtids) await db.query(`SELECT WAIT_FOR_EXECUTED_GTID_SET(${quoteText(gtids)}, 1)`, QUERY_TIMEOUT_MS);
}

async function compareWhileIdle(servers: Servers, table: Table, range: Range): Promise<RowChecksum[]> {
  const before = await catchUp(servers, CATCH_UP_SECONDS.unlocked);
  const sums = await rangeChecksumsOf(servers, table, range);
  if (agree(sums)) return sums;
  await assertNoCopyAhead(servers);
  await awaitCommits(servers.original);
  if ((await queryGtidExecuted(servers.original.db)) === before) return sums;
  throw new Undecided('it may be taking writes, and no small part of it can be locked');
}

async function compareLocked(servers: Servers, table: Table, range: Range): Promise<RowChecksum[]> {
  const { db } = servers.original;
  const run = (sql: string) => db.query(sql, QUERY_TIMEOUT_MS);
  // A short wait_timeout releases the locks if this program is suspended or loses its connection.
  await run('SET wait_timeout = 10');
  await run('START TRANSACTION');
  try {
    const own = await checksumOfRange(db, table, range, true);
    const read = async (): Promise<RowChecksum[]> => {
      await catchUp(servers, CATCH_UP_SECONDS.locked);
      return [
        own,
        ...(await settleAllOrThrow(servers.copies.map((copy) => checksumOfRange(copy.db, table, range)))),
      ];
    };
    const sums = await read();
    if (agree(sums)) return sums;
    await awaitCommits(servers.original);
    const again = await read();
    if (!agree(again)) await assertNoCopyAhead(servers);
    return again;
  } finally {
    // If the connection was lost, the locks were released too early and the checksums are unreliable.
    // ROLLBACK then throws, so that they are not returned.
    await run('ROLLBACK');
    await run('SET wait_timeout = 86400');
  }
}
