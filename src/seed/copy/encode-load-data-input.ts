/**
 * Converts row values from the MySQL text protocol to the input of LOAD DATA. It streams, so that no row or
 * value is ever in memory as a whole.
 */
import type { RowSink } from '../../mysql/copy/intercept-row-packets.ts';

export const FILE_FORMAT = String.raw`CHARACTER SET binary FIELDS TERMINATED BY '\t' ESCAPED BY '\\' LINES TERMINATED BY '\n'`;

/** Transforms the values of one column, byte by byte, while they are copied. */
export interface Recoder {
  push(byte: number): void;
  endValue(): void;
}
export type MakeRecoder = (put: (byte: number) => void) => Recoder;

const TAB = 0x09;
const NEWLINE = 0x0a;
const BACKSLASH = 0x5c;
const LETTER_N = 0x4e;
const NULL = 0xfb;
/** Maps the first byte of a length-encoded integer to the number of bytes that follow. */
const LENGTH_BYTES: Readonly<Record<number, number>> = { 252: 2, 253: 3, 254: 8 };
const PIECE_BYTES = 64 * 1024;

export class LoadDataEncoder implements RowSink {
  rows = 0;
  bytes = 0;
  readonly #recoders: readonly (Recoder | undefined)[];
  readonly #emit: (piece: Buffer) => void;
  #piece = Buffer.allocUnsafe(PIECE_BYTES);
  #used = 0;
  #column = 0;
  /**
   * The number of unread bytes of the current value. `#lengthLeft` counts the unread bytes of its length
   * prefix.
   */
  #left = 0;
  #lengthLeft = 0;
  #lengthWeight = 1;

  constructor(columns: readonly (MakeRecoder | undefined)[], emit: (piece: Buffer) => void) {
    this.#recoders = columns.map((make) => make?.((byte) => this.#putEscaped(byte)));
    this.#emit = emit;
  }

  write(data: Buffer, start: number, end: number): void {
    for (let at = start; at < end;) {
      if (this.#lengthLeft > 0) this.#continueLength(data[at++] ?? 0);
      else if (this.#left === 0) this.#beginValue(data[at++] ?? 0);
      else at = this.#putValue(data, at, Math.min(end, at + this.#left));
      if (this.#left === 0 && this.#lengthLeft === 0) this.#endValue();
    }
  }

  flush(): void {
    if (this.#used === 0) return;
    const piece = this.#piece.subarray(0, this.#used);
    this.bytes += this.#used;
    this.#piece = Buffer.allocUnsafe(PIECE_BYTES);
    this.#used = 0;
    this.#emit(piece);
  }

  #beginValue(first: number): void {
    if (first < NULL) this.#left = first;
    else if (first === NULL) {
      this.#put(BACKSLASH);
      this.#put(LETTER_N);
    } else {
      this.#lengthLeft = LENGTH_BYTES[first] ?? 0;
      this.#lengthWeight = 1;
    }
  }

  #continueLength(byte: number): void {
    this.#left += byte * this.#lengthWeight;
    this.#lengthWeight *= 256;
    this.#lengthLeft -= 1;
  }

  /** Writes the next piece of the current value, and returns the offset in `data` at which it stopped. */
  #putValue(data: Buffer, start: number, limit: number): number {
    const recoder = this.#recoders[this.#column];
    const end = Math.min(limit, start + PIECE_BYTES / 4);
    if (recoder) for (let at = start; at < end; at += 1) recoder.push(data[at] ?? 0);
    else this.#putAllEscaped(data, start, end);
    this.#left -= end - start;
    return end;
  }

  /**
   * Escapes and writes a range of bytes. This is the hot loop, through which nearly all bytes of a copy pass.
   */
  #putAllEscaped(data: Buffer, start: number, end: number): void {
    if (this.#used + 2 * (end - start) > PIECE_BYTES) this.flush();
    const piece = this.#piece;
    let used = this.#used;
    for (let at = start; at < end; at += 1) {
      const byte = data[at] ?? 0;
      if (isSpecial(byte)) piece[used++] = BACKSLASH;
      piece[used++] = byte;
    }
    this.#used = used;
  }

  #endValue(): void {
    this.#recoders[this.#column]?.endValue();
    this.#column = (this.#column + 1) % this.#recoders.length;
    this.#put(this.#column === 0 ? NEWLINE : TAB);
    if (this.#column === 0) this.rows += 1;
  }

  #putEscaped(byte: number): void {
    if (isSpecial(byte)) this.#put(BACKSLASH);
    this.#put(byte);
  }

  #put(byte: number): void {
    if (this.#used === PIECE_BYTES) this.flush();
    this.#piece[this.#used++] = byte;
  }
}

const isSpecial = (byte: number): boolean => byte === BACKSLASH || byte === TAB || byte === NEWLINE;
