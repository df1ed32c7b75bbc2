/** Waits out a failover. Only for work that may run twice: a write that fails this way may have committed. */
import { setTimeout as pause } from 'node:timers/promises';

const TRANSIENT: ReadonlySet<unknown> = new Set([
  1040, // too many connections
  1053, // the server shuts down, or has not woken
  1213, // deadlock
  1290, // read-only: no longer the primary
  3100, // the member has left its group
  3101, // the group has rolled the transaction back
  4094, // a switchover is under way
  'EAI_AGAIN',
  'ECONNREFUSED',
  'ECONNRESET',
  'EHOSTUNREACH',
  'EPIPE',
  'ETIMEDOUT',
  'PROTOCOL_CONNECTION_LOST',
  'KnexTimeoutError',
]);

export function isTransient(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { errno, code, name } = error as NodeJS.ErrnoException;
  return [errno, code, name].some((key) => TRANSIENT.has(key));
}

/** Throws the last error once `deadline` has passed. */
export async function retry<T>(
  work: () => PromiseLike<T>,
  deadline: AbortSignal = AbortSignal.timeout(60_000),
): Promise<T> {
  for (let backoff = 100; ; backoff = Math.min(2 * backoff, 2_000)) {
    try {
      return await work();
    } catch (error) {
      if (deadline.aborted || !isTransient(error)) throw error;
      // jitter, so that all pods do not return at once
      await pause(backoff * (0.5 + Math.random()));
    }
  }
}
