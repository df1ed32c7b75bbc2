/** Posts CloudEvents over connections that stay open. undici needs less CPU for that than node:http. */
import { createSecureContext, getCACertificates, type SecureContext } from 'node:tls';
import { Client, type Dispatcher } from 'undici';
import type { SinkAddress } from '../api/source.ts';
import { messageOf } from '../util/error-message.ts';
import type { OutgoingEvent } from './build-events.ts';
import { explanationOf, MAX_EXPLAINED_BYTES } from './delivery/explain-response.ts';

export interface Destination extends SinkAddress {
  /**
   * Reads the extra HTTP headers for each request from the sink's Secret. Their values must not be logged.
   */
  readonly readHeaders?: (() => Readonly<Record<string, string>>) | undefined;
}

export interface Failure {
  readonly why: string;
  /** The HTTP status, or undefined if there was no response. */
  readonly status?: number;
  readonly retryAfterMs?: number;
}

const MAX_RETRY_AFTER_MS = 300_000;
/** How often the headers are read again, because their Secret can be rotated. */
const HEADERS_MS = 10_000;
/** Matches the headers that belong to the event or to the connection, and that a Secret cannot set. */
const RESERVED = /^(ce-|content-|(host|connection|transfer-encoding)$)/i;
/** The error codes that mean that the other end has closed the connection. */
const CLOSED_CODES: readonly unknown[] = ['UND_ERR_SOCKET', 'ECONNRESET', 'EPIPE'];

/** Returns the wait that a Retry-After header asks for, which is either in seconds or until a date. */
function retryAfterMs(header: string): number {
  const wait = /^\d+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - Date.now();
  return Math.min(wait || 0, MAX_RETRY_AFTER_MS);
}

/**
 * Returns a TLS context that trusts these certificates beside the public roots. As in Knative's senders, they
 * need not be roots themselves. An endpoint's connections share one context, because parsing the public roots
 * is slow.
 */
function contextTrusting(authorities: string): SecureContext {
  return createSecureContext({ ca: [...getCACertificates(), authorities], allowPartialTrustChain: true });
}

export class Endpoint {
  readonly #name: string;
  readonly #origin: string;
  readonly #path: string;
  readonly #options: Client.Options;
  readonly #readHeaders: Destination['readHeaders'];
  /**
   * The idle HTTP clients. Each request uses a client of its own, because a timeout destroys the client, and
   * that must not abort other requests.
   */
  readonly #idle: Client[] = [];
  #headers: readonly string[] = [];
  #headersDueAt = 0;
  /**
   * The header values to redact from error messages. Values from before a rotation stay in the set, because a
   * request in flight may still carry them.
   */
  readonly #secrets: Set<string>;

  /** `name` is what error messages call the endpoint, such as "the sink". */
  constructor(name: string, { url, authorities, readHeaders }: Destination) {
    const { origin, pathname, search } = new URL(url);
    [this.#name, this.#origin, this.#path] = [name, origin, pathname + search];
    this.#readHeaders = readHeaders;
    this.#secrets = new Set();
    // Turn off undici's timeouts, because `post` sets one timeout for the whole request.
    this.#options = {
      headersTimeout: 0,
      bodyTimeout: 0,
      connect: { ...(authorities && { secureContext: contextTrusting(authorities) }) },
    };
  }

  /** Posts an event. Resolves with undefined if the endpoint accepts it, and otherwise with the failure. */
  async post(event: OutgoingEvent, timeoutMs: number): Promise<Failure | undefined> {
    const client = this.#idle.pop() ?? new Client(this.#origin, this.#options);
    const timer = setTimeout(
      () => void client.destroy(new Error(`no answer within ${timeoutMs / 1_000} s`)),
      timeoutMs,
    );
    try {
      const headers = event.headers.concat(this.#ownHeaders());
      const request = { method: 'POST', path: this.#path, headers, body: event.body };
      // Resend at once if the connection was closed. A server may close an idle connection just as it is
      // reused, and that must not count against the event's retries.
      return await this.#send(client, request).catch((error: NodeJS.ErrnoException) =>
        CLOSED_CODES.includes(error.code) ? this.#send(client, request) : Promise.reject(error),
      );
    } catch (error) {
      return { why: `${this.#name} does not answer (${messageOf(error)})` };
    } finally {
      clearTimeout(timer);
      if (!client.destroyed) this.#idle.push(client);
    }
  }

  #ownHeaders(): readonly string[] {
    if (!this.#readHeaders || performance.now() < this.#headersDueAt) return this.#headers;
    const entries = Object.entries(this.#readHeaders()).filter(([name]) => !RESERVED.test(name));
    for (const [, value] of entries) this.#secrets.add(value);
    [this.#headers, this.#headersDueAt] = [entries.flat(), performance.now() + HEADERS_MS];
    return this.#headers;
  }

  #send(client: Client, request: Dispatcher.DispatchOptions): Promise<Failure | undefined> {
    return new Promise((resolve, reject) => {
      let refusal: { status: number; location: unknown; retryAfter: unknown; body: Buffer } | undefined;
      client.dispatch(request, {
        onRequestStart: () => undefined,
        onResponseStart: (_, status, { location, 'retry-after': retryAfter }) => {
          refusal = status < 300 ? undefined : { status, location, retryAfter, body: Buffer.alloc(0) };
        },
        onResponseData: (_, chunk) => {
          if (refusal && refusal.body.length < MAX_EXPLAINED_BYTES)
            refusal.body = Buffer.concat([refusal.body, chunk]);
        },
        onResponseEnd: () =>
          resolve(
            refusal && {
              why: `${this.#name} answers ${refusal.status}${explanationOf(refusal, this.#secrets)}`,
              status: refusal.status,
              retryAfterMs: retryAfterMs(`${refusal.retryAfter}`),
            },
          ),
        onResponseError: (_, error) => reject(error),
      });
    });
  }
}
