/** Compares the rows of a server with those of servers that replicate from it, while writes go on. It writes nothing. */

import {
  describeTable,
  layoutOf,
  listTables,
  quoteTable,
  type Selection,
  type Table,
  type TableName,
} from '../sql/catalog.ts';
import { serverError } from '../sql/failure.ts';
import {
  addEach,
  all,
  catchUp,
  compareRange,
  type Server,
  type Servers,
  sumsOf,
  Undecided,
  WAIT,
} from './compare-range.ts';
import { isDiscarded, TABLESPACE_DISCARDED } from './discarded.ts';
import { prepareSession } from './query.ts';
import { type Range, ranges } from './ranges.ts';
import { readingAhead } from './read-ahead.ts';
import { type Sum, sumOfTable, Unreadable } from './sum.ts';

export type { Server, Servers } from './compare-range.ts';

export type Outcome =
  | { readonly result: 'equal' }
  | {
      readonly result: 'different';
      readonly in: 'existence' | 'columns' | 'rows';
      /** For each server, the original first. Undefined: it lacks the table, or its rows were not all read. Only `servers` is proof. */
      readonly sums: readonly (Sum | undefined)[];
      /** The copies that are proven to differ from the original. The others are equal, unless the table is also unknown. */
      readonly servers: readonly string[];
    }
  | { readonly result: 'unknown'; readonly reason: string };

export type TableOutcome = Outcome & { readonly table: TableName };

export interface Progress {
  /** Tables that are done, of so many. */
  readonly done: number;
  readonly tables: number;
  /** Of the original, in all tables so far. */
  readonly rows: number;
}

export interface CompareRequest extends Servers, Selection {
  /** Instead of all that any server has. */
  readonly only?: readonly TableName[] | undefined;
  /** The share of the time in which it reads, with one session on each server. Default: a half. */
  readonly load?: number;
  /** Reads a table on after its first difference, for the sums of all its rows. */
  readonly completesSums?: boolean;
  /** Compares only the definitions of MEMORY tables. */
  readonly skipsMemoryRows?: boolean;
  /** In milliseconds. A `sleep` that rejects ends the comparison. */
  readonly clock: { now(): number; sleep(milliseconds: number): Promise<unknown> };
  readonly onProgress?: (progress: Progress) => void;
}

export interface Comparison {
  readonly equal: number;
  /** The tables that are different or unknown. One is both if some copies differ and the others could not be compared. */
  readonly others: readonly TableOutcome[];
}

const ATTEMPTS = 3;
const RETRY_PAUSE = 1_000;
/** Lock wait timeout and deadlock. */
const LOCKED: readonly (number | undefined)[] = [1205, 1213];

/** Prepares the sessions, which must be its own. Rejects when one of them ends, and with Undecided when a copy stays behind from the start. */
export async function compareServers(request: CompareRequest): Promise<Comparison> {
  const sessions = [request.original, ...request.copies].map(({ db }) => db);
  await all(sessions.map(prepareSession));
  await catchUp(request, WAIT.unlocked);
  const listed = request.only ?? (await all(sessions.map((db) => listTables(db, request)))).flat();
  const tables = [...new Map(listed.map((table) => [quoteTable(table), table])).values()];

  const others: TableOutcome[] = [];
  let [done, equal, rows] = [0, 0, 0];
  const pace = pacer(request);
  const advance = async (more: number): Promise<void> => {
    rows += more;
    request.onProgress?.({ done, tables: tables.length, rows });
    await pace();
  };
  const definitionsAt = readingAhead(sessions, tables, () => request.clock.now());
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

/** Milliseconds. Shorter pauses are put together, and waiting for a copy is no load that earns a longer one. */
const PAUSE = { least: 50, most: 10_000 };

function pacer({ clock, load = 0.5 }: CompareRequest): () => Promise<void> {
  let busySince = clock.now();
  return async () => {
    const pause = (clock.now() - busySince) * (1 / load - 1);
    if (pause < PAUSE.least) return;
    await clock.sleep(Math.min(pause, PAUSE.most));
    busySince = clock.now();
  };
}

type Advance = (rows: number) => Promise<void>;

/** None: it is equal on all. */
async function compareTable(
  request: CompareRequest,
  name: TableName,
  advance: Advance,
  known: Definitions | undefined,
): Promise<Outcome[]> {
  try {
    // DDL fails a statement, and then the table is begun again
    return await retried(
      request,
      (error) => !isPassing(error),
      (attempt) => compareOnce(request, name, advance, attempt === 1 ? known : undefined),
    );
  } catch (error) {
    if (!isOfTable(error)) throw error;
    return [{ result: 'unknown', reason: reasonOf(error) }];
  }
}

const isPassing = (error: unknown): boolean =>
  error instanceof Undecided || LOCKED.includes(serverError(error));
const isOfTable = (error: unknown): error is Error =>
  error instanceof Undecided || error instanceof Unreadable || serverError(error) !== undefined;

/** The text of a server's error may quote a key. */
function reasonOf(error: Error): string {
  const number = serverError(error);
  if (LOCKED.includes(number)) return 'a long transaction holds a lock on it';
  return number === undefined ? error.message : `reading it fails with error ${number}`;
}

async function retried<Value>(
  { clock }: CompareRequest,
  isWorthIt: (error: unknown) => boolean,
  work: (attempt: number) => Promise<Value>,
): Promise<Value> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await work(attempt);
    } catch (error) {
      if (attempt === ATTEMPTS || !isOfTable(error) || !isWorthIt(error)) throw error;
      await clock.sleep(RETRY_PAUSE);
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
  const tables = known ?? (await retried(request, isPassing, () => definitionsOf(request, name)));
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
    // DDL changes rows without their locks, and at another time on each server
    const afterwards = await retried(request, isPassing, () => definitionsOf(alike, name));
    if (!areAlike([table, ...afterwards])) throw new Undecided('it is being altered');
  }
  const sums = [original, ...copies].map(async (server, at) => {
    const own = tables[at];
    if (!own || !completesSums) return undefined;
    return total[[original, ...alike.copies].indexOf(server)] ?? sumOfTable(server.db, own);
  });
  const different: Outcome = {
    result: 'different',
    in: unlike.length === 0 ? 'rows' : tables.includes(undefined) ? 'existence' : 'columns',
    sums: await all(sums),
    servers: copies.filter((copy) => differing.has(copy)).map(({ name }) => name),
  };
  const rest = copies.filter((copy) => !differing.has(copy)).map(({ name }) => name);
  return doubt && rest.length > 0
    ? [different, { result: 'unknown', reason: `${doubt}, so there is no result for ${rest.join(', ')}` }]
    : [different];
}

