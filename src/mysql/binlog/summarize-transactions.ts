/** Summarizes what each transaction of a binlog file has changed, as the file streams. */
import { ID_BIT } from '../group/catch-up-state.ts';
import { ChangeCollector, type Collected } from './change-collector.ts';
import { BOUNDARY_EVENTS, isTransaction, LENGTH_AT, MAGIC, SERVER_ID_AT, typeOf } from './event-format.ts';
import { CHECKSUM_BYTES, damaged, type EventReader, EventSplitter } from './event-splitter.ts';
import { commitDelayIn, type Transaction, transactionIn, transactionLengthIn } from './gtid-event.ts';
import { PAYLOAD_EVENT, PayloadExpander } from './payload-event.ts';

export type TransactionSummary = Transaction & {
  /** The transaction's size in this file, which is its compressed size if it is compressed. */
  readonly bytes: number;
} & Collected;

/**
 * Calls `onTransaction` for each whole transaction, in log order. `isWanted` sees every transaction, after
 * the previous one has been reported, and one that it rejects is skipped undecoded. Throws if the file is
 * damaged, or ends within a transaction. Neither a change nor an error holds a value or statement text.
 */
export async function summarizeTransactions(
  file: AsyncIterable<Uint8Array>,
  onTransaction: (one: TransactionSummary) => void,
  isWanted: (one: Transaction) => boolean = () => true,
): Promise<void> {
  const reader = new TransactionReader(onTransaction, isWanted);
  const events = new EventSplitter(reader);
  let magic = MAGIC;
  try {
    for await (const { buffer, byteOffset, length } of file) {
      const chunk = Buffer.from(buffer, byteOffset, length);
      const start = chunk.subarray(0, magic.length);
      if (!magic.subarray(0, start.length).equals(start)) break;
      magic = magic.subarray(start.length);
      events.write(chunk.subarray(start.length));
    }
    if (magic.length > 0) throw new Error('this is no binlog file');
    if (events.isWithinEvent) throw new Error('the binary log ends within an event');
    reader.endTransaction();
  } finally {
    reader.close();
  }
}

const ANONYMOUS_TRANSACTION = 34;
const BOUNDARY_TYPES: ReadonlySet<number> = new Set(Object.values(BOUNDARY_EVENTS));
/** Enough bytes for a whole GTID or format description event. */
const BOUNDARY_BYTES = 1024;
/**
 * The microseconds within which a primary logs its own transaction. A former primary that recovers its own
 * transactions from another member logs them later, and with the session of its applier.
 */
const MAX_OWN_DELAY = 5_000_000;

class TransactionReader implements EventReader {
  readonly #onTransaction: (one: TransactionSummary) => void;
  readonly #isWanted: (one: Transaction) => boolean;
  readonly #changes = new ChangeCollector();
  readonly #payload = new PayloadExpander(this.#changes);
  #hasChecksums = true;
  /** The server that has written the file. */
  #serverId: number | undefined;
  /** True if a client of that server has written the current transaction, and not an applier. */
  #isOwn = false;
  #isInPayload = false;
  #current: Transaction | undefined;
  #isSkipping = false;
  #bytes = 0;
  /** The size that the GTID event has announced, which is 0 in MySQL 5.7. */
  #announcedBytes = 0;

  constructor(onTransaction: (one: TransactionSummary) => void, isWanted: (one: Transaction) => boolean) {
    this.#onTransaction = onTransaction;
    this.#isWanted = isWanted;
  }

  bytesNeeded(type: number, length: number): number {
    if (BOUNDARY_TYPES.has(type)) return isNeededBoundary(type) ? BOUNDARY_BYTES : 0;
    if (!this.#current || type === ANONYMOUS_TRANSACTION)
      throw new Error('the binary log has a transaction without a GTID');
    this.#bytes += length;
    if (this.#announcedBytes > 0 && this.#bytes > this.#announcedBytes)
      throw damaged('a transaction is longer than its GTID event says');
    return this.#isSkipping ? 0 : this.#changes.bytesNeeded(type);
  }

  /** The checksum of a format description event does not match while the server has the file open. */
  hasChecksum(type: number): boolean {
    return this.#hasChecksums && type !== BOUNDARY_EVENTS.format;
  }

  onEvent(head: Buffer, isWhole: boolean): void {
    const type = typeOf(head);
    if (isTransaction(head)) this.#beginTransaction(head);
    else if (type === BOUNDARY_EVENTS.format) this.#beginFile(head);
    else if (type === PAYLOAD_EVENT) this.#payload.begin(head);
    else this.#changes.onEvent(head, isWhole);
    this.#isInPayload = type === PAYLOAD_EVENT;
  }

  onMore(piece: Buffer): void {
    if (this.#isInPayload) this.#payload.write(piece);
  }

  #beginFile(format: Buffer): void {
    // A format description always ends with the checksum algorithm (0 for none) and room for a checksum.
    this.#hasChecksums = format.at(-CHECKSUM_BYTES - 1) !== 0;
    // A file that was begun during a catch-up has the member's temporary id.
    this.#serverId = format.readUInt32LE(SERVER_ID_AT) % ID_BIT;
  }

  #beginTransaction(event: Buffer): void {
    this.endTransaction();
    this.#current = transactionIn(event);
    this.#announcedBytes = transactionLengthIn(event);
    this.#bytes = event.readUInt32LE(LENGTH_AT);
    this.#isSkipping = !this.#isWanted(this.#current);
    this.#isOwn = this.#current.origin === this.#serverId && commitDelayIn(event) < MAX_OWN_DELAY;
  }

  endTransaction(): void {
    if (!this.#current) return;
    const { source, number, committedAt, origin } = this.#current;
    // The announced size says nothing about the events inside a payload.
    const isOpen =
      !this.#isSkipping && (this.#isInPayload || this.#announcedBytes === 0) && this.#changes.isOpen;
    if (this.#bytes < this.#announcedBytes || isOpen || this.#payload.isWithinEvent)
      throw new Error(`the binary log ends within the transaction ${source}:${number}`);
    if (this.#isSkipping) return;
    const { changes, session, alterEvent } = this.#changes.take();
    this.#onTransaction({
      source,
      number,
      committedAt,
      origin,
      bytes: this.#bytes,
      changes,
      session: this.#isOwn ? session : undefined,
      alterEvent,
    });
  }

  close(): void {
    this.#payload.close();
  }
}

const isNeededBoundary = (type: number): boolean =>
  type === BOUNDARY_EVENTS.transaction ||
  type === BOUNDARY_EVENTS.taggedTransaction ||
  type === BOUNDARY_EVENTS.format;
