/** From where the archive can go on. A point is of use only while some member still has all logs since. */

import { timestamp } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import { timelineOf } from '../../mysql/group/timeline.ts';
import { contains, type GtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import type { Catalogue } from '../repository/catalogue.ts';
import { archivedBy, type Segment } from '../repository/index-file.ts';
import type { LogCatalogue } from '../repository/log-catalogue.ts';
import { begunAt } from '../repository/log-names.ts';
import { hasForked } from './fork.ts';
import type { ReadLog } from './log.ts';
import type { Sources } from './sources.ts';

export interface Point {
  readonly history: string;
  /** When the chain of segments began that goes on here. */
  readonly since: string;
  /** All that is archived, or older than `since`. */
  readonly have: GtidSet;
  /** The last commit that is archived. */
  readonly last: string;
  /** The last archived transaction of this chain that is unsafe to replay. */
  readonly unsafe?: Segment['unsafe'];
  /** Name of the newest segment in the folder. */
  readonly newest: string | undefined;
  /** A chain begins here: nothing of it is in the bucket yet. */
  readonly isNew: boolean;
}

export interface Known {
  readonly log: LogCatalogue;
  readonly backups: Catalogue;
  readonly sources: Sources;
  /** Asks the members once more. Undefined while no group works. */
  readonly ask: () => Promise<Sources | undefined>;
  readonly read: ReadLog;
  readonly clock: () => Date;
  /** When the newest segment was written, as far as anybody knows. */
  readonly around: Date;
}

/**
 * Best first: behind the newest segment, behind the newest backup, now. Throws StoreError, what keeps the members from telling their logs, and Permanent
 * when the index of the newest segment is damaged.
 */
export async function* pointsIn(
  { log, backups, sources, ask, read, clock, around }: Known,
  signal: AbortSignal,
): AsyncGenerator<Point> {
  const { executed, common } = sources;
  const now = clock();
  const timeline = timelineOf(executed);
  const segment = await log.newest(timeline, around, signal);
  const isLost = segment !== undefined && (await hasForked(segment, sources, ask, read, signal));
  const fresh = { history: timeline, newest: segment?.name, isNew: true };
  if (segment && !isLost)
    yield {
      ...fresh,
      since: segment.since,
      have: archivedBy(segment),
      last: segment.last,
      unsafe: segment.unsafe,
      isNew: false,
    };
  const backup = await newestBackup(backups, timeline, signal);
  if (backup && !isLost && contains(executed, backup.have))
    yield { ...fresh, since: timestamp(backup.time), have: backup.have, last: timestamp(backup.time) };
  // later than all that is there, also when the clock has gone back: no earlier backup may seem to lead on from here
  const latest = Math.max(
    now.getTime(),
    backup?.time.getTime() ?? 0,
    ...(segment ? [begunAt(segment.name), Date.parse(segment.since)] : []),
  );
  const since = timestamp(new Date(latest + BACKUP_AHEAD));
  yield { ...fresh, since, have: common, last: since };
}

/** Milliseconds. The time of a backup is a whole second, and up to one second later than the last transaction in it. */
const BACKUP_AHEAD = 1_999;

/** The archiver holds no more backups of a bucket in memory. */
const NEWEST_RUNS = 2_000;

/** Undefined when there is none of this timeline. */
async function newestBackup(backups: Catalogue, timeline: string, signal: AbortSignal) {
  const run = (await backups.runs(signal, NEWEST_RUNS)).findLast(({ complete }) => complete);
  if (!run) return undefined;
  try {
    const { gtidExecuted, time } = await backups.manifestOf(run, signal);
    const have = parseGtidSet(gtidExecuted);
    return timelineOf(have) === timeline ? { have, time: new Date(time) } : undefined;
  } catch (error) {
    // a damaged backup is of no use to anybody
    if (error instanceof Permanent || error instanceof SyntaxError) return undefined;
    throw error;
  }
}
