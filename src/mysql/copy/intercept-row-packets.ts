/**
 * Diverts the row packets of a SELECT's response away from the driver (MySQL source documentation, Text
 * Resultset). The driver would buffer each whole row, and a row may have gigabytes.
 */
import type { PacketSink } from '../sql/driver.ts';

export interface RowSink {
  /** Receives the next bytes of the row data, which is a sequence of length-prefixed values. */
  write(data: Buffer, start: number, end: number): void;
}

const HEADER_BYTES = 4;
/** The maximum payload length. A packet of this length continues in the next packet. */
const MAX_PAYLOAD_BYTES = 0xffffff;
const EOF = 0xfe;
const ERROR = 0xff;
/** The maximum length of an EOF packet. A row that begins with the same byte is always longer. */
const MAX_EOF_BYTES = 8;

export class RowPackets implements PacketSink {
  readonly #rows: RowSink;
  readonly #driver: PacketSink;
  readonly #header = Buffer.alloc(HEADER_BYTES);
  #headerBytes = 0;
  #length = 0;
  /** The unread bytes of the current packet. */
  #left = 0;
  #goesTo: 'rows' | 'driver' | undefined;
  #isAfterColumns = false;
  /**
   * The next sequence number for the driver. Packets are renumbered because the driver accepts no gaps where
   * rows were removed.
   */
  #sequence = 1;

  constructor(rows: RowSink, driver: PacketSink) {
    this.#rows = rows;
    this.#driver = driver;
  }

  execute(data: Buffer): void {
    for (let at = 0; at < data.length;) {
      if (this.#left === 0) {
        this.#readHeader(data[at++] ?? 0);
        continue;
      }
      this.#goesTo ??= this.#begin(data[at] ?? 0);
      const end = Math.min(data.length, at + this.#left);
      if (this.#goesTo === 'rows') this.#rows.write(data, at, end);
      else this.#driver.execute(data.subarray(at, end));
      this.#left -= end - at;
      at = end;
    }
  }

  #readHeader(byte: number): void {
    this.#header[this.#headerBytes++] = byte;
    if (this.#headerBytes < HEADER_BYTES) return;
    if (this.#length !== MAX_PAYLOAD_BYTES) this.#goesTo = undefined;
    this.#headerBytes = 0;
    this.#length = this.#header.readUIntLE(0, 3);
    this.#left = this.#length;
  }

  #begin(first: number): 'rows' | 'driver' {
    const isEof = first === EOF && this.#length <= MAX_EOF_BYTES;
    if (this.#isAfterColumns && !isEof && first !== ERROR) return 'rows';
    if (isEof) this.#isAfterColumns = !this.#isAfterColumns;
    this.#driver.execute(Buffer.from([...this.#header.subarray(0, 3), this.#sequence++ & 0xff]));
    return 'driver';
  }
}
