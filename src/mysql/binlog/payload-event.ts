/**
 * Expands transaction payload events, which hold the events of a compressed transaction. The format is in
 * MySQL's libs/mysql/binlog/event/codecs/binary.cpp: fields of a type, a length and a value, and the payload.
 */
import { HEADER } from './event-format.ts';
import { damaged, type EventReader, EventSplitter } from './event-splitter.ts';
import { ZstdFrameDecoder } from './zstd-frame-decoder.ts';

export const PAYLOAD_EVENT = 40;

const FIELD = { end: 0, compression: 2 } as const;
const ZSTD = 0;

export class PayloadExpander {
  readonly #events: EventSplitter;
  #decoder: ZstdFrameDecoder | undefined;

  constructor(reader: EventReader) {
    this.#events = new EventSplitter(reader);
  }

  get isWithinEvent(): boolean {
    return this.#events.isWithinEvent;
  }

  /** Reads the first bytes of a payload event, which must include its fields. */
  begin(head: Buffer): void {
    let at = HEADER;
    for (; head.readUInt8(at) !== FIELD.end; at += 2 + head.readUInt8(at + 1))
      if (head[at] === FIELD.compression && head[at + 2] !== ZSTD)
        throw damaged('a transaction has an unknown compression algorithm');
    this.write(head.subarray(at + 1));
  }

  write(piece: Buffer): void {
    this.#decoder ??= new ZstdFrameDecoder();
    this.#decoder.write(piece, (events) => this.#events.write(events));
  }

  close(): void {
    this.#decoder?.close();
  }
}
