/**
 * Checks that the bucket still has what the Mysql's status promises: the last backup, the binary log after
 * it, and the backup with which the recovery window starts. It also tracks how much a restore would fetch.
 */
import type { MysqlStatus } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import type { Catalogue } from '../repository/backup-catalogue.ts';
import { segmentStartTimeMs } from '../repository/binlog-object-names.ts';
import { MAX_BACKUP_DURATION_MS, type Manifest } from '../repository/manifest.ts';
import type { ArchiverStatus, BucketCheck, RestoreSize } from '../status/archiver-status.ts';
import { type ArchiveEnd, checkSegments } from './check-segments.ts';
import type { ArchiveContext } from './resume-points.ts';

/** The fields of the archiver status that the check maintains. */
export type Findings = Pick<ArchiverStatus, 'recovery' | 'missingBackup' | 'checked'>;

export interface CheckRequest extends Pick<ArchiveContext, 'backups' | 'log' | 'clock'> {
  readonly status: MysqlStatus | undefined;
  readonly end: ArchiveEnd;
  /** The previous findings, with the size of this run's uploads added. */
  readonly before: Findings;
  readonly hasUploaded: boolean;
}

export interface Checked {
  readonly findings: Findings;
  /** True if the archive is so long that the check needs another run. */
  readonly isUnfinished?: boolean;
}

/** The number of segments that a store lists in one response. Each segment has two objects. */
const SEGMENTS_PER_PAGE = 500;
/** The interval at which more segments than that are checked while clients write, in milliseconds. */
const LONG_LISTING_EVERY_MS = 900_000;

/**
 * Returns the previous findings, with `bytes` of new binary log added to the size of a restore. An unfinished
 * check counts them itself.
 */
export const findingsWith = ({ recovery, missingBackup, checked }: Findings, bytes: number): Findings => ({
  ...(recovery && {
    recovery: { ...recovery, logBytes: recovery.logBytes + (recovery.isPartial ? 0 : bytes) },
  }),
  ...(missingBackup && { missingBackup }),
  ...(checked && { checked }),
});

/** Checks the bucket against the last successful backup in the Mysql's status. Throws StoreError. */
export async function checkBucket(request: CheckRequest, signal: AbortSignal): Promise<Checked> {
  const { status, end, before, backups, log } = request;
  const good = status?.backup?.lastSuccessfulBackup;
  if (!good) return { findings: {} };
  const backup = good.name;
  const known = before.checked?.backup === backup ? before.checked : undefined;
  const manifest = await intactManifest(backups, backup, signal);
  if (manifest && mayWait(known, request)) return { findings: before };

  const from = millisOf(status?.backup?.firstRecoverabilityPoint ?? good.time);
  const stillThere = known?.oldest?.name === backup ? manifest : await recheck(known, backups, signal);
  const first = stillThere ?? (await oldestBackup(from, backups, signal));
  const checked = { backup, ...(first && { oldest: { name: first.name, time: timeOf(first) } }) };
  const shutdown = status?.shutdown && { shutdown: status.shutdown.since };
  if (!manifest) return { findings: { missingBackup: backup, checked: { ...checked, ...shutdown } } };

  // A gap stands until the next backup, so nothing is listed or downloaded while that backup runs.
  const { is, segments, logBytes } = known?.hasGap
    ? ({ is: 'gap', segments: undefined, logBytes: 0 } as const)
    : await checkSegments(manifest, end, known?.segments, log, signal);
  return {
    findings: {
      recovery: restoreSize(manifest, before.recovery, logBytes, is === 'unfinished'),
      checked: {
        ...checked,
        ...(segments && { segments }),
        ...(is === 'gap' && { hasGap: true }),
        ...(is !== 'unfinished' && shutdown),
      },
    },
    isUnfinished: is === 'unfinished',
  };
}

/** Returns the size of a restore, given the `logBytes` of the segments whose indexes this check has read. */
function restoreSize(
  { name: backup, server, dataBytes }: Manifest,
  before: RestoreSize | undefined,
  logBytes: number,
  isPartial: boolean,
): RestoreSize {
  const known = before?.backup === backup ? before : undefined;
  if (known && !known.isPartial) return known;
  const sizes = { dataBytes, logBytes: (known?.logBytes ?? 0) + logBytes };
  return { backup, server: server.slice(0, 100), ...sizes, ...(isPartial && { isPartial }) };
}

/**
 * True if the check is left to a later run, because it takes several list requests and has run recently. A
 * run that uploads nothing always checks, and so does one before the members stop.
 */
function mayWait(known: BucketCheck | undefined, { status, hasUploaded, clock }: CheckRequest): boolean {
  if (!known?.segments || !hasUploaded || status?.shutdown) return false;
  const { count, last } = known.segments;
  return count > SEGMENTS_PER_PAGE && clock().getTime() - segmentStartTimeMs(last) < LONG_LISTING_EVERY_MS;
}

const timeOf = ({ time }: Manifest): string => timestamp(new Date(time));

const recheck = async (known: BucketCheck | undefined, backups: Catalogue, signal: AbortSignal) =>
  known?.oldest && intactManifest(backups, known.oldest.name, signal);

/**
 * Returns the oldest intact backup of the time `from` or later. Older ones do not count, because the backup
 * Job has left them out of the recovery window: they may hold the data of an earlier Mysql.
 */
async function oldestBackup(
  from: number,
  backups: Catalogue,
  signal: AbortSignal,
): Promise<Manifest | undefined> {
  for await (const name of backups.namesFrom(new Date(from - MAX_BACKUP_DURATION_MS), signal)) {
    const manifest = await intactManifest(backups, name, signal);
    if (manifest && Date.parse(manifest.time) >= from) return manifest;
  }
  return undefined;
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
