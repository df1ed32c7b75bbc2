/**
 * Finds the transactions of a binlog file that may hold a DELETE which no replica can apply.
 *
 * A DELETE of several joined tables reads a parent and its child, deletes the parent, and then deletes and
 * logs the child as it was read. By then the foreign key's action has removed or changed that child, so a
 * replay stops with error 1032. This search reads no rows, and nothing of a statement on a single table.
 */
import { BOUNDARY_EVENTS, MAGIC, TYPE_AT } from '../binlog/event-format.ts';
import { CHECKSUM_BYTES, type EventReader, EventSplitter } from '../binlog/event-splitter.ts';
import { transactionIn } from '../binlog/gtid-event.ts';
import { PAYLOAD_EVENT, PayloadExpander } from '../binlog/payload-event.ts';
import { ROW_KINDS, TABLE_MAP_EVENT, tableIdIn } from '../binlog/row-images.ts';
import { FLAG, hasFlag, isDelete, ROWS_HEAD_BYTES } from './row-event-flags.ts';

/** A transaction, and the bytes of the file that hold it. */
export interface Candidate {
  readonly gtid: string;
  readonly start: number;
  readonly end: number;
  /** The file's format description event. */
  readonly format: Buffer;
}

/** Enough bytes for a whole GTID or format description event, and for the fields of a payload event. */
const HEAD_BYTES = 1024;
const BOUNDARY_TYPES: ReadonlySet<number> = new Set(Object.values(BOUNDARY_EVENTS));

/** Watches the row events of one statement after another for a delete that a cascade may have preceded. */
export class StatementWatcher implements EventReader {
  /** Set by such a delete. The caller resets it. */
  isSuspect = false;
  #maps = 0;
  #wasMap = false;
  #firstDeleted: number | undefined;
  readonly #cascaded = new Set<number>();

  bytesNeeded(type: number): number {
    const isMap = type === TABLE_MAP_EVENT;
    // A statement begins with the maps of all its tables.
    if (isMap && !this.#wasMap) {
      this.#maps = 0;
      this.#firstDeleted = undefined;
      if (this.#cascaded.size > 0) this.#cascaded.clear();
    }
    if (isMap) this.#maps += 1;
    this.#wasMap = isMap;
    return this.#maps > 1 && type in ROW_KINDS ? ROWS_HEAD_BYTES : 0;
  }

  hasChecksum(): boolean {
    return false;
  }

  onEvent(head: Buffer): void {
    const table = tableIdIn(head);
    if (hasFlag(head, FLAG.loggedCascades)) {
      if (hasFlag(head, FLAG.unchecked)) this.#cascaded.add(table);
      else this.isSuspect ||= isDelete(head) && this.#cascaded.has(table);
    } else if (isDelete(head)) {
      this.#firstDeleted ??= table;
      this.isSuspect ||= table !== this.#firstDeleted;
    }
  }
}

/** A format description ends with the checksum algorithm, which is 0 for none, and room for a checksum. */
export const announcesChecksums = (format: Buffer): boolean => format.at(-CHECKSUM_BYTES - 1) !== 0;

export class CandidateFinder implements EventReader {
  readonly #found: Candidate[] = [];
  readonly #statements = new StatementWatcher();
  readonly #payload = new PayloadExpander(this.#statements);
  readonly #events = new EventSplitter(this);
  #format: Buffer = Buffer.alloc(0);
  /** The GTID event of the current transaction. It is parsed only for a candidate. */
  #first: Buffer = Buffer.alloc(0);
  #start = 0;
  #isInPayload = false;
  #isDamaged = false;

  /** Passes a whole binlog file on unchanged. The caller must not reuse the buffer of a chunk. */
  async *through(file: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let magic = MAGIC.length;
    try {
      for await (const chunk of file) {
        this.#scan(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).subarray(magic));
        magic = Math.max(0, magic - chunk.length);
        yield chunk;
      }
      if (!this.#isDamaged) this.#endTransaction();
    } finally {
      this.#payload.close();
    }
  }

  /** Damage only ends the search. The download reports it, so that the restore can try another path. */
  #scan(chunk: Buffer): void {
    try {
      if (!this.#isDamaged) this.#events.write(chunk);
    } catch {
      this.#isDamaged = true;
    }
  }

  /** The candidates in log order, once the file has passed. */
  get found(): readonly Candidate[] {
    return this.#found;
  }

  bytesNeeded(type: number): number {
    this.#isInPayload = type === PAYLOAD_EVENT;
    if (BOUNDARY_TYPES.has(type)) this.#endTransaction();
    else if (!this.#isInPayload) return this.#statements.bytesNeeded(type);
    return HEAD_BYTES;
  }

  /** Only a payload's checksum is split off, because the decompressor would take it for another frame. */
  hasChecksum(type: number): boolean {
    return type === PAYLOAD_EVENT && announcesChecksums(this.#format);
  }

  onEvent(head: Buffer): void {
    const type = head.readUInt8(TYPE_AT);
    if (this.#isInPayload) this.#payload.begin(head);
    else if (type === BOUNDARY_EVENTS.format) this.#format = Buffer.from(head);
    else if (BOUNDARY_TYPES.has(type)) this.#first = head;
    else this.#statements.onEvent(head);
  }

  onMore(piece: Buffer): void {
    if (this.#isInPayload) this.#payload.write(piece);
  }

  #endTransaction(): void {
    const end = MAGIC.length + this.#events.position;
    if (this.#statements.isSuspect) {
      const { source, number } = transactionIn(this.#first);
      this.#found.push({ gtid: `${source}:${number}`, start: this.#start, end, format: this.#format });
    }
    this.#statements.isSuspect = false;
    this.#start = end;
  }
}
