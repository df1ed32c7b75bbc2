/** Follows the events of a binary log through chunks of any size, and lets through those that are wanted. */
import { BEGINS, HEADER, LENGTH_AT, TELLS, TYPE_AT } from './events.ts';

const BEGINNINGS: ReadonlySet<number | undefined> = new Set(Object.values(BEGINS));
const TELLING: ReadonlySet<number | undefined> = new Set(Object.values(TELLS));
/** Bytes of an event that begins something. The longest lists the previous GTIDs, in 40 bytes for each server. */
const MOST_EVENT_BYTES = 1024 * 1024;

/** An event may have a gigabyte. Only those that begin something are held until they are whole, and they are small. So is the beginning of a statement. */
export class Scanner {
  readonly #wants: (event: Buffer) => boolean;
  readonly #sees: (event: Buffer) => void;
  #passes = true;
  /** Bytes of the current event that are still to come. */
  #ahead = 0;
  /** The beginning of an event, held back until there is enough to judge it. */
  #held: Buffer = Buffer.alloc(0);
  #bytes = 0;

  /**
   * `wants` is asked about each event that begins something. Those that belong to it share its fate. `sees` is shown each of TELLS that is let through, or
   * its first megabyte.
   */
  constructor(wants: (event: Buffer) => boolean, sees: (event: Buffer) => void) {
    this.#wants = wants;
    this.#sees = sees;
  }

  /** Bytes that were let through. While `wants` is asked: those before the event in question. */
  get bytes(): number {
    return this.#bytes;
  }

  /** What is let through, in parts of the chunk itself where that is possible. */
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
      if (length < HEADER) throw new Error('this is no binary log, or it is damaged');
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

  /** Throws when the log ends within an event. */
  end(): void {
    if (this.#ahead > 0 || this.#held.length > 0) throw new Error('the binary log ends within an event');
  }
}
