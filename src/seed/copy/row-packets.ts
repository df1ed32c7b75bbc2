/**
 * Takes the rows out of the answer to a SELECT (MySQL source documentation, Text Resultset). The driver would hold each row in memory as a whole,
 * and one may have gigabytes.
 */
import type { PacketSink } from '../../mysql/sql/driver.ts';

export interface RowSink {
  /** The next bytes of the values of all rows, each with its length before it. */
  write(data: Buffer, start: number, end: number): void;
}

const HEADER_BYTES = 4;
/** A packet of this length goes on in the next one. */
const FULL = 0xffffff;
const [EOF, ERROR] = [0xfe, 0xff];
/** A row may begin with the same byte as an EOF packet, but is longer then. */
const LONGEST_EOF = 8;

export class RowPackets implements PacketSink {
  readonly #rows: RowSink;
  readonly #driver: PacketSink;
  readonly #header = Buffer.alloc(HEADER_BYTES);
  #headerBytes = 0;
  #length = 0;
  /** Bytes of this packet that are still to come. */
  #left = 0;
  #goesTo: 'rows' | 'driver' | undefined;
  #isAfterColumns = false;
  /** The driver expects packets without gaps in their numbers. */
  #sequence = 1;

  constructor(rows: RowSink, driver: PacketSink) {
    this.#rows = rows;
    this.#driver = driver;
  }

  execute(data: Buffer): void {
    for (let at = 0; at < data.length; ) {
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
    if (this.#length !== FULL) this.#goesTo = undefined;
    this.#headerBytes = 0;
    this.#length = this.#header.readUIntLE(0, 3);
    this.#left = this.#length;
  }

  #begin(first: number): 'rows' | 'driver' {
    const isEof = first === EOF && this.#length <= LONGEST_EOF;
    if (this.#isAfterColumns && !isEof && first !== ERROR) return 'rows';
    if (isEof) this.#isAfterColumns = !this.#isAfterColumns;
    this.#driver.execute(Buffer.from([...this.#header.subarray(0, 3), this.#sequence++ & 0xff]));
    return 'driver';
  }
}
