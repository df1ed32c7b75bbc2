/** Fields and packets. Names and SQL are kept as latin1 strings, one character a byte, whatever their character set. */
import { HEADER_BYTES } from './constants.ts';

export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

export const EMPTY: Buffer = Buffer.alloc(0);

/** Reads fields in order. Each method throws ProtocolError where the payload ends too early. */
export class Reader {
  readonly #payload: Buffer;
  at: number;

  constructor(payload: Buffer, at = 0) {
    this.#payload = payload;
    this.at = at;
  }

  get isAtEnd(): boolean {
    return this.at >= this.#payload.length;
  }

  /** Of 1 to 6 bytes. */
  int(size: number): number {
    return this.#payload.readUIntLE(this.#advance(size), size);
  }

  /** A length-encoded integer. Beyond 2^53 it is rounded: such a value is only ever skipped. */
  length(): number {
    const first = this.int(1);
    if (first < 0xfb) return first;
    if (first === 0xfc) return this.int(2);
    if (first === 0xfd) return this.int(3);
    if (first === 0xfe) return this.int(4) + this.int(4) * 2 ** 32;
    throw new ProtocolError('a length is malformed');
  }

  bytes(count: number): Buffer {
    return this.#payload.subarray(this.#advance(count), this.at);
  }

  /** Bytes after their length. */
  counted(): Buffer {
    return this.bytes(this.length());
  }

  /** Up to a zero byte, or to the end. */
  terminated(): string {
    const found = this.#payload.indexOf(0, this.at);
    const text = this.#payload.toString('latin1', this.at, found < 0 ? undefined : found);
    this.at = Math.min(this.#payload.length, this.at + text.length + 1);
    return text;
  }

  rest(): Buffer {
    return this.bytes(this.#payload.length - this.at);
  }

  #advance(count: number): number {
    const from = this.at;
    if (count < 0 || count > this.#payload.length - from) throw new ProtocolError('a packet is too short');
    this.at += count;
    return from;
  }
}

export function int(size: number, value: number): Buffer {
  const bytes = Buffer.allocUnsafe(size);
  bytes.writeUIntLE(value, 0, size);
  return bytes;
}

export const raw = (text: string): Buffer => Buffer.from(text, 'latin1');

export const terminated = (text: string): Buffer => raw(`${text}\0`);

/** For less than 16 MiB. */
export const counted = (bytes: Buffer): Buffer =>
  Buffer.concat([
    bytes.length < 0xfb
      ? int(1, bytes.length)
      : bytes.length <= 0xffff
        ? int(3, bytes.length * 256 + 0xfc)
        : int(4, bytes.length * 256 + 0xfd),
    bytes,
  ]);

/** For a payload of less than 16 MiB. */
export function packet(sequence: number, payload: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(HEADER_BYTES + payload.length);
  bytes.writeUIntLE(payload.length, 0, 3);
  bytes[3] = sequence;
  payload.copy(bytes, HEADER_BYTES);
  return bytes;
}
