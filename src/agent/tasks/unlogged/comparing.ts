/**
 * Compares the rows of the members when the operator asks this agent to, and again until they agree or the request is withdrawn. A new agent
 * starts from the beginning.
 */
import {
  type ComparisonRequest,
  type ComparisonVerdict,
  comparisonRequest,
  type TablesProgress,
} from '../../../mysql/protocol/unlogged.ts';
import { messageOf } from '../../../util/message-of.ts';
import { Background, type Result } from '../background.ts';
import { type Context, doubled, type Task } from '../task.ts';

export interface ComparingPort {
  /** The name of this pod. */
  self(): string;
  /** The key `member-comparison` of the ConfigMap; empty when there is none. */
  request(): string;
  executed(): Promise<string>;
  /** Rejects unless these members are ONLINE, with the first one as their primary. */
  compare(
    members: readonly string[],
    signal: AbortSignal,
    onProgress: (progress: TablesProgress) => void,
  ): Promise<ComparisonVerdict>;
}

/** Failures in a row before they are published: a member may just be restarting. */
const ATTEMPTS = 3;
/** The least pause before a repetition, as a multiple of the time that the comparison has taken. */
const PAUSE_FACTOR = 10;
/** Each report of progress wakes the function, so the pause grows to this share of the time so far. */
const [PROGRESS_PAUSE_MS, PROGRESS_SHARE] = [10_000, 0.2];
/** Characters. */
const LONGEST_REASON = 300;

/** The comparisons for one request. */
class Comparisons {
  readonly #context: Context;
  readonly #port: ComparingPort;
  readonly #request: ComparisonRequest;
  readonly #work = new Background<ComparisonVerdict>();
  #backoff: number;
  #failures = 0;
  #beganAt = 0;
  #dueAt = 0;
  #progress: TablesProgress | undefined;
  #reportedAt = 0;
  /** The transactions before the last comparison. Only more of them can change a complete verdict. */
  #executed: string | undefined;

  constructor(context: Context, port: ComparingPort, request: ComparisonRequest) {
    this.#context = context;
    this.#port = port;
    this.#request = request;
    this.#backoff = context.repeat;
  }

  async tick(now: number, isFull: boolean): Promise<void> {
    const result = this.#work.take();
    if (result) this.#conclude(result, now);
    if (this.#work.isRunning) this.#reportProgress(now);
    if (!isFull || this.#work.isRunning || now < this.#dueAt) return;
    const executed = await this.#port.executed();
    if (executed === this.#executed) return;
    [this.#executed, this.#beganAt, this.#reportedAt] = [executed, now, now];
    this.#context.log(`comparing the rows of ${this.#request.members.length} members`);
    this.#work.start((signal) =>
      this.#port.compare(this.#request.members, signal, ({ done, tables }) => {
        this.#progress = { done, tables };
      }),
    );
  }

  cancel(): void {
    this.#work.cancel();
  }

  #reportProgress(now: number): void {
    const { log, publish, published } = this.#context;
    const [progress, last] = [this.#progress, published('member_comparison')];
    if (!progress || last?.verdict || progress.done === last?.progress?.done) return;
    if (now - this.#reportedAt < Math.max(PROGRESS_PAUSE_MS, PROGRESS_SHARE * (now - this.#beganAt))) return;
    this.#reportedAt = now;
    log(`compared ${progress.done} of ${progress.tables} tables`);
    publish('member_comparison', { id: this.#request.id, progress }, true);
  }

  #conclude(result: Result<ComparisonVerdict>, now: number): void {
    const { log, publish, published } = this.#context;
    const verdict = result.ok
      ? result.value
      : { different: [], unknown: messageOf(result.error).slice(0, LONGEST_REASON) };
    const isEqual = verdict.different.length === 0 && verdict.unknown === undefined;
    log(isEqual ? 'the members agree' : `the comparison has found ${JSON.stringify(verdict)}`);
    this.#failures = result.ok ? 0 : this.#failures + 1;
    if (verdict.unknown !== undefined) this.#executed = undefined;
    const pause = Math.max(this.#backoff, (result.ok ? PAUSE_FACTOR : 1) * (now - this.#beganAt));
    this.#dueAt = isEqual ? Number.POSITIVE_INFINITY : now + pause;
    this.#backoff = doubled(this.#backoff);
    const hasDifference = (published('member_comparison')?.verdict?.different.length ?? 0) > 0;
    if (result.ok || (this.#failures >= ATTEMPTS && !hasDifference))
      publish('member_comparison', { id: this.#request.id, verdict }, true);
  }
}

export function comparing(context: Context, port: ComparingPort): Task {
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
