/** Delivers events through `Sink`, counts them, and reports SinkFailing while an event keeps failing. */
import type { OutgoingEvent } from './build-events.ts';
import type { Failure } from './endpoint.ts';
import type { Health } from './health.ts';
import type { Progress } from './progress.ts';
import type { PodSettings } from './settings-from-env.ts';
import { type Attempts, Sink } from './sink.ts';
import { failingId, skipCommand } from './stop.ts';

export interface WatchOptions {
  readonly settings: PodSettings;
  readonly health: Health;
  readonly progress: Progress;
  /** How long an event must keep failing before the source reports SinkFailing. */
  readonly patienceMs: number;
  /** Called at each retry while all events in flight have been failing for at least `patienceMs`. */
  readonly onStalled: () => void;
  readonly allowsSkip: (id: string) => boolean;
}

export class WatchedSink {
  readonly #options: WatchOptions;
  readonly #sink: Sink;
  /**
   * The events that have been failing for at least `patienceMs`, by id. An event's message is kept until the
   * HTTP status changes, because the response body may differ each time, and each new message causes a
   * reconcile.
   */
  readonly #failing = new Map<string, { readonly status: number | undefined; readonly message: string }>();
  /** The number of events that are being sent or wait for a retry. */
  #inFlight = 0;

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#sink = new Sink(options.settings, {
      onRetry: (event, failure, failingMs) => this.#onRetry(event, failure, failingMs),
      isGivenUp: (event) => options.allowsSkip(failingId(event)),
      onDeadLetter: (why) => options.health.onDeadLetter(why),
    });
  }

  /**
   * Sends an event, with retries. Resolves with undefined once it is accepted, or with why it finally failed.
   */
  async deliver(event: OutgoingEvent, attempts: Attempts): Promise<string | undefined> {
    const { progress } = this.#options;
    let why: string | undefined;
    this.#inFlight += 1;
    try {
      why = await this.#sink.deliver(event, attempts);
    } finally {
      this.#inFlight -= 1;
      if (this.#failing.size > 0 && this.#failing.delete(event.id)) progress.sinkTrouble = this.#trouble;
    }
    if (why === undefined) progress.onDelivered();
    return why;
  }

  /** The message of the event that has failed for longest. */
  get #trouble(): string | undefined {
    return this.#failing.values().next().value?.message;
  }

  #onRetry(event: OutgoingEvent, { why, status }: Failure, failingMs: number): void {
    const { settings, health, progress, patienceMs, onStalled } = this.#options;
    health.counts.retries += 1;
    if (failingMs < patienceMs) return;
    const known = this.#failing.get(event.id);
    if (!known || known.status !== status) {
      const givingUp = settings.deadLetterSink ? 'to pass it to the dead-letter sink' : 'to leave it out';
      const message =
        `The source keeps trying, because ${why}. The event is ${event.id}, with ${Buffer.byteLength(event.body)} bytes. ` +
        `If the sink cannot take this one event, as with a limit on its size, then to try once more and ${givingUp}, run: ${skipCommand(settings, failingId(event))}`;
      this.#failing.set(event.id, { status, message });
    }
    progress.sinkTrouble = this.#trouble;
    progress.report();
    if (this.#failing.size >= this.#inFlight) onStalled();
  }
}
