/** Keeps a source connected to the log of the primary, through failovers, purges and failing sinks. */
import { setTimeout as pause } from 'node:timers/promises';
import { contains, formatGtidSet, isEmpty } from '../mysql/gtid.ts';
import type { Target } from '../mysql/sql/connect.ts';
import type { Session } from '../mysql/sql/session.ts';
import { messageOf } from '../util/error-message.ts';
import type { Log } from '../util/log-types.ts';
import { backfillCommand } from './backfill/report.ts';
import {
  discontinuity,
  findLogs,
  logPurged,
  missingOn,
  PrimaryBehind,
  positionLost,
  restored,
} from './choose-log.ts';
import type { DeliveryQueue } from './delivery/queue.ts';
import { findWarnings } from './find-warnings.ts';
import type { Health } from './health.ts';
import { Selection } from './log/selection.ts';
import { Outbox } from './outbox.ts';
import { Position } from './position.ts';
import { Progress } from './progress.ts';
import { type LogChoice, readLog } from './read-log.ts';
import { hiddenUnder, startPosition } from './scan-backlog.ts';
import { logIn, readServerState, type ServerState } from './server.ts';
import type { PodSettings } from './settings-from-env.ts';
import { Stop, skipCommand } from './stop.ts';
import { WatchedSink } from './watch-sink.ts';

export const TIMING = {
  reconnectMs: 500,
  /** How long a failure lasts before it is reported. Most failovers and cold starts of a sink are shorter. */
  patienceMs: 10_000,
  /** How often the source checks its primary and its ConfigMap, and whether the cause of a stop is gone. */
  checkMs: 10_000,
  /** How long a new primary may lack transactions that the source has read from the former one. */
  backlogMs: 60_000,
  /** How often the position is recorded. After a kill, the events of this much time are sent again. */
  saveMs: 1_000,
  /** How long the lease of one of several pods lasts. */
  leaseMs: 15_000,
};

export interface FollowerOptions {
  readonly settings: PodSettings;
  readonly health: Health;
  readonly log: Log;
  /**
   * The position in the source's ConfigMap, or undefined for a new source. If the position was lost, `lostIn`
   * has the ConfigMap's UID and the unusable value, from which the id for a skip is derived.
   */
  readonly start: Position | { readonly lostIn: string } | undefined;
  /**
   * Records the position at once. A new source is not ready before that, because a restart would skip rows.
   */
  readonly save: () => Promise<void>;
  readonly timing?: typeof TIMING;
}

export class PrimaryFollower {
  position: Position | undefined;
  readonly #options: FollowerOptions;
  readonly #timing: typeof TIMING;
  readonly #progress: Progress;
  readonly #sink: WatchedSink;
  /** The queue of the current attempt. */
  #queue: DeliveryQueue | undefined;
  /** Ends the connections of the current attempt. */
  #attempt = new AbortController();
  #behindSince: number | undefined;
  /** True once the user has allowed the source to skip to the current end of the binary log. */
  #startsAnew = false;
  #isSaved: boolean;
  #areWarningsDue = true;

