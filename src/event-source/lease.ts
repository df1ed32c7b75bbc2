/**
 * Elects the active pod of a source that has several replicas. The active pod renews a lease in the source's
 * ConfigMap, and a standby pod takes over once the lease has not changed for its whole duration. Each pod
 * measures that by its own clock. A single pod needs no lease, and so writes nothing while it is idle.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { ConfigMap } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../kubernetes/client-interface.ts';
import { OtherOwner, type SourceRecord } from './record.ts';

/** The value that a pod writes to release the lease, so that a standby pod can take over at once. */
export const RELEASED = '';

export class Lease {
  readonly #pod: string;
  readonly #durationMs: number;
  readonly #expired = new AbortController();
  #timer: NodeJS.Timeout | undefined;

  constructor(pod: string, durationMs: number) {
    this.#pod = pod;
    this.#durationMs = durationMs;
  }

  /** Aborts when the lease could not be renewed, a third of its duration before another pod may take it. */
  get signal(): AbortSignal {
    return this.#expired.signal;
  }

  /**
   * Renews the lease by calling `write` with the value to store. The value changes only five times per lease
   * duration, which limits the writes to the ConfigMap.
   */
  async renew(write: (value: string) => Promise<void>): Promise<void> {
    const period = this.#durationMs / 5;
    const round = Math.floor(performance.now() / period);
    await write(`${this.#pod} ${round}`);
    // Count the time to expiry from the start of this round. The same value may have been written that early
    // already, and standby pods count from when the value last changed.
    const leftMs = round * period + (2 * this.#durationMs) / 3 - performance.now();
    clearTimeout(this.#timer);
    this.#timer = setTimeout(
      () => this.#expired.abort(new Error('the lease could not be renewed')),
      leftMs,
    ).unref();
  }
}

export interface Waiting {
  readonly record: SourceRecord;
  readonly pod: string;
  readonly durationMs: number;
  /** Gets the ConfigMap each time that it is read. */
  readonly onRead: (live: Live<ConfigMap>) => void;
  readonly signal: AbortSignal;
}

/** Resolves with the ConfigMap once this pod may claim it, or with undefined if `signal` aborts first. */
export async function awaitLease({
  record,
  pod,
  durationMs,
  onRead,
  signal,
}: Waiting): Promise<Live<ConfigMap> | undefined> {
  let seen: { readonly value: string; readonly at: number } | undefined;
  do {
    const live = await record
      .load()
      .catch((error: unknown) => (error instanceof OtherOwner ? Promise.reject(error) : undefined));
    // After an outage of the API server, the holder gets a whole duration to renew its lease.
    if (!live) {
      seen = undefined;
      continue;
    }
    onRead(live);
    // A ConfigMap that was created again has a placeholder position, but no report or lease. A pod may still
    // be active, so give it a whole duration to write its lease there.
    const value = live.data?.lease ?? (live.data?.position && !live.data.report ? 'unknown' : RELEASED);
    if (seen?.value !== value) seen = { value, at: performance.now() };
    if (value === RELEASED || value.startsWith(`${pod} `) || performance.now() - seen.at >= durationMs)
      return live;
  } while (await pause(durationMs / 10, true, { signal }).catch(() => false));
  return undefined;
}
