/**
 * Sends HTTP requests between the operator's programs. It avoids `fetch`, which would slow a cold start.
 */
import * as http from 'node:http';
import { urlToHttpOptions } from 'node:url';

/** Thrown if a request failed before the connection was established, so the server has not received it. */
export class NotConnected extends Error {
  override readonly name = 'NotConnected';
}

type Target = URL | { readonly host: string; readonly port: number; readonly path: string };

export interface HttpRequest {
  readonly method?: 'GET' | 'POST';
  readonly headers?: http.OutgoingHttpHeaders;
  readonly body?: string;
  /** The timeout for the whole request, from connecting to reading the response. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  /** A pool from `connectionPool`. Without one, the request opens its own connection. */
  readonly pool?: http.Agent;
  /**
   * If set, the response body is read, and a body above this size fails the request. Otherwise it is
   * discarded.
   */
  readonly maxBodyBytes?: number;
}

export interface HttpResponse {
  readonly status: number;
  /** True if the status is 2xx. */
  readonly ok: boolean;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: string;
}

/**
 * Returns the http or https module for a target. https is loaded on demand, to save memory in the doorbell.
 */
const transportOf = (target: Target) =>
  target instanceof URL && target.protocol === 'https:' ? process.getBuiltinModule('node:https') : http;

export const connectionPool = (url: URL): http.Agent => new (transportOf(url).Agent)({ keepAlive: true });

/**
 * Sends a request, and resolves with the response whatever its status. Rejects on a network error or a
 * timeout.
 */
export function send(target: Target, request: HttpRequest): Promise<HttpResponse> {
  const { method, headers, body, timeoutMs, signal, pool } = request;
  let timer: NodeJS.Timeout | undefined;
  return new Promise<HttpResponse>((resolve, reject) => {
    const address = target instanceof URL ? urlToHttpOptions(target) : target;
    const sent = transportOf(target).request({ ...address, method, headers, signal, agent: pool ?? false });
    timer = setTimeout(() => sent.destroy(new Error(`no answer within ${timeoutMs / 1_000} s`)), timeoutMs);
    let isConnected = false;
    sent.once('socket', (socket) => {
      isConnected = sent.reusedSocket;
      if (isConnected) return;
      socket.once('connect', () => {
        isConnected = true;
      });
    });
    sent.on('error', (cause) => reject(isConnected ? cause : new NotConnected(cause.message, { cause })));
    sent.once('response', (response) => read(response, request).then(resolve, reject)).end(body);
  }).finally(() => clearTimeout(timer));
}

async function read(response: http.IncomingMessage, request: HttpRequest): Promise<HttpResponse> {
  const { statusCode: status = 0, headers } = response;
  return { status, ok: status >= 200 && status < 300, headers, body: await bodyOf(response, request) };
}

async function bodyOf(response: http.IncomingMessage, { pool, maxBodyBytes }: HttpRequest): Promise<string> {
  if (maxBodyBytes === undefined) {
    // Drain the body, because a connection returns to its pool only at the end of the response.
    if (pool) for await (const _ of response);
    else response.destroy();
    return '';
  }
  let body = Buffer.alloc(0);
  for await (const chunk of response) {
    body = Buffer.concat([body, chunk]);
    if (body.length > maxBodyBytes) throw new Error(`the response has more than ${maxBodyBytes} bytes`);
  }
  return body.toString();
}
