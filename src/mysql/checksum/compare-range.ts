/**
 * Compares one range on servers that take writes. It is first read without a lock. Where the results differ a write may be on its way, so that
 * part is narrowed down, and at last read while the original holds back writes to it and the copies have all its transactions.
 */
import { parseGtidSet, subtract, union } from '../gtid.ts';
import type { Table } from '../sql/catalog.ts';
import { QUERY_TIMEOUT, type Queryable } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { executedOf } from './query.ts';
import { type Range, ranges } from './ranges.ts';
import { addSums, NO_ROWS, type Sum, sameSum, sumOf } from './sum.ts';

export interface Server {
  readonly name: string;
  readonly db: Queryable;
}

export interface Servers {
  readonly original: Server;
  /** They replicate from the original, and need its GTIDs. */
  readonly copies: readonly Server[];
}

/** Says why a table has no result for now. */
export class Undecided extends Error {
  override readonly name = 'Undecided';
}

/** Seconds for the copies to catch up, and the same while writers wait for it. */
export const WAIT = { unlocked: 60, locked: 1 };
/** Rows that are locked at once, and the parts into which a larger range is cut. */
const [MOST_LOCKED, PARTS] = [100, 16];
/** Rows that are locked at once where the key allows no smaller range. */
const MOST_UNCUT = 100_000;

const agree = (sums: readonly Sum[]): boolean => sums.every((sum) => sameSum(sum, sums[0] ?? sum));
export const addEach = (a: readonly Sum[], b: readonly Sum[]): Sum[] =>
  b.map((sum, at) => addSums(a[at] ?? NO_ROWS, sum));

/** Waits for all, also after a failure, so that no session is still busy afterwards. */
export async function all<Value>(work: readonly Promise<Value>[]): Promise<Value[]> {
  await Promise.allSettled(work);
  return Promise.all(work);
}

/** Resolves to the transactions of the original once all copies have them. */
export async function catchUp({ original, copies }: Servers, seconds: number): Promise<string> {
  const executed = await executedOf(original.db);
  await all(
    copies.map(async ({ name, db }) => {
      const [[late] = []] = await db.query(
        `SELECT WAIT_FOR_EXECUTED_GTID_SET(${quoteText(executed)}, ${seconds})`,
        QUERY_TIMEOUT,
      );
      if (late !== '0') throw new Undecided(`${name} is more than ${seconds} s behind ${original.name}`);
    }),
  );
  return executed;
}

/**
 * A sum for each server, the original first. Adds to `differing` the copies that differ at the same transactions, and the others get the sum of
 * the original. One proof is enough for a copy, so that a table that differs throughout is not locked throughout: its later sums prove nothing.
 */
export async function compareRange(
  servers: Servers,
  table: Table,
  range: Range,
  differing: Set<Server>,
): Promise<Sum[]> {
  const { original, copies } = servers;
  const sums = await sumsOf(servers, table, range);
  const open = { original, copies: copies.filter((copy) => !differing.has(copy)) };
  const everyone = [original, ...copies];
  if (agree(sums.filter((_, at) => !differing.has(everyone[at] ?? original)))) return sums;
  await catchUp(open, WAIT.unlocked);
  const rows = sums[0]?.rows ?? 0;
  const prove = async (): Promise<Sum[]> => {
    const exactly = table.engine === 'InnoDB' && rows <= MOST_UNCUT ? compareLocked : compareStill;
    const [own = NO_ROWS, ...theirs] = await exactly(open, table, range);
    for (const [at, copy] of open.copies.entries()) {
      const sum = theirs[at] ?? NO_ROWS;
      sums[everyone.indexOf(copy)] = sum;
      if (!sameSum(sum, own)) differing.add(copy);
    }
    return sums.with(0, own);
  };
  if (rows <= MOST_LOCKED || !table.key) return prove();

  let total: Sum[] = [];
  const size = Math.max(MOST_LOCKED, Math.ceil(rows / PARTS));
  for await (const part of ranges(original.db, table, size, range)) {
    // rows with one value in the usable columns of the key cannot be cut
    if (part.condition === range.condition) return prove();
    total = addEach(total, await compareRange(servers, table, part, differing));
  }
  return total;
}

export const sumsOf = ({ original, copies }: Servers, table: Table, range: Range): Promise<Sum[]> =>
  all([original, ...copies].map(({ db }) => sumOf(db, table, range)));

/**
 * After a failover a copy may be ahead of the original, and then its rows prove nothing. A secondary also commits a little before its primary at
 * times. Transactions from sources that the original does not know, such as the marks of a follower, do not count.
 */
async function demandLead({ original, copies }: Servers): Promise<void> {
  const theirs = union(...(await all(copies.map(({ db }) => executedOf(db)))).map(parseGtidSet));
  const own = parseGtidSet(await executedOf(original.db));
  if ([...subtract(theirs, own).keys()].some((source) => own.has(source)))
    throw new Undecided(`another server is ahead of ${original.name}`);
}

/** Rows are visible, and their locks gone, a moment before their GTID counts as executed. */
async function awaitCommits({ db }: Server): Promise<void> {
  const [[owned] = []] = await db.query('SELECT @@GLOBAL.gtid_owned', QUERY_TIMEOUT);
  const gtids = owned?.replace(/#\d+/g, '');
  // an applier also owns a GTID while it waits for our lock, so a timeout is no fault
  if (gtids) await db.query(`SELECT WAIT_FOR_EXECUTED_GTID_SET(${quoteText(gtids)}, 1)`, QUERY_TIMEOUT);
}

async function compareStill(servers: Servers, table: Table, range: Range): Promise<Sum[]> {
  const before = await catchUp(servers, WAIT.unlocked);
  const sums = await sumsOf(servers, table, range);
  if (agree(sums)) return sums;
  await demandLead(servers);
  await awaitCommits(servers.original);
  if ((await executedOf(servers.original.db)) === before) return sums;
  throw new Undecided('it may be taking writes, and no small part of it can be locked');
}

async function compareLocked(servers: Servers, table: Table, range: Range): Promise<Sum[]> {
  const { db } = servers.original;
  const run = (sql: string) => db.query(sql, QUERY_TIMEOUT);
  // wait_timeout frees the writers if this program is suspended or cut off
  await run('SET wait_timeout = 10');
  await run('START TRANSACTION');
  try {
    const own = await sumOf(db, table, range, true);
    const read = async (): Promise<Sum[]> => {
      await catchUp(servers, WAIT.locked);
      return [own, ...(await all(servers.copies.map((copy) => sumOf(copy.db, table, range))))];
    };
    const sums = await read();
    if (agree(sums)) return sums;
    await awaitCommits(servers.original);
    const again = await read();
    if (!agree(again)) await demandLead(servers);
    return again;
  } finally {
    // fails if the locks were lost too early
    await run('ROLLBACK');
    await run('SET wait_timeout = 86400');
  }
}
