/** Splits a stream into binlog events, and verifies their checksums. */
import { crc32 } from 'node:zlib';
import { HEADER, LENGTH_AT, TYPE_AT } from './event-format.ts';

export const CHECKSUM_BYTES = 4;
const NOTHING: Buffer = Buffer.alloc(0);

export const damaged = (why: string): Error => new Error(`the binary log is damaged: ${why}`);

/** Receives events without their checksums. The buffers are valid only during a call. */
export interface EventReader {
  /** Returns how many bytes of an event `onEvent` needs at least, or 0 to skip the event unverified. */
  bytesNeeded(type: number, length: number): number;
  hasChecksum(type: number): boolean;
  onEvent(head: Buffer, isWhole: boolean): void;
  /** Receives the rest of an event that was not whole, piece by piece. */
  onMore?(piece: Buffer): void;
  /** Called when an event has been read to its end, and its checksum has matched. */
  onEnd?(): void;
}

/** Buffers only as much of an event as its reader needs, because an event can be a gigabyte long. */
export class EventSplitter {
  readonly #reader: EventReader;
  #held = NOTHING;
  #step: 'header' | 'head' | 'rest' | 'checksum' | 'skip' = 'header';
  #needed = 0;
  /** The number of unread bytes of the current event, without a checksum that is to be verified. */
  #remaining = 0;
  #hasChecksum = false;
  #checksum = 0;
  #position = 0;

  constructor(reader: EventReader) {
    this.#reader = reader;
  }

  /** The number of bytes consumed so far. During `onEvent`, it is the position of that event. */
  get position(): number {
    return this.#position;
  }

  get isWithinEvent(): boolean {
    return this.#step !== 'header' || this.#held.length > 0;
  }

  write(chunk: Buffer): void {
    let at = 0;
    // Complete the held bytes with no more than they lack, so that the rest of the chunk is not copied.
    while (this.#held.length > 0 && at < chunk.length) {
      const lacking = chunk.subarray(at, at + this.#bytesForStep() - this.#held.length);
      at += lacking.length;
      this.#read(Buffer.concat([this.#held, lacking]), 0);
    }
    if (at < chunk.length) this.#read(chunk, at);
  }

  #read(data: Buffer, from: number): void {
    let at = from;
    while (data.length - at >= this.#bytesForStep()) {
      const bytes = this.#takeStep(data, at);
      at += bytes;
      this.#position += bytes;
    }
    // Copy the remainder, because the caller may reuse its buffer.
    this.#held = at < data.length ? Buffer.from(data.subarray(at)) : NOTHING;
  }

  #bytesForStep(): number {
    if (this.#step === 'header') return HEADER;
    if (this.#step === 'head') return this.#needed;
    return this.#step === 'checksum' ? CHECKSUM_BYTES : 1;
  }

  /** Returns the number of bytes that the step has consumed. */
  #takeStep(data: Buffer, at: number): number {
    if (this.#step === 'header') {
      this.#begin(data.readUInt8(at + TYPE_AT), data.readUInt32LE(at + LENGTH_AT));
      return 0;
    }
    if (this.#step === 'checksum') {
      if (data.readUInt32LE(at) !== this.#checksum) throw damaged('an event has a wrong checksum');
      this.#end();
      return CHECKSUM_BYTES;
    }
    const bytes = Math.min(this.#remaining, data.length - at);
    this.#remaining -= bytes;
    if (this.#step !== 'skip') this.#deliver(data.subarray(at, at + bytes));
    if (this.#remaining > 0) return bytes;
    if (this.#hasChecksum) this.#step = 'checksum';
    else this.#end();
    return bytes;
  }

  #end(): void {
    this.#step = 'header';
    this.#reader.onEnd?.();
  }

  #begin(type: number, length: number): void {
    const needed = this.#reader.bytesNeeded(type, length);
    this.#hasChecksum = needed > 0 && this.#reader.hasChecksum(type);
    this.#checksum = 0;
    this.#remaining = length - (this.#hasChecksum ? CHECKSUM_BYTES : 0);
    if (this.#remaining < HEADER) throw damaged('an event has an invalid length');
    this.#needed = Math.min(needed, this.#remaining);
    this.#step = needed > 0 ? 'head' : 'skip';
  }

  #deliver(piece: Buffer): void {
    if (this.#hasChecksum) this.#checksum = crc32(piece, this.#checksum);
    if (this.#step === 'head') this.#reader.onEvent(piece, this.#remaining === 0);
    else this.#reader.onMore?.(piece);
    this.#step = 'rest';
  }
}
