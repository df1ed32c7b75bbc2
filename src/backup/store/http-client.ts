/**
 * The HTTP client for stores, with keep-alive connections. A transfer may take hours, but fails after a
 * minute without progress. Neither fetch nor the SDKs' handlers can time out a body that only trickles.
 */
import * as http from 'node:http';
import * as https from 'node:https';
import { Readable } from 'node:stream';
import { createSecureContext, getCACertificates } from 'node:tls';
import type { SettingsOrigin } from './error-advice.ts';
import type { ProxyEnv } from './http-proxy-settings.ts';
import { StoreError } from './store.ts';

export interface HttpRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** How long the request may go without progress, in milliseconds. The default is a minute. */
  readonly silence?: number;
  /**
   * The bytes of the response body that must arrive within each idle timeout. Infinity requires the whole
   * body. The default is MIN_PROGRESS_BYTES.
   */
  readonly progress?: number;
}

export interface StoreResponse {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  /**
   * The response body. The caller must read it to the end or close the iterator. It throws if it ends before
   * its Content-Length.
   */
  readonly body: AsyncIterable<Uint8Array>;
}

/**
 * Sends one HTTP request. Throws StoreError: 'refused' if the certificate is not trusted, and 'unavailable'
 * if the connection fails.
 */
export type Send = (request: HttpRequest, signal: AbortSignal) => Promise<StoreResponse>;

export interface SenderOptions {
  /** PEM certificates to trust in addition to Node's defaults. */
  readonly ca?: string | undefined;
  readonly origin: SettingsOrigin;
  /**
   * The advice in the error for an untrusted certificate. The default advice is to set the store's caSecret.
   */
  readonly toTrust?: string;
  /**
   * The name of the setting that holds the server's address, for error messages. The default is the store's
   * endpoint field.
   */
  readonly setting?: string;
  readonly proxy?: ProxyEnv;
}

/**
 * The minimum number of bytes that counts as progress. Without a minimum, a trickle would keep a request
 * alive for ever.
 */
export const MIN_PROGRESS_BYTES = 64 * 1024;
const IDLE_TIMEOUT_MS = 60_000;
/** How long an idle connection is kept. The time is short because one process may use hundreds of stores. */
const KEEP_ALIVE_MS = 5_000;
/** A request body is written in pieces of this many bytes, and each piece restarts the idle timeout. */
const PIECE_BYTES = 256 * 1024;

export function createStoreHttpClient(options: SenderOptions): Send {
  const { ca, proxy: proxyEnv } = options;
  const secureContext = ca ? createSecureContext({ ca: [...getCACertificates('default'), ca] }) : undefined;
  const agents = {
    'http:': new http.Agent({ keepAlive: true, timeout: KEEP_ALIVE_MS, proxyEnv }),
    'https:': new https.Agent({
      keepAlive: true,
      timeout: KEEP_ALIVE_MS,
      proxyEnv,
      ...(secureContext && { secureContext }),
    }),
  };
  return ({ method, url, headers, body, silence = IDLE_TIMEOUT_MS, progress = MIN_PROGRESS_BYTES }, signal) =>
    new Promise((resolve, reject) => {
      const failed = (error: unknown): StoreError => toStoreError(`${method} ${url.origin}`, error, options);
      const secure = url.protocol === 'https:';
      const request = (secure ? https : http).request(url, {
        agent: agents[secure ? 'https:' : 'http:'],
        method,
        signal,
        headers: { ...headers, ...(body && { 'content-length': body.length }) },
      });
      const deadline = new IdleTimer(silence, (error) => request.destroy(error));
      request.on('error', (error) => {
        deadline.end();
        reject(failed(error));
      });
      // After 101 Switching Protocols, Node emits neither a response nor an error, so fail the request here.
      request.on('upgrade', (_, socket) => {
        socket.destroy();
        request.emit('error', new Error('the server switched protocols'));
      });
      request.on('response', (response) => {
        deadline.end();
        resolve({
          status: response.statusCode ?? 0,
          headers: response.headers,
          body: read(request, response, silence, progress, failed),
        });
      });
      if (body) Readable.from(pieces(body, deadline), { highWaterMark: 1 }).pipe(request);
      else request.end();
    });
}

