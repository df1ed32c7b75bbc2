/** What a member's log has beyond a set of transactions, as a binlog file. */

import type { GtidSet } from '../gtid.ts';
import type { Target } from '../sql/connect.ts';
import { toFailure } from '../sql/failure.ts';
import { BEGINS, isTransaction, MAGIC, typeOf, versionIn } from './events.ts';
import { GrowingSet } from './growing-set.ts';
import { eventsOf } from './log.ts';
import { Scanner } from './scanner.ts';
import { lengthIn, type Transaction, transactionIn } from './transaction.ts';
import { type Unsafe, unsafeIn } from './unsafe.ts';

/** What a dump has read. */
export interface Read {
  readonly added: GtidSet;
  /** The earliest and the latest commit, in microseconds since 1970, by the clock of the primary. Undefined when there was nothing to read. */
  readonly first: number | undefined;
  readonly last: number | undefined;
  /** The last transaction in the file. Undefined when there is none. */
  readonly end: { readonly gtid: string; readonly committedAt: number } | undefined;
  /** The last transaction in the file that is unsafe to replay. */
  readonly unsafe?: Unsafe;
  /** Length of the file. */
  readonly bytes: number;
  /** Whether the log has no more. */
  readonly isEnd: boolean;
  /** `SELECT @@version` of the server that wrote the log. */
  readonly server: string;
}

/** The member has deleted logs with transactions that are wanted, or was cloned after them. Another member may still have them. */
export class Purged extends Error {
  override readonly name = 'Purged';
}

/** The number of every error that ends a dump. Only its text tells more. */
const DUMP_FAILED = 1236;
/** Of the GTIDs in one file, which stay in memory. A group's log has a few. */
const MOST_INTERVALS = 10_000;

/**
 * All transactions that `have` lacks, from one member, as a binlog file: whole ones, up to the end that the log has now, or to the end of the
 * transaction in which the file reaches `limit` bytes. When there are none, there is not a single chunk.
 */
export class Dump {
  readonly #target: Target;
  readonly #have: GtidSet;
  readonly #limit: number;
  readonly #signal: AbortSignal;
  readonly #scanner = new Scanner(
    (event) => this.#wants(event),
    (event) => this.#sees(event),
  );
  readonly #added = new GrowingSet();
  /** Bytes up to the end of the newest transaction. */
  #least = 0;
  #first: number | undefined;
  #last: number | undefined;
  #end: Transaction | undefined;
  #unsafe: Unsafe | undefined;
  /** What the member tells at the beginning of each log, of the one that is being read. */
  #rotate = NOTHING;
  #format = NOTHING;
  #previousGtids = NOTHING;
  /** The beginning of the file. Nothing as long as there is no transaction. */
  #head = NOTHING;
  #isFull = false;
  #isEnd = false;

  constructor(target: Target, have: GtidSet, limit: number, signal: AbortSignal) {
    this.#target = target;
    this.#have = have;
    this.#limit = limit;
    this.#signal = signal;
  }

  /** To be called once. Throws Purged, Retryable or Permanent. */
  async *chunks(): AsyncGenerator<Uint8Array> {
    let isBegun = false;
    try {
      for await (const events of eventsOf(this.#target, this.#have, this.#signal)) {
        for (const chunk of this.#scanner.scan(events)) {
          if (!isBegun) yield this.#head;
          isBegun = true;
          yield chunk;
        }
        if (this.#isFull) return;
      }
      this.#scanner.end();
      // a member that is told to stop the dump (KILL QUERY) does so between two events, and says that this was the end of its log
      if (this.#scanner.bytes < this.#least) throw new Error('it has stopped within a transaction');
      this.#isEnd = true;
    } catch (error) {
      const failure = toFailure(this.#target.name, error);
      const isPurged = failure.code === DUMP_FAILED && /purged .*binary logs/.test(failure.message);
      throw isPurged ? new Purged(failure.message, { cause: error }) : failure;
    }
  }

  /** To be called after the last chunk. */
  result(): Read {
    return {
      added: this.#added.set,
      first: this.#first,
      last: this.#last,
      end: this.#end && {
        gtid: `${this.#end.source}:${this.#end.number}`,
        committedAt: this.#end.committedAt,
      },
      ...(this.#unsafe && { unsafe: this.#unsafe }),
      bytes: this.#bytes,
      isEnd: this.#isEnd,
      server: versionIn(this.#format),
    };
  }

  get #bytes(): number {
    return this.#head.length + this.#scanner.bytes;
  }

  #wants(event: Buffer): boolean {
    const isBegun = this.#head !== NOTHING;
    this.#isFull ||= isBegun && isTransaction(event) && this.#bytes >= this.#limit;
    if (this.#isFull) return false;
    switch (typeOf(event)) {
      case BEGINS.transaction:
      case BEGINS.taggedTransaction:
        if (!isBegun) this.#head = Buffer.concat([MAGIC, this.#format, this.#previousGtids, this.#rotate]);
        this.#note(event);
        return true;
      // Each log numbers its transactions anew, and by these numbers a replay knows which of them may run at the same time. Without the rotate
      // event, it would compare them with those of another log, and change rows before they are there
      case BEGINS.rotate:
        this.#rotate = event;
        return isBegun;
      case BEGINS.format:
        this.#format = event;
        return isBegun;
      case BEGINS.previousGtids:
        this.#previousGtids = event;
        return false;
      default:
        return false;
    }
  }

  #note(event: Buffer): void {
    this.#end = transactionIn(event);
    const { source, number, committedAt } = this.#end;
    this.#added.add(source, number);
    if (this.#added.intervals > MOST_INTERVALS)
      throw new Error(`its GTIDs exceed ${MOST_INTERVALS} intervals`);
    this.#least = this.#scanner.bytes + lengthIn(event);
    this.#first = Math.min(this.#first ?? committedAt, committedAt);
    this.#last = Math.max(this.#last ?? committedAt, committedAt);
  }

  #sees(event: Buffer): void {
    this.#unsafe = (this.#end && unsafeIn(event, this.#end)) ?? this.#unsafe;
  }
}

const NOTHING: Buffer = Buffer.alloc(0);
