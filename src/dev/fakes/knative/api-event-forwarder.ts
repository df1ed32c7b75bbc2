/**
 * Posts a CloudEvent for each changed object, as the adapter of Knative's ApiServerSource does: one event at
 * a time for each kind, with the same retries. It reports neither objects that existed before it started nor
 * changes made while it was stopped.
 */
import { randomUUID } from 'node:crypto';
import { Agent, request } from 'node:http';
import { setTimeout as wait } from 'node:timers/promises';
import { VERBS, type Verb } from '../../../runtime/event/reference-event.ts';
import { type Api, follow, type Kind, textAt } from '../kubernetes/index.ts';
import { type AdapterEvent, type AdapterRequest, requestFor } from './build-cloudevent-request.ts';

export interface ForwardedEvent {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly verb: Verb;
  /** The HTTP status of the last attempt, or 0 if there was no response. */
  readonly status: number;
  readonly tries: number;
}

export interface ForwarderOptions {
  readonly api: Api;
  /** The API server's URL, which is sent in the Ce-Source header. */
  readonly source: string;
  readonly sink: string;
  readonly resources: readonly { readonly kind: Kind; readonly labelSelector?: string }[];
  readonly mode?: 'Reference' | 'Resource';
  /** The namespace of the ApiServerSource, which is sent in the Kn-Namespace header. */
  readonly namespace?: string;
  readonly onForwarded?: (event: ForwardedEvent) => void;
  readonly clock?: () => Date;
  /** Waits between two delivery attempts. The default waits in real time. */
  readonly pause?: (milliseconds: number) => Promise<unknown>;
  /** Replaces the HTTP request to `sink`. Resolves with the HTTP status, or with 0 for no response. */
  readonly post?: (request: AdapterRequest) => Promise<number>;
}

/**
 * The delay before each attempt to deliver an event. The real adapter was measured to make six attempts, at
 * 0, 0.1, 0.3, 0.7, 1.5 and 3.1 s.
 */
export const ATTEMPT_DELAYS_MS: readonly number[] = [0, 100, 200, 400, 800, 1_600];
/**
 * The HTTP statuses after which the real adapter was observed to retry. After any other, it drops the event.
 * 0 means that the connection was refused, or reset before the response.
 */
const RETRIED_STATUSES: ReadonlySet<number> = new Set([0, 404, 413, 425, 429, 502, 503, 504]);

export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #agent = new Agent({ keepAlive: true });
  /** The delivery of the last queued event of each kind. The next event of that kind waits for it. */
  readonly #lastDeliveries = new Map<string, Promise<void>>();
  readonly #stopWatching: () => void;
  #stopped = false;
  #pending = 0;

  constructor(options: ForwarderOptions) {
    this.#options = options;
    const watches = options.resources.map(({ kind, labelSelector }) =>
      follow(options.api, kind, labelSelector, ({ type, object }) =>
        this.#enqueue({ kind, verb: VERBS[type], object }),
      ),
    );
    this.#stopWatching = () => {
      for (const stop of watches) stop();
    };
  }

  /** The number of events that are queued or being delivered. */
  get pending(): number {
    return this.#pending;
  }

  /** Finishes the deliveries in progress and drops the queued events, as the real adapter does on SIGTERM. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#stopWatching();
    await Promise.all(this.#lastDeliveries.values());
    this.#agent.destroy();
  }

  /** Resolves when no event is queued or being delivered. */
  async idle(): Promise<void> {
    while (this.#pending > 0) await Promise.all(this.#lastDeliveries.values());
  }

  #enqueue(event: AdapterEvent): void {
    const key = event.kind.kind;
    const before = this.#lastDeliveries.get(key) ?? Promise.resolve();
    this.#pending += 1;
    this.#lastDeliveries.set(
      key,
      before.then(async () => {
        if (!this.#stopped) await this.#deliver(event);
        this.#pending -= 1;
      }),
    );
  }

  async #deliver(event: AdapterEvent): Promise<void> {
    const { source, mode = 'Reference', namespace = 'mysql-operator' } = this.#options;
    const { clock = () => new Date(), pause = wait, onForwarded } = this.#options;
    // Build the request only once, so that all attempts carry the same event ID.
    const sent = requestFor(event, { source, mode, namespace, id: randomUUID(), time: clock() });
    let status = 0;
    let tries = 0;
    for (const milliseconds of ATTEMPT_DELAYS_MS) {
      if (milliseconds > 0) await pause(milliseconds);
      tries += 1;
      status = await this.post(sent);
      if (!RETRIED_STATUSES.has(status) || this.#stopped) break;
    }
    onForwarded?.({
      kind: event.kind.kind,
      namespace: textAt(event.object, 'metadata', 'namespace') ?? '',
      name: textAt(event.object, 'metadata', 'name') ?? '',
      verb: event.verb,
      status,
      tries,
    });
  }

  /**
   * Sends a request once, and resolves with the HTTP status, or with 0 if there was no response. There is no
   * timeout: as in production, a sink that hangs blocks all events of the kind.
   */
  post(request: AdapterRequest): Promise<number> {
    return this.#options.post?.(request) ?? this.#overHttp(request);
  }

  #overHttp({ headers, body }: AdapterRequest): Promise<number> {
    return new Promise((resolve) => {
      const options = { method: 'POST', agent: this.#agent, headers };
      const sent = request(this.#options.sink, options, (response) => {
        response.resume();
        response.on('end', () => resolve(response.statusCode ?? 0));
        response.on('error', () => resolve(0));
      });
      // Go's HTTP client, which the real adapter uses, keeps connections alive without sending this header.
      sent.removeHeader('Connection');
      sent.on('error', () => resolve(0));
      sent.end(body);
    });
  }
}
