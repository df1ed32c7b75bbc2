/**
 * Compares the tables of one server (the original) with those of servers that replicate from it (the copies),
 * while writes continue. The comparison itself writes nothing.
 */

import {
  describeTable,
  layoutOf,
  listTables,
  quoteTable,
  type SchemaFilter,
  type Table,
  type TableName,
} from '../sql/catalog.ts';
import { serverError } from '../sql/classify-errors.ts';
import {
  addChecksumsPairwise,
  CATCH_UP_SECONDS,
  catchUp,
  compareRange,
  rangeChecksumsOf,
  type Server,
  type Servers,
  settleAllOrThrow,
  Undecided,
} from './compare-range.ts';
import { isDiscardedOnAll } from './discarded-tablespace.ts';
import { prefetchDefinitions } from './prefetch-definitions.ts';
import { prepareSession } from './prepare-session.ts';
import { checksumOfTable, type RowChecksum, Unreadable } from './row-checksum.ts';
import { type Range, ranges } from './split-key-ranges.ts';

export type { Server, Servers } from './compare-range.ts';

export type Outcome =
  | { readonly result: 'equal' }
  | {
      readonly result: 'different';
      readonly in: 'existence' | 'columns' | 'rows';
      /**
       * The table's checksum on each server, the original first. An entry is undefined if the server lacks
       * the table, or if not all rows were read. Checksums can also differ through replica lag, so only
       * `servers` says which replicas really differ.
       */
      readonly sums: readonly (RowChecksum | undefined)[];
      /**
       * The names of the copies that are proven to differ from the original. The other copies are equal,
       * unless the table also has an `unknown` outcome.
       */
      readonly servers: readonly string[];
    }
  | { readonly result: 'unknown'; readonly reason: string };

export type TableOutcome = Outcome & { readonly table: TableName };

export interface Progress {
  /** The number of tables compared so far, out of `tables`. */
  readonly done: number;
  readonly tables: number;
  /** The number of rows read on the original server so far, over all tables. */
  readonly rows: number;
}

export interface CompareRequest extends Servers, SchemaFilter {
  /** The tables to compare. By default, all selected tables that exist on any of the servers are compared. */
  readonly only?: readonly TableName[] | undefined;
  /**
   * The fraction of the time that the comparison spends reading, with one session on each server. It pauses
   * for the rest. The default is 0.5.
   */
  readonly load?: number;
  /** If true, a table is read to its end after the first difference, so that its checksums cover all rows. */
  readonly completesSums?: boolean;
  /** If true, only the definitions of MEMORY tables are compared, and not their rows. */
  readonly skipsMemoryRows?: boolean;
  /** The clock for pacing, in milliseconds. A caller can cancel the comparison by making `sleep` reject. */
  readonly clock: { now(): number; sleep(milliseconds: number): Promise<unknown> };
  readonly onProgress?: (progress: Progress) => void;
}

export interface TablesComparison {
  readonly equal: number;
  /**
   * The outcomes of the tables that are different or unknown. A table has both outcomes if some copies differ
   * and the others could not be compared.
   */
  readonly others: readonly TableOutcome[];
}

const ATTEMPTS = 3;
const RETRY_PAUSE_MS = 1_000;
/** The MySQL error numbers for a lock wait timeout and a deadlock. */
const LOCK_ERRORS: readonly (number | undefined)[] = [1205, 1213];

/**
 * Compares the tables of the original with those of the copies. It changes session variables, so the sessions
 * must not be shared. Rejects if a session ends, and rejects with Undecided if a copy does not catch up at
 * the start.
 */
