/** Filters the transactions of a binlog file as it streams. */
import { isTransaction, MAGIC } from './event-format.ts';
import { EventStreamFilter } from './event-stream-filter.ts';
import { type Transaction, transactionIn } from './gtid-event.ts';
import { detectUnsafeTransaction, type UnsafeTransaction } from './unsafe-to-replay.ts';

/**
 * Yields the binlog file without the transactions for which `keep` returns false. `keep` is called once for
 * each transaction, in order, with its GTID event and the position that it would have in the output.
 * `onUnsafe` is called for each event of a kept transaction that is unsafe to replay. Throws if the input is
 * not a binlog file, or if it ends within an event.
 */
export async function* filterTransactions(
  file: AsyncIterable<Uint8Array>,
  keep: (transaction: Transaction, first: Buffer, position: number) => boolean,
  onUnsafe?: (unsafe: UnsafeTransaction) => void,
): AsyncGenerator<Uint8Array> {
  let current: Transaction | undefined;
  const scanner: EventStreamFilter = new EventStreamFilter(
    (event) => {
      if (!isTransaction(event)) return true;
      current = transactionIn(event);
      return keep(current, event, MAGIC.length + scanner.bytes);
    },
    (event) => {
      const unsafe = onUnsafe && current && detectUnsafeTransaction(event, current);
      if (unsafe) onUnsafe(unsafe);
    },
  );
  let magic = MAGIC;
  for await (const { buffer, byteOffset, length } of file) {
    const chunk = Buffer.from(buffer, byteOffset, length);
    const start = chunk.subarray(0, magic.length);
    if (!magic.subarray(0, start.length).equals(start)) break;
    magic = magic.subarray(start.length);
    if (start.length > 0) yield start;
    for (const kept of scanner.scan(chunk.subarray(start.length))) yield kept;
  }
  if (magic.length > 0) throw new Error('this is no binlog file');
  scanner.end();
}