  constructor(options: FollowerOptions) {
    const { settings, health, start, timing = TIMING } = options;
    this.#options = options;
    this.#timing = timing;
    this.#progress = new Progress(health, timing.patienceMs);
    this.position = start instanceof Position ? start : undefined;
    this.#isSaved = this.position !== undefined;
    this.#sink = new WatchedSink({
      ...{ settings, health, progress: this.#progress, patienceMs: timing.patienceMs },
      allowsSkip: (id) => this.position?.allowsSkip(id, settings.skip) === true,
      // A dump that is not read would keep the member from purging its log for as long as the sink fails.
      onLastingFailure: () => this.#queue?.isAwaited && this.#attempt.abort(),
    });
  }

  /**
   * Follows the binary log until `signal` aborts, or until the source stops for a cause that needs the user.
   */
  async run(signal: AbortSignal): Promise<void> {
    signal.addEventListener('abort', () => {
      this.#queue?.halt(signal.reason);
      this.#attempt.abort();
    });
    while (!signal.aborted) {
      this.#attempt = new AbortController();
      const waitMs = await this.#connect(signal).then(
        () => 0,
        (error: unknown) => (signal.aborted ? undefined : this.#waitAfter(error)),
      );
      this.#attempt.abort();
      if (waitMs === undefined) return;
      await pause(waitMs, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Reports a failure. Returns the time until the next attempt, or undefined if there is to be none. */
  #waitAfter(error: unknown): number | undefined {
    const { health, settings } = this.#options;
    const { reconnectMs, checkMs, backlogMs } = this.#timing;
    const now = performance.now();
    this.#behindSince = error instanceof PrimaryBehind ? (this.#behindSince ?? now) : undefined;
    const staysBehind = this.#behindSince !== undefined && now - this.#behindSince >= backlogMs;
    const stop =
      staysBehind && this.position
        ? restored(this.position, 'The primary lacks transactions that the source has read.')
        : error;
    if (!(stop instanceof Stop)) {
      this.#progress.onFailure(messageOf(error));
      return reconnectMs;
    }
    this.#startsAnew = this.#skips(stop);
    if (this.#startsAnew) return 0;
    const backfill = stop.needsBackfill
      ? ` To send the rows that exist once the source goes on, run: ${backfillCommand(settings, stop.id)}\n`
      : ' ';
    health.set(
      stop.reason,
      `${stop.message}${backfill}${stop.skipping}, run: ${skipCommand(settings, stop.id)}`,
    );
    // These two causes can go away by themselves, and looking again sends nothing to the sink.
    return staysBehind || stop.reason === 'LogPurged' ? checkMs : undefined;
  }

  #skips(stop: Stop): boolean {
    const isAllowed = stop.id === this.#options.settings.skip;
    if (isAllowed) this.#logSkip(stop.message);
    return isAllowed;
  }

  #logSkip(what: string): void {
    this.#options.log(`skipped as the annotation allows: ${what}`, 'warn');
  }

  async #connect(signal: AbortSignal): Promise<void> {
    const { settings } = this.#options;
    const { signal: closing } = this.#attempt;
    const primary = settings.primary();
    using session = await logIn(primary, closing);
    const state = await readServerState(session);
    const position = await this.#positionOn(state, primary);
    const selection = new Selection(settings, state.ignoresCase);
    await this.#findWarnings(session, selection);
    const missing = missingOn(state, position);
    if (isEmpty(missing)) {
      void this.#keepChecking(state.uuid, selection, this.#attempt);
      return await this.#read({ position, selection, target: primary, session, state }, signal);
    }
    const found = await findLogs(missing, settings.members(), closing);
    if ('purged' in found) {
      const stop = logPurged(position, found.silent);
      if (!this.#skips(stop)) throw stop;
      this.#logSkip(`the transactions ${formatGtidSet(found.purged)}`);
      return position.leaveOut(found.purged);
    }
    using other = await logIn(found, closing);
    const from = { target: found, session: other, state: await readServerState(other), only: missing };
    await this.#read({ position, selection, ...from }, signal);
  }

  /** Returns the position from which this server's log continues. Throws if it does not. */
  async #positionOn(state: ServerState, primary: Target): Promise<Position> {
    const { settings, save } = this.#options;
    if (!this.position || this.#startsAnew) {
      this.position = await this.#newPosition(state, primary);
      [this.#startsAnew, this.#isSaved] = [false, false];
    }
    const broken = discontinuity(this.position, state, settings.mysqlUid);
    if (broken && !this.#skips(broken.stop)) throw broken.stop;
    if (broken) [this.position, this.#isSaved] = [broken.next, false];
    if (!contains(state.executed, this.position.known))
      throw new PrimaryBehind('the primary has not applied all transactions that the source has read');
    const hidden = await hiddenUnder(settings, this.position, state, primary, this.#attempt.signal);
    this.#isSaved &&= hidden === this.position.hidden;
    this.position.hidden = hidden;
    if (!this.#isSaved) await save();
    this.#isSaved = true;
    return this.position;
  }

  async #newPosition(state: ServerState, primary: Target): Promise<Position> {
    const { settings, start } = this.#options;
    if (!this.#startsAnew && start && 'lostIn' in start) throw positionLost(start.lostIn);
    if (!state.logsColumnNames) throw new Error('the primary has not got binlog_row_metadata=FULL yet');
    return settings.startAt && !this.#startsAnew
      ? startPosition(settings, state, primary, this.#attempt.signal)
      : Position.after(state.executed, settings.mysqlUid, this.position);
  }

  async #read(from: LogChoice, signal: AbortSignal): Promise<void> {
    const { settings, health } = this.#options;
    const { position } = from;
    signal.throwIfAborted();
    this.#behindSince = undefined;
    this.#progress.onConnect(from.state.executed);
    const onSkipped = (what: string): void => this.#logSkip(what);
    const outbox = new Outbox({
      settings,
      position,
      onSkipped,
      deliver: (...args) => this.#sink.deliver(...args),
    });
    this.#queue = outbox.queue;
    await readLog({
      ...{
        ...from,
        settings,
        outbox,
        onSkipped,
        signal: this.#attempt.signal,
        retryMs: this.#timing.checkMs,
      },
      onStep: (step) => {
        this.#areWarningsDue ||= step.is === 'ddl';
        this.#progress.onStep(step, position);
      },
      onTrouble: (error) => {
        health.backfillTrouble = error;
      },
    });
    if (!from.only || !contains(position.done, from.only)) throw new Error('the server has ended the dump');
  }

  /**
   * A member that has left its group still sends heartbeats, so only a new login shows who the primary is.
   */
  async #keepChecking(uuid: string, selection: Selection, attempt: AbortController): Promise<void> {
    const { signal } = attempt;
    for (let failures = 0; await pause(this.#timing.checkMs, true, { signal }).catch(() => false); ) {
      try {
        using session = await logIn(this.#options.settings.primary(), signal);
        if ((await readServerState(session)).uuid !== uuid) return attempt.abort();
        await this.#findWarnings(session, selection);
        failures = 0;
        this.#progress.onCheck(undefined);
      } catch (error) {
        failures += 1;
        if (failures > 1 && !signal.aborted) this.#progress.onCheck(messageOf(error));
      }
    }
  }

  async #findWarnings(session: Session, selection: Selection): Promise<void> {
    if (!this.#areWarningsDue) return;
    this.#areWarningsDue = false;
    const { settings, health } = this.#options;
    health.warnings = await findWarnings(session, settings, selection).catch((error: unknown) => {
      this.#areWarningsDue = true;
      return [`The tables have not been checked: ${messageOf(error)}.`];
    });
  }
}
