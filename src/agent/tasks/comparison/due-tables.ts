/**
 * Tracks which tables must be compared with one set of secondaries, whose turn it is, and up to when each was
 * found equal. Times are in milliseconds since the epoch.
 */
import type { Cursor, RangeResult } from '../../../mysql/checksum/compare-unlocked.ts';
import type { Survey, SurveyedTable } from '../../../mysql/checksum/survey-writes.ts';

/** One pass over a table, from its first range to its last. */
export interface Scan {
  /** The time until which the scan covers all writes. It is that of the last survey before its start. */
  readonly since: number | undefined;
  cursor?: Cursor | undefined;
  /** The uuids of the secondaries that were found to differ in this scan. */
  readonly differing: Set<string>;
  doubt?: string | undefined;
  /** How often the range at the cursor has failed to be read. */
  failures?: number;
}

export interface TrackedTable {
  readonly key: string;
  surveyed: SurveyedTable;
  /** True if the table has changed since its last scan began, or has had none. */
  isDue: boolean;
  scan?: Scan | undefined;
  /** The result of the last finished scan. */
  outcome?: 'equal' | 'different' | 'undecided';
  /** The number of consecutive scans that were undecided, and the reason for the last one. */
  doubts?: { readonly count: number; readonly why: string } | undefined;
  equalUntil: number | undefined;
}

/** The number of attempts before an obstacle counts. Most are brief, such as DDL or replica lag. */
export const ATTEMPTS = 3;

/** How long `equalUntil` may stand still while tables wait for a turn. */
const MAX_STANDSTILL_HOURS = 24;

/** Adds the tables that cascades reach from these, because InnoDB does not count a cascade as a write. */
function withChildren(keys: Set<string>, cascades: Survey['cascades']): ReadonlySet<string> {
  const children = Map.groupBy(cascades, ([parent]) => parent);
  // The loop also visits the keys that it adds.
  for (const key of keys) for (const [, child] of children.get(key) ?? []) keys.add(child);
  return keys;
}

/** True if an undecided table is to be scanned again. An idle group gives up on it after a few attempts. */
export const deservesRetry = ({ doubts, scan }: TrackedTable, isIdle: boolean): boolean =>
  doubts !== undefined && !scan && (!isIdle || doubts.count < ATTEMPTS);

