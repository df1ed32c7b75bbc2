/** Posts one CloudEvent over a connection that stays open. undici needs less CPU for that than node:http. */
import { type CloudEvent, HTTP } from 'cloudevents';
import { Client, type Dispatcher } from 'undici';
import type { SinkAddress } from '../api/source.ts';
import { messageOf } from '../util/error-message.ts';

export interface Failure {
  readonly why: string;
  /** The HTTP status, or undefined if there was no response. */
  readonly status?: number;
  readonly retryAfterMs?: number;
}

const MAX_RETRY_AFTER_MS = 300_000;
/** The codes of a connection that the other end has closed. */
const CLOSED_CODES: readonly unknown[] = ['UND_ERR_SOCKET', 'ECONNRESET', 'EPIPE'];

/** Returns the wait that a Retry-After header asks for, which is either in seconds or until a date. */
function retryAfterMs(header: string): number {
  const wait = /^\d+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - Date.now();
  return Math.min(wait || 0, MAX_RETRY_AFTER_MS);
}

export class Endpoint {
  readonly #name: string;
  readonly #url: URL;
  readonly #options: Client.Options;
  #client: Client | undefined;

  /** `name` is how messages call the endpoint. */
  constructor(name: string, { url, authorities }: SinkAddress) {
    this.#name = name;
    this.#url = new URL(url);
    // `post` has one timeout for the whole request instead.
    this.#options = {
      headersTimeout: 0,
      bodyTimeout: 0,
      connect: { ...(authorities && { ca: authorities }) },
    };
  }

  /** Resolves with undefined if the endpoint has taken the event. */
  async post(event: CloudEvent<string>, timeoutMs: number): Promise<Failure | undefined> {
    const { pathname, search } = this.#url;
    const request = {
      ...HTTP.binary(event),
      method: 'POST',
      path: pathname + search,
    } as Dispatcher.DispatchOptions;
    const timer = setTimeout(() => {
      void this.#client?.destroy(new Error(`no answer within ${timeoutMs / 1_000} s`));
      this.#client = undefined;
    }, timeoutMs);
    try {
      // A server may close an idle connection just as it is reused, which must not use up a retry.
      return await this.#send(request).catch((error: NodeJS.ErrnoException) =>
        CLOSED_CODES.includes(error.code) ? this.#send(request) : Promise.reject(error),
      );
    } catch (error) {
      return { why: `${this.#name} does not answer (${messageOf(error)})` };
    } finally {
      clearTimeout(timer);
    }
  }

  #send(request: Dispatcher.DispatchOptions): Promise<Failure | undefined> {
    return new Promise((resolve, reject) => {
      let failure: Failure | undefined;
      this.#client ??= new Client(this.#url.origin, this.#options);
      this.#client.dispatch(request, {
        onRequestStart: () => undefined,
        onResponseStart: (_, status, headers) => {
          const why = `${this.#name} answers ${status}`;
          failure =
            status < 300
              ? undefined
              : { why, status, retryAfterMs: retryAfterMs(`${headers['retry-after']}`) };
        },
        onResponseData: () => undefined,
        onResponseEnd: () => resolve(failure),
        onResponseError: (_, error) => reject(error),
      });
    });
  }
}
