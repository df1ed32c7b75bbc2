/** What a source's pod observes about itself, for its report, its readiness and its metrics. */
import type { SourceReason } from '../api/source.ts';
import type { ReportedStop, SourceReport } from '../api/source-record.ts';
import type { Log } from '../util/log-types.ts';

/**
 * The values to which the lag in the status is rounded down, because each change of it causes a reconcile.
 */
const LAG_STEPS_SECONDS = [86_400, 21_600, 3_600, 900, 300, 60, 30, 10];

export class Health {
  readonly counts = { events: 0, retries: 0, deadLetters: 0 };
  warnings: readonly string[] = [];
  /** The commit time of the oldest transaction that is known to wait, in microseconds since the epoch. */
  waitingSince: number | undefined;
  reason: SourceReason = 'Starting';
  #message = 'The pod is connecting to the Mysql.';
  #earlierStop: ReportedStop | undefined;
  #deadLetterWarning: string | undefined;
  readonly #pod: string;
  readonly #log: Log;

  constructor(pod: string, log: Log, earlierStop: ReportedStop | undefined) {
    this.#pod = pod;
    this.#log = log;
    this.#earlierStop = earlierStop;
  }

  /**
   * Counts an event that went to the dead-letter sink. The warning in the status names only the first one,
   * because each change of it causes a reconcile.
   */
  onDeadLetter(why: string): void {
    this.counts.deadLetters += 1;
    this.#deadLetterWarning ??= `Events have gone to the dead-letter sink, first at ${new Date().toISOString()}, because ${why}.`;
    this.#log(`an event went to the dead-letter sink, because ${why}`, 'warn');
  }

  set(reason: SourceReason, message: string): void {
    if (reason === this.reason && message === this.#message) return;
    this.reason = reason;
    this.#message = message;
    if (reason !== 'Connecting') this.#earlierStop = undefined;
    this.#log(`${reason}: ${message}`, reason === 'Streaming' ? 'info' : 'warn');
  }

  get lagSeconds(): number {
    return this.waitingSince === undefined ? 0 : Math.max(0, Date.now() / 1e3 - this.waitingSince / 1e6);
  }

  get report(): SourceReport {
    const { reason, lagSeconds: lag } = this;
    const warnings = this.warnings.concat(this.#deadLetterWarning ?? []);
    const lagSeconds = LAG_STEPS_SECONDS.find((step) => step <= lag) ?? 0;
    return {
      pod: this.#pod,
      reason,
      message: this.#message,
      lagSeconds,
      warnings,
      earlierStop: this.#earlierStop,
    };
  }

  get metrics(): string {
    const { events, retries, deadLetters } = this.counts;
    const all = [
      ['events_total', 'Events that the sink or the dead-letter sink has taken.', events],
      ['retries_total', 'Attempts that have failed and are repeated.', retries],
      ['dead_letters_total', 'Events that went to the dead-letter sink.', deadLetters],
      ['lag_seconds', 'The age of the transaction that is being delivered.', this.lagSeconds],
      [
        'streaming',
        '1 while the pod reads the log and the sink takes its events.',
        Number(this.reason === 'Streaming'),
      ],
    ] as const;
    return all
      .map(([suffix, help, value]) => {
        const [name, type] = [`mysql_source_${suffix}`, suffix.endsWith('_total') ? 'counter' : 'gauge'];
        return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name} ${value}\n`;
      })
      .join('');
  }
}
