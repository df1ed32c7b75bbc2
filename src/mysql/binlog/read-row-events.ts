/** Reads the row events of a binlog file as it streams, also those in compressed transactions. */
import { HEADER, isTransaction, MAGIC, TYPE_AT } from './event-format.ts';
import { damaged, EventSplitter } from './event-splitter.ts';
import { type Transaction, transactionIn } from './gtid-event.ts';
import { parseTableMap, ROW_KINDS, TABLE_MAP_EVENT, type TableMap, tableIdIn } from './row-images.ts';
import { WholeEvents } from './whole-events.ts';

export interface RowEvent {
  readonly transaction: Transaction;
  readonly map: TableMap;
  /** The event without its checksum, for `rowsIn`. */
  readonly event: Buffer;
  /** False if `event` is only the beginning of one that exceeds `maxBytes`. */
  readonly isWhole: boolean;
}

const isNeeded = (head: Buffer): boolean =>
  isTransaction(head) || head[TYPE_AT] === TABLE_MAP_EVENT || head.readUInt8(TYPE_AT) in ROW_KINDS;

const TABLE_ID_BYTES = 6;
/** The events of this many bytes are held at once. A compressed byte can stand for thousands. */
const SLICE_BYTES = 4096;

/** Yields the row events in log order. Throws if the file is damaged. */
export async function* readRowEvents(
  file: AsyncIterable<Uint8Array>,
  maxBytes = Number.POSITIVE_INFINITY,
): AsyncGenerator<RowEvent> {
  const maps = new Map<number, TableMap>();
  const found: RowEvent[] = [];
  let transaction: Transaction | undefined;
  const onEvent = (event: Buffer, isWhole: boolean): void => {
    if (isTransaction(event)) {
      transaction = transactionIn(event);
      maps.clear();
    } else if (event[TYPE_AT] === TABLE_MAP_EVENT) maps.set(tableIdIn(event), parseTableMap(event));
    else {
      const map = maps.get(tableIdIn(event));
      if (!map || !transaction) throw damaged('a row event lacks its table map or its GTID');
      found.push({ transaction, map, event, isWhole });
    }
  };
  const bytesToKeep = (head: Buffer, length: number): number => {
    if (!isNeeded(head)) return 0;
    return length > maxBytes ? HEADER + TABLE_ID_BYTES : length;
  };
  const reader = new WholeEvents({ bytesToKeep, onEvent });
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
