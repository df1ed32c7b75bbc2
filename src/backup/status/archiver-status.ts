/**
 * The archiver's status for one Mysql, stored in the annotation `mysql.example.com/archived` of the CronJob
 * `<name>-backup`. Every reconcile reads that CronJob anyway, and a change to it triggers no event.
 */
import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import type { Live } from '../../api/kubernetes-object.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { millisOf } from '../../api/timestamp.ts';
import type { UnsafeTransaction } from '../../mysql/binlog/unsafe-to-replay.ts';
import { isGtidSet } from '../../mysql/gtid.ts';

/** The uncompressed size of the backup and log that a restore to the latest point would fetch. */
export interface RestoreSize {
  readonly backup: string;
  /** The MySQL version of the server that wrote the backup. */
  readonly server: string;
  readonly dataBytes: number;
  readonly logBytes: number;
  /** Set while the check of a long archive is unfinished, and has yet to count the rest of `logBytes`. */
  readonly isPartial?: true;
}

/** A summary of the consecutive binlog segments that a check has found to continue the last backup. */
export interface CheckedSegments {
  /** The `since` of the segments' chain. */
  readonly since: string;
  /** `first` and `last` are the names of the segments at both ends. */
  readonly first: string;
  readonly last: string;
  readonly count: number;
  /** A digest of the segments' names and of the sizes of their objects. */
  readonly digest: string;
  /** The GTID set of the backup together with these segments. */
  readonly gtids: string;
}

/** The result of the last check of the bucket. It has no time, so that an equal result needs no write. */
export interface BucketCheck {
  /** The name of the last successful backup at the time of the check. */
  readonly backup: string;
  /** The oldest intact backup of the recovery window. Absent if there is none. */
  readonly oldest?: { readonly name: string; readonly time: string };
  readonly segments?: CheckedSegments;
  /** True if a binlog segment or index after the backup is missing or truncated. */
  readonly hasGap?: boolean;
  /** The value of status.shutdown.since when the check began. It shows that the check followed that time. */
  readonly shutdown?: string;
}

export interface ArchiverStatus {
  /**
   * The UUID of the timeline (history of transactions) that is being archived; see
   * src/mysql/group/timeline-marker-gtids.ts. Like `since`, `last`, `gtids` and `at`, it is empty until an
   * archiver run has succeeded.
   */
  readonly history: string;
  /**
   * The time since which the archive has no gap. A backup of this time or later can be rolled forward to any
   * later point.
   */
  readonly since: string;
  /** The time of the last archived commit, by the primary's clock. */
  readonly last: string;
  /** The GTID set of the transactions that are archived or older than `since`. */
  readonly gtids: string;
  /** The start time of the last recorded run that archived every pending transaction. */
  readonly at: string;
  /** The size of a restore from the last backup. Absent until the Mysql's status names a backup. */
  readonly recovery?: RestoreSize;
  /**
   * The name of the last successful backup, if it is missing from the bucket or damaged. `recovery` is absent
   * then.
   */
  readonly missingBackup?: string;
  /**
   * The last check of the bucket. Absent until the Mysql's status names a backup.
   *
   * Legacy (data of b9a49cb): The archiver of that release did not record a check.
   */
  readonly checked?: BucketCheck;
  /**
   * The last archived transaction whose replay may not reproduce the original rows, such as IMPORT
   * TABLESPACE. The field stays set even after a backup contains the transaction.
   */
  readonly unsafe?: UnsafeTransaction & { readonly foundAt: string };
  /** The failure of the last run. Absent if that run succeeded. */
  readonly failed?: {
    readonly reason: 'StoreRefused' | 'ArchiveFailed';
    readonly message: string;
    /** When runs began to fail for this reason. */
    readonly at: string;
  };
}

export const formatArchiverStatus = (archiverStatus: ArchiverStatus): string =>
  JSON.stringify(archiverStatus);

/**
 * Returns the archiver status from the backup CronJob. Returns undefined before the archiver's first run, or
 * if an edit has made the annotation invalid.
 */
export const archiverStatusOn = (cronJob: Live<CronJob> | undefined): ArchiverStatus | undefined =>
  parseArchiverStatus(cronJob?.metadata.annotations?.[ANNOTATION.archived]);

/** Parses the annotation's text. Returns undefined if it is absent or invalid, and never throws. */
export function parseArchiverStatus(text: string | undefined): ArchiverStatus | undefined {
  try {
    const found: unknown = JSON.parse(text ?? '');
    return isArchiverStatus(found) ? found : undefined;
  } catch {
    return undefined;
  }
}

function isArchiverStatus(found: unknown): found is ArchiverStatus {
  if (!hasTexts(found, ['history', 'since', 'last', 'gtids', 'at'])) return false;
  const { since, last, gtids, at, failed, recovery, unsafe, checked } = found;
  if (checked !== undefined && !isCheck(checked)) return false;
  if (unsafe !== undefined && !isUnsafe(unsafe)) return false;
  if (recovery !== undefined && !isRecovery(recovery)) return false;
  if (failed !== undefined && !hasTexts(failed, ['reason', 'message', 'at'])) return false;
  const times = [since, last, at, failed?.at].filter(Boolean);
  return isGtidSet(gtids) && times.every((time) => millisOf(time) > 0);
}

const isRecovery = (found: unknown): boolean =>
  hasTexts(found, ['backup', 'server']) && [found.dataBytes, found.logBytes].every(Number.isFinite);

function isCheck(found: unknown): boolean {
  if (!hasTexts(found, ['backup'])) return false;
  const { oldest, segments } = found;
  if (oldest !== undefined && !(hasTexts(oldest, ['name', 'time']) && millisOf(oldest.time) > 0))
    return false;
  return (
    segments === undefined ||
    (hasTexts(segments, ['since', 'first', 'last', 'digest', 'gtids']) &&
      /^\d{8}T\d{9}Z/.test(segments.first) &&
      Number.isFinite(segments.count) &&
      isGtidSet(segments.gtids))
  );
}

const isUnsafe = (found: unknown): boolean =>
  hasTexts(found, ['kind', 'gtid', 'committedAt', 'foundAt']) && isGtidSet(found.gtid);

const hasTexts = <Field extends string>(
  value: unknown,
  fields: readonly Field[],
): value is Readonly<Record<Field, string>> & Readonly<Record<string, unknown>> =>
  typeof value === 'object' &&
  value !== null &&
  fields.every((field) => typeof value[field as keyof object] === 'string');
