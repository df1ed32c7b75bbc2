/** What the parts of the application share. */
import { setTimeout as pause } from 'node:timers/promises';
import { errnoOf } from './client.ts';
import type { AppEvent, Work } from './events.ts';

export interface Context {
  /** Of the primary Service and the read Service, with the login of a database's owner. */
  readonly uri: string;
  readonly readUri: string;
  /** `uri` is that of the pooler, where a client waits instead of being refused. */
  readonly isPooled: boolean;
  readonly seed: string;
  readonly emit: (event: AppEvent) => void;
  readonly nextId: () => number;
}

const OUTCOMES: Readonly<Record<number, Work['outcome']>> = {
  1197: 'too-large', // max_binlog_cache_size
  1205: 'own-lock',
  1213: 'own-lock',
  3100: 'too-large', // group_replication_transaction_size_limit
};

/** Reports the outcome, and never throws. */
export async function attempt({ emit }: Context, name: string, work: () => Promise<unknown>): Promise<Work> {
  const beganAt = Date.now();
  const result = await work().then(
    () => ({ outcome: 'done' as const }),
    (error: unknown) => ({ outcome: OUTCOMES[errnoOf(error)] ?? 'failed', error: String(error) }),
  );
  const event: Work = { kind: 'work', name, beganAt, at: Date.now(), ...result };
  emit(event);
  return event;
}

/** Goes on after an error, until `signal` or the end of the process. */
export async function repeat(pauseMs: number, work: () => Promise<unknown>, signal?: AbortSignal) {
  while (!signal?.aborted) {
    await work().catch(() => undefined);
    await pause(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}
