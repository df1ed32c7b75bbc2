/** Limits how long a caller waits for a promise. */

interface Clock {
  /** Resolves after the given time. The signal cancels the timer. */
  sleep(milliseconds: number, signal: AbortSignal): Promise<void>;
}

const SYSTEM_CLOCK: Clock = {
  sleep: (milliseconds, signal) =>
    new Promise((resolve) => {
      const timer = setTimeout(resolve, milliseconds);
      signal.addEventListener('abort', () => clearTimeout(timer));
    }),
};

/**
 * Settles as `work` does, or resolves to `fallback` if `timeoutMs` passes first. A timeout does not cancel
 * the work, and a later rejection of the work is ignored. Code that also runs in simulated time passes its
 * own `clock`.
 */
export async function withTimeout<Value, Fallback>(
  work: Value,
  timeoutMs: number,
  fallback: Fallback,
  clock: Clock = SYSTEM_CLOCK,
): Promise<Awaited<Value> | Fallback> {
  const settled = new AbortController();
  try {
    return await Promise.race([work, clock.sleep(timeoutMs, settled.signal).then(() => fallback)]);
  } finally {
    settled.abort();
  }
}
