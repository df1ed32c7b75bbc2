/** Finds where the binlog archive ends, and which GTIDs a restore could mistake for other transactions. */
import { Permanent } from '../../errors.ts';
import { timelineOf } from '../../mysql/group/timeline-marker-gtids.ts';
import { EMPTY, type GtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import { Catalogue } from '../repository/backup-catalogue.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';
import { Archive } from './archive.ts';
import { CLOCK_SKEW_MICROS } from './log-part.ts';

export interface Bucket {
  readonly archive: Archive;
  /** The timelines, newest first. */
  readonly timelines: readonly string[];
  readonly newest: Segment;
  readonly hasOlderChains: boolean;
  /**
   * The GTIDs for which a restore would follow an older chain. It starts from the newest backup that lacks
   * the GTID (src/backup/restore/plan.ts), so these are the GTIDs in the newest chain's first backup.
   */
  readonly ambiguous: GtidSet | 'all';
}

/** Resolves with undefined if the bucket has no readable index. Throws StoreError. */
export async function surveyBucket(
  job: Omit<BackupJobContext, 'say'>,
  note: (text: string) => void,
): Promise<Bucket | undefined> {
  const archive = new Archive(job);
  const timelines = await archive.timelines();
  for (const timeline of timelines) {
    for await (const newest of archive.backwards(timeline)) {
      if ('damage' in newest) {
        note(newest.damage);
        continue;
      }
      const hasOlderChains = timelines.length > 1 || (await archive.oldest(timeline))?.since !== newest.since;
      const ambiguous = hasOlderChains ? await firstBackupOfChain(job, newest) : EMPTY;
      return { archive, timelines, newest, hasOlderChains, ambiguous: ambiguous ?? 'all' };
    }
  }
  note(`there is no archived binary log in ${job.settings.place}`);
  return undefined;
}

/** Returns the GTID set of the oldest backup that this segment's chain continues. */
async function firstBackupOfChain(
  { store, settings, signal }: Omit<BackupJobContext, 'say'>,
  { history, since }: Segment,
): Promise<GtidSet | undefined> {
  const catalogue = new Catalogue(store, settings.cluster);
  const start = Date.parse(since);
  for (const run of await catalogue.runs(signal)) {
    if (!run.complete || run.touched.getTime() < start - CLOCK_SKEW_MICROS / 1_000) continue;
    try {
      const { time, gtidExecuted } = await catalogue.manifestOf(run, signal);
      const gtids = parseGtidSet(gtidExecuted);
      if (Date.parse(time) >= start && timelineOf(gtids) === history) return gtids;
    } catch (error) {
      // A restore passes over a damaged backup too.
      if (!(error instanceof Permanent)) throw error;
    }
  }
  return undefined;
}
