/** Finds the events in a binlog stream that arrives in chunks of any size, and filters them. */
import { BEGINS, HEADER, LENGTH_AT, TELLS, TYPE_AT } from './events.ts';

const BEGINNINGS: ReadonlySet<number | undefined> = new Set(Object.values(BEGINS));
const TELLING: ReadonlySet<number | undefined> = new Set(Object.values(TELLS));
/**
 * The maximum number of bytes of one event to buffer. Boundary events must fit, and the largest of them lists
 * the previous GTIDs, with 40 bytes for each server.
 */
const MOST_EVENT_BYTES = 1024 * 1024;

/**
 * A streaming filter for binlog events. An event can be a gigabyte long, so the scanner buffers only boundary
 * events, which are small, and the beginning of each statement.
 */
export class Scanner {
  readonly #wants: (event: Buffer) => boolean;
  readonly #sees: (event: Buffer) => void;
  #passes = true;
  /** The number of bytes of the current event that have not been read yet. */
  #ahead = 0;
  /** The first bytes of an incomplete event, buffered until enough has arrived to inspect the event. */
  #held: Buffer = Buffer.alloc(0);
  #bytes = 0;

  /**
   * `shouldKeep` is called for each boundary event, and its result also applies to all events up to the next
   * boundary. `onStatement` is called with the first megabyte of each kept event whose type is in
   * STATEMENT_EVENTS.
   */
  constructor(wants: (event: Buffer) => boolean, sees: (event: Buffer) => void) {
    this.#wants = wants;
    this.#sees = sees;
  }

  /** The number of bytes kept so far. During a call of `shouldKeep`, it excludes the event being decided. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Yields the bytes of `chunk` that belong to kept events, without copying them where possible. */
  *scan(chunk: Buffer): Generator<Buffer> {
    const data = this.#held.length > 0 ? Buffer.concat([this.#held, chunk]) : chunk;
    let from = 0;
    let at = 0;
    for (;;) {
      const step = Math.min(this.#ahead, data.length - at);
      this.#ahead -= step;
      at += step;
      if (this.#passes) this.#bytes += step;
      if (data.length < at + HEADER) break;
      const length = data.readUInt32LE(at + LENGTH_AT);
      if (length < HEADER)
        throw new Error('an event has an invalid length: this is not a binary log, or it is damaged');
      if (BEGINNINGS.has(data[at + TYPE_AT])) {
        if (length > MOST_EVENT_BYTES)
          throw new Error(`a control event of the binary log exceeds ${MOST_EVENT_BYTES / 1024} KiB`);
        if (data.length < at + length) break;
        const wanted = this.#wants(data.subarray(at, at + length));
        if (wanted !== this.#passes) {
          if (this.#passes && at > from) yield data.subarray(from, at);
          from = at;
          this.#passes = wanted;
        }
      } else if (this.#passes && TELLING.has(data[at + TYPE_AT])) {
        const end = at + Math.min(length, MOST_EVENT_BYTES);
        if (data.length < end) break;
        this.#sees(data.subarray(at, end));
      }
      this.#ahead = length;
    }
    this.#held = data.subarray(at);
    if (this.#passes && at > from) yield data.subarray(from, at);
  }

  /** Marks the end of the stream. Throws if the last event is incomplete. */
  end(): void {
    if (this.#ahead > 0 || this.#held.length > 0) throw new Error('the binary log ends within an event');
  }
}
