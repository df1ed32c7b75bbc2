/** Joins the pieces of the binlog events that a reader needs, and expands compressed transactions. */
import { BOUNDARY_EVENTS, LENGTH_AT, TYPE_AT } from './event-format.ts';
import { CHECKSUM_BYTES, damaged, type EventReader } from './event-splitter.ts';
import { PAYLOAD_EVENT, PayloadExpander } from './payload-event.ts';

export interface WholeEventReader {
  /** Returns how many bytes of an event to keep, given its first kilobyte. 0 skips it. */
  bytesToKeep(head: Buffer, length: number): number;
  /** Receives the kept bytes without the checksum, once that is verified. It may retain the buffer. */
  onEvent(event: Buffer, isWhole: boolean): void;
  /** Called after each event that is not inside a payload, with its size in the log. */
  onEnd?(type: number, bytes: number): void;
}

/** Enough bytes for the fields of a payload event, and for the names in a table map. */
const HEAD_BYTES = 1024;

export class WholeEvents implements EventReader {
  readonly #reader: WholeEventReader;
  readonly #isInPayload: boolean;
  #payload: PayloadExpander | undefined;
  #hasChecksums = false;
  #type = 0;
  #bytes = 0;
  /** The bytes that are being kept of the current event, if any. */
  #event: Buffer | undefined;
  #isWhole = true;
  #filled = 0;

  constructor(reader: WholeEventReader, isInPayload = false) {
    this.#reader = reader;
    this.#isInPayload = isInPayload;
  }

  bytesNeeded(): number {
    return HEAD_BYTES;
  }

  /** The checksum of a format description event does not match while the server has the file open. */
  hasChecksum(type: number): boolean {
    return this.#hasChecksums && type !== BOUNDARY_EVENTS.format;
  }

  onEvent(head: Buffer): void {
    this.#type = head.readUInt8(TYPE_AT);
    this.#bytes = head.readUInt32LE(LENGTH_AT);
    this.#event = undefined;
    if (this.#isInPayload && (this.#type === BOUNDARY_EVENTS.format || this.#type === PAYLOAD_EVENT))
      throw damaged('a compressed transaction has an event that cannot be part of it');
    if (this.#type === BOUNDARY_EVENTS.format) this.#hasChecksums = head.at(-CHECKSUM_BYTES - 1) !== 0;
    else if (this.#type === PAYLOAD_EVENT) {
      this.#payload ??= new PayloadExpander(new WholeEvents(this.#reader, true));
      this.#payload.begin(head);
    } else {
      const length = this.#bytes - (this.#hasChecksums ? CHECKSUM_BYTES : 0);
      const kept = Math.min(length, this.#reader.bytesToKeep(head, length));
      if (kept > 0) this.#event = Buffer.allocUnsafe(kept);
      this.#isWhole = kept === length;
      this.#filled = 0;
      this.onMore(head);
    }
  }

  onMore(piece: Buffer): void {
    if (this.#type === PAYLOAD_EVENT) this.#payload?.write(piece);
    else if (this.#event) this.#filled += piece.copy(this.#event, this.#filled);
  }

  onEnd(): void {
    if (this.#payload?.isWithinEvent) throw damaged('a compressed transaction ends within an event');
    if (this.#event) this.#reader.onEvent(this.#event, this.#isWhole);
    this.#event = undefined;
    if (!this.#isInPayload) this.#reader.onEnd?.(this.#type, this.#bytes);
  }

  close(): void {
    this.#payload?.close();
  }
}
