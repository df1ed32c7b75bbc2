/**
 * Finds the points from which archiving can resume. A point is usable only while some member still has all
 * binary logs after it.
 */

import { timestamp } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import { timelineOf } from '../../mysql/group/timeline-marker-gtids.ts';
import { contains, type GtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import type { Catalogue } from '../repository/backup-catalogue.ts';
import type { BinlogCatalogue } from '../repository/binlog-catalogue.ts';
import { segmentStartTimeMs } from '../repository/binlog-object-names.ts';
import { gtidsAfterSegment, type Segment } from '../repository/index-of-one-segment.ts';
import type { ReadLog } from './binlog-reader-interface.ts';
import type { BinlogSources } from './choose-source-members.ts';
import { wasRolledBack } from './detect-volume-rollback.ts';

export interface ResumePoint {
  readonly timeline: string;
  /**
   * The time since which the archive has no gap. It identifies the chain (the unbroken sequence of binlog
   * segments) that this point continues.
   */
  readonly since: string;
  /** The transactions that need no upload, because they are archived or older than `since`. */
  readonly have: GtidSet;
  /** The time of the last archived commit. */
  readonly last: string;
  /**
   * The last transaction archived after `since` whose replay may not reproduce the original rows, such as
   * IMPORT TABLESPACE.
   */
  readonly unsafe?: Segment['unsafe'];
  /** The name of the newest segment in the timeline's folder. */
  readonly newest: string | undefined;
  /**
   * True if a segment must be written even if it is empty. Either this point starts a new unbroken sequence
   * of segments (a chain), or the newest index is damaged, which a restore accepts only before an intact one.
   */
  readonly isNew: boolean;
}

export interface ArchiveContext {
  readonly log: BinlogCatalogue;
  readonly backups: Catalogue;
  readonly sources: BinlogSources;
  /** Queries the members again. Resolves with undefined if no group has quorum. */
  readonly rereadSources: () => Promise<BinlogSources | undefined>;
  readonly read: ReadLog;
  readonly clock: () => Date;
  /** An estimate of when the newest segment was written, which shortens the listing of the bucket. */
  readonly around: Date;
}

/**
 * Yields the resume points, best first: after the newest segment, after the newest backup, and the present.
 * A segment whose index is damaged is passed over, so its transactions are archived again. Throws StoreError,
 * or any error from reading the members' logs.
 */
export async function* resumePoints(
  { log, backups, sources, rereadSources, read, clock, around }: ArchiveContext,
  signal: AbortSignal,
): AsyncGenerator<ResumePoint> {
  const { executed, common } = sources;
  const now = clock();
  const timeline = timelineOf(executed);
  const { newest, segment } = await log.newestIntact(timeline, around, signal);
  const isRolledBack =
    segment !== undefined && (await wasRolledBack(segment, sources, rereadSources, read, signal));
  const fresh = { timeline, newest, isNew: true };
  if (segment && !isRolledBack)
    yield {
      ...fresh,
      since: segment.since,
      have: gtidsAfterSegment(segment),
      last: segment.last,
      unsafe: segment.unsafe,
      isNew: segment.name !== newest,
    };
  const backup = await newestBackup(backups, timeline, signal);
  if (backup && !isRolledBack && contains(executed, backup.have))
    yield { ...fresh, since: timestamp(backup.time), have: backup.have, last: timestamp(backup.time) };
  // Date the new sequence of segments after every existing backup and segment, even if the clock was set
  // back. Otherwise a restore could replay these segments on an earlier backup, which they do not continue.
  const latest = Math.max(
    now.getTime(),
    backup?.time.getTime() ?? 0,
    (newest && segmentStartTimeMs(newest)) || 0,
    segment ? Date.parse(segment.since) : 0,
  );
  const since = timestamp(new Date(latest + CHAIN_START_MARGIN_MS));
  yield { ...fresh, since, have: common, last: since };
}

/**
 * The margin in milliseconds that is added to the start time when the binlog archive begins anew, so that
 * every existing backup is dated before it. A backup's time is a whole second, up to one second after its
 * last transaction.
 */
const CHAIN_START_MARGIN_MS = 1_999;

/** The maximum number of backups that the archiver keeps in memory while it lists a bucket. */
const MAX_LISTED_BACKUPS = 2_000;

/**
 * Returns the GTID set and time of the newest backup. Returns undefined if there is none, or if it is damaged
 * or belongs to another timeline.
 */
async function newestBackup(backups: Catalogue, timeline: string, signal: AbortSignal) {
  const run = (await backups.runs(signal, MAX_LISTED_BACKUPS)).findLast(({ complete }) => complete);
  if (!run) return undefined;
  try {
    const { gtidExecuted, time } = await backups.manifestOf(run, signal);
    const have = parseGtidSet(gtidExecuted);
    return timelineOf(have) === timeline ? { have, time: new Date(time) } : undefined;
  } catch (error) {
    // A damaged backup cannot be restored, so treat it as absent.
    if (error instanceof Permanent || error instanceof SyntaxError) return undefined;
    throw error;
  }
}
