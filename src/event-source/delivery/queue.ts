/**
 * Sends events concurrently, but keeps the events of each row in order. Entries are added in log order, and
 * are removed only from the head. An entry's `onPassed` therefore runs only when all earlier events are
 * delivered, and can safely advance the source's position.
 */

/** Says which earlier events an event must wait for. */
export interface Order {
  /** Only events of the same lane wait for each other. A lane is usually a table. */
  readonly lane: string;
  /**
   * The keys of the rows that the event changes. An event without keys waits for all earlier events of its
   * lane, and all later ones wait for it.
   */
  readonly keys?: readonly string[] | undefined;
}

export interface Delivery extends Order {
  readonly bytes: number;
  /**
   * Sends the event, with retries until `signal` aborts. Rejects if the source must not move past the event.
   */
  send(attempt: { readonly signal: AbortSignal }): Promise<void>;
  /** Called once this event and everything before it are delivered. */
  onPassed?: (() => void) | undefined;
}

/**
 * The most entries in the queue. A transaction with one row takes about four: its event and three `mark`s.
 */
const MAX_ENTRIES = 30_000;
/** The most entries with a concurrency of 1, where reading further ahead would only use memory. */
const MAX_SERIAL_ENTRIES = 16;
/** The most bytes of undelivered events. */
const MAX_BYTES = 16 * 2 ** 20;

interface Lane {
  /**
   * `alone` is the lane's newest undelivered event without keys. `byKey` has, for each key, the newest
   * undelivered event that was added after that one.
   */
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

  /**
   * Aborts when the event's retries should end. The AbortController is created only on first use, because
   * creating one costs as much CPU as sending an event.
   */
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
  /** The failure that is earliest in the queue. No event at or after its position is started any more. */
  #failure: { readonly place: number; readonly error: unknown } | undefined;
  #onChange: (() => void) | undefined;

  constructor(concurrency: number) {
    this.concurrency = concurrency;
  }

  /**
   * True if the reader of the log should call `room`, because the queue is at a limit or an event has failed.
   */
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
   * Resolves once `holds` returns true, which is checked after each delivery. If an event has failed, it
   * rejects with that error as soon as no request is in flight. Calls must not overlap.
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
    // Put the events that waited for this one at the front. They tend to be older than the other ready
    // events, and the position cannot advance until the oldest is delivered.
    if (dependents) this.#ready = dependents.filter((one) => --one.blockers === 0).concat(this.#ready);
  }

  /**
   * Records a failure, and ends the retries of later events. Earlier events are still delivered, so the
   * source always stops at the earliest failure. After the user skips that event, it cannot stop at an
   * earlier one.
   */
  #fail(place: number, error: unknown): void {
    if (this.#failure && this.#failure.place <= place) return;
    this.#failure = { place, error };
    for (const entry of this.#running) if (entry.place > place) entry.endRetries();
  }
}
