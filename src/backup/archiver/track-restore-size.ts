/** Tracks how much a restore to the latest point would fetch: the last backup and the binary log after it. */
import { Permanent } from '../../errors.ts';
import type { Catalogue } from '../repository/backup-catalogue.ts';
import type { Manifest } from '../repository/manifest.ts';
import type { ArchiverStatus } from '../status/archiver-status.ts';
import { StoreError } from '../store/store.ts';
import type { ArchiveContext } from './resume-points.ts';
import type { Shipped } from './ship-segments.ts';

export type RestoreSizeStatus = Pick<ArchiverStatus, 'recovery' | 'missingBackup'>;

/**
 * The maximum number of segment indexes that are read to initialize the log size: about a day of steady
 * writes.
 *
 * Legacy (data of 78f6dde): That release did not track the size of the log after a backup, so the first count
 * may meet a long archive and stops at 2,000 segments.
 */
const MAX_COUNTED_SEGMENTS = 2_000;

/**
 * Returns the updated size of a restore from `backup`, the last successful backup in the Mysql's status, or
 * reports that backup as missing. If the bucket cannot be read, the previous finding is kept, because this
 * check must not stop archiving.
 */
export async function restoreSizeAfter(
  { point, bytes }: Shipped,
  { recovery, missingBackup }: RestoreSizeStatus,
  backup: string | undefined,
  { backups, log }: Pick<ArchiveContext, 'backups' | 'log'>,
  signal: AbortSignal,
): Promise<RestoreSizeStatus> {
  if (backup === undefined) return {};
  const counted = recovery?.backup === backup && {
    recovery: { ...recovery, logBytes: recovery.logBytes + bytes },
  };
  try {
    const manifest = await intactManifest(backups, backup, signal);
    if (!manifest) return { missingBackup: backup };
    if (counted) return counted;
    const { server, dataBytes, time } = manifest;
    let logBytes = 0;
    let segments = 0;
    for await (const { rawBytes, last } of log.segments(point.timeline, new Date(time), signal)) {
      if (Date.parse(last) >= Date.parse(time)) logBytes += rawBytes;
      if (++segments === MAX_COUNTED_SEGMENTS) break;
    }
    return { recovery: { backup, server: server.slice(0, 100), dataBytes, logBytes } };
  } catch (error) {
    if (!(error instanceof StoreError || error instanceof Permanent)) throw error;
    return counted || (missingBackup === backup ? { missingBackup } : {});
  }
}

/** Returns a backup's manifest, or undefined if the backup is missing or damaged. Throws StoreError. */
async function intactManifest(
  backups: Catalogue,
  name: string,
  signal: AbortSignal,
): Promise<Manifest | undefined> {
  const run = await backups.backup(name, signal);
  try {
    return run && (await backups.manifestOf(run, signal));
  } catch (error) {
    if (error instanceof Permanent) return undefined;
    throw error;
  }
}
