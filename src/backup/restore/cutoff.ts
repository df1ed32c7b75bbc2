/** Where a restore ends: before the first transaction that is not wanted. */

import { microsOf } from '../../api/timestamp.ts';
import { GrowingSet } from '../../mysql/binlog/growing-set.ts';
import type { Transaction } from '../../mysql/binlog/transaction.ts';
import { contains, type GtidSet, has, parseGtidSet } from '../../mysql/gtid.ts';
import type { Segment } from '../repository/index-file.ts';

export type Cutoff =
  /** The last moment that is wanted, in microseconds since 1970. Infinity: everything. */
  | { readonly until: number }
  /** The transaction that is not wanted any more. */
  | { readonly before: string };

export const EVERYTHING = { until: Number.POSITIVE_INFINITY } as const;

const isUnwanted = (cutoff: Cutoff, { source, number, committedAt }: Transaction): boolean =>
  'before' in cutoff ? `${source}:${number}` === cutoff.before : committedAt > cutoff.until;

/** Whether a restore ends in a segment that adds these transactions, if it has not ended before. `last`: the time of the latest one. */
export const isCutIn = (cutoff: Cutoff, added: GtidSet, last: number): boolean =>
  'before' in cutoff ? isAmong(cutoff.before, added) : last > cutoff.until;

/** Whether a restore ends before this segment. */
export const isBehind = (cutoff: Cutoff, { before, first }: Segment): boolean =>
  'before' in cutoff ? isAmong(cutoff.before, parseGtidSet(before)) : timeOf(first) > cutoff.until;

/** Milliseconds by which the clocks of two nodes may differ. */
const SKEW = 10 * 60_000;

/** Whether a backup of this time may have unwanted transactions: its time is that of another clock than theirs. */
export const mayBeLate = (time: string, cutoff: Cutoff): boolean =>
  'until' in cutoff && cutoff.until < (Date.parse(time) + SKEW) * 1_000;

export const isAmong = (gtid: string, transactions: GtidSet): boolean =>
  contains(transactions, parseGtidSet(gtid));

/** Indexes are checked when they are read. */
const timeOf = (moment: string): number => microsOf(moment) ?? Number.NaN;

/** Microseconds by which a transaction may have an earlier time than one before it. Measured: 65,000. Beyond that, a clock was wrong. */
const DISORDER = 1_000_000;

/**
 * What a restore takes from the log. Nothing after the first unwanted transaction counts, whatever its time. So the data are as they were at some moment.
 * A later transaction with an earlier time may rest on what is left out: its clock was set back, or it is that of another primary.
 */
export class Selection {
  readonly #base: GtidSet;
  readonly #cutoff: Cutoff;
  readonly #only: GtidSet | undefined;
  readonly #taken = new GrowingSet();
  #last: number | undefined;
  #isOver = false;
  #isBaseLate = false;
  #isDoubtful = false;

  /** `base`: the transactions of the backup. `only`: all that a member had at some moment; it may have committed them in another order than the log. */
  constructor(base: GtidSet, cutoff: Cutoff, only?: GtidSet) {
    this.#only = only;
    this.#base = base;
    this.#cutoff = cutoff;
  }

  /** To be asked about each transaction, in the order of the log. */
  takes(transaction: Transaction): boolean {
    const { source, number, committedAt } = transaction;
    const isEnd = isUnwanted(this.#cutoff, transaction);
    if (has(this.#base, source, number)) {
      this.#isBaseLate ||= isEnd;
      return false;
    }
    this.#isOver ||= isEnd;
    if (this.#isOver) {
      this.#isDoubtful ||= 'until' in this.#cutoff && committedAt < this.#cutoff.until - DISORDER;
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

  /** The latest commit that was taken, in microseconds since 1970. */
  get last(): number | undefined {
    return this.#last;
  }

  /** There was an unwanted transaction. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** The backup itself has transactions that are not wanted. */
  get isBaseLate(): boolean {
    return this.#isBaseLate;
  }

  /** Behind the end are transactions of a clearly earlier time: somebody may miss them. */
  get isDoubtful(): boolean {
    return this.#isDoubtful;
  }
}
