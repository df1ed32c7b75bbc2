/** Reads the row events of a binlog file as it streams, also those in compressed transactions. */
import { BOUNDARY_EVENTS, isTransaction, LENGTH_AT, MAGIC, TYPE_AT } from './event-format.ts';
import { CHECKSUM_BYTES, damaged, type EventReader, EventSplitter } from './event-splitter.ts';
import { type Transaction, transactionIn } from './gtid-event.ts';
import { PAYLOAD_EVENT, PayloadExpander } from './payload-event.ts';
import { parseTableMap, ROW_KINDS, TABLE_MAP_EVENT, type TableMap, tableIdIn } from './row-images.ts';

export interface RowEvent {
  readonly transaction: Transaction;
  readonly map: TableMap;
  /** The whole event without its checksum, for `rowsIn`. */
  readonly event: Buffer;
}

/** Enough bytes for the fields of a payload event. */
const HEAD_BYTES = 1024;
const READ_TYPES: readonly number[] = [
  BOUNDARY_EVENTS.format,
  BOUNDARY_EVENTS.transaction,
  BOUNDARY_EVENTS.taggedTransaction,
  TABLE_MAP_EVENT,
  PAYLOAD_EVENT,
];

/** Joins the pieces of each event that `readRowEvents` needs, and expands payload events. */
class WholeEvents implements EventReader {
  readonly #onEvent: (event: Buffer) => void;
  #payload: PayloadExpander | undefined;
  #hasChecksums = false;
  /** The event that is being joined, or undefined within a payload event. */
  #event: Buffer | undefined;
  #filled = 0;

  constructor(onEvent: (event: Buffer) => void) {
    this.#onEvent = onEvent;
  }

  bytesNeeded(type: number): number {
    return type in ROW_KINDS || READ_TYPES.includes(type) ? HEAD_BYTES : 0;
  }

  /** The checksum of a format description event does not match while the server has the file open. */
  hasChecksum(type: number): boolean {
    return this.#hasChecksums && type !== BOUNDARY_EVENTS.format;
  }

  onEvent(head: Buffer): void {
    const type = head.readUInt8(TYPE_AT);
    this.#event = undefined;
    if (type === BOUNDARY_EVENTS.format) this.#hasChecksums = head.at(-CHECKSUM_BYTES - 1) !== 0;
    else if (type === PAYLOAD_EVENT) {
      this.#payload ??= new PayloadExpander(new WholeEvents(this.#onEvent));
      this.#payload.begin(head);
    } else {
      this.#event = Buffer.allocUnsafe(
        head.readUInt32LE(LENGTH_AT) - (this.#hasChecksums ? CHECKSUM_BYTES : 0),
      );
      this.#filled = 0;
      this.onMore(head);
    }
  }

  onMore(piece: Buffer): void {
    if (!this.#event) return this.#payload?.write(piece);
    this.#filled += piece.copy(this.#event, this.#filled);
    if (this.#filled === this.#event.length) this.#onEvent(this.#event);
  }

  close(): void {
    this.#payload?.close();
  }
}

/** The events of this many bytes are held at once. A compressed byte can stand for thousands. */
const SLICE_BYTES = 4096;

/** Yields the row events in log order. Throws if the file is damaged. */
export async function* readRowEvents(file: AsyncIterable<Uint8Array>): AsyncGenerator<RowEvent> {
  const maps = new Map<number, TableMap>();
  const found: RowEvent[] = [];
  let transaction: Transaction | undefined;
  const reader = new WholeEvents((event) => {
    if (isTransaction(event)) {
      transaction = transactionIn(event);
      maps.clear();
    } else if (event[TYPE_AT] === TABLE_MAP_EVENT) maps.set(tableIdIn(event), parseTableMap(event));
    else {
      const map = maps.get(tableIdIn(event));
      if (!map || !transaction) throw damaged('a row event lacks its table map or its GTID');
      found.push({ transaction, map, event });
    }
  });
  const events = new EventSplitter(reader);
  let start = MAGIC.length;
  try {
    for await (const { buffer, byteOffset, length } of file) {
      const chunk = Buffer.from(buffer, byteOffset, length);
      for (let at = start; at < length; at += SLICE_BYTES) {
        events.write(chunk.subarray(at, at + SLICE_BYTES));
        yield* found.splice(0);
      }
      start = Math.max(0, start - length);
    }
    if (events.isWithinEvent) throw new Error('the binary log ends within an event');
  } finally {
    reader.close();
  }
}