function* pieces(body: Uint8Array, deadline: IdleTimer): Generator<Uint8Array> {
  for (let at = 0; at < body.length; at += PIECE_BYTES) {
    deadline.restart();
    yield body.subarray(at, at + PIECE_BYTES);
  }
}

/**
 * Streams a response body under the idle timeout. The timer runs only while waiting for the server, not while
 * the consumer handles a chunk.
 */
async function* read(
  request: http.ClientRequest,
  response: http.IncomingMessage,
  silence: number,
  progress: number,
  failed: (error: unknown) => StoreError,
): AsyncGenerator<Uint8Array> {
  const deadline = new IdleTimer(silence, (error) => response.destroy(error));
  let bytes = 0;
  try {
    for await (const chunk of response) {
      deadline.pause();
      yield chunk as Uint8Array;
      bytes += (chunk as Uint8Array).length;
      if (bytes < progress) deadline.resume();
      else {
        bytes = 0;
        deadline.restart();
      }
    }
  } catch (error) {
    throw failed(error);
  } finally {
    deadline.end();
    // A server may refuse a request without reading its whole body, so stop sending the rest.
    if (!request.writableFinished) request.destroy();
  }
}

/** An idle timer that can be paused. It reports an error unless it is restarted within the timeout. */
class IdleTimer {
  readonly #timeoutMs: number;
  readonly #onTimeout: (error: Error) => void;
  #timer: NodeJS.Timeout | undefined;
  #over = false;
  #left = 0;
  #since = 0;

  constructor(silence: number, onTimeout: (error: Error) => void) {
    this.#timeoutMs = silence;
    this.#onTimeout = onTimeout;
    this.restart();
  }

  restart(): void {
    this.pause();
    this.#left = this.#timeoutMs;
    this.resume();
  }

  /** Resumes the timer with the time that was left when it was paused. */
  resume(): void {
    if (this.#over) return;
    const onTimeout = (): void =>
      this.#onTimeout(new Error(`the connection was idle or too slow for ${this.#timeoutMs / 1_000} s`));
    this.#since = performance.now();
    if (this.#left > 0) this.#timer = setTimeout(onTimeout, this.#left);
    else onTimeout();
  }

  pause(): void {
    clearTimeout(this.#timer);
    this.#left -= performance.now() - this.#since;
  }

  /** Stops the timer permanently, so that a later restart has no effect. */
  end(): void {
    this.#over = true;
    this.pause();
  }
}

/** Matches OpenSSL's error codes for an untrusted certificate, and Node's code for a host name mismatch. */
const UNTRUSTED = /CERT|UNABLE_TO|SELF_SIGNED/;

function toStoreError(
  what: string,
  error: unknown,
  { origin: { field }, toTrust, setting = `${field}.endpoint` }: SenderOptions,
): StoreError {
  const { message, code = '' }: NodeJS.ErrnoException =
    error instanceof Error ? error : new Error(String(error));
  // Replace Node's messages for the next two codes. They quote the proxy's password and response, or the
  // names in another server's certificate.
  if (code === 'ERR_PROXY_TUNNEL')
    return new StoreError(
      'unavailable',
      `${what}: the proxy opened no tunnel. Check HTTPS_PROXY, or add the host to NO_PROXY`,
      { code },
    );
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return new StoreError('refused', `${what}: the certificate is for another host. Correct ${setting}`, {
      code,
    });
  // Drop the text after a semicolon, where Node suggests its own command-line options.
  const summary = `${what}: ${message.split(';')[0] || code}`;
  const details = { cause: error, code };
  if (UNTRUSTED.test(code))
    return new StoreError(
      'refused',
      `${summary}. ${toTrust ?? `Put the certificate of its authority into the key ca.crt of a Secret, and name that in ${field}.caSecret`}`,
      details,
    );
  if (code === 'EPROTO')
    return new StoreError('refused', `${summary}. Does it speak TLS? Correct ${setting}`, details);
  if (code === 'ENOTFOUND')
    return new StoreError('unavailable', `${summary}. If the name is wrong, correct ${setting}`, details);
  return new StoreError('unavailable', summary, details);
}
