/**
 * Wakes a sleeping Mysql by notifying the reconciler repeatedly ("ringing") until the primary sends a
 * greeting. It continues after the client has given up, so that the client's next attempt finds the database
 * awake.
 */
import type { Log } from '../util/log-types.ts';
import { withTimeout } from '../util/with-timeout.ts';

export interface WakeLoopOptions {
  readonly greets: () => Promise<boolean>;
  readonly notify: () => Promise<unknown>;
  /** How long to keep trying to wake the Mysql after the last client arrived, in milliseconds. */
  readonly timeout: number;
  readonly log: Log;
}

/** The interval between connection attempts to the primary. One loop makes them for all waiting clients. */
const DIAL_INTERVAL_MS = 50;
/**
 * The maximum number of concurrent connection attempts. They must overlap, because a node rejects only one
 * connection a second to a Service without endpoints, and silently drops the others.
 */
const MAX_DIALS = 5;
/**
 * The first delay before the reconciler is notified again, in case a notification was lost. It doubles each
 * time.
 */
const INITIAL_BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 15_000;

export class WakeLoop {
  readonly #options: WakeLoopOptions;
  #ringing: Promise<void> | undefined;
  #until = 0;

  constructor(options: WakeLoopOptions) {
    this.#options = options;
  }

  get isRinging(): boolean {
    return this.#ringing !== undefined;
  }

  /**
   * Starts waking the Mysql, or extends the running attempt. Resolves when the primary has sent a greeting or
   * the timeout has passed.
   */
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
    let wait = INITIAL_BACKOFF_MS;
    for (let notifyAt = 0; performance.now() < this.#until;) {
      if (performance.now() >= notifyAt) {
        void notify();
        notifyAt = performance.now() + wait;
        wait = Math.min(2 * wait, MAX_BACKOFF_MS);
      }
      if (dials < MAX_DIALS) void dial();
      if (await withTimeout(greeted.promise, DIAL_INTERVAL_MS, false))
        return log(`the primary answers after ${Math.round(performance.now() - began)} ms`);
    }
    log('the primary did not answer', 'error');
  }
}
