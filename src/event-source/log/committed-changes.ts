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
  /** Everything that has arrived so far is dealt with, and no transaction is half read. */
  | { readonly is: 'idle' };

/** The bytes of an XA transaction's rows that are held back until its end shows whether it was committed. */
const MAX_XA_BYTES = 8 * 2 ** 20;
/** The memory that a row event takes beside its bytes. */
const ENTRY_BYTES = 256;
/** The bytes that are read before the changes in them are sent. A compressed byte can stand for 30,000. */
const SLICE_BYTES = 512;

/** Turns the entries of a log into steps. */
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
        // With GTIDs and row events, MySQL was not seen to log a rollback, but it must not go unnoticed.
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

/** Throws if the stream is damaged. */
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
