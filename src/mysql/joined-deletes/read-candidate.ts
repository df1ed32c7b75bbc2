/** Reads the events of one transaction from a binlog file, a few at a time. */
import { readSync } from 'node:fs';
import { damaged, EventSplitter } from '../binlog/event-splitter.ts';
import { WholeEvents } from '../binlog/whole-events.ts';
import type { Candidate } from './find-candidates.ts';

/** The size of one read. It is small, because a compressed transaction can expand a thousandfold. */
const SLICE_BYTES = 4096;

/**
 * Yields the events without their checksums, and those of a compressed transaction in place of its payload.
 * `file` is a descriptor. The reads are synchronous, because most candidates take a single small one.
 */
export function* eventsOf(file: number, { start, end, format }: Candidate): Generator<Buffer> {
  const found: Buffer[] = [];
  const reader = new WholeEvents({ bytesToKeep: (_, length) => length, onEvent: (one) => found.push(one) });
  const events = new EventSplitter(reader);
  const slice = Buffer.allocUnsafe(Math.min(SLICE_BYTES, end - start));
  try {
    events.write(format);
    for (let at = start; at < end;) {
      const bytes = readSync(file, slice, 0, Math.min(slice.length, end - at), at);
      if (bytes === 0) throw damaged('a file ends within a transaction');
      at += bytes;
      events.write(slice.subarray(0, bytes));
      yield* found.splice(0);
    }
  } finally {
    reader.close();
  }
}
