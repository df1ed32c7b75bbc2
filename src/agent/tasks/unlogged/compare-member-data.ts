/**
 * Compares the members' rows when the reconciler requests it from this agent, and repeats until they are
 * equal or the request is withdrawn. A new agent starts from the beginning.
 */
import {
  type ComparisonRequest,
  type ComparisonVerdict,
  comparisonRequest,
  type TablesProgress,
} from '../../../mysql/agent-protocol/unlogged-writes-codecs.ts';
import { countWithNoun } from '../../../util/count-with-noun.ts';
import { messageOf } from '../../../util/error-message.ts';
import type { Result } from '../background-runner.ts';
import { ComparisonScheduler } from '../row-comparison-scheduler.ts';
import type { Context, Task } from '../task-types.ts';

export interface MemberComparisonPort {
  /** Returns the name of this pod. */
  self(): string;
  /** Returns the ConfigMap's key `member-comparison`, which is empty if no comparison is requested. */
  request(): string;
  executed(): Promise<string>;
  /**
   * Compares the members with these server_uuids. Rejects unless all are ONLINE and the first one is the
   * primary.
   */
  compare(
    members: readonly string[],
    signal: AbortSignal,
    onProgress: (progress: TablesProgress) => void,
  ): Promise<ComparisonVerdict>;
}

/** The minimum pause before a comparison is repeated, as a multiple of its duration. */
const PAUSE_FACTOR = 10;
/** The minimum interval between progress reports, each of which wakes the reconciler. */
const PROGRESS_PAUSE_MS = 10_000;
/** In a long comparison, the interval between progress reports grows to this fraction of the elapsed time. */
const PROGRESS_SHARE = 0.2;
/** The maximum length of the published reason for a failed comparison. */
const MAX_REASON_CHARS = 300;

/** Runs and repeats the comparison for one request of the reconciler. */
class Comparisons {
  readonly #context: Context;
  readonly #port: MemberComparisonPort;
  readonly #request: ComparisonRequest;
  readonly #scheduler: ComparisonScheduler<ComparisonVerdict, TablesProgress>;
  #reportedAt = 0;
  /**
   * gtid_executed before the last comparison. A conclusive comparison is repeated only after new
   * transactions, since only they can change its verdict.
   */
  #executed: string | undefined;

  constructor(context: Context, port: MemberComparisonPort, request: ComparisonRequest) {
    this.#context = context;
    this.#port = port;
    this.#request = request;
    this.#scheduler = new ComparisonScheduler(context.repeat);
  }

  async tick(now: number, isFull: boolean): Promise<void> {
    const result = this.#scheduler.take();
    if (result) this.#conclude(result, now);
    if (this.#scheduler.isRunning) this.#reportProgress(now);
    if (!isFull || !this.#scheduler.isDue(now)) return;
    const executed = await this.#port.executed();
    if (executed === this.#executed) return;
    this.#executed = executed;
    this.#reportedAt = now;
    this.#context.log(`comparing the rows of ${this.#request.members.length} members`);
    this.#scheduler.start(now, (signal, setProgress) =>
      this.#port.compare(this.#request.members, signal, ({ done, tables }) => setProgress({ done, tables })),
    );
  }

  cancel(): void {
    this.#scheduler.cancel();
  }

  #reportProgress(now: number): void {
    const { log, publish, published } = this.#context;
    const { progress } = this.#scheduler;
    const last = published('member_comparison');
    if (!progress || last?.verdict || progress.done === last?.progress?.done) return;
    if (now - this.#reportedAt < Math.max(PROGRESS_PAUSE_MS, PROGRESS_SHARE * this.#scheduler.elapsed(now)))
      return;
    this.#reportedAt = now;
    log(`compared ${progress.done} of ${countWithNoun(progress.tables, 'table')}`);
    publish('member_comparison', { id: this.#request.id, progress }, true);
  }

  #conclude(result: Result<ComparisonVerdict>, now: number): void {
    const { log, publish, published } = this.#context;
    const verdict = result.ok
      ? result.value
      : { different: [], unknown: messageOf(result.error).slice(0, MAX_REASON_CHARS) };
    const isEqual = verdict.different.length === 0 && verdict.unknown === undefined;
    if (isEqual) log('the members agree');
    else
      log(
        `the comparison has found ${JSON.stringify(verdict)}`,
        verdict.different.length > 0 ? 'error' : 'warn',
      );
    if (result.ok) this.#scheduler.resetAttempts();
    else this.#scheduler.countAttempt();
    if (verdict.unknown !== undefined) this.#executed = undefined;
    const pause = (result.ok ? PAUSE_FACTOR : 1) * this.#scheduler.elapsed(now);
    this.#scheduler.scheduleNext(now, isEqual ? Number.POSITIVE_INFINITY : pause);
    const hasDifference = (published('member_comparison')?.verdict?.different.length ?? 0) > 0;
    if (result.ok || (!this.#scheduler.hasAttemptsLeft && !hasDifference))
      publish('member_comparison', { id: this.#request.id, verdict }, true);
  }
}

export function comparingMembers(context: Context, port: MemberComparisonPort): Task {
  let line = '';
  let comparisons: Comparisons | undefined;

  return ({ state, isFull, now }) => {
    const mounted = isFull ? port.request() : line;
    if (mounted !== line) {
      line = mounted;
      comparisons?.cancel();
      const request = comparisonRequest.read(line);
      const own = request?.by === port.self() ? request : undefined;
      comparisons = own && new Comparisons(context, port, own);
      context.publish('member_comparison', own && { id: own.id });
    }
    return state === 'ONLINE' ? comparisons?.tick(now, isFull) : undefined;
  };
}