export async function compareServers(request: CompareRequest): Promise<TablesComparison> {
  const sessions = [request.original, ...request.copies].map(({ db }) => db);
  await settleAllOrThrow(sessions.map(prepareSession));
  await catchUp(request, CATCH_UP_SECONDS.unlocked);
  const listed =
    request.only ?? (await settleAllOrThrow(sessions.map((db) => listTables(db, request)))).flat();
  const tables = [...new Map(listed.map((table) => [quoteTable(table), table])).values()];

  const others: TableOutcome[] = [];
  let done = 0;
  let equal = 0;
  let rows = 0;
  const pace = pacer(request);
  const advance = async (more: number): Promise<void> => {
    rows += more;
    request.onProgress?.({ done, tables: tables.length, rows });
    await pace();
  };
  const definitionsAt = prefetchDefinitions(sessions, tables, () => request.clock.now());
  for (const table of tables) {
    await advance(0);
    const outcomes = await compareTable(request, table, advance, await definitionsAt(done));
    others.push(...outcomes.map((outcome) => ({ ...outcome, table })));
    if (outcomes.length === 0) equal += 1;
    done += 1;
  }
  request.onProgress?.({ done, tables: tables.length, rows });
  return { equal, others };
}

/**
 * The bounds of a pause between reads, in milliseconds. Shorter pauses accumulate until they reach the
 * minimum. The maximum keeps a long wait for a copy, which causes no load, from leading to a long pause.
 */
const PAUSE_MS = { least: 50, most: 10_000 };

function pacer({ clock, load = 0.5 }: CompareRequest): () => Promise<void> {
  let busySince = clock.now();
  return async () => {
    const pause = (clock.now() - busySince) * (1 / load - 1);
    if (pause < PAUSE_MS.least) return;
    await clock.sleep(Math.min(pause, PAUSE_MS.most));
    busySince = clock.now();
  };
}

type Advance = (rows: number) => Promise<void>;

/** Compares one table, with retries. Returns an empty list if the table is equal on all servers. */
async function compareTable(
  request: CompareRequest,
  name: TableName,
  advance: Advance,
  known: Definitions | undefined,
): Promise<Outcome[]> {
  try {
    // Start the whole table again after a query error, which concurrent DDL can cause. Transient errors, such
    // as lock timeouts and replica lag, are not retried here, because `compareOnce` retries the single reads
    // that run into them.
    return await retried(
      request,
      (error) => !isTransient(error),
      (attempt) => compareOnce(request, name, advance, attempt === 1 ? known : undefined),
    );
  } catch (error) {
    if (!isTableError(error)) throw error;
    return [{ result: 'unknown', reason: reasonOf(error) }];
  }
}

const isTransient = (error: unknown): boolean =>
  error instanceof Undecided || LOCK_ERRORS.includes(serverError(error));
const isTableError = (error: unknown): error is Error =>
  error instanceof Undecided || error instanceof Unreadable || serverError(error) !== undefined;

/**
 * Returns why a table could not be compared. A server error is given only by its number, because its text may
 * quote a key value.
 */
function reasonOf(error: Error): string {
  const number = serverError(error);
  if (LOCK_ERRORS.includes(number)) return 'a long transaction holds a lock on it';
  return number === undefined ? error.message : `reading it fails with error ${number}`;
}

async function retried<Value>(
  { clock }: CompareRequest,
  shouldRetry: (error: unknown) => boolean,
  work: (attempt: number) => Promise<Value>,
): Promise<Value> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work(attempt);
    } catch (error) {
      if (attempt === ATTEMPTS || !isTableError(error) || !shouldRetry(error)) throw error;
      await clock.sleep(RETRY_PAUSE_MS);
    }
  }
}

