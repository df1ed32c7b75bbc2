/**
 * A controller's work queue, which holds the keys of the objects to sync. It is processed only when `drain`
 * is called, so a test controls the timing.
 */

export class WorkQueue {
  readonly #dirty = new Set<string>();
  /** The time at which each delayed key must be synced, even if its object has not changed. */
  readonly #due = new Map<string, number>();
  readonly #sync: (key: string) => void;

  constructor(sync: (key: string) => void) {
    this.#sync = sync;
  }

  add(key: string): void {
    this.#dirty.add(key);
  }

  /**
   * Schedules a sync of `key` for a time in milliseconds since the epoch. If the key is synced before then
   * for another reason, the scheduled sync is dropped.
   */
  addAt(key: string, at: number): void {
    this.#due.set(key, at);
  }

  /** The time of the earliest scheduled sync, or undefined if there is none. */
  get nextDue(): number | undefined {
    return this.#due.size > 0 ? Math.min(...this.#due.values()) : undefined;
  }

  /**
   * Syncs every key that is queued or due, including those added meanwhile. Returns true if there was at
   * least one. Throws if the queue does not empty within 100,000 syncs.
   */
  drain(now = 0): boolean {
    for (const [key, at] of this.#due) if (at <= now) this.#dirty.add(key);
    let synced = 0;
    for (const key of this.#dirty) {
      this.#dirty.delete(key);
      this.#due.delete(key);
      this.#sync(key);
      synced += 1;
      if (synced > 100_000) throw new Error(`a fake controller is stuck in a loop, syncing ${key}`);
    }
    return synced > 0;
  }
}

/** Returns the earliest of the defined times, or undefined if there is none. */
export function earliest(...times: readonly (number | undefined)[]): number | undefined {
  const set = times.filter((time) => time !== undefined);
  return set.length > 0 ? Math.min(...set) : undefined;
}
