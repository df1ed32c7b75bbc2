/** Streams the transactions of a member's binary log that are not in a given GTID set, as one binlog file. */

import type { GtidSet } from '../gtid.ts';
import { toFailure } from '../sql/classify-errors.ts';
import type { Target } from '../sql/connect.ts';
import { BOUNDARY_EVENTS, isTransaction, MAGIC, typeOf, versionIn } from './event-format.ts';
import { EventStreamFilter } from './event-stream-filter.ts';
import { type Transaction, transactionIn, transactionLengthIn } from './gtid-event.ts';
import { GtidSetBuilder } from './gtid-set-builder.ts';
import { streamBinlogEvents } from './stream-events-from-member.ts';
import { detectUnsafeTransaction, type UnsafeTransaction } from './unsafe-to-replay.ts';

/** A summary of the binlog file that a dump has produced. */
export interface DumpResult {
  readonly added: GtidSet;
  /**
   * `first` and `last` are the earliest and the latest commit time in the file, in microseconds since the
   * epoch by the primary's clock. Both are undefined if the file has no transaction.
   */
  readonly first: number | undefined;
  readonly last: number | undefined;
  /** The last transaction in the file. Undefined when there is none. */
  readonly end: { readonly gtid: string; readonly committedAt: number } | undefined;
  /**
   * The last transaction in the file whose replay on a restored backup may give different rows, such as one
   * logged in statement format.
   */
  readonly unsafe?: UnsafeTransaction;
  /** The size of the binlog file in bytes. */
  readonly bytes: number;
  /**
   * True if the dump reached the end of the member's binary log, and false if it stopped at the size limit.
   */
  readonly isEnd: boolean;
  /** The MySQL version (`@@version`) of the server that wrote the binary log. */
  readonly server: string;
}

/**
 * Thrown if the member's binary log lacks requested transactions, because the member has purged them or was
 * cloned after them. Another member may still have them.
 */
export class Purged extends Error {
  override readonly name = 'Purged';
}

/** The MySQL error number for every failed binlog dump. Only the error message distinguishes the causes. */
const DUMP_FAILED = 1236;
/**
 * The maximum number of intervals in the GTID set of one file, which is held in memory. A group's binary log
 * normally has only a few.
 */
const MAX_INTERVALS = 10_000;

/**
 * Streams the transactions that are not in the GTID set `have` from one member, as a binlog file. The file
 * holds only whole transactions. It ends at the current end of the member's log, or after the transaction in
 * which it reaches `limit` bytes. If there is no such transaction, the dump yields no chunks.
 */
export class BinlogDump {
  readonly #target: Target;
  readonly #have: GtidSet;
  readonly #limit: number;
  readonly #signal: AbortSignal;
  readonly #scanner = new EventStreamFilter(
    (event) => this.#shouldKeep(event),
    (event) => this.#onStatement(event),
  );
  readonly #added = new GtidSetBuilder();
  /**
   * The value that `#scanner.bytes` will have once the current transaction has been read completely. It
   * reveals a dump that ends within a transaction.
   */
  #transactionEnd = 0;
  #first: number | undefined;
  #last: number | undefined;
  #end: Transaction | undefined;
  #unsafe: UnsafeTransaction | undefined;
  /**
   * The rotate, format description and previous-GTIDs events with which the member began the log file that is
   * being read.
   */
  #rotate = NOTHING;
  #format = NOTHING;
  #previousGtids = NOTHING;
  /** The header of the output file. It is empty until the first transaction arrives. */
  #head = NOTHING;
  #isFull = false;
  #isEnd = false;

  constructor(target: Target, have: GtidSet, limit: number, signal: AbortSignal) {
    this.#target = target;
    this.#have = have;
    this.#limit = limit;
    this.#signal = signal;
  }

  /** Yields the bytes of the binlog file. Call it only once. Throws Purged, Retryable or Permanent. */
  async *chunks(): AsyncGenerator<Uint8Array> {
    let isBegun = false;
    try {
      for await (const events of streamBinlogEvents(this.#target, this.#have, this.#signal)) {
        for (const chunk of this.#scanner.scan(events)) {
          if (!isBegun) yield this.#head;
          isBegun = true;
          yield chunk;
        }
        if (this.#isFull) return;
      }
      this.#scanner.end();
      // After KILL QUERY, the server ends the dump between any two events and sends a normal EOF. So check
      // that the last transaction is complete.
      if (this.#scanner.bytes < this.#transactionEnd) throw new Error('it has stopped within a transaction');
      this.#isEnd = true;
    } catch (error) {
      const failure = toFailure(this.#target.name, error);
      const isPurged = failure.code === DUMP_FAILED && /purged .*binary logs/.test(failure.message);
      throw isPurged ? new Purged(failure.message, { cause: error }) : failure;
    }
  }

  /** Returns a summary of the binlog file. Call it after the last chunk has been read. */
  result(): DumpResult {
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

  #shouldKeep(event: Buffer): boolean {
    const isBegun = this.#head !== NOTHING;
    this.#isFull ||= isBegun && isTransaction(event) && this.#bytes >= this.#limit;
    if (this.#isFull) return false;
    switch (typeOf(event)) {
      case BOUNDARY_EVENTS.transaction:
      case BOUNDARY_EVENTS.taggedTransaction:
        if (!isBegun) this.#head = Buffer.concat([MAGIC, this.#format, this.#previousGtids, this.#rotate]);
        this.#recordTransaction(event);
        return true;
      // Keep rotate events. Sequence numbers restart in each log file, and a replay uses them to decide which
      // transactions may run in parallel. Without the rotate event, a replay would compare numbers from
      // different files, and could update rows before they are inserted.
      case BOUNDARY_EVENTS.rotate:
        this.#rotate = event;
        return isBegun;
      case BOUNDARY_EVENTS.format:
        this.#format = event;
        return isBegun;
      case BOUNDARY_EVENTS.previousGtids:
        this.#previousGtids = event;
        return false;
      default:
        return false;
    }
  }

  #recordTransaction(event: Buffer): void {
    this.#end = transactionIn(event);
    const { source, number, committedAt } = this.#end;
    this.#added.add(source, number);
    if (this.#added.intervals > MAX_INTERVALS) throw new Error(`its GTIDs exceed ${MAX_INTERVALS} intervals`);
    this.#transactionEnd = this.#scanner.bytes + transactionLengthIn(event);
    this.#first = Math.min(this.#first ?? committedAt, committedAt);
    this.#last = Math.max(this.#last ?? committedAt, committedAt);
  }

  #onStatement(event: Buffer): void {
    this.#unsafe = (this.#end && detectUnsafeTransaction(event, this.#end)) ?? this.#unsafe;
  }
}

const NOTHING: Buffer = Buffer.alloc(0);
