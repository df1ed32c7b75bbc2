/**
 * Sends events concurrently, and keeps the order of those that concern one row. Entries join in log order and
 * leave only from the head, so whatever a leaving entry records is true of everything before it too.
 */

/** Says which earlier events an event must wait for. */
export interface Order {
  /** Only events of the same lane wait for each other. A lane is usually a table. */
  readonly lane: string;
  /** The rows that the event concerns. Without them, it runs alone in its lane. */
  readonly keys?: readonly string[] | undefined;
}

export interface Delivery extends Order {
  readonly bytes: number;
  /** Rejects if the source must not get past the event. `signal` asks it to end its retries. */
  send(attempt: { readonly signal: AbortSignal }): Promise<void>;
  /** Called once this event and everything before it are delivered. */
  onPassed?: (() => void) | undefined;
}

/** The most entries in the queue. A transaction with one row takes three. */
const MAX_ENTRIES = 30_000;
/** The most entries if events are sent one at a time, when more would only take memory. */
const MAX_SERIAL_ENTRIES = 16;
/** The most bytes of undelivered events. */
const MAX_BYTES = 16 * 2 ** 20;

interface Lane {
  /** The newest undelivered event that runs alone, and the newest one since then for each key. */
  alone: Entry | undefined;
  readonly byKey: Map<string, Entry>;
}

class Entry {
  readonly place: number;
  readonly onPassed: (() => void) | undefined;
  /** The event, until it is delivered. */
  delivery: Delivery | undefined;
  next: Entry | undefined;
  /** The number of events for which this one waits, and the events that wait for this one. */
  blockers = 0;
  dependents: Entry[] | undefined;
  #retries: AbortController | undefined;

  constructor(place: number, onPassed: (() => void) | undefined, delivery?: Delivery) {
    this.place = place;
    this.onPassed = onPassed;
    this.delivery = delivery;
  }

  /** The controller is created on demand, because it costs as much as sending an event. */
  get signal(): AbortSignal {
    this.#retries ??= new AbortController();
    return this.#retries.signal;
  }

  endRetries(): void {
    this.#retries ??= new AbortController();
    this.#retries.abort();
  }

  waitFor(earlier: Entry | undefined): void {
    if (!earlier || earlier === this) return;
    earlier.dependents ??= [];
    earlier.dependents.push(this);
    this.blockers += 1;
  }
}

export class DeliveryQueue {
  readonly concurrency: number;
  readonly #lanes = new Map<string, Lane>();
  readonly #running = new Set<Entry>();
  /** The events that wait only for a free slot. */
  #ready: Entry[] = [];
  #head: Entry | undefined;
  #tail: Entry | undefined;
  #added = 0;
  #bytes = 0;
  /** The earliest failure. No event from its place on is started any more. */
  #failure: { readonly place: number; readonly error: unknown } | undefined;
  #onChange: (() => void) | undefined;

  constructor(concurrency: number) {
    this.concurrency = concurrency;
  }

  /** True if the reader of the log should wait for `room`, because it is far enough ahead or must stop. */
  get isFull(): boolean {
    const entries = this.#head ? this.#added - this.#head.place : 0;
    return (
      this.#failure !== undefined ||
      this.#ready.length >= 2 * this.concurrency ||
      this.#bytes >= MAX_BYTES ||
      entries >= (this.concurrency > 1 ? MAX_ENTRIES : MAX_SERIAL_ENTRIES)
    );
  }

  /** True while the reader of the log waits for this queue. */
  get isAwaited(): boolean {
    return this.#onChange !== undefined;
  }

  add(delivery: Delivery): void {
    const entry = this.#append(delivery.onPassed, delivery);
    this.#bytes += delivery.bytes;
    const { lane: name, keys } = this.#orderOf(delivery);
    const lane = this.#lanes.get(name) ?? { alone: undefined, byKey: new Map<string, Entry>() };
    this.#lanes.set(name, lane);
    entry.waitFor(lane.alone);
    for (const key of keys ?? lane.byKey.keys()) entry.waitFor(lane.byKey.get(key));
    if (keys) for (const key of keys) lane.byKey.set(key, entry);
    else {
      lane.byKey.clear();
      lane.alone = entry;
    }
    if (entry.blockers === 0) this.#ready.push(entry);
    this.#startReady();
  }

  /** Calls `onPassed` once all events that were added so far are delivered. */
  mark(onPassed: () => void): void {
    if (this.#head) this.#append(onPassed);
    else onPassed();
  }

  room(): Promise<void> {
    return this.until(() => !this.isFull);
  }

  drain(): Promise<void> {
    return this.until(() => !this.#head);
  }

  /**
   * Waits for a condition that a delivery can make true. After a failure, it rejects with that error as soon
   * as no request is open. Calls must not overlap.
   */
  until(holds: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        if (this.#failure ? this.#running.size > 0 : !holds()) return;
        this.#onChange = undefined;
        if (this.#failure) reject(this.#failure.error);
        else resolve();
      };
      this.#onChange = check;
      check();
    });
  }

  /** Starts no more events. The open requests still get their answers. */
  halt(reason: unknown): void {
    this.#fail(-1, reason);
    this.#onChange?.();
  }

  #orderOf(delivery: Delivery): Order {
    return this.concurrency > 1 ? delivery : { lane: '' };
  }

  #append(onPassed: (() => void) | undefined, delivery?: Delivery): Entry {
    const entry = new Entry(this.#added++, onPassed, delivery);
    if (this.#head && this.#tail) this.#tail.next = entry;
    else this.#head = entry;
    this.#tail = entry;
    return entry;
  }

  #startReady(): void {
    while (this.#running.size < this.concurrency) {
      const entry = this.#ready.shift();
      if (!entry) return;
      if (entry.place >= (this.#failure?.place ?? Number.POSITIVE_INFINITY)) continue;
      this.#running.add(entry);
      entry.delivery?.send(entry).then(
        () => this.#onEnd(entry),
        (error: unknown) => this.#onEnd(entry, { error }),
      );
    }
  }

  #onEnd(entry: Entry, failure?: { readonly error: unknown }): void {
    this.#running.delete(entry);
    if (failure) this.#fail(entry.place, failure.error);
    else this.#release(entry);
    for (; this.#head && !this.#head.delivery; this.#head = this.#head.next) this.#head.onPassed?.();
    this.#startReady();
    this.#onChange?.();
  }

  #release(entry: Entry): void {
    const { delivery, dependents } = entry;
    if (!delivery) return;
    entry.delivery = undefined;
    entry.dependents = undefined;
    this.#bytes -= delivery.bytes;
    const { lane: name, keys = [] } = this.#orderOf(delivery);
    const lane = this.#lanes.get(name);
    if (lane?.alone === entry) lane.alone = undefined;
    for (const key of keys) if (lane?.byKey.get(key) === entry) lane.byKey.delete(key);
    // The released events go first, because they are older than the ready ones and hold the head back.
    if (dependents) this.#ready = dependents.filter((one) => --one.blockers === 0).concat(this.#ready);
  }

  /**
   * The events before a failed one are still delivered, so that the source stops at the earliest failure. A
   * skip of that one then leads further, and never back to another.
   */
  #fail(place: number, error: unknown): void {
    if (this.#failure && this.#failure.place <= place) return;
    this.#failure = { place, error };
    for (const entry of this.#running) if (entry.place > place) entry.endRetries();
  }
}
