/** Filters the events of a binlog stream that arrives in chunks of any size, and passes them on unread. */
import { BOUNDARY_EVENTS, STATEMENT_EVENTS, TYPE_AT } from './event-format.ts';
import { EventSplitter } from './event-splitter.ts';

const BOUNDARY_TYPES: ReadonlySet<number | undefined> = new Set(Object.values(BOUNDARY_EVENTS));
const STATEMENT_TYPES: ReadonlySet<number | undefined> = new Set(Object.values(STATEMENT_EVENTS));
/**
 * The maximum number of bytes of one event to buffer. The control events in BOUNDARY_EVENTS must fit whole.
 * The largest of them lists the previous GTIDs, with 40 bytes for each server.
 */
const MAX_EVENT_BYTES = 1024 * 1024;

/**
 * A streaming filter for binlog events. An event can be a gigabyte long, so the filter reads only the small
 * control events, such as GTID and rotate events, and the beginning of each statement.
 */
export class EventStreamFilter {
  readonly #shouldKeep: (event: Buffer) => boolean;
  readonly #onStatement: (event: Buffer) => void;
  readonly #events = new EventSplitter({
    bytesNeeded: (type, length) => this.#bytesNeeded(type, length),
    hasChecksum: () => false,
    onEvent: (head) => this.#onEvent(head),
  });
  #isKeeping = true;
  /** The position in the stream up to which the bytes have been kept or dropped. */
  #decided = 0;
  /** The ranges of the stream that were kept during the current chunk. */
  readonly #kept: [from: number, to: number][] = [];
  /** The bytes from `#decided` on, which begin an event that cannot be inspected yet. */
  #undecided: Buffer = Buffer.alloc(0);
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
    const data = this.#undecided.length > 0 ? Buffer.concat([this.#undecided, chunk]) : chunk;
    const start = this.#decided;
    this.#events.write(chunk);
    this.#decideUpToPosition();
    this.#undecided = data.subarray(this.#decided - start);
    for (const [from, to] of this.#kept.splice(0)) yield data.subarray(from - start, to - start);
  }

  /** Marks the end of the stream. Throws if the last event is incomplete. */
  end(): void {
    if (this.#events.isWithinEvent) throw new Error('the binary log ends within an event');
  }

  #bytesNeeded(type: number, length: number): number {
    if (!BOUNDARY_TYPES.has(type)) return this.#isKeeping && STATEMENT_TYPES.has(type) ? MAX_EVENT_BYTES : 0;
    if (length > MAX_EVENT_BYTES)
      throw new Error(`a control event of the binary log exceeds ${MAX_EVENT_BYTES / 1024} KiB`);
    return MAX_EVENT_BYTES;
  }

  #onEvent(head: Buffer): void {
    if (STATEMENT_TYPES.has(head[TYPE_AT])) {
      this.#onStatement(head.subarray(0, MAX_EVENT_BYTES));
      return;
    }
    this.#decideUpToPosition();
    this.#isKeeping = this.#shouldKeep(head);
  }

  #decideUpToPosition(): void {
    const [from, to] = [this.#decided, this.#events.position];
    this.#decided = to;
    if (!this.#isKeeping || to === from) return;
    this.#bytes += to - from;
    const last = this.#kept.at(-1);
    if (last?.[1] === from) last[1] = to;
    else this.#kept.push([from, to]);
  }
}