async function compareOnce(
  request: CompareRequest,
  name: TableName,
  advance: Advance,
  known: Definitions | undefined,
): Promise<Outcome[]> {
  const { original, copies, completesSums } = request;
  const tables = known ?? (await retried(request, isTransient, () => definitionsOf(request, name)));
  const [table] = tables;
  const unlike = copies.filter((_, at) => !areAlike([table, tables[at + 1]]));
  const alike = { original, copies: copies.filter((copy) => !unlike.includes(copy)) };
  const differing = new Set(unlike);
  const { total, doubt }: RowsRead = table
    ? await compareRows(request, alike, table, differing, advance).catch((error: unknown) =>
        unlessAllDiscarded(error, alike, name),
      )
    : { total: [] };
  if (differing.size === 0) return [];
  if (differing.size > unlike.length) {
    // Check that the definition has not changed meanwhile. DDL changes rows without taking row locks, and
    // runs at a different time on each server.
    const afterwards = await retried(request, isTransient, () => definitionsOf(alike, name));
    if (!areAlike([table, ...afterwards])) throw new Undecided('it is being altered');
  }
  const sums = [original, ...copies].map(async (server, at) => {
    const own = tables[at];
    if (!own || !completesSums) return undefined;
    return total[[original, ...alike.copies].indexOf(server)] ?? checksumOfTable(server.db, own);
  });
  const different: Outcome = {
    result: 'different',
    in: unlike.length === 0 ? 'rows' : tables.includes(undefined) ? 'existence' : 'columns',
    sums: await settleAllOrThrow(sums),
    servers: copies.filter((copy) => differing.has(copy)).map(({ name }) => name),
  };
  const rest = copies.filter((copy) => !differing.has(copy)).map(({ name }) => name);
  return doubt && rest.length > 0
    ? [different, { result: 'unknown', reason: `${doubt}, so there is no result for ${rest.join(', ')}` }]
    : [different];
}

interface RowsRead {
  /**
   * The checksum of the rows read on each server that has the original's table definition, the original
   * first.
   */
  readonly total: readonly RowChecksum[];
  /**
   * Set if an error ended the comparison after one replica was found to differ. It says why there is no
   * result for the remaining replicas.
   */
  readonly doubt?: string | undefined;
}

async function unlessAllDiscarded(
  error: unknown,
  { original, copies }: Servers,
  name: TableName,
): Promise<RowsRead> {
  if (
    !(await isDiscardedOnAll(
      error,
      [original, ...copies].map(({ db }) => db),
      name,
    ))
  )
    throw error;
  return { total: [] };
}

/**
 * Compares a table range by range on the servers in `alike`, which have the same table definition. Adds the
 * copies whose rows differ to `differing`.
 */
async function compareRows(
  request: CompareRequest,
  alike: Servers,
  table: Table,
  differing: Set<Server>,
  advance: Advance,
): Promise<RowsRead> {
  const { original, copies, completesSums } = request;
  if (request.skipsMemoryRows && table.engine === 'MEMORY') return { total: [] };
  let total: RowChecksum[] = [];
  let doubt: string | undefined;
  const isOpen = (): boolean => !doubt && differing.size < copies.length;
  const read = async (range: Range): Promise<RowChecksum[]> => {
    try {
      if (isOpen())
        return await retried(request, isTransient, () => compareRange(alike, table, range, differing));
    } catch (error) {
      if (differing.size === 0 || !isTableError(error)) throw error;
      doubt = reasonOf(error);
    }
    return completesSums ? rangeChecksumsOf(alike, table, range) : [];
  };
  if (!completesSums && !isOpen()) return { total };
  for await (const range of ranges(original.db, table)) {
    const sums = await read(range);
    total = addChecksumsPairwise(total, sums);
    await advance(sums[0]?.rows ?? 0);
    if (!completesSums && !isOpen()) break;
  }
  return { total, doubt };
}

type Definitions = readonly (Table | undefined)[];

const layouts = (tables: Definitions): (string | undefined)[] =>
  tables.map((table) => table && layoutOf(table));
const areAlike = (tables: Definitions): boolean => new Set(layouts(tables)).size === 1;

/**
 * Returns the table's definition on each server. Definitions that differ are read twice more, each time after
 * the copies have caught up. Throws Undecided if they change between reads and still differ.
 */
async function definitionsOf(servers: Servers, name: TableName): Promise<Definitions> {
  const read = () =>
    settleAllOrThrow([servers.original, ...servers.copies].map(({ db }) => describeTable(db, name)));
  let tables = await read();
  for (let attempt = 0; attempt < 2 && !areAlike(tables); attempt++) {
    const before = tables;
    await catchUp(servers, CATCH_UP_SECONDS.unlocked);
    tables = await read();
    if (!areAlike(tables) && `${layouts(tables)}` !== `${layouts(before)}`)
      throw new Undecided('it is being altered');
  }
  return tables;
}
