/**
 * Yields the committed changes of a binlog stream as they arrive. MySQL logs a transaction only when it
 * commits, except for an XA transaction, whose rows are logged when it is prepared.
 */
import type { Transaction } from '../../mysql/binlog/gtid-event.ts';
import type { Selection } from './selection.ts';
import type { DdlEntry, Obstacle, RenamesEntry, RowsEntry } from './statement-entries.ts';
import { type LogEntry, TransactionReader } from './transaction-reader.ts';

export type CommittedChange = RowsEntry | DdlEntry;

export type Step =
  | { readonly is: 'begin'; readonly transaction: Transaction }
  | CommittedChange
  | RenamesEntry
  | Obstacle
  | { readonly is: 'end'; readonly isViewChange: boolean }
  /** The reader has processed all bytes received so far, and is between two transactions. */
  | { readonly is: 'idle' };

/** The most bytes of an XA transaction's rows that are buffered until its end shows whether it committed. */
const MAX_XA_BYTES = 8 * 2 ** 20;
/** The estimated memory overhead of one buffered row event, in bytes. */
const ENTRY_BYTES = 256;
/**
 * How many bytes are parsed before their changes are yielded. The slices are small to limit memory, because
 * one byte of a compressed transaction can expand to 30,000.
 */
const SLICE_BYTES = 512;

/**
 * Passes on only committed rows. It buffers the rows of an XA transaction until its end, and emits an
 * `obstacle` step for rows that may not have been committed.
 */
class CommitFilter {
  readonly steps: Step[] = [];
  /** The rows of the current transaction if that is an XA transaction, and their size. */
  #xa: { rows: RowsEntry[]; bytes: number } | undefined;
  #hasRows = false;

  add(entry: LogEntry): void {
    switch (entry.is) {
      case 'begin':
        [this.#xa, this.#hasRows] = [undefined, false];
        break;
      case 'xaStart':
        this.#xa = { rows: [], bytes: 0 };
        return;
      case 'xaEnd':
        return this.#endXa(entry.isCommitted);
      case 'rollback':
        // MySQL is not known to log a ROLLBACK after row events when GTIDs are on. If it does, stop the
        // source, because events for the rolled-back rows may have been sent.
        if (this.#hasRows) this.steps.push({ is: 'obstacle', why: 'it has rolled back some of its rows' });
        return;
      case 'rows':
        this.#hasRows = true;
        if (!this.#xa) break;
        this.#xa.bytes += ENTRY_BYTES + entry.event.length;
        if (this.#xa.bytes <= MAX_XA_BYTES) this.#xa.rows.push(entry);
        return;
    }
    this.steps.push(entry);
  }

  #endXa(isCommitted: boolean): void {
    const { rows, bytes } = this.#xa ?? { rows: [], bytes: 0 };
    this.#xa = undefined;
    if (bytes === 0) return;
    if (!isCommitted)
      this.steps.push({
        is: 'obstacle',
        why: 'it is a prepared XA transaction, which may yet be rolled back',
      });
    else if (bytes > MAX_XA_BYTES)
      this.steps.push({
        is: 'obstacle',
        why: `it is an XA transaction of over ${MAX_XA_BYTES / 2 ** 20} MiB`,
      });
    else for (const row of rows) this.steps.push(row);
  }
}

/**
 * Yields the steps of a binlog stream: transaction boundaries, changes to the selected tables, and renames.
 * Throws if the stream is damaged.
 */
export async function* committedChanges(
  chunks: AsyncIterable<Buffer>,
  selection: Selection,
): AsyncGenerator<Step> {
  const filter = new CommitFilter();
  using reader = new TransactionReader(selection, (entry) => filter.add(entry));
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += SLICE_BYTES) {
      reader.write(chunk.subarray(at, at + SLICE_BYTES));
      for (const step of filter.steps.splice(0)) yield step;
    }
    if (!reader.isWithinTransaction) yield { is: 'idle' };
  }
}
