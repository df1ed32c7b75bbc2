/**
 * Compares the rows of the members when the operator asks this agent to, and again until they agree or the request is withdrawn. A new agent
 * starts from the beginning.
 */
import {
  type ComparisonRequest,
  type ComparisonVerdict,
  comparisonRequest,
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
  compare(members: readonly string[], signal: AbortSignal): Promise<ComparisonVerdict>;
}

/** Failures in a row before they are published: a member may just be restarting. */
const ATTEMPTS = 3;
/** The least pause before a repetition, as a multiple of the time that the comparison has taken. */
const PAUSE_FACTOR = 10;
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
    if (!isFull || this.#work.isRunning || now < this.#dueAt) return;
    const executed = await this.#port.executed();
    if (executed === this.#executed) return;
    [this.#executed, this.#beganAt] = [executed, now];
    this.#context.log(`comparing the rows of ${this.#request.members.length} members`);
    this.#work.start((signal) => this.#port.compare(this.#request.members, signal));
  }

  cancel(): void {
    this.#work.cancel();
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