export class DueTables {
  readonly #tables = new Map<string, TrackedTable>();
  /**
   * The tables that wait for a turn: those after DDL, those that were written, and those that were never
   * compared. The queues take turns, so that neither busy tables nor the first pass starve the others.
   */
  readonly #queues = {
    altered: new Set<TrackedTable>(),
    written: new Set<TrackedTable>(),
    unseen: new Set<TrackedTable>(),
  };
  /**
   * The keys of the queued tables, in the order in which they began to wait for the end of a scan. The first
   * gets every second turn, so that a large table keeps half of the time beside any number of busy ones.
   */
  #waiting = new Set<string>();
  /**
   * The keys of the tables that a prepared XA transaction may have written. Every server counts such a write
   * at XA PREPARE, but shows it only after XA COMMIT.
   */
  #mayBePrepared = new Set<string>();
  #last: Pick<Survey, 'executed' | 'prepared'> | undefined;
  #turn = 0;
  #surveyedAt: number | undefined;
  /** The value of `equalUntil` at the last survey, and since when tables have waited without moving it. */
  #standstill: { readonly equalUntil: number | undefined; readonly since: number } | undefined;

  get all(): Iterable<TrackedTable> {
    return this.#tables.values();
  }

  has(key: string): boolean {
    return this.#tables.has(key);
  }

  get size(): number {
    return this.#tables.size;
  }

  /** The time up to which all tables were found equal, or undefined if some table never was. */
  get equalUntil(): number | undefined {
    let earliest = this.#surveyedAt;
    for (const { equalUntil } of this.all) {
      if (equalUntil === undefined || earliest === undefined) return undefined;
      earliest = Math.min(earliest, equalUntil);
    }
    return earliest;
  }

  /** Returns the table that keeps `equalUntil` from advancing, and why. One that differs is no obstacle. */
  obstacle(canRaiseShare: boolean): { readonly table: SurveyedTable; readonly why: string } | undefined {
    for (const { surveyed, doubts } of this.all)
      if (doubts && doubts.count >= ATTEMPTS) return { table: surveyed, why: doubts.why };
    const { equalUntil } = this;
    if (!this.#standstill || this.#standstill.equalUntil !== equalUntil) return undefined;
    if ((this.#surveyedAt ?? 0) - this.#standstill.since < MAX_STANDSTILL_HOURS * 3_600_000) return undefined;
    const advice = canRaiseShare ? '. Raise spec.rowComparison.timePercent' : ', even with all of the time';
    const why = `no pass has ended for ${MAX_STANDSTILL_HOURS} hours${advice}`;
    for (const key of this.#waiting) {
      const table = this.#tables.get(key);
      if (table && table.equalUntil === equalUntil && table.outcome !== 'different')
        return { table: table.surveyed, why };
    }
    return undefined;
  }

  /**
   * Notes that a round begins at the time `at`. The time since the last survey is no standstill, because the
   * comparison was off, failed, or ran without a secondary. A higher share would not have helped.
   */
  resume(at: number): void {
    const pause = at - (this.#surveyedAt ?? at);
    this.#standstill &&= { ...this.#standstill, since: this.#standstill.since + pause };
  }

  /** Returns a copy that goes on independently of this one. */
  copy(): DueTables {
    const copy = new DueTables();
    for (const table of this.all)
      copy.#tables.set(table.key, { ...table, scan: structuredClone(table.scan) });
    for (const name of ['altered', 'written', 'unseen'] as const)
      for (const { key } of this.#queues[name]) {
        const table = copy.#tables.get(key);
        if (table) copy.#queues[name].add(table);
      }
    copy.#waiting = new Set(this.#waiting);
    copy.#mayBePrepared = this.#mayBePrepared;
    copy.#last = this.#last;
    copy.#standstill = this.#standstill;
    copy.#surveyedAt = this.#surveyedAt;
    return copy;
  }

  /**
   * Takes in a survey that began at the time `at`, and queues the tables that have changed. With `areAllDue`,
   * it queues the others too. Running scans go on in either case.
   */
  update({ tables, cascades, executed, prepared }: Survey, at: number, areAllDue: boolean): void {
    const { equalUntil } = this;
    if (this.#waiting.size === 0 || equalUntil !== this.#standstill?.equalUntil)
      this.#standstill = { equalUntil, since: at };
    const { written, renewed } = this.#takeChanges(tables);
    const touched = written.union(renewed);
    const mayBeCommitted = prepared === this.#last?.prepared ? new Set<string>() : this.#mayBePrepared;
    const changed = withChildren(touched.union(mayBeCommitted), cascades);
    this.#mayBePrepared = prepared ? this.#mayBePrepared.union(touched).intersection(tables) : new Set();
    const isIdle = executed === this.#last?.executed;
    for (const table of this.all) {
      if (renewed.has(table.key)) continue;
      if (areAllDue || changed.has(table.key) || deservesRetry(table, isIdle)) this.#markDue(table);
      else if (!table.isDue && !table.scan && table.outcome === 'equal') table.equalUntil = at;
    }
    this.#last = { executed, prepared };
    this.#surveyedAt = at;
  }

  /** Returns the table whose turn it is, with its scan. The caller compares one range and calls `record`. */
  next(): (TrackedTable & { scan: Scan }) | undefined {
    const queues = Object.values(this.#queues).filter(({ size }) => size > 0);
    const [inTurn] = queues[Math.floor(this.#turn / 2) % queues.length] ?? [];
    const [longestWaiting = ''] = this.#waiting;
    const table = this.#turn % 2 === 0 ? this.#tables.get(longestWaiting) : inTurn;
    if (!table) return undefined;
    if (!table.scan) table.isDue = false;
    return Object.assign(table, {
      scan: table.scan ?? { since: this.#surveyedAt, differing: new Set() },
    });
  }

  /**
   * Records the result of one range, and moves the table to the end of its queue unless its scan is over. A
   * range that fails is tried again, so that a brief lock does not waste the scan of a large table.
   */
  record(table: TrackedTable, scan: Scan, { next, differing, doubt, hasFailed }: RangeResult<string>): void {
    this.#turn += 1;
    const queue = this.#dequeue(table);
    scan.failures = hasFailed ? (scan.failures ?? 0) + 1 : 0;
    if (hasFailed && scan.failures < ATTEMPTS) return void queue?.add(table);
    for (const uuid of differing.keys()) scan.differing.add(uuid);
    scan.doubt ??= doubt;
    scan.cursor = next;
    if (next) return void queue?.add(table);
    table.scan = undefined;
    table.outcome = scan.doubt ? 'undecided' : scan.differing.size > 0 ? 'different' : 'equal';
    table.doubts = scan.doubt ? { count: (table.doubts?.count ?? 0) + 1, why: scan.doubt } : undefined;
    if (table.outcome === 'equal') table.equalUntil = table.isDue ? scan.since : this.#surveyedAt;
    this.#waiting.delete(table.key);
    if (table.isDue) this.#markDue(table);
  }

  /** Stores the surveyed tables. Returns the keys of the written ones, and of the new or altered ones. */
  #takeChanges(tables: Survey['tables']): { written: Set<string>; renewed: Set<string> } {
    // After a RENAME, a new or altered table may hold the rows of any other. So it counts as equal only up to
    // the time at which all tables were.
    const inherited = this.equalUntil;
    for (const table of this.all) if (!tables.has(table.key)) this.#forget(table);
    const written = new Set<string>();
    const renewed = new Set<string>();
    for (const [key, surveyed] of tables) {
      const known = this.#tables.get(key);
      if (known?.surveyed.definition !== surveyed.definition) {
        this.#renew(key, surveyed, inherited);
        renewed.add(key);
      } else if (known.surveyed.writes !== surveyed.writes) {
        known.surveyed = surveyed;
        written.add(key);
      }
    }
    return { written, renewed };
  }

  #renew(key: string, surveyed: SurveyedTable, equalUntil: number | undefined): void {
    const known = this.#tables.get(key);
    if (known) this.#dequeue(known);
    // Finish a running scan before the next one, or regular DDL would keep a large table's end from being
    // read. That scan can find a difference, but cannot show that the table is equal.
    const scan = known?.scan && { ...known.scan, doubt: 'it is altered more often than a scan of it takes' };
    const table = { key, surveyed, isDue: true, equalUntil, scan, doubts: known?.doubts };
    this.#tables.set(key, table);
    this.#queues[known ? 'altered' : 'unseen'].add(table);
    this.#waiting.add(key);
  }

  #markDue(table: TrackedTable): void {
    table.isDue = true;
    this.#waiting.add(table.key);
    if (this.#queues.altered.has(table)) return;
    this.#queues.unseen.delete(table);
    this.#queues.written.add(table);
  }

  #forget(table: TrackedTable): void {
    this.#dequeue(table);
    this.#waiting.delete(table.key);
    this.#tables.delete(table.key);
  }

  #dequeue(table: TrackedTable): Set<TrackedTable> | undefined {
    return Object.values(this.#queues).find((queue) => queue.delete(table));
  }
}
