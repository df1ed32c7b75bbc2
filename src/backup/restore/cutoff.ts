/** The cutoff at which a point-in-time restore ends, and the selection of the transactions before it. */

import { microsOf } from '../../api/timestamp.ts';
import type { Transaction } from '../../mysql/binlog/gtid-event.ts';
import { GtidSetBuilder } from '../../mysql/binlog/gtid-set-builder.ts';
import { contains, type GtidSet, has, parseGtidSet } from '../../mysql/gtid.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';

export type Cutoff =
  /** The last commit time to restore, in microseconds since 1970. Infinity restores everything. */
  | { readonly until: number }
  /** The GTID of the first transaction to leave out. */
  | { readonly before: string };

export const EVERYTHING = { until: Number.POSITIVE_INFINITY } as const;

const isUnwanted = (cutoff: Cutoff, { source, number, committedAt }: Transaction): boolean =>
  'before' in cutoff ? `${source}:${number}` === cutoff.before : committedAt > cutoff.until;

/**
 * True if a segment with the transactions `added` reaches past the cutoff. `last` is their latest commit
 * time.
 */
export const reachesPastCutoff = (cutoff: Cutoff, added: GtidSet, last: number): boolean =>
  'before' in cutoff ? isGtidInSet(cutoff.before, added) : last > cutoff.until;

/** True if the whole segment is after the cutoff. */
export const isAfterCutoff = (cutoff: Cutoff, { before, first }: Segment): boolean =>
  'before' in cutoff ? isGtidInSet(cutoff.before, parseGtidSet(before)) : timeOf(first) > cutoff.until;

/** The assumed maximum clock skew between two nodes, in milliseconds. */
const MAX_CLOCK_SKEW_MS = 10 * 60_000;

/**
 * True if a backup's time is so close to the cutoff that it may contain later transactions. The backup's time
 * and the commit times come from different clocks.
 */
export const mayBackupExceedCutoff = (time: string, cutoff: Cutoff): boolean =>
  'until' in cutoff && cutoff.until < (Date.parse(time) + MAX_CLOCK_SKEW_MS) * 1_000;

export const isGtidInSet = (gtid: string, transactions: GtidSet): boolean =>
  contains(transactions, parseGtidSet(gtid));

/**
 * Converts a timestamp of an index to microseconds since 1970. The timestamp was validated when the index was
 * read.
 */
const timeOf = (moment: string): number => microsOf(moment) ?? Number.NaN;

/**
 * How far commit times may be out of order in a binary log, in microseconds. Measurements showed 65,000. A
 * difference beyond this limit means that a clock was wrong.
 */
const MAX_DISORDER_MICROS = 1_000_000;

/**
 * Decides which transactions of the log a restore replays. Everything from the first transaction past the
 * cutoff is left out, whatever its timestamp, so that the result is a state that really existed. After a
 * clock change or a failover, a later transaction can have an earlier timestamp and still depend on one that
 * was left out.
 */
export class Selection {
  readonly #base: GtidSet;
  readonly #cutoff: Cutoff;
  readonly #only: GtidSet | undefined;
  readonly #taken = new GtidSetBuilder();
  #last: number | undefined;
  #isOver = false;
  #isBaseLate = false;
  #isDoubtful = false;

  /**
   * `base` is the backup's GTID set. If `only` is given, transactions outside that GTID set are skipped too.
   * This reproduces the exact state of one member, which a cutoff alone cannot do, because that member may
   * have committed in another order than the archived log.
   */
  constructor(base: GtidSet, cutoff: Cutoff, only?: GtidSet) {
    this.#only = only;
    this.#base = base;
    this.#cutoff = cutoff;
  }

  /** Returns true if the transaction is to be replayed. Call it for every transaction, in log order. */
  takes(transaction: Transaction): boolean {
    const { source, number, committedAt } = transaction;
    const isEnd = isUnwanted(this.#cutoff, transaction);
    if (has(this.#base, source, number)) {
      this.#isBaseLate ||= isEnd;
      return false;
    }
    this.#isOver ||= isEnd;
    if (this.#isOver) {
      this.#isDoubtful ||= 'until' in this.#cutoff && committedAt < this.#cutoff.until - MAX_DISORDER_MICROS;
      return false;
    }
    if (this.#only && !has(this.#only, source, number)) return false;
    this.#taken.add(source, number);
    this.#last = Math.max(this.#last ?? 0, committedAt);
    return true;
  }

  get taken(): GtidSet {
    return this.#taken.set;
  }

  /** The latest commit time among the selected transactions, in microseconds since 1970. */
  get last(): number | undefined {
    return this.#last;
  }

  /** True once a transaction past the cutoff was seen. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** True if the backup itself contains transactions past the cutoff. */
  get isBaseLate(): boolean {
    return this.#isBaseLate;
  }

  /**
   * True if transactions were left out although their timestamps are clearly before the cutoff, so the user
   * may expect them.
   */
  get isDoubtful(): boolean {
    return this.#isDoubtful;
  }
}
