/**
 * Posts an event to the sink, by the rules of Knative's data plane (github.com/knative/specs,
 * specs/eventing/data-plane.md).
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { SourceSettings } from '../api/source.ts';
import type { OutgoingEvent } from './build-events.ts';
import { type Destination, Endpoint, type Failure } from './endpoint.ts';

export interface SinkSettings extends Pick<SourceSettings, 'retries' | 'backoff' | 'timeoutMs'> {
  readonly sink: Destination;
  readonly deadLetterSink?: Destination | undefined;
}

export interface SinkObserver {
  /** Called before each retry, with the time since the event's first attempt. */
  onRetry(event: OutgoingEvent, failure: Failure, failingMs: number): void;
  onDeadLetter(why: string): void;
  /** True if the user has set the skip annotation to stop the retries of this event. */
  isGivenUp?(event: OutgoingEvent): boolean;
}

/** Lets the caller cancel an event's retries. `signal` aborts a backoff, but never a request in flight. */
export interface Attempts {
  readonly signal: AbortSignal;
}

const RETRIED_STATUSES: readonly number[] = [404, 408, 409, 429];
/**
 * The longest backoff, unless `backoffDelay` itself is longer. The cap lets the source notice soon that a
 * sink has recovered.
 */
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
   * neither will.
   */
  async deliver(event: OutgoingEvent, attempts: Attempts): Promise<string | undefined> {
    const failure = await this.#postWithRetries(this.#sink, event, attempts, this.#settings.retries);
    if (!failure || !this.#deadLetters) return failure?.why;
    const { origin, pathname } = new URL(this.#settings.sink.url);
    const marks = ['ce-knativeerrordest', origin + pathname];
    if (failure.status) marks.push('ce-knativeerrorcode', `${failure.status}`);
    const marked = { ...event, headers: event.headers.concat(marks) };
    const second = await this.#postWithRetries(this.#deadLetters, marked, attempts);
    if (!second) this.#observer.onDeadLetter(failure.why);
    return second && `${failure.why}, and ${second.why}`;
  }

  async #postWithRetries(
    endpoint: Endpoint,
    event: OutgoingEvent,
    attempts: Attempts,
    retries = Number.POSITIVE_INFINITY,
  ): Promise<Failure | undefined> {
    const { timeoutMs, backoff } = this.#settings;
    const began = performance.now();
    for (let retry = 1; ; retry += 1) {
      const failure = await endpoint.post(event, timeoutMs);
      if (!failure || !mayRetry(failure) || retry > retries || this.#observer.isGivenUp?.(event))
        return failure;
      this.#observer.onRetry(event, failure, performance.now() - began);
      const factor = backoff.policy === 'linear' ? retry : 2 ** Math.min(retry - 1, 30);
      const wait = Math.max(Math.min(backoff.delayMs * factor, MAX_BACKOFF_MS), backoff.delayMs);
      await pause(Math.max(wait, failure.retryAfterMs ?? 0), undefined, { signal: attempts.signal });
    }
  }
}
