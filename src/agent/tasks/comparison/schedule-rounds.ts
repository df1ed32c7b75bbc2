/**
 * Runs the standing comparison on the primary of a group, and publishes its findings. A round starts only
 * after new transactions, new members or new settings, so an idle group does nothing.
 */
import {
  type RowComparisonReport,
  rowComparisonSettings,
} from '../../../mysql/agent-protocol/row-comparison-codecs.ts';
import { messageOf } from '../../../util/error-message.ts';
import { truncateText } from '../../../util/truncate-text.ts';
import { Background, type Result } from '../background-runner.ts';
import { type Context, doubledBackoff, isPrimary, type Task, type Tick } from '../task-types.ts';
import { ATTEMPTS } from './due-tables.ts';
import { type Comparison, type GroupSessions, StandingComparison } from './standing-comparison.ts';

export interface RowComparisonPort {
  /** Returns the ConfigMap's key `row-comparison`, which is empty without spec.rowComparison. */
  settings(): string;
  /** True while the reconciler asks for a comparison of all tables, after evidence of unlogged writes. */
  isSuperseded(): boolean;
  /** Returns the server's GTID set, without white space. */
  executed(): Promise<string>;
  /** Logs in to the ONLINE members. Aborting the signal closes the sessions. */
  open(signal: AbortSignal): Promise<GroupSessions>;
}

/** The maximum lengths of the published texts, which keep the whole report within what can be read. */
const MAX_CHARS = { gtids: 2_000, reason: 300 };

/**
 * Returns the part of a report whose change notifies the reconciler. Times that merely advance do not, unless
 * they pass `confirmAfter`: the reconciler ends a difference only once all tables were equal after it.
 */
const newsIn = ({ secondaries, hasTables, notCompared }: RowComparisonReport, confirmAfter: number): string =>
  JSON.stringify([
    hasTables,
    notCompared,
    secondaries.map(({ uuid, count, tables, equalUntil = 0 }) => [
      uuid,
      count,
      tables,
      hasTables && equalUntil > confirmAfter,
    ]),
  ]);

/** Schedules the rounds for one period in which this member is the primary. */
class Rounds {
  readonly #context: Context;
  readonly #port: RowComparisonPort;
  readonly #executedAtStart: string;
  readonly #comparison: StandingComparison;
  readonly #round = new Background();
  readonly #startedAt: number;
  /** The latest `differsAfter` that was published, in milliseconds since the epoch. */
  #differsAfter = 0;
  #acceptsTables = false;
  #found: Comparison = { secondaries: [] };
  #settings: string | undefined;
  #isOff = false;
  #peers = 0;
  /** True if a round is needed although no transaction may have been committed. */
  #isNeeded = true;
  #failures = 0;
  #backoff: number;
  #retryAt = 0;

  constructor(context: Context, port: RowComparisonPort, executedAtStart: string) {
    this.#context = context;
    this.#port = port;
    this.#executedAtStart = executedAtStart;
    this.#startedAt = context.clock.date();
    this.#backoff = context.repeat;
    this.#comparison = new StandingComparison(context, (found) => this.#publish(found));
    this.#publish(this.#found);
  }

  async tick({ now, isFull, onlinePeers = 0 }: Tick): Promise<void> {
    const settings = isFull ? this.#port.settings() : this.#settings;
    if (settings !== this.#settings || onlinePeers !== this.#peers) this.#restart(settings, onlinePeers);
    const result = this.#round.take();
    if (result) this.#conclude(result, now);
    if (!isFull || this.#isOff || onlinePeers === 0 || this.#round.isRunning || now < this.#retryAt) return;
    if (!this.#isNeeded) {
      if (now < this.#comparison.surveyAt) return;
      this.#comparison.surveyAt = now + 2 * this.#context.repeat;
      if ((await this.#port.executed()) === this.#comparison.executed) return;
    }
    this.#isNeeded = false;
    this.#round.start(async (signal) => {
      using group = await this.#port.open(signal);
      await this.#comparison.runRound(group, signal);
    });
  }

  cancel(): void {
    this.#round.cancel();
  }

  #restart(line: string | undefined, peers: number): void {
    this.cancel();
    if (line !== this.#settings) {
      const settings = (line && rowComparisonSettings.read(line)) || {};
      this.#isOff = settings.timePercent === 0;
      if (!this.#isOff) this.#comparison.configure(settings);
      this.#acceptsTables = Boolean(settings.acceptedTables?.length);
      this.#publish(this.#found);
    }
    this.#settings = line;
    this.#peers = peers;
    this.#isNeeded = true;
    this.#retryAt = 0;
  }

  #conclude(result: Result<void>, now: number): void {
    this.#failures = result.ok ? 0 : this.#failures + 1;
    this.#isNeeded = !result.ok || this.#comparison.wantsRetry;
    if (result.ok) {
      this.#backoff = this.#context.repeat;
      this.#retryAt = this.#comparison.surveyAt;
      return;
    }
    this.#retryAt = now + this.#backoff;
    this.#backoff = doubledBackoff(this.#backoff);
    if (this.#failures < ATTEMPTS) return;
    const notCompared = messageOf(result.error);
    this.#context.log(`the members' rows cannot be compared: ${notCompared}`, 'warn');
    this.#publish({ ...this.#found, notCompared });
  }

  #publish(found: Comparison): void {
    const { publish, published, log } = this.#context;
    const report: RowComparisonReport = {
      ...found,
      startedAt: this.#startedAt,
      ...(this.#acceptsTables && { acceptsTables: true }),
      ...(found.notCompared && { notCompared: truncateText(found.notCompared, MAX_CHARS.reason) }),
      ...(this.#executedAtStart.length <= MAX_CHARS.gtids && { executedAtStart: this.#executedAtStart }),
    };
    const before = published('row_comparison');
    const isNews =
      before !== undefined && newsIn(report, this.#differsAfter) !== newsIn(before, this.#differsAfter);
    const differing = report.secondaries.filter(({ count }) => count > 0);
    if (isNews && differing.length > 0) log(`secondaries differ: ${JSON.stringify(differing)}`, 'error');
    this.#found = found;
    for (const { differsAfter = 0 } of differing)
      this.#differsAfter = Math.max(this.#differsAfter, differsAfter);
    publish('row_comparison', report, isNews);
  }
}

export function comparingWrittenTables(context: Context, port: RowComparisonPort): Task {
  let rounds: Rounds | undefined;
  let isSuperseded = false;

  return async (tick) => {
    // A server that does not respond may only be slow. If it has lost its role, a later tick shows that.
    if (tick.state === 'DOWN') return;
    const isInCharge =
      isPrimary(tick) && !tick.standalone && !tick.isTakingOver && !tick.version.startsWith('5.');
    // Start anew after a comparison of all tables, or findings from before its repair would be reported.
    if (isInCharge && tick.isFull) isSuperseded = port.isSuperseded();
    if (isInCharge && !isSuperseded) {
      rounds ??= new Rounds(context, port, await port.executed());
      return rounds.tick(tick);
    }
    rounds?.cancel();
    rounds = undefined;
    context.publish('row_comparison', undefined);
  };
}
