/**
 * Forwards changes as the adapter of Knative's ApiServerSource does: one event at a time for each kind, with the same retries. It tells
 * nothing of objects that existed before it started, nor of changes while it was away.
 */
import { randomUUID } from 'node:crypto';
import { Agent, request } from 'node:http';
import { setTimeout as wait } from 'node:timers/promises';
import { type Api, follow, type Kind, textAt } from '../kubernetes/index.ts';
import { type AdapterEvent, type AdapterRequest, requestFor, type Verb } from './adapter-event.ts';

export interface ForwardedEvent {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly verb: Verb;
  /** Status of the answer to the last try; 0: there was none. */
  readonly status: number;
  readonly tries: number;
}

export interface ForwarderOptions {
  readonly api: Api;
  /** The API server's address: ce-source. */
  readonly source: string;
  readonly sink: string;
  readonly resources: readonly { readonly kind: Kind; readonly labelSelector?: string }[];
  readonly mode?: 'Reference' | 'Resource';
  /** Namespace of the source itself (header Kn-Namespace). */
  readonly namespace?: string;
  readonly onForwarded?: (event: ForwardedEvent) => void;
  readonly clock?: () => Date;
  /** Milliseconds between two tries. */
  readonly pause?: (milliseconds: number) => Promise<unknown>;
  /** Sends one request instead of HTTP to `sink`; gives the status of the answer, 0: there was none. */
  readonly post?: (request: AdapterRequest) => Promise<number>;
}

/** Milliseconds before each try. Measured: six tries, at 0, 0.1, 0.3, 0.7, 1.5 and 3.1 s. */
export const PAUSES: readonly number[] = [0, 100, 200, 400, 800, 1_600];
/** Measured: after any other status, the adapter drops the event at once. 0: the connection was refused, or reset before the answer. */
const RETRIED: ReadonlySet<number> = new Set([0, 404, 413, 425, 429, 502, 503, 504]);

const VERBS = { ADDED: 'add', MODIFIED: 'update', DELETED: 'delete' } as const;

export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #agent = new Agent({ keepAlive: true });
  /** For each kind, the delivery of its last event: the next event of the kind waits for it. */
  readonly #lines = new Map<string, Promise<void>>();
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

  /** How many events wait or are being delivered. */
  get pending(): number {
    return this.#pending;
  }

  /** Finishes the delivery that is under way and loses the events that wait, as the adapter does at SIGTERM. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#stopWatching();
    await Promise.all(this.#lines.values());
    this.#agent.destroy();
  }

  /** Resolves when no event waits and none is being delivered. */
  async idle(): Promise<void> {
    while (this.#pending > 0) await Promise.all(this.#lines.values());
  }

  #enqueue(event: AdapterEvent): void {
    const key = event.kind.kind;
    const before = this.#lines.get(key) ?? Promise.resolve();
    this.#pending += 1;
    this.#lines.set(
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
    // made once for all tries: it is one event, so its id stays the same
    const sent = requestFor(event, { source, mode, namespace, id: randomUUID(), time: clock() });
    let status = 0;
    let tries = 0;
    for (const milliseconds of PAUSES) {
      if (milliseconds > 0) await pause(milliseconds);
      tries += 1;
      status = await this.post(sent);
      if (!RETRIED.has(status) || this.#stopped) break;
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
   * Sends a request once. Gives the status of the answer; 0: there was none. There is no time limit: as in production, a sink that hangs
   * holds up all events of the kind.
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
      // Go's client keeps the connection open without a header that says so
      sent.removeHeader('Connection');
      sent.on('error', () => resolve(0));
      sent.end(body);
    });
  }
}
