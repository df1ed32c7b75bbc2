/**
 * Makes HTTP requests without a socket, which is fast enough for thousands of short scenarios in one process.
 * A request goes through the listener that a server would call, and returns what a client would receive.
 */
import { IncomingMessage, type RequestListener, ServerResponse } from 'node:http';
import { Duplex } from 'node:stream';
import { JSON_BODY } from '../../src/dev/fakes/kubernetes/api/json-response.ts';
import { type Send, toFailure } from '../../src/kubernetes/request.ts';
import { isRecord } from '../../src/util/is-record.ts';

export interface InProcessRequest {
  readonly method: string;
  /** The request's path and query string. */
  readonly url: string;
  /** The request's headers, with lower-case names as in node:http. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
}

export interface InProcessAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | number | undefined>>;
  readonly text: string;
}

/** A stand-in for a socket, which collects the bytes of one response. */
class Wire extends Duplex {
  readonly chunks: Buffer[] = [];

  override _read(): void {}

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.chunks.push(chunk);
    done();
  }
}

/** Calls an HTTP listener in process. Rejects if it closes the connection without a response. */
export function exchange(
  listener: RequestListener,
  { method, url, headers, body }: InProcessRequest,
): Promise<InProcessAnswer> {
  const wire = new Wire();
  // The cast is safe, because a Duplex has everything that node:http needs from a socket.
  const request = new IncomingMessage(wire as never);
  const payload = Buffer.from(body ?? '');
  const sent = payload.length > 0 ? { ...headers, 'content-length': `${payload.length}` } : headers;
  Object.assign(request, { method, url, headers: sent, httpVersionMajor: 1, httpVersionMinor: 1 });
  if (payload.length > 0) request.push(payload);
  request.push(null);
  request.complete = true;
  const response = new ServerResponse(request);
  response.assignSocket(wire as never);
  return new Promise((resolve, reject) => {
    response.on('finish', () => {
      const sent = Buffer.concat(wire.chunks).toString();
      resolve({
        status: response.statusCode,
        headers: response.getHeaders(),
        text: sent.slice(sent.indexOf('\r\n\r\n') + 4),
      });
    });
    wire.on('close', () => reject(new Error('socket hang up')));
    listener(request, response);
  });
}

/**
 * Copies a response's body as JSON would, but faster. The field sets of managedFields are shared, because
 * they are half of an object and the operator never touches them.
 */
function received(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(received);
  if (!isRecord(value)) return value;
  const copy: Record<string, unknown> = {};
  for (const key in value) {
    const item = value[key];
    if (item !== undefined)
      copy[key] = typeof item !== 'object' || key === 'fieldsV1' ? item : received(item);
  }
  return copy;
}

/**
 * Implements the operator's `Send` (src/kubernetes/request.ts) without a network, with the same paths, bodies
 * and errors.
 */
export const sendTo =
  (listener: RequestListener): Send =>
  async ({ method, path, query, body, contentType = 'application/json' }) => {
    const payload = body === undefined ? undefined : JSON.stringify(body);
    let taken: unknown;
    const taking: RequestListener = (request, response) => {
      response.on(JSON_BODY, (object: unknown) => {
        taken = received(object);
      });
      listener(request, response);
    };
    const { status, text } = await exchange(taking, {
      method,
      url: `${path}${query ? `?${new URLSearchParams(query)}` : ''}`,
      headers: {
        accept: 'application/json',
        'user-agent': 'mysql-operator',
        ...(payload === undefined ? {} : { 'content-type': contentType }),
      },
      body: payload,
    });
    if (status < 200 || status >= 300) throw toFailure(`${method} ${path}`, status, text);
    return taken ?? JSON.parse(text);
  };
