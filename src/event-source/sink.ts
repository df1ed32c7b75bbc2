/**
 * Posts events to the sink, one at a time, by the rules of Knative's data plane
 * (github.com/knative/specs, specs/eventing/data-plane.md).
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { CloudEvent } from 'cloudevents';
import type { SourceSettings } from '../api/source.ts';
import { Endpoint, type Failure } from './endpoint.ts';

export type SinkSettings = Pick<
  SourceSettings,
  'sink' | 'deadLetterSink' | 'retries' | 'backoff' | 'timeoutMs'
>;

export interface SinkObserver {
  /** Called before each retry, with the time since the event's first attempt. */
  onRetry(why: string, failingMs: number): void;
  onDeadLetter(why: string): void;
}

const RETRIED_STATUSES: readonly number[] = [404, 408, 409, 429];
/** The longest backoff, unless `backoffDelay` itself is longer. A sink that is back is noticed this soon. */
const MAX_BACKOFF_MS = 30_000;

const mayRetry = ({ status = 500 }: Failure): boolean => status >= 500 || RETRIED_STATUSES.includes(status);

export class Sink {
  readonly #settings: SinkSettings;
  readonly #observer: SinkObserver;
  readonly #sink: Endpoint;
  readonly #deadLetters: Endpoint | undefined;

  constructor(settings: SinkSettings, observer: SinkObserver) {
    this.#settings = settings;
    this.#observer = observer;
    this.#sink = new Endpoint('the sink', settings.sink);
    this.#deadLetters =
      settings.deadLetterSink && new Endpoint('the dead-letter sink', settings.deadLetterSink);
  }

  /**
   * Resolves with undefined once the sink or the dead-letter sink has taken the event, or with the reason why
   * neither will. `signal` ends the waits between attempts, but never an attempt.
   */
  async deliver(event: CloudEvent<string>, signal: AbortSignal): Promise<string | undefined> {
    const failure = await this.#postWithRetries(this.#sink, event, signal, this.#settings.retries);
    if (!failure || !this.#deadLetters) return failure?.why;
    const { origin, pathname } = new URL(this.#settings.sink.url);
    const marked = event.cloneWith(
      { knativeerrordest: origin + pathname, ...(failure.status && { knativeerrorcode: failure.status }) },
      false,
    );
    const second = await this.#postWithRetries(this.#deadLetters, marked, signal);
    if (!second) this.#observer.onDeadLetter(failure.why);
    return second && `${failure.why}, and ${second.why}`;
  }

  async #postWithRetries(
    endpoint: Endpoint,
    event: CloudEvent<string>,
    signal: AbortSignal,
    retries = Number.POSITIVE_INFINITY,
  ): Promise<Failure | undefined> {
    const { timeoutMs, backoff } = this.#settings;
    const began = performance.now();
    for (let retry = 1; ; retry += 1) {
      const failure = await endpoint.post(event, timeoutMs);
      if (!failure || !mayRetry(failure) || retry > retries) return failure;
      this.#observer.onRetry(failure.why, performance.now() - began);
      const factor = backoff.policy === 'linear' ? retry : 2 ** Math.min(retry - 1, 30);
      const wait = Math.max(Math.min(backoff.delayMs * factor, MAX_BACKOFF_MS), backoff.delayMs);
      await pause(Math.max(wait, failure.retryAfterMs ?? 0), undefined, { signal });
    }
  }
}
