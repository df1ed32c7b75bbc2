/**
 * Sends JSON requests to the API server over connections that stay open. The official client would open a new TLS connection for each
 * request (measured). It also loses fields that its models do not know, and has no server-side apply for the status.
 */
import * as http from 'node:http';
import * as https from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import { type Failure, Permanent, Retryable } from '../errors.ts';
import { messageOf } from '../util/message-of.ts';
import type { Credentials } from './credentials.ts';

export interface Request {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly accept?: string;
}

/** Sends one request and gives the parsed body; throws Retryable or Permanent. */
export type Send = (request: Request, signal: AbortSignal) => Promise<unknown>;

interface Answer {
  readonly status: number;
  /** Seconds that the server asks us to wait; NaN when it does not ask. */
  readonly retryAfter: number;
  readonly text: string;
}

/**
 * The most connections at once. At first there are only two: a cold start loses more time by the CPU of a TLS handshake than by waiting for
 * a free connection. Later there are enough for reconciles of several Mysqls, with 7 requests side by side each. If that is too much for the
 * API server, its own fairness limits it.
 */
const SOCKETS = { atFirst: 2, later: 32 };
/** After so many requests the cold start is over: one reconcile needs them. */
const FIRST_REQUESTS = 8;

export function sender(credentials: Credentials): Send {
  const { server } = credentials;
  const agent = new (server.protocol === 'https:' ? https : http).Agent({
    keepAlive: true,
    maxSockets: SOCKETS.atFirst,
  });
  let sent = 0;
  return async (request, signal) => {
    sent += 1;
    if (sent > FIRST_REQUESTS) agent.maxSockets = SOCKETS.later;
    const what = `${request.method} ${request.path}`;
    try {
      let answer = await exchange(request, credentials, agent, signal);
      if (answer.status === 429 && answer.retryAfter >= 0) {
        // the API server did nothing with this request, so even a write may be sent again: once, and within the deadline
        await pause(answer.retryAfter * 1_000, undefined, { signal });
        answer = await exchange(request, credentials, agent, signal);
      }
      if (answer.status < 200 || answer.status >= 300) throw toFailure(what, answer.status, answer.text);
      return JSON.parse(answer.text);
    } catch (cause) {
      if (cause instanceof Permanent || cause instanceof Retryable) throw cause;
      const why = signal.aborted ? 'deadline exceeded' : messageOf(cause);
      throw new Retryable(`${what}: ${why}`, { cause });
    }
  };
}

/** The server may close an idle connection just when we use it again. That says nothing about the server: try once more on another one. */
async function exchange(
  request: Request,
  credentials: Credentials,
  agent: http.Agent,
  signal: AbortSignal,
): Promise<Answer> {
  try {
    return await once(request, credentials, agent, signal);
  } catch (error) {
    if (!(error instanceof StaleConnection)) throw error;
    return once(request, credentials, agent, signal);
  }
}

class StaleConnection extends Error {}

async function once(
  { method, path, query, body, contentType = 'application/json', accept = 'application/json' }: Request,
  { server, options }: Credentials,
  agent: http.Agent,
  signal: AbortSignal,
): Promise<Answer> {
  const tls = server.protocol === 'https:';
  const { headers, ...rest } = await options();
  const payload = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
  return new Promise<Answer>((resolve, reject) => {
    const request = (tls ? https : http).request(
      {
        agent,
        ...rest,
        signal,
        method,
        host: server.hostname.replace(/^\[|\]$/g, ''),
        port: server.port || (tls ? 443 : 80),
        path: `${server.pathname.replace(/\/$/, '')}${path}${query ? `?${new URLSearchParams(query)}` : ''}`,
        headers: {
          ...headers,
          accept,
          'user-agent': 'mysql-operator',
          ...(payload ? { 'content-type': contentType, 'content-length': payload.length } : {}),
        },
      },
      (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('end', () =>
          resolve({
            status: response.statusCode ?? 0,
            retryAfter: Number(response.headers['retry-after'] ?? Number.NaN),
            text: Buffer.concat(chunks).toString(),
          }),
        );
        response.on('error', reject);
      },
    );
    request.on('error', (error: NodeJS.ErrnoException) => {
      const stale = request.reusedSocket && (error.code === 'ECONNRESET' || error.code === 'EPIPE');
      reject(stale ? new StaleConnection(error.message, { cause: error }) : error);
    });
    request.end(payload);
  });
}

/**
 * Statuses after which the same request may succeed. So it may after 401: the token is read again, and an API server that has just started
 * may not know a valid token yet.
 */
const RETRYABLE: ReadonlySet<number> = new Set([401, 408, 409, 410, 425, 429]);

/** Retryable for these statuses and for 5xx, Permanent for all others, and for a field that the schema does not know. */
export function toFailure(what: string, status: number, body: string): Failure {
  const message = `${what}: ${status} ${statusMessageOf(body)}`;
  // measured: when a field is not in the schema, server-side apply answers 500 and not 422
  const unknownField = status === 500 && body.includes('field not declared in schema');
  return RETRYABLE.has(status) || (status >= 500 && !unknownField)
    ? new Retryable(message, { code: status })
    : new Permanent(message, { code: status });
}

function statusMessageOf(body: string): string {
  try {
    const parsed: unknown = JSON.parse(body);
    if (typeof parsed === 'object' && parsed && 'message' in parsed) return String(parsed.message);
  } catch {
    // a proxy in between may answer in its own words
  }
  return body.slice(0, 500);
}
