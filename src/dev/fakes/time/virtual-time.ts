/**
 * A virtual clock with timers. Time moves only when `advance` is called, which runs the due timers in order.
 */

interface Due {
  readonly at: number;
  readonly run: () => void;
}

export class VirtualTime {
  #now: number;
  /**
   * The pending timers, sorted by time. Timers for the same moment keep the order in which they were added.
   */
  readonly #due: Due[] = [];

  /** Starts the clock at `now`, in milliseconds since the epoch. */
  constructor(now: number) {
    this.#now = now;
  }

  get now(): number {
    return this.#now;
  }

  /** The time of the next timer, or undefined if there is none. */
  get next(): number | undefined {
    return this.#due[0]?.at;
  }

  /** Schedules `run` after `delay` milliseconds. Returns a function that cancels it. */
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

  /**
   * Advances the clock to `now`, and runs each due timer at its own time, including timers that are added
   * meanwhile.
   */
  advance(now: number): void {
    for (let due = this.#due[0]; due && due.at <= now; due = this.#due[0]) {
      this.#due.shift();
      this.#now = Math.max(this.#now, due.at);
      due.run();
    }
    this.#now = Math.max(this.#now, now);
  }
}
