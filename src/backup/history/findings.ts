/** Scans parts of the binary log, newest part first, and keeps the matching transactions up to the limit. */
import { GtidSetBuilder } from '../../mysql/binlog/gtid-set-builder.ts';
import { summarizeTransactions, type TransactionSummary } from '../../mysql/binlog/summarize-transactions.ts';
import { contains, type GtidSet, has } from '../../mysql/gtid.ts';
import type { LogPart } from './log-part.ts';
import { matches, type Query } from './query.ts';

export interface Finding extends TransactionSummary {
  /** True if the transaction is from a chain of segments that the present data does not continue. */
  readonly isOfOlderChain: boolean;
  readonly isAbandoned: boolean;
}

/** Identifies a transaction across timelines and chains, in which its GTID alone may be reused. */
const identityOf = ({ source, number, committedAt }: TransactionSummary): string =>
  `${source}:${number} ${committedAt}`;

export class Findings {
  readonly #query: Query;
  readonly #found = new Map<string, Finding>();
  /** The number of bytes that were scanned. */
  bytes = 0;

  constructor(query: Query) {
    this.#query = query;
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
    const { since, until, limit, gtids } = this.#query;
    const room = limit - this.count;
    const seen = new GtidSetBuilder();
    const newest: TransactionSummary[] = [];
    await summarizeTransactions(
      this.#counted(part.read()),
      (one) => {
        if (!(gtids || matches(this.#query, one)) || (present && this.#found.has(identityOf(one)))) return;
        if (newest.push(one) === 2 * room) newest.splice(0, room);
      },
      ({ source, number, committedAt }) => {
        seen.add(source, number);
        if (gtids && !has(gtids, source, number)) return false;
        return since <= committedAt && committedAt <= until && has(wanted, source, number);
      },
    );
    if (!contains(seen.set, wanted)) throw new Error('some of its transactions are missing');
    for (const one of newest.slice(-room).reverse()) {
      const isAbandoned = present !== undefined && !has(present, one.source, one.number);
      this.#found.set(identityOf(one), { ...one, isOfOlderChain: present !== undefined, isAbandoned });
    }
    return newest.at(-room)?.committedAt;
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

  async *#counted(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      this.bytes += chunk.length;
      yield chunk;
    }
  }
}
