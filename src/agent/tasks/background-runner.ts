/**
 * Runs slow work outside the agent's main loop, one piece at a time. A task starts the work in one iteration
 * of the loop and collects the result in a later one.
 */

export type Result<Value> =
  { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly error: unknown };

export class Background<Value = void> {
  #running: AbortController | undefined;
  #result: Result<Value> | undefined;

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Starts `work`, and cancels any work that is still running. */
  start(work: (signal: AbortSignal) => Promise<Value>): void {
    this.cancel();
    const running = new AbortController();
    this.#running = running;
    const end = (result: Result<Value>): void => {
      if (this.#running !== running) return;
      this.#running = undefined;
      this.#result = result;
    };
    (async () => work(running.signal))().then(
      (value) => end({ ok: true, value }),
      (error: unknown) => end({ ok: false, error }),
    );
  }

  /** Returns the result of the finished work and clears it. Returns undefined if there is no new result. */
  take(): Result<Value> | undefined {
    const result = this.#result;
    this.#result = undefined;
    return result;
  }

  /** Aborts the running work and discards any result. */
  cancel(): void {
    this.#running?.abort();
    this.#running = undefined;
    this.#result = undefined;
  }
}
