/**
 * Compares one range on servers that take writes. It is first read without a lock. Where the results differ a write may be on its way, so that
 * part is narrowed down, and at last read while the original holds back writes to it and the copies have all its transactions.
 */
import { executedOf, QUERY_TIMEOUT, type Queryable, quoteText } from './query.ts';
import { type Range, ranges } from './ranges.ts';
import { addSums, NO_ROWS, type Sum, sameSum, sumOf } from './sum.ts';
import type { Table } from './tables.ts';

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
export const WAIT = { unlocked: 60, locked: 2 };
/** Rows that are locked at once, and the parts into which a larger range is cut. */
const [MOST_LOCKED, PARTS] = [100, 16];

export const agree = (sums: readonly Sum[]): boolean => sums.every((sum) => sameSum(sum, sums[0] ?? sum));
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

/** A sum for each server, the original first. Sums that differ were taken at the same transactions. */
export async function compareRange(servers: Servers, table: Table, range: Range): Promise<Sum[]> {
  const sums = await sumsOf(servers, table, range);
  if (agree(sums)) return sums;
  await catchUp(servers, WAIT.unlocked);
  const rows = sums[0]?.rows ?? 0;
  if (rows <= MOST_LOCKED || !table.key) return compareLocked(servers, table, range);

  let total: Sum[] = [];
  const size = Math.max(MOST_LOCKED, Math.ceil(rows / PARTS));
  for await (const part of ranges(servers.original.db, table, size, range)) {
    // rows with one value in the usable columns of the key cannot be cut
    const isSmaller = part.condition !== range.condition;
    // one proven difference is enough, and a table that differs throughout is not locked throughout
    const compare = !agree(total) ? sumsOf : isSmaller ? compareRange : compareLocked;
    total = addEach(total, await compare(servers, table, part));
  }
  return total;
}

export const sumsOf = ({ original, copies }: Servers, table: Table, range: Range): Promise<Sum[]> =>
  all([original, ...copies].map(({ db }) => sumOf(db, table, range)));

async function compareLocked(servers: Servers, table: Table, range: Range): Promise<Sum[]> {
  // a range without writes needs no lock
  const before = await catchUp(servers, WAIT.unlocked);
  const unlocked = await sumsOf(servers, table, range);
  if (agree(unlocked) || (await executedOf(servers.original.db)) === before) return unlocked;
  if (table.engine !== 'InnoDB' || (unlocked[0]?.rows ?? 0) > MOST_UNCUT)
    throw new Undecided('it is being written to, and has no key by which a small part can be locked');

  const { db } = servers.original;
  const run = (sql: string) => db.query(sql, QUERY_TIMEOUT);
  await catchUp(servers, WAIT.unlocked);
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
    // a transaction gives up its row locks just before its GTID counts as executed
    return agree(sums) ? sums : await read();
  } finally {
    // fails if the locks were lost too early
    await run('ROLLBACK');
    await run('SET wait_timeout = 86400');
  }
}

/** Rows that are locked at once where the key allows no smaller range. */
const MOST_UNCUT = 100_000;
