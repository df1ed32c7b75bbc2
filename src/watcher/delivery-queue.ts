/**
 * Holds at most one undelivered event for each object, and retries it until the reconciler accepts it. New
 * changes, retries and sweeps have separate lanes, so that a new change never waits behind the others.
 */
import { messageOf } from '../util/error-message.ts';
import type { Change, Context } from './context.ts';
import { backoffMs, pause } from './limits.ts';

export interface QueueOptions extends Context {
  /** Posts an event once. Resolves with the HTTP status, and rejects if there is no response. */
  readonly post: (change: Change) => Promise<number>;
}

interface Lane {
  readonly waiting: Set<Entry>;
  /** The number of further deliveries that may start now. */
  free: number;
}

interface Entry {
  change: Change;
  /** The lane of the next delivery. It is undefined during a delivery, unless another one must follow. */
  lane: Lane | undefined;
  isInFlight: boolean;
  failures: number;
  retryTimer: NodeJS.Timeout | undefined;
}

interface FailedDelivery {
  readonly why: string;
  readonly maxDelayMs: number;
}

const laneOf = (concurrency: number): Lane => ({ waiting: new Set(), free: concurrency });
const keyOf = ({ kind, namespace, name }: Change): string => `${kind} ${namespace}/${name}`;

export class DeliveryQueue {
  readonly #options: QueueOptions;
  readonly #entries = new Map<string, Entry>();
  /** This lane is wider than a Mysql has objects, so that one slow reconcile cannot fill it. */
  readonly #live = laneOf(32);
  /** These two lanes together leave some of the reconciler's 16 workers free. */
  readonly #retries = laneOf(8);
  readonly #sweep = laneOf(4);

  constructor(options: QueueOptions) {
    this.#options = options;
  }

  /** Queues a change from a watch. Returns false if it was dropped because the queue is full. */
  addLive(change: Change): boolean {
    if (this.#entries.size >= this.#options.limits.maxPending && !this.#entries.has(keyOf(change)))
      return false;
    const entry = this.#entryFor(change);
    entry.change = change;
    if (entry.lane !== this.#live) this.#enqueue(entry, this.#live);
    return true;
  }

  /** Queues an event of a sweep. It waits while the queue is half full, to leave room for new changes. */
  async addSwept(change: Change): Promise<void> {
    const { limits, signal } = this.#options;
    while (this.#entries.size >= limits.maxPending / 2 && !signal.aborted)
      await pause(limits.firstRetryMs, signal);
    const entry = this.#entryFor(change);
    if (!entry.lane) this.#enqueue(entry, this.#sweep);
  }

  #entryFor(change: Change): Entry {
    const key = keyOf(change);
    const known = this.#entries.get(key);
    if (known) return known;
    const entry: Entry = { change, lane: undefined, isInFlight: false, failures: 0, retryTimer: undefined };
    this.#entries.set(key, entry);
    return entry;
  }

  #enqueue(entry: Entry, lane: Lane): void {
    clearTimeout(entry.retryTimer);
    entry.retryTimer = undefined;
    entry.lane?.waiting.delete(entry);
    entry.lane = lane;
    if (entry.isInFlight) return;
    lane.waiting.add(entry);
    if (lane.free > 0) void this.#drain(lane);
  }

  async #drain(lane: Lane): Promise<void> {
    const { limits, signal } = this.#options;
    lane.free -= 1;
    for (const entry of lane.waiting) {
      if (signal.aborted) break;
      lane.waiting.delete(entry);
      entry.lane = undefined;
      entry.isInFlight = true;
      const failure = await this.#attempt(entry.change);
      entry.isInFlight = false;
      if (failure) this.#retry(entry, lane, failure);
      else if (entry.lane) this.#enqueue(entry, entry.lane);
      else this.#entries.delete(keyOf(entry.change));
      // This pause limits the total rate of retries, however many events are failing.
      if (failure && lane !== this.#live) await pause(limits.firstRetryMs, signal);
    }
    lane.free += 1;
  }

  /** Schedules the next attempt. It also covers a change that has arrived during the failed one. */
  #retry(entry: Entry, failedIn: Lane, { why, maxDelayMs }: FailedDelivery): void {
    const { limits, log } = this.#options;
    entry.failures += 1;
    if (entry.failures === 1) log.warn({ object: keyOf(entry.change), why }, 'event not delivered: retrying');
    const hasChanged = entry.lane === this.#live;
    const lane = failedIn === this.#sweep && !hasChanged ? this.#sweep : this.#retries;
    const delayMs = backoffMs(hasChanged ? 1 : entry.failures, limits.firstRetryMs, maxDelayMs);
    entry.lane = lane;
    entry.retryTimer = setTimeout(() => this.#enqueue(entry, lane), delayMs).unref();
  }

  /** Posts an event, and returns undefined if it needs no retry. */
  async #attempt(change: Change): Promise<FailedDelivery | undefined> {
    const { post, limits, log } = this.#options;
    try {
      const status = await post(change);
      if (status === 400) log.error({ object: keyOf(change) }, 'event dropped: the response was 400');
      else if (status < 300) log.debug({ object: keyOf(change), verb: change.verb }, 'event delivered');
      else return { why: `the response was ${status}`, maxDelayMs: limits.maxRetryMs };
      return undefined;
    } catch (error) {
      return { why: messageOf(error), maxDelayMs: limits.maxReconnectMs };
    }
  }
}
