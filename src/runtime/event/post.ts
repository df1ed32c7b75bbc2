/** Posts a CloudEvent about one Mysql to the reconciler or the archiver, and retries transient failures. */
import { setTimeout as pause } from 'node:timers/promises';
import { type MysqlRef, refKey } from '../../api/object-names-labels-and-ports.ts';
import { messageOf } from '../../util/error-message.ts';
import { connectionPool, type HttpRequest, send } from '../http/send-internal-request.ts';
import { eventHeaders } from './headers.ts';
import type { NOTIFICATION, RESYNC } from './route-to-mysql.ts';

export interface PostOptions {
  readonly sink: URL;
  readonly type: typeof NOTIFICATION | typeof RESYNC;
  /** The name of the sending program, which becomes part of the event's `source`. */
  readonly from: string;
  readonly extensions?: Readonly<Record<string, string>>;
  readonly clock: () => Date;
  /** The maximum number of attempts. The default is 3. */
  readonly tries?: number;
  /**
   * The timeout of one attempt in milliseconds. The default allows for a cold start of the reconciler, plus
   * the 2 s for which it may hold the response while it reconciles.
   */
  readonly timeout?: number;
}

/**
 * Posts an event about a Mysql. Resolves with undefined on success, or with the reason for the failure. It
 * never rejects.
 */
export type Post = (ref: MysqlRef, signal: AbortSignal) => Promise<string | undefined>;

const DEFAULT_PAUSE_MS = 1_000;
/**
 * The HTTP statuses that are worth a retry. The operator's services send only 503, but a proxy in between may
 * send the others.
 */
const RETRYABLE_STATUSES: ReadonlySet<number> = new Set([404, 408, 425, 429, 502, 503, 504]);

export function cloudEventPoster({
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
    // Build the headers once, so that all attempts have the same event id.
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
  /** The delay before the next attempt, or undefined if the failure is permanent. */
  readonly retryInMs?: number;
}

async function attempt(sink: URL, request: HttpRequest): Promise<FailedAttempt | undefined> {
  try {
    const { ok, status, headers } = await send(sink, request);
    if (ok) return undefined;
    const why = `the answer was ${status}`;
    if (!RETRYABLE_STATUSES.has(status)) return { why };
    const seconds = Number(headers['retry-after']);
    return { why, retryInMs: seconds > 0 ? seconds * 1_000 : DEFAULT_PAUSE_MS };
  } catch (error) {
    return { why: messageOf(error), retryInMs: DEFAULT_PAUSE_MS };
  }
}
