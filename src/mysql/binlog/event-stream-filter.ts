/** Finds the events in a binlog stream that arrives in chunks of any size, and filters them. */
import { BOUNDARY_EVENTS, HEADER, LENGTH_AT, STATEMENT_EVENTS, TYPE_AT } from './event-format.ts';

const BOUNDARY_TYPES: ReadonlySet<number | undefined> = new Set(Object.values(BOUNDARY_EVENTS));
const STATEMENT_TYPES: ReadonlySet<number | undefined> = new Set(Object.values(STATEMENT_EVENTS));
/**
 * The maximum number of bytes of one event to buffer. The control events in BOUNDARY_EVENTS must fit whole.
 * The largest of them lists the previous GTIDs, with 40 bytes for each server.
 */
const MAX_EVENT_BYTES = 1024 * 1024;

/**
 * A streaming filter for binlog events. An event can be a gigabyte long, so the scanner buffers only the
 * small control events, such as GTID and rotate events, and the beginning of each statement.
 */
export class EventStreamFilter {
  readonly #shouldKeep: (event: Buffer) => boolean;
  readonly #onStatement: (event: Buffer) => void;
  #isKeeping = true;
  /** The number of bytes of the current event that have not been read yet. */
  #remaining = 0;
  /** The first bytes of an incomplete event, buffered until enough has arrived to inspect the event. */
  #held: Buffer = Buffer.alloc(0);
  #bytes = 0;

  /**
   * `shouldKeep` is called for each event that starts a transaction or lies outside one (BOUNDARY_EVENTS).
   * Its result keeps or drops everything up to the next such event. `onStatement` is called with the first
   * megabyte of each kept event whose type is in STATEMENT_EVENTS.
   */
  constructor(shouldKeep: (event: Buffer) => boolean, onStatement: (event: Buffer) => void) {
    this.#shouldKeep = shouldKeep;
    this.#onStatement = onStatement;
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
      const step = Math.min(this.#remaining, data.length - at);
      this.#remaining -= step;
      at += step;
      if (this.#isKeeping) this.#bytes += step;
      if (data.length < at + HEADER) break;
      const length = data.readUInt32LE(at + LENGTH_AT);
      if (length < HEADER)
        throw new Error('an event has an invalid length: this is not a binary log, or it is damaged');
      if (BOUNDARY_TYPES.has(data[at + TYPE_AT])) {
        if (length > MAX_EVENT_BYTES)
          throw new Error(`a control event of the binary log exceeds ${MAX_EVENT_BYTES / 1024} KiB`);
        if (data.length < at + length) break;
        const wanted = this.#shouldKeep(data.subarray(at, at + length));
        if (wanted !== this.#isKeeping) {
          if (this.#isKeeping && at > from) yield data.subarray(from, at);
          from = at;
          this.#isKeeping = wanted;
        }
      } else if (this.#isKeeping && STATEMENT_TYPES.has(data[at + TYPE_AT])) {
        const end = at + Math.min(length, MAX_EVENT_BYTES);
        if (data.length < end) break;
        this.#onStatement(data.subarray(at, end));
      }
      this.#remaining = length;
    }
    this.#held = data.subarray(at);
    if (this.#isKeeping && at > from) yield data.subarray(from, at);
  }

  /** Marks the end of the stream. Throws if the last event is incomplete. */
  end(): void {
    if (this.#remaining > 0 || this.#held.length > 0) throw new Error('the binary log ends within an event');
  }
}
