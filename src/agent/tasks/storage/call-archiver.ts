/**
 * Calls the binlog archiver. The primary calls it only if there are new transactions since the last success,
 * so an idle Mysql does not wake it. Any member also calls it early when it will soon have to purge logs.
 * Success means that all of the group's transactions are archived, so it holds for a secondary's logs too.
 */
import { ARCHIVE_LATE_MS } from '../../../mysql/agent-protocol/archive-delay-threshold.ts';
import { Background, type Result } from '../background-runner.ts';
import { type Context, doubledBackoff, isPrimary, type Task, type Tick } from '../task-types.ts';
import type { ArchiveProgress } from './archive-progress.ts';

type ArchiverResponse = 'archived' | 'working';

export interface ArchivePort {
  /** Returns true if binary log archiving is enabled for the Mysql. */
  hasArchive(): boolean;
  /** Returns a text that changes with gtid_executed, and is empty if there are no transactions. */
  executed(): Promise<string>;
  /** Calls the archiver. Rejects unless it responds with success within `timeout` milliseconds. */
  callArchiver(timeout: number, signal: AbortSignal): Promise<ArchiverResponse>;
}

/** The schedule of calls to the archiver, in milliseconds. */
export interface ArchiveTiming {
  /** The minimum interval between scheduled calls. */
  readonly every: number;
  /** How long archiving may go without success before it is reported as late. */
  readonly late: number;
}

export const ARCHIVE_TIMING: ArchiveTiming = { every: 45_000, late: ARCHIVE_LATE_MS };

/** The timeout of a call to the archiver. It is long because the archiver uploads before it responds. */
const TIMEOUT_MS = 60_000;
/**
 * The initial backoff after a failed extra call to the archiver. Such calls are made between the periodic
 * ones when binary logs must soon be purged.
 */
const FIRST_EARLY_BACKOFF_MS = 1_000;

export function callingArchiver(
  context: Context,
  port: ArchivePort,
  progress: ArchiveProgress,
  { every, late }: ArchiveTiming = ARCHIVE_TIMING,
): Task {
  const call = new Background<ArchiverResponse>();
  const memory = context.remembered<number>('archive-behind-since');
  /**
   * The time of the first scheduled call since the last success, by `Clock.date`. Undefined if no such call
   * is outstanding.
   */
  let behindSince = memory.get();
  const scheduled = { at: 0, backoff: every };
  const early = { at: 0, backoff: FIRST_EARLY_BACKOFF_MS };
  let offered = '';
  let archived = '';
  let offeredBefore = 0;
  let hasArchive = false;
  let wasEarly = false;
  let connection = 0;

  function take(result: Result<ArchiverResponse>, now: number): void {
    if (!result.ok) {
      // A failed extra call, made because logs must soon be purged, does not postpone the periodic call. Only
      // periodic calls start the timer that reports archiving as late.
      for (const next of wasEarly ? [early] : [early, scheduled]) {
        next.at = now + next.backoff;
        next.backoff = doubledBackoff(next.backoff);
      }
      return;
    }
    scheduled.backoff = every;
    if (result.value === 'working') return;
    archived = offered;
    behindSince = undefined;
    early.backoff = FIRST_EARLY_BACKOFF_MS;
    progress.archivedBefore = offeredBefore;
  }

  function start(isEarly: boolean): void {
    wasEarly = isEarly;
    offeredBefore = progress.newest;
    call.start((signal) => port.callArchiver(TIMEOUT_MS, signal));
  }

  async function callOnSchedule(tick: Tick): Promise<void> {
    // Delay a new primary's first call, so that archiving takes no CPU from the failover.
    if (!isPrimary(tick)) scheduled.at = tick.now + context.repeat;
    if (!isPrimary(tick) || !hasArchive) behindSince = undefined;
    if (!isPrimary(tick) || !hasArchive || tick.now < scheduled.at) return;
    scheduled.at = tick.now + every;
    const executed = await port.executed();
    if (executed === archived) return;
    offered = executed;
    behindSince ??= context.clock.date();
    start(false);
  }

  const isWanted = (): boolean => progress.wantedBefore > progress.archivedBefore;

  return async (tick) => {
    const result = call.take();
    if (tick.isFull || result || isWanted()) hasArchive = port.hasArchive();
    // Forget the progress if the member no longer replicates from the group, because a clone may then replace
    // its logs. Also forget it if archiving is off, because the archiver then reports success without
    // archiving.
    const isReplicating = tick.state === 'ONLINE' || tick.state === 'RECOVERING' || tick.isCatchingUp;
    const hasStayed = isReplicating && tick.connection === connection;
    if (!hasArchive || !hasStayed) offeredBefore = progress.archivedBefore = progress.wantedBefore = 0;
    connection = tick.connection;
    if (result) take(result, tick.now);

    const isLate = behindSince !== undefined && context.clock.date() - behindSince >= late;
    context.publish('archive', isLate ? 'late' : undefined, true);
    if (!call.isRunning && tick.isFull) await callOnSchedule(tick);
    if (!call.isRunning && isWanted() && tick.now >= early.at) start(true);
    memory.set(behindSince);
  };
}
