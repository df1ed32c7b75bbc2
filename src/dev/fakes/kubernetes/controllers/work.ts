/** Keys of objects that a controller has to sync. The caller decides when that happens, so a test can decide it. */
export class Work {
  readonly #dirty = new Set<string>();
  /** When to sync a key although nothing has changed by then. */
  readonly #due = new Map<string, number>();
  readonly #sync: (key: string) => void;

  constructor(sync: (key: string) => void) {
    this.#sync = sync;
  }

  add(key: string): void {
    this.#dirty.add(key);
  }

  /** Milliseconds since the epoch. Any sync of the key before that time calls it off. */
  addAt(key: string, at: number): void {
    this.#due.set(key, at);
  }

  /** Undefined: no key waits for its time. */
  get nextDue(): number | undefined {
    return this.#due.size > 0 ? Math.min(...this.#due.values()) : undefined;
  }

  /** Syncs every key that has changed or is due, also those that are added on the way. True: there was at least one. Throws when it finds no end. */
  drain(now = 0): boolean {
    for (const [key, at] of this.#due) if (at <= now) this.#dirty.add(key);
    let synced = 0;
    for (const key of this.#dirty) {
      this.#dirty.delete(key);
      this.#due.delete(key);
      this.#sync(key);
      synced += 1;
      if (synced > 100_000) throw new Error(`a controller does not settle: it still works on ${key}`);
    }
    return synced > 0;
  }
}

/** Undefined: none of them is set. */
export function earliest(...times: readonly (number | undefined)[]): number | undefined {
  const set = times.filter((time) => time !== undefined);
  return set.length > 0 ? Math.min(...set) : undefined;
}
