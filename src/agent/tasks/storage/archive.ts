/**
 * The primary calls the archiver when it has executed something since the last success: while nobody writes, nobody is woken. Any member also calls
 * when it will soon have to purge. Success means that all is archived that the group had executed, so a secondary learns it too.
 */
import { ARCHIVE_LATE } from '../../../mysql/protocol/archive.ts';
import { Background, type Result } from '../background.ts';
import { type Context, doubled, isPrimary, type Task, type Tick } from '../task.ts';
import type { ArchiveProgress } from './progress.ts';

type Answer = 'archived' | 'working';

export interface ArchivePort {
  /** Whether the Mysql has an archive. */
  hasArchive(): boolean;
  /** The GTIDs, in any form that changes with them; empty when there are none. */
  executed(): Promise<string>;
  /** Rejects unless the archiver answers with success within the timeout. */
  callArchiver(timeout: number, signal: AbortSignal): Promise<Answer>;
}

/** Milliseconds. */
export interface ArchiveTiming {
  /** From one scheduled call to the next, at least. */
  readonly every: number;
  /** Without success, until the operator is told. */
  readonly late: number;
}

export const ARCHIVE_TIMING: ArchiveTiming = { every: 45_000, late: ARCHIVE_LATE };

/** Milliseconds. The archiver does its work before it answers. */
const [TIMEOUT, FIRST_EARLY_BACKOFF] = [60_000, 1_000];

export function callingArchiver(
  context: Context,
  port: ArchivePort,
  progress: ArchiveProgress,
  { every, late }: ArchiveTiming = ARCHIVE_TIMING,
): Task {
  const call = new Background<Answer>();
  const memory = context.remembered<number>('archive-behind-since');
  /** The date of the first call that has not led to success yet. */
  let behindSince = memory.get();
  const scheduled = { at: 0, backoff: every };
  const early = { at: 0, backoff: FIRST_EARLY_BACKOFF };
  let [offered, archived, offeredBefore] = ['', '', 0];
  let [hasArchive, wasEarly, connection] = [false, false, 0];

  function take(result: Result<Answer>, now: number): void {
    if (!result.ok) {
      // an early call must not put off the scheduled one, which notices that the archive is late
      for (const next of wasEarly ? [early] : [early, scheduled]) {
        next.at = now + next.backoff;
        next.backoff = doubled(next.backoff);
      }
      return;
    }
    scheduled.backoff = every;
    if (result.value === 'working') return;
    [archived, behindSince, early.backoff] = [offered, undefined, FIRST_EARLY_BACKOFF];
    progress.archivedBefore = offeredBefore;
  }

  function start(isEarly: boolean): void {
    [wasEarly, offeredBefore] = [isEarly, progress.newest];
    call.start((signal) => port.callArchiver(TIMEOUT, signal));
  }

  async function callOnSchedule(tick: Tick): Promise<void> {
    // a new primary waits a moment, so that the archive takes no CPU from the failover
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
    // outside the group its logs may be replaced, and an archiver that is turned off answers with success
    const hasStayed =
      (tick.state === 'ONLINE' || tick.state === 'RECOVERING') && tick.connection === connection;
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
