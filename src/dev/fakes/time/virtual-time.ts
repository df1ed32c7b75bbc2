/** Time that moves only when `advance` is called. Everything that is due then happens in order. */

interface Due {
  readonly at: number;
  readonly run: () => void;
}

export class VirtualTime {
  #now: number;
  /** Sorted by time. Two that are due at the same moment stay in the order in which they were added. */
  readonly #due: Due[] = [];

  /** Milliseconds since the epoch. */
  constructor(now: number) {
    this.#now = now;
  }

  get now(): number {
    return this.#now;
  }

  /** When the next one is due; undefined: nothing is. */
  get next(): number | undefined {
    return this.#due[0]?.at;
  }

  /** The returned function calls it off. */
  after(delay: number, run: () => void): () => void {
    const due = { at: this.#now + delay, run };
    this.#due.splice(this.#due.findLastIndex((one) => one.at <= due.at) + 1, 0, due);
    return () => {
      const index = this.#due.indexOf(due);
      if (index >= 0) this.#due.splice(index, 1);
    };
  }

  sleep(delay: number): Promise<void> {
    return new Promise((resolve) => void this.after(delay, resolve));
  }

  /** Runs everything that is due up to `now`, each at its own time, also if it was only added on the way. */
  advance(now: number): void {
    for (let due = this.#due[0]; due && due.at <= now; due = this.#due[0]) {
      this.#due.shift();
      this.#now = Math.max(this.#now, due.at);
      due.run();
    }
    this.#now = Math.max(this.#now, now);
  }
}
