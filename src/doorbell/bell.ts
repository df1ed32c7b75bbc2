/** Rings until the primary greets, also when the client has given up by then: its next try should find the database awake. */
import { withTimeout } from '../util/with-timeout.ts';

export interface BellOptions {
  readonly greets: () => Promise<boolean>;
  readonly notify: () => Promise<unknown>;
  /** Milliseconds that it rings on after the last client came. */
  readonly timeout: number;
  readonly log: (message: string) => void;
}

/** Milliseconds. One loop dials for all clients. */
const DIAL_EVERY = 50;
/** A node rejects only one connection a second to a Service without endpoints, and drops the others. So a dial does not wait for the last one. */
const MOST_DIALS = 5;
/** Milliseconds between notifications, doubled each time: any of them may be lost. */
const [FIRST_PAUSE, LONGEST_PAUSE] = [1_000, 15_000];

export class Bell {
  readonly #options: BellOptions;
  #ringing: Promise<void> | undefined;
  #until = 0;

  constructor(options: BellOptions) {
    this.#options = options;
  }

  get isRinging(): boolean {
    return this.#ringing !== undefined;
  }

  /** Resolves when the primary has greeted, or the bell gives up. */
  ring(): Promise<void> {
    this.#until = performance.now() + this.#options.timeout;
    this.#ringing ??= this.#ringOn().finally(() => {
      this.#ringing = undefined;
    });
    return this.#ringing;
  }

  stop(): void {
    this.#until = 0;
  }

  async #ringOn(): Promise<void> {
    const { greets, notify, log } = this.#options;
    const began = performance.now();
    log('a client waits: asking the operator to wake the database');
    const greeted = Promise.withResolvers<true>();
    let dials = 0;
    const dial = async (): Promise<void> => {
      dials += 1;
      if (await greets()) greeted.resolve(true);
      dials -= 1;
    };
    for (let [notifyAt, wait] = [0, FIRST_PAUSE]; performance.now() < this.#until; ) {
      if (performance.now() >= notifyAt) {
        void notify();
        [notifyAt, wait] = [performance.now() + wait, Math.min(2 * wait, LONGEST_PAUSE)];
      }
      if (dials < MOST_DIALS) void dial();
      if (await withTimeout(greeted.promise, DIAL_EVERY, false))
        return log(`the primary answers after ${Math.round(performance.now() - began)} ms`);
    }
    log('the primary did not answer');
  }
}
