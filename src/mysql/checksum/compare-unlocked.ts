/**
 * Compares a table between a primary and its secondaries, one key range at a time, without any row lock.
 *
 * The servers are not read at exactly the same transaction, so a mismatch may only be a concurrent write. A
 * real difference lasts. A mismatch is therefore narrowed down to one row, which is then read many times.
 */
import { describeTable, type Table, type TableName } from '../sql/catalog.ts';
import { serverError } from '../sql/classify-errors.ts';
import { QUERY_TIMEOUT_MS } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { type Server, type Servers, settleAllOrThrow, Undecided } from './compare-range.ts';
import { isDiscardedOnAll, TABLESPACE_DISCARDED } from './discarded-tablespace.ts';
import { queryGtidExecuted } from './prepare-session.ts';
import { checksumOfRange, type RowChecksum, sameChecksum, Unreadable } from './row-checksum.ts';
import { presentRange, type Range, ranges, rowsPerRange, WHOLE } from './split-key-ranges.ts';

/** The place in a table at which a comparison goes on. */
export interface Cursor {
  /**
   * The key to which the bounds belong. If DDL has changed the key, the table is read from its start again.
   */
  readonly key: string;
  /** The bounds of the rows that the scan has yet to read. */
  readonly after: Range['after'];
  readonly upTo?: Range['upTo'];
}

export interface RangeResult<Copy = Server> {
  /** Where the next range begins. It is absent at the end of the table. */
  readonly next?: Cursor;
  /** The secondaries that are proven to differ, each with the first column that does, if there is one. */
  readonly differing: ReadonlyMap<Copy, string | undefined>;
  /** Why some rows of the range were not compared. */
  readonly doubt?: string;
  /** True if an error ended the reading. The same range may then be tried again. */
  readonly hasFailed?: true;
}

export interface Pacing {
  /** Waits until the comparison may read again. It rejects to cancel the comparison. */
  pace(): Promise<void>;
  sleep(milliseconds: number): Promise<void>;
}

/**
 * The max_execution_time that the sessions need. A read holds a metadata lock, so DDL waits for it, and all
 * other statements on that table wait behind the DDL. A range that takes longer is split.
 */
export const MAX_READ_MS = 2_000;
const ER_QUERY_TIMEOUT = 3024;
const ER_LOCK_WAIT_TIMEOUT = 1205;

/** How long a server may take to apply the transactions of another. */
const CATCH_UP_SECONDS = 20;
/** The number of parts into which a range with a mismatch is split. */
const PARTS = 16;
/** The number of times that a range is split. Only a part that keeps growing is not one row by then. */
const MAX_DEPTH = 8;
/**
 * The number of readings in which a row must differ, with none in which it agrees. One such reading proves
 * nothing, because the value may have changed and changed back. If the readings are independent, even the
 * least favourable pattern of writes produces one in fewer than 15% of them, and twenty in fewer than 1e-16.
 */
const PROOF_READINGS = 20;
const MAX_READINGS = 3 * PROOF_READINGS;
/** The longest pause between two readings. Pauses are random, so that no periodic write keeps step. */
const MAX_PAUSE_MS = 400;

/** Waits until the server has applied a GTID set. Throws Undecided if it is too far behind. */
export async function awaitTransactions({ name, db }: Server, gtids: string): Promise<void> {
  const [[late] = []] = await db.query(
    `SELECT /*+ MAX_EXECUTION_TIME(${QUERY_TIMEOUT_MS}) */ WAIT_FOR_EXECUTED_GTID_SET(${quoteText(gtids)}, ${CATCH_UP_SECONDS})`,
    QUERY_TIMEOUT_MS,
  );
  if (late !== '0') throw new Undecided(`${name} is more than ${CATCH_UP_SECONDS} s behind`);
}

/**
 * Compares the range of a table that begins at `cursor`, or its first range. A table that cannot be read gets
 * a `doubt`. Rejects if a session ends, and with Undecided if a server lags.
 *
 * A scan ends at the highest key that existed when it began. Otherwise it could chase new rows for ever.
 */
export async function compareNextRange(
  servers: Servers,
  name: TableName,
  cursor: Cursor | undefined,
  pacing: Pacing,
): Promise<RangeResult> {
  const { db } = servers.original;
  const sessions = [db, ...servers.copies.map((copy) => copy.db)];
  try {
    const table = await describeTable(db, name);
    if (!table) return { differing: new Map(), doubt: 'it was dropped or renamed', hasFailed: true };
    const key = JSON.stringify(table.key ?? null);
    const size = rowsPerRange(table);
    const { after, upTo } = cursor?.key === key ? cursor : await presentRange(sessions, table);
    const { value: range = WHOLE } = await ranges(db, table, size, { ...WHOLE, after, upTo }).next();
    const search = new DifferenceSearch(servers, table, pacing);
    await search.compare(range, size);
    return {
      differing: search.differing,
      ...(search.doubt && { doubt: search.doubt }),
      ...(`${range.upTo}` !== `${upTo}` && { next: { key, after: range.upTo, upTo } }),
    };
  } catch (error) {
    if (await isDiscardedOnAll(error, sessions, name)) return { differing: new Map() };
    return { differing: new Map(), doubt: doubtOf(error), hasFailed: true };
  }
}

