/**
 * Protects against reapplying the YAML of a finished migration (spec.follow with `promote`), which would copy
 * the old source again and lose all writes since the cutover. It detects this case by finding the earlier
 * promotion in the backup bucket. The check runs before the copy, because the outdated copy would take
 * backups even without being promoted, and a restore picks the newest backup.
 */
import type { BackupJobContext } from '../backup/job/context-and-shared-paths.ts';
import { Catalogue } from '../backup/repository/backup-catalogue.ts';
import { BinlogCatalogue } from '../backup/repository/binlog-catalogue.ts';
import { gtidsAfterSegment } from '../backup/repository/index-of-one-segment.ts';
import { mapConcurrently } from '../backup/repository/map-concurrently.ts';
import { StoreError } from '../backup/store/store.ts';
import { Permanent } from '../errors.ts';
import { promotionsIn } from '../mysql/group/follower-group-uuids.ts';
import { contains, type GtidSet, parseGtidSet } from '../mysql/gtid.ts';

export type Bucket = Pick<BackupJobContext, 'settings' | 'store' | 'signal'>;

interface StoredData {
  readonly description: string;
  readonly executed: GtidSet;
}

const MANIFESTS_AT_ONCE = 16;
/** The S3 and Azure error codes for a bucket that does not exist. Such a bucket is treated as empty. */
const NO_BUCKET: readonly string[] = ['NoSuchBucket', 'ContainerNotFound'];

/** Yields the GTID set of every backup, newest first, and then that of each timeline's archive. */
async function* storedIn({ settings, store, signal }: Bucket): AsyncGenerator<StoredData> {
  const catalogue = new Catalogue(store, settings.cluster);
  const backups = (await catalogue.runs(signal)).filter(({ complete }) => complete);
  yield* mapConcurrently(backups.toReversed(), MANIFESTS_AT_ONCE, async (run) => ({
    description: `backup ${run.name}`,
    executed: parseGtidSet((await catalogue.manifestOf(run, signal)).gtidExecuted),
  }));
  const log = new BinlogCatalogue(store, settings.cluster);
  for (const timeline of (await log.timelines(signal)).toReversed()) {
    const segment = await log.newest(timeline, backups.at(-1)?.started ?? new Date(0), signal);
    if (segment)
      yield { description: `binary logs up to ${segment.last}`, executed: gtidsAfterSegment(segment) };
  }
}

/**
 * Resolves with an error message if the backup bucket cannot be read, or holds newer data than the
 * replication source: data with a GTID that marks a follower's promotion and is missing from `ofSource`.
 * Other missing GTIDs do not count, because in a failback the bucket may have transactions whose loss the
 * user has accepted.
 */
export async function checkBucketForNewerData(
  bucket: Bucket,
  ofSource: GtidSet,
): Promise<string | undefined> {
  const { place } = bucket.settings;
  try {
    for await (const { description, executed } of storedIn(bucket)) {
      if (contains(ofSource, promotionsIn(executed))) continue;
      return (
        `spec.follow.promote is refused: ${place} holds ${description} of an earlier Mysql that was promoted, and the source lacks what was written there since. ` +
        'To get those data back, replace spec.follow with restore: {}. ' +
        'To promote a new copy of the source without them, as after a rehearsal, set another spec.backup.store.prefix. ' +
        'Do not just remove promote: a later restore would then pick the backups of the outdated copy'
      );
    }
    return undefined;
  } catch (error) {
    if (error instanceof StoreError && NO_BUCKET.includes(error.code ?? '')) return undefined;
    if (!(error instanceof StoreError || error instanceof Permanent)) throw error;
    return (
      `spec.follow.promote is refused while ${place} cannot be read, because it may hold later data than the source: ${error.message}. ` +
      'If it holds nothing that you need, you can also set another spec.backup.store'
    );
  }
}