interface RowsRead {
  /** For each server of `alike`, the original first. */
  readonly total: readonly Sum[];
  /** Why the copies that are not known to differ get no result. */
  readonly doubt?: string | undefined;
}

async function unlessAllDiscarded(
  error: unknown,
  { original, copies }: Servers,
  name: TableName,
): Promise<RowsRead> {
  if (serverError(error) !== TABLESPACE_DISCARDED) throw error;
  if ((await all([original, ...copies].map(({ db }) => isDiscarded(db, name)))).includes(false)) throw error;
  return { total: [] };
}

/** Reads a table range by range on the servers that define it `alike`, and adds those with other rows to `differing`. */
async function compareRows(
  request: CompareRequest,
  alike: Servers,
  table: Table,
  differing: Set<Server>,
  advance: Advance,
): Promise<RowsRead> {
  const { original, copies, completesSums } = request;
  if (request.skipsMemoryRows && table.engine === 'MEMORY') return { total: [] };
  let total: Sum[] = [];
  let doubt: string | undefined;
  const isOpen = (): boolean => !doubt && differing.size < copies.length;
  const read = async (range: Range): Promise<Sum[]> => {
    try {
      if (isOpen())
        return await retried(request, isPassing, () => compareRange(alike, table, range, differing));
    } catch (error) {
      if (differing.size === 0 || !isOfTable(error)) throw error;
      doubt = reasonOf(error);
    }
    return completesSums ? sumsOf(alike, table, range) : [];
  };
  if (!completesSums && !isOpen()) return { total };
  for await (const range of ranges(original.db, table)) {
    const sums = await read(range);
    total = addEach(total, sums);
    await advance(sums[0]?.rows ?? 0);
    if (!completesSums && !isOpen()) break;
  }
  return { total, doubt };
}

type Definitions = readonly (Table | undefined)[];

const layouts = (tables: Definitions): (string | undefined)[] =>
  tables.map((table) => table && layoutOf(table));
const areAlike = (tables: Definitions): boolean => new Set(layouts(tables)).size === 1;

/** Definitions that differ did so twice, each time with the copies caught up, and with the original's the same before and after. */
async function definitionsOf(servers: Servers, name: TableName): Promise<Definitions> {
  const read = () => all([servers.original, ...servers.copies].map(({ db }) => describeTable(db, name)));
  let tables = await read();
  for (let round = 0; round < 2 && !areAlike(tables); round++) {
    const before = tables;
    await catchUp(servers, WAIT.unlocked);
    tables = await read();
    if (!areAlike(tables) && `${layouts(tables)}` !== `${layouts(before)}`)
      throw new Undecided('it is being altered');
  }
  return tables;
}