/** Returns why a table cannot be read. The text of a server's error is left out, as it may quote a key. */
function doubtOf(error: unknown): string {
  if (error instanceof Unreadable) return error.message;
  const number = serverError(error);
  if (number === undefined) throw error;
  if (number === TABLESPACE_DISCARDED) return 'its tablespace is discarded on some members or partitions';
  return number === ER_LOCK_WAIT_TIMEOUT ? 'it is locked' : `reading it fails with MySQL error ${number}`;
}

/** Searches one range of a table for a row that differs on each secondary. */
class DifferenceSearch {
  readonly differing = new Map<Server, string | undefined>();
  doubt: string | undefined;
  readonly #original: Server;
  readonly #copies: readonly Server[];
  readonly #table: Table;
  readonly #pacing: Pacing;

  constructor({ original, copies }: Servers, table: Table, pacing: Pacing) {
    this.#original = original;
    this.#copies = copies;
    this.#table = table;
    this.#pacing = pacing;
  }

  /** Compares a range of about `size` rows on the secondaries that are not known to differ yet. */
  async compare(range: Range, size: number, among = this.#copies, depth = 0): Promise<void> {
    const copies = among.filter((copy) => !this.differing.has(copy));
    if (copies.length === 0) return;
    const reading = await this.#readTogether(range, copies);
    await this.#pacing.pace();
    const suspects = reading?.mismatching ?? copies;
    if (suspects.length === 0) return;
    const rows = reading?.rows ?? size;
    const parts = depth < MAX_DEPTH ? await this.#partsOf(range, rows) : [];
    for (const part of parts) await this.compare(part, Math.ceil(rows / parts.length), suspects, depth + 1);
    if (parts.length > 0) return;
    if (reading) for (const copy of suspects) await this.#prove(range, copy);
    else
      this.doubt = `a part of it takes more than ${MAX_READ_MS / 1_000} s to read, and cannot be split further. A very large row has that effect, and so does a primary key with an ENUM, a SET or a prefix`;
  }

  /**
   * Splits a range of about `rows` rows, or returns no part if it cannot be split. All bounds are read before
   * any part is compared, so that concurrent inserts cannot keep adding parts.
   */
  async #partsOf(range: Range, rows: number): Promise<Range[]> {
    if (rows <= 1) return [];
    const size = Math.ceil(rows / PARTS);
    const parts: Range[] = [];
    // The last of the parts takes whatever has been inserted since the rows were counted.
    for await (const part of ranges(this.#original.db, this.#table, size, range, 2 * PARTS)) {
      if (part.condition === range.condition) return this.#partsOf(range, size);
      parts.push(part);
    }
    return parts;
  }

  /**
   * Reads a range on all servers at nearly the same transaction. Returns undefined if that takes too long.
   */
  async #readTogether(range: Range, copies: readonly Server[]) {
    const executed = await queryGtidExecuted(this.#original.db);
    try {
      const [own, ...theirs] = await settleAllOrThrow(
        [this.#original, ...copies].map(async (server) => {
          if (server !== this.#original) await awaitTransactions(server, executed);
          return this.#checksum(server, range);
        }),
      );
      const mismatching = copies.filter((_, at) => !own || !theirs[at] || !sameChecksum(own, theirs[at]));
      return { rows: own?.rows ?? 0, mismatching };
    } catch (error) {
      if (serverError(error) === ER_QUERY_TIMEOUT) return undefined;
      throw error;
    }
  }

  /**
   * Reads a range on the primary, on a secondary, and on the primary again. Each server first applies what
   * the other had, so the secondary's state lies between the two states of the primary.
   */
  async #readInOrder(range: Range, copy: Server, table = this.#table) {
    const before = await this.#checksum(this.#original, range, table);
    await awaitTransactions(copy, await queryGtidExecuted(this.#original.db));
    const theirs = await this.#checksum(copy, range, table);
    await awaitTransactions(this.#original, await queryGtidExecuted(copy.db));
    const after = await this.#checksum(this.#original, range, table);
    await this.#pacing.pace();
    if (sameChecksum(theirs, before) || sameChecksum(theirs, after)) return 'equal';
    if (!sameChecksum(before, after)) return 'changing';
    return theirs.rows === before.rows ? 'other values' : 'other rows';
  }

  async #prove(range: Range, copy: Server): Promise<void> {
    let mismatches = 0;
    for (let left = MAX_READINGS; left > 0; left -= 1) {
      const reading = await this.#readInOrder(range, copy);
      if (reading === 'equal') return;
      if (reading !== 'changing') mismatches += 1;
      if (mismatches === PROOF_READINGS) {
        const column = reading === 'other values' ? await this.#differingColumn(range, copy) : undefined;
        this.differing.set(copy, column);
        return;
      }
      await this.#pacing.sleep(Math.random() * MAX_PAUSE_MS);
    }
    this.doubt = 'a row in it changes too often';
  }

  async #differingColumn(range: Range, copy: Server): Promise<string | undefined> {
    for (const column of this.#table.columns) {
      const reading = await this.#readInOrder(range, copy, { ...this.#table, columns: [column] });
      if (reading === 'other values') return column.name;
    }
    return undefined;
  }

  #checksum({ db }: Server, range: Range, table = this.#table): Promise<RowChecksum> {
    return checksumOfRange(db, table, range);
  }
}
