/** Keeps a source connected to the log of the primary, through failovers, purges and failing sinks. */
import { setTimeout as pause } from 'node:timers/promises';
import { contains, formatGtidSet, isEmpty } from '../mysql/gtid.ts';
import type { Target } from '../mysql/sql/connect.ts';
import type { Session } from '../mysql/sql/session.ts';
import { messageOf } from '../util/error-message.ts';
import type { Log } from '../util/log-types.ts';
import { refillAdvice } from './backfill/report.ts';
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
  /** How long a failure must last to be reported. Most failovers and cold starts of a sink end sooner. */
  patienceMs: 10_000,
  /**
   * How often the source checks that its server is still the primary, that its ConfigMap still exists, and
   * whether the cause of a stop is gone. A backfill also waits this long before it retries after an error.
   */
  checkMs: 10_000,
  /**
   * How long a new primary may take to apply the transactions that the source has read from the old one.
   * After that, the source considers them lost, and stops with MysqlRestored.
   */
  backlogMs: 60_000,
  /** How often the position is saved. If the pod is killed, the events since the last save are sent again. */
  saveMs: 1_000,
  /** How long a standby pod waits for the active pod to renew its lease before it takes over. */
  leaseMs: 15_000,
};

export interface FollowerOptions {
  readonly settings: PodSettings;
  readonly health: Health;
  readonly log: Log;
  /**
   * The position in the source's ConfigMap, or undefined for a new source. If the position was lost, `lostIn`
   * has the ConfigMap's UID and the unusable value. The id of the PositionLost stop is derived from them.
   */
  readonly start: Position | { readonly lostIn: string } | undefined;
  /**
   * Saves the position at once. A new source must save its starting position before it becomes ready.
   * Otherwise a restarted pod would start at the new end of the log, and miss the changes in between.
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
  /** The delivery queue of the current connection to the binary log. */
  #queue: DeliveryQueue | undefined;
  /** Closes the MySQL sessions of the current connection attempt, after which `run` connects again. */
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
      // Disconnect if the reader is blocked on the queue. A stalled binlog dump keeps its file open, so the
      // member could not purge its binary log for as long as the sink fails. While the sink still takes
      // other events, the reader's wait may end, so it stays connected.
      onStalled: () => this.#queue?.isAwaited && this.#attempt.abort(),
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
    const backfill = stop.needsBackfill ? ` ${refillAdvice(settings, stop.id)}\n` : ' ';
    health.set(
      stop.reason,
      `${stop.message}${backfill}${stop.skipping}, run: ${skipCommand(settings, stop.id)}`,
    );
    // Keep checking in these two cases: the primary may yet catch up, or an unreachable member may come back
    // with the purged log. Such a check sends nothing to the sink.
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
    // The server may have restarted with other settings, which no DDL in the log announces.
    this.#areWarningsDue = true;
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

  /**
   * Returns the position from which to read the primary's log, and saves it if it is new or has changed.
   * Throws Stop or PrimaryBehind if the primary's transactions do not match the position.
   */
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
   * Logs in through the primary's Service at intervals, and aborts `attempt` if another server answers. The
   * binlog dump cannot reveal a failover, because a member that has left its group still sends heartbeats.
   */
  async #keepChecking(uuid: string, selection: Selection, attempt: AbortController): Promise<void> {
    const { signal } = attempt;
    for (let failures = 0; await pause(this.#timing.checkMs, true, { signal }).catch(() => false);) {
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
