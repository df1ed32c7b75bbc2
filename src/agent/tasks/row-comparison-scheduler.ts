/**
 * Runs row comparisons in the background, one at a time, and tracks their attempts, backoff and progress. The
 * callers interpret the results: follow/row-comparison.ts for a follower and its source, and
 * unlogged/compare-member-data.ts for the members of a group. All times are milliseconds of `Clock.now`.
 */
import { Background, type Result } from './background-runner.ts';
import { doubledBackoff } from './task-types.ts';

/**
 * The number of attempts before an inconclusive result is reported. Its cause is often temporary, such as
 * DDL, a lost connection or a member that restarts.
 */
const MAX_ATTEMPTS = 3;

export class ComparisonScheduler<Value, Progress> {
  readonly #work = new Background<Value>();
  #progress: Progress | undefined;
  #attempts = 0;
  #backoff: number;
  #startedAt = 0;
  #dueAt = 0;

  constructor(initialBackoff: number) {
    this.#backoff = initialBackoff;
  }

  get isRunning(): boolean {
    return this.#work.isRunning;
  }

  /** The progress that was last reported, by the running comparison or an earlier one. */
  get progress(): Progress | undefined {
    return this.#progress;
  }

  /**
   * True while fewer than MAX_ATTEMPTS comparisons have been counted, so that an inconclusive result is not
   * reported yet. This limits only the reporting: comparisons are retried afterwards too.
   */
  get hasAttemptsLeft(): boolean {
    return this.#attempts < MAX_ATTEMPTS;
  }

  countAttempt(): void {
    this.#attempts += 1;
  }

  resetAttempts(): void {
    this.#attempts = 0;
  }

  exhaustAttempts(): void {
    this.#attempts = MAX_ATTEMPTS;
  }

  isDue(now: number): boolean {
    return !this.isRunning && now >= this.#dueAt;
  }

  /** Returns the time since the latest comparison started. */
  elapsed(now: number): number {
    return now - this.#startedAt;
  }

  start(
    now: number,
    compare: (signal: AbortSignal, setProgress: (progress: Progress) => void) => Promise<Value>,
  ): void {
    this.#startedAt = now;
    this.#work.start((signal) =>
      compare(signal, (progress) => {
        if (!signal.aborted) this.#progress = progress;
      }),
    );
  }

  /** Returns the result of a finished comparison, once. The caller then calls `scheduleNext`. */
  take(): Result<Value> | undefined {
    return this.#work.take();
  }

  /** Delays the next comparison by the longer of the backoff and `minPause`, and doubles the backoff. */
  scheduleNext(now: number, minPause: number): void {
    this.#dueAt = now + Math.max(this.#backoff, minPause);
    this.#backoff = doubledBackoff(this.#backoff);
  }

  /** Aborts the running comparison, and ignores its result and further progress. */
  cancel(): void {
    this.#work.cancel();
  }
}
