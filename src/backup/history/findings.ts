/** Scans parts of the binary log, newest part first, and keeps the matching transactions up to the limit. */
import { GtidSetBuilder } from '../../mysql/binlog/gtid-set-builder.ts';
import { summarizeTransactions, type TransactionSummary } from '../../mysql/binlog/summarize-transactions.ts';
import { contains, type GtidSet, has, isEmpty, union } from '../../mysql/gtid.ts';
import type { RowCounter } from './count-rows.ts';
import { ByOrigin, identityOf, type SessionFinder } from './find-sessions.ts';
import type { LogPart } from './log-part.ts';
import { matches, type Query } from './query.ts';

export interface Finding extends TransactionSummary {
  /** True if the transaction is from a chain of segments that the present data does not continue. */
  readonly isOfOlderChain: boolean;
  readonly isAbandoned: boolean;
}

/** The size up to which a part is kept in memory, so that a further pass need not download it again. */
const MAX_CACHED_BYTES = 4 * 2 ** 20;

export class Findings {
  readonly #query: Query;
  readonly #rows: RowCounter;
  readonly #sessions: SessionFinder;
  readonly #found = new Map<string, Finding>();
  /** The number of bytes that were scanned. */
  bytes = 0;

  constructor(query: Query, rows: RowCounter, sessions: SessionFinder) {
    this.#query = query;
    this.#rows = rows;
    this.#sessions = sessions;
  }

  get count(): number {
    return this.#found.size;
  }

  get isFull(): boolean {
    return this.count >= this.#query.limit;
  }

  /**
   * Scans the transactions `wanted` of a part. For a part of an older chain, `present` has those that can be
   * in the present data. Resolves with the commit time at which the limit was reached, if it was. Throws and
   * keeps nothing if the part is damaged or incomplete, which may show only at its end.
   */
  async scan(part: LogPart, wanted: GtidSet, present?: GtidSet): Promise<number | undefined> {
    const { limit, gtids, columns, sessions, onRead } = this.#query;
    const room = limit - this.count;
    const read = this.#readerOf(part);
    const isFound = (one: TransactionSummary): boolean =>
      (gtids ? has(gtids, one.source, one.number) : matches(this.#query, one)) &&
      !(present && this.#found.has(identityOf(one)));
    const matching = new GtidSetBuilder();
    const unknown = new ByOrigin();
    let newest = await this.#newest(read, wanted, room, (one) => {
      if (!present) onRead?.(one, part);
      if (!present) this.#rows.see(one);
      if (!isFound(one)) return false;
      if (sessions?.length && one.session === undefined) unknown.add(one);
      else if (columns?.length || sessions?.length) matching.add(one.source, one.number);
      return true;
    });
    if (newest.length > 0 && (columns?.length || unknown.count > 0)) {
      const passing = await this.#narrow(read, matching.set, unknown);
      newest = isEmpty(passing) ? [] : await this.#newest(read, passing, room, () => true);
    }
    if (!gtids) newest = await this.#sessions.withSessions(await this.#rows.withCounts(read, newest));
    for (const one of newest.toReversed()) {
      const isAbandoned = present !== undefined && !has(present, one.source, one.number);
      this.#found.set(identityOf(one), { ...one, isOfOlderChain: present !== undefined, isAbandoned });
    }
    return newest.at(-room)?.committedAt;
  }

  /**
   * Applies the filters by session and by column. They need passes of their own, in which another member's
   * log is read or rows are decoded, and most searches need that for only a few transactions.
   */
  async #narrow(read: LogPart['read'], matching: GtidSet, unknown: ByOrigin): Promise<GtidSet> {
    const { columns, sessions = [] } = this.#query;
    const ofSessions = union(matching, await this.#sessions.findOf(sessions, unknown));
    return columns?.length && !isEmpty(ofSessions)
      ? this.#rows.findChangesOfColumns(read, ofSessions)
      : ofSessions;
  }

  /** Returns, in log order, the last `room` transactions of the period that are `wanted` and pass a test. */
  async #newest(
    read: LogPart['read'],
    wanted: GtidSet,
    room: number,
    passes: (one: TransactionSummary) => boolean,
  ): Promise<TransactionSummary[]> {
    const { since, until } = this.#query;
    const seen = new GtidSetBuilder();
    const newest: TransactionSummary[] = [];
    await summarizeTransactions(
      read(wanted),
      (one) => {
        if (passes(one) && newest.push(one) === 2 * room) newest.splice(0, room);
      },
      ({ source, number, committedAt }) => {
        seen.add(source, number);
        return since <= committedAt && committedAt <= until && has(wanted, source, number);
      },
    );
    if (!contains(seen.set, wanted)) throw new Error('some of its transactions are missing');
    return newest.slice(-room);
  }

  /**
   * Returns the findings in reverse log order, which is the order that matters to a restore. Abandoned
   * transactions are not in the log of the present data, so they are placed by their time.
   */
  newestFirst(): readonly Finding[] {
    const all = [...this.#found.values()];
    const abandoned = all.filter((one) => one.isAbandoned);
    const merged = all
      .filter((one) => !one.isAbandoned)
      .flatMap((one) => {
        const older = abandoned.findIndex(({ committedAt }) => committedAt <= one.committedAt);
        return [...abandoned.splice(0, older < 0 ? abandoned.length : older), one];
      });
    return [...merged, ...abandoned];
  }

  /** Returns a reader for several passes over a part. Each pass must ask for all that later ones need. */
  #readerOf(part: LogPart): LogPart['read'] {
    const findings = this;
    let cached: Uint8Array[] | undefined;
    return async function* (only) {
      if (cached) return yield* cached;
      const chunks: Uint8Array[] = [];
      let bytes = 0;
      for await (const chunk of part.read(only)) {
        findings.bytes += chunk.length;
        bytes += chunk.length;
        if (bytes <= MAX_CACHED_BYTES) chunks.push(Buffer.from(chunk));
        yield chunk;
      }
      if (bytes <= MAX_CACHED_BYTES) cached = chunks;
    };
  }
}
