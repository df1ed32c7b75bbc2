/** One HTTP request without a body, between the operator's own programs. `fetch` would slow a cold start. */
import * as http from 'node:http';
import { urlToHttpOptions } from 'node:url';

/** The request failed before there was a connection, so the server has not seen it. */
export class NotConnected extends Error {
  override readonly name = 'NotConnected';
}

type Target = URL | { readonly host: string; readonly port: number; readonly path: string };

export interface HttpRequest {
  readonly method?: 'GET' | 'POST';
  readonly headers?: http.OutgoingHttpHeaders;
  /** For the whole exchange. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
  /** From `connectionPool`. Without it, the request has a connection of its own. */
  readonly pool?: http.Agent;
  /** Reads the response's body, and fails on a longer one. Without it, the body is discarded. */
  readonly maxBodyBytes?: number;
}

export interface HttpResponse {
  readonly status: number;
  /** The status is 2xx. */
  readonly ok: boolean;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: string;
}

/** TLS is loaded on demand, which spares the doorbell its memory. */
const transportOf = (target: Target) =>
  target instanceof URL && target.protocol === 'https:' ? process.getBuiltinModule('node:https') : http;

export const connectionPool = (url: URL): http.Agent => new (transportOf(url).Agent)({ keepAlive: true });

/** Resolves with a response of any status. Rejects when none has come in time. */
export function send(target: Target, request: HttpRequest): Promise<HttpResponse> {
  const { method, headers, timeoutMs, signal, pool } = request;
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
    sent.once('response', (response) => read(response, request).then(resolve, reject)).end();
  }).finally(() => clearTimeout(timer));
}

async function read(response: http.IncomingMessage, request: HttpRequest): Promise<HttpResponse> {
  const { statusCode: status = 0, headers } = response;
  return { status, ok: status >= 200 && status < 300, headers, body: await bodyOf(response, request) };
}

async function bodyOf(response: http.IncomingMessage, { pool, maxBodyBytes }: HttpRequest): Promise<string> {
  if (maxBodyBytes === undefined) {
    // a connection returns to its pool only at the end of the response
    if (pool) for await (const _ of response);
    else response.destroy();
    return '';
  }
  let body = Buffer.alloc(0);
  for await (const chunk of response) {
    body = Buffer.concat([body, chunk]);
    if (body.length > maxBodyBytes) throw new Error(`the answer has more than ${maxBodyBytes} bytes`);
  }
  return body.toString();
}
