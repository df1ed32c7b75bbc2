/** Posts the event for one Mysql to a function, and tries again when that may help. */
import { setTimeout as pause } from 'node:timers/promises';
import { type MysqlRef, refKey } from '../../api/names.ts';
import { messageOf } from '../../util/message-of.ts';
import { connectionPool, type HttpRequest, send } from '../http/send.ts';
import type { NOTIFICATION, RESYNC } from './concern.ts';
import { eventHeaders } from './headers.ts';

export interface PostOptions {
  readonly sink: URL;
  readonly type: typeof NOTIFICATION | typeof RESYNC;
  /** Who posts: a part of the operator. */
  readonly from: string;
  readonly extensions?: Readonly<Record<string, string>>;
  readonly clock: () => Date;
  /** Default: 3. */
  readonly tries?: number;
  /** Milliseconds. Default: long enough for a cold start and the reply budget. A function that is up answers within 2 s. */
  readonly timeout?: number;
}

/** Resolves with undefined when the function took the event, otherwise with the reason why not. Never rejects. */
export type Post = (ref: MysqlRef, signal: AbortSignal) => Promise<string | undefined>;

const DEFAULT_PAUSE_MS = 1_000;
/** Statuses after which it may help to try again. The function itself only says 503, but a proxy in between may say the others. */
const MAY_PASS: ReadonlySet<number> = new Set([404, 408, 425, 429, 502, 503, 504]);

export function poster({
  sink,
  type,
  from,
  extensions = {},
  clock,
  tries = 3,
  timeout = 15_000,
}: PostOptions): Post {
  const pool = connectionPool(sink);

  return async (ref, signal) => {
    // built once, so that all tries have the same id
    const headers = eventHeaders({
      ...extensions,
      type,
      source: `mysql-operator/${from}`,
      subject: refKey(ref),
      time: clock().toISOString(),
    });
    for (let tried = 1; ; tried += 1) {
      const failure = await attempt(sink, { method: 'POST', headers, pool, signal, timeoutMs: timeout });
      if (failure?.retryInMs === undefined || tried === tries || signal.aborted) return failure?.why;
      await pause(failure.retryInMs, undefined, { signal }).catch(() => undefined);
    }
  };
}

interface FailedAttempt {
  readonly why: string;
  /** Undefined: another try would fail too. */
  readonly retryInMs?: number;
}

async function attempt(sink: URL, request: HttpRequest): Promise<FailedAttempt | undefined> {
  try {
    const { ok, status, headers } = await send(sink, request);
    if (ok) return undefined;
    const why = `the answer was ${status}`;
    if (!MAY_PASS.has(status)) return { why };
    const seconds = Number(headers['retry-after']);
    return { why, retryInMs: seconds > 0 ? seconds * 1_000 : DEFAULT_PAUSE_MS };
  } catch (error) {
    return { why: messageOf(error), retryInMs: DEFAULT_PAUSE_MS };
  }
}
