/** Work that a task starts in one tick, and whose result it takes in a later one. One at a time. */
export type Result<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly error: unknown };

export class Background<Value = void> {
  #running: AbortController | undefined;
  #result: Result<Value> | undefined;

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** Cancels the work before it. */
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

  /** The result of the last work, once. */
  take(): Result<Value> | undefined {
    const result = this.#result;
    this.#result = undefined;
    return result;
  }

  /** Its result is dropped. */
  cancel(): void {
    this.#running?.abort();
    this.#running = undefined;
    this.#result = undefined;
  }
}
