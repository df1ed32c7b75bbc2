/**
 * Retries store requests with exponential backoff and a time limit. One Retries object serves one operation,
 * however many requests it takes.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { StoreError } from './store.ts';

/** The delay before the first retry, in milliseconds. It doubles with each further retry. */
const FIRST_DELAY_MS = 250;
const MAX_DELAY_MS = 20_000;

export class Retries {
  /** How long to keep retrying, in milliseconds from the first of the consecutive failures. */
  readonly #giveUpAfter: number;
  readonly #signal: AbortSignal;
  #failingSince: number | undefined;
  #pause = FIRST_DELAY_MS;

  constructor(giveUpAfter: number, signal: AbortSignal) {
    this.#giveUpAfter = giveUpAfter;
    this.#signal = signal;
  }

  /** Repeats an attempt until it succeeds, fails permanently or reaches the time limit. */
  async run<Result>(attempt: () => Promise<Result>): Promise<Result> {
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        await this.after(error);
      }
    }
  }

  /** Waits before the next attempt. Throws instead if the error is permanent or the time limit is reached. */
  async after(error: unknown): Promise<void> {
    this.#signal.throwIfAborted();
    if (!(error instanceof StoreError) || error.reason !== 'unavailable') throw error;
    const now = performance.now();
    this.#failingSince ??= now;
    // Wait at least half of the delay, to relieve a busy store. The other half is jitter, so that clients do
    // not all retry at once.
    const wait = this.#pause * (0.5 + Math.random() / 2);
    const failing = now - this.#failingSince;
    if (failing + wait > this.#giveUpAfter)
      throw new StoreError(
        'unavailable',
        `${error.message} (given up after ${Math.round(failing / 1_000)} s)`,
        {
          cause: error,
          ...(error.code && { code: error.code }),
        },
      );
    await pause(wait, undefined, { signal: this.#signal }).catch(() => this.#signal.throwIfAborted());
    this.#pause = Math.min(2 * this.#pause, MAX_DELAY_MS);
  }

  /** Resets the backoff and the time limit after the operation has made progress. */
  progress(): void {
    this.#failingSince = undefined;
    this.#pause = FIRST_DELAY_MS;
  }
}
