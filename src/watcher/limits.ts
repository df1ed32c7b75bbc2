/** Defines the watcher's timeouts, delays and bounds. Tests pass smaller ones. */
import { setTimeout as sleep } from 'node:timers/promises';

export const LIMITS = {
  /** The API server ends each watch after this time, which proves that the connection was alive. */
  watchSeconds: 20,
  /** A watch that is still open after this time has lost its connection, and is abandoned. */
  watchDeadlineMs: 25_000,
  listTimeoutMs: 15_000,
  pageSize: 100,
  /** The timeout of one delivery. The reconciler holds its response for up to 2 s. */
  deliveryTimeoutMs: 5_000,
  firstRetryMs: 250,
  /** The longest delay before a retry while the API server or the reconciler cannot be reached. */
  maxReconnectMs: 3_000,
  /**
   * The longest delay before a retry of an event that the reconciler has refused. It is the resync's period,
   * because the reconciler also retries by itself, and all Mysqls may fail at once.
   */
  maxRetryMs: 300_000,
  /** The longest delay before a retry of a sweep, and its longest wait for all watches to be established. */
  maxSweepDelayMs: 10_000,
  /** The maximum number of objects with an undelivered event. */
  maxPending: 5_000,
};
export type Limits = Readonly<typeof LIMITS>;

/** Returns the delay after consecutive failures. It doubles up to `maxMs`, and jitter may halve it. */
export const backoffMs = (failures: number, firstMs: number, maxMs: number): number =>
  Math.min(firstMs * 2 ** (failures - 1), maxMs) * (1 - Math.random() / 2);

/** Resolves after `ms`, or as soon as the signal aborts. */
export const pause = (ms: number, signal: AbortSignal): Promise<void> =>
  sleep(ms, undefined, { signal }).catch(() => undefined);
