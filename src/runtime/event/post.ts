/** Posts the event for one Mysql to a function, and tries again when that may help. */
import * as http from 'node:http';
import * as https from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import { type MysqlRef, refKey } from '../../api/names.ts';
import { messageOf } from '../../util/message-of.ts';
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
  const { Agent, request } = sink.protocol === 'https:' ? https : http;
  const agent = new Agent({ keepAlive: true });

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
      let why: string;
      let wait = DEFAULT_PAUSE_MS;
      try {
        const { status, retryAfter } = await once(headers, signal);
        if (status >= 200 && status < 300) return undefined;
        why = `the answer was ${status}`;
        if (!MAY_PASS.has(status)) return why;
        if (retryAfter > 0) wait = retryAfter * 1_000;
      } catch (error) {
        why = messageOf(error);
      }
      if (tried === tries || signal.aborted) return why;
      await pause(wait, undefined, { signal }).catch(() => undefined);
    }
  };

  function once(headers: http.OutgoingHttpHeaders, signal: AbortSignal) {
    return new Promise<{ status: number; retryAfter: number }>((resolve, reject) => {
      const options = { method: 'POST', agent, headers, signal, timeout: timeout };
      const sent = request(sink, options, (response) => {
        const status = response.statusCode ?? 0;
        const retryAfter = Number(response.headers['retry-after'] ?? 0);
        response.resume().on('end', () => resolve({ status, retryAfter }));
        response.on('error', reject);
      });
      sent.on('timeout', () => sent.destroy(new Error(`no answer within ${timeout / 1_000} s`)));
      sent.on('error', reject);
      sent.end();
    });
  }
}
