/**
 * Assesses the progress of binlog archiving. The archiver records its progress on the backup CronJob, which
 * every reconcile reads anyway. The archive trails writes by about a minute, so missing transactions alone do
 * not indicate a problem.
 */

import { conditionOf, isArchived, type MysqlStatus } from '../../../api/mysql.ts';
import type { ProtectionReason } from '../../../api/reasons.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import { type ArchiverStatus, archiverStatusOn } from '../../../backup/status/archiver-status.ts';
import { checkOf } from '../../../backup/status/bucket-findings.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import { ARCHIVE_LATE_MS } from '../../../mysql/agent-protocol/archive-delay-threshold.ts';
import { timelineOf, timeOf } from '../../../mysql/group/timeline-marker-gtids.ts';
import { contains, parseGtidSet } from '../../../mysql/gtid.ts';
import { sentence } from '../../facts/format-sentence.ts';
import type { WrittenGtids } from '../../facts/known-written-gtids.ts';
import type { Observed } from '../../observe/observed.ts';
import { archiveBeganBy, reachesArchive } from './desired-automatic-backup-triggers.ts';

type BackupStatus = NonNullable<MysqlStatus['backup']>;

export interface Archive {
  /** The progress that the archiver has recorded. Undefined until it has first run for this Mysql. */
  readonly archiverStatus: ArchiverStatus | undefined;
  /**
   * When a reconcile first found transactions missing from the archive. Undefined if none are missing, or if
   * the archive was complete so recently that the delay is normal.
   */
  readonly behindSince: Date | undefined;
  /** True if transactions have been missing from the archive for longer than the normal delay. */
  readonly isLate: boolean;
  /** True if the primary's agent is failing, so that only the periodic resync triggers the archiver. */
  readonly isUnattended: boolean;
  /** The archiver's last error, if it is permanent or has persisted. */
  readonly failure: ArchiverStatus['failed'];
  /**
   * When the members began a new timeline (after a restore or a loss of data) that the archiver has not seen
   * yet. Restoring any later write needs a new backup. Undefined if there is no such timeline.
   */
  readonly newTimelineSince: Date | undefined;
}

/**
 * How long after the archive was last complete the reconciler starts to track missing transactions. They then
 * mean either that archiving has stalled, or that writes have resumed after a long pause.
 */
const TRACK_MISSING_AFTER_MS = 600_000;
/** How long transactions may be missing from the archive before the status reports a problem. */
export const MAX_ARCHIVE_DELAY_MS = 240_000;

/** Returns the state of the binlog archive, or undefined if archiving is disabled. */
export function archiveOf(
  observed: Observed,
  written: WrittenGtids,
  isUnattended = false,
): Archive | undefined {
  const { mysql, children, reports, at } = observed;
  if (!isArchived(mysql)) return undefined;
  const age = (time: number): number => at.getTime() - time;
  const archiverStatus = archiverStatusOn(children.backupJob);
  const { failed } = archiverStatus ?? {};
  // A rejection by the store is permanent and is reported at once. Other failures may be transient, and are
  // reported only if they persist.
  const failure =
    failed?.reason === 'StoreRefused' || age(millisOf(failed?.at)) > MAX_ARCHIVE_DELAY_MS
      ? failed
      : undefined;

  const completeAt = millisOf(archiverStatus?.at) || archiveBeganBy(mysql, children.backupJob);
  // The age of missing transactions is unknown, so it is counted from the reconcile that first found them
  // missing. That time is obsolete if the archive has been complete since.
  const missedAt = millisOf(mysql.status?.backup?.behindSince);
  const isKnown = missedAt > completeAt;
  const lacks =
    mysql.status?.bootstrap !== undefined &&
    (!contains(parseGtidSet(archiverStatus?.gtids ?? ''), written.transactions) ||
      (isKnown && !written.isComplete));
  const isOverdue =
    (isKnown &&
      (age(missedAt) > MAX_ARCHIVE_DELAY_MS ||
        UNARCHIVED.has(conditionOf(mysql.status, 'Protected')?.reason))) ||
    (age(completeAt) > ARCHIVE_LATE_MS &&
      reports.some((one) => one.answered && readValue(one.agent, 'archive') === 'late'));
  const isMissed =
    lacks &&
    (isKnown ||
      isOverdue ||
      isUnattended ||
      mysql.spec.size === 0 ||
      age(completeAt) > TRACK_MISSING_AFTER_MS);
  const timeline = timelineOf(written.transactions);
  return {
    archiverStatus,
    behindSince: isMissed ? new Date(isKnown ? missedAt : at) : undefined,
    isLate: lacks && isOverdue,
    isUnattended,
    failure,
    newTimelineSince:
      archiverStatus?.history && timeline > archiverStatus.history ? new Date(timeOf(timeline)) : undefined,
  };
}

/**
 * The reasons of the Protected condition that report overdue writes. Those writes stay overdue when the
 * members restart.
 */
const UNARCHIVED: ReadonlySet<string | undefined> = new Set<ProtectionReason>([
  'ArchiveLate',
  'WritesMissing',
]);

/**
 * The minimum age of lastRecoverabilityPoint before it is updated. Under writes, the archive advances every
 * minute. Each status update would trigger a reconcile, which could find the next advance.
 */
const STATUS_UPDATE_INTERVAL_MS = 600_000;

/** Returns the fields of status.backup that describe the binlog archive. */
export function archiveStatus(
  { archiverStatus, behindSince }: Archive,
  reported: BackupStatus,
  at: Date,
): BackupStatus {
  const { lastRecoverabilityPoint: last } = reported;
  const mayUpdate = at.getTime() - millisOf(last) >= STATUS_UPDATE_INTERVAL_MS;
  const point = archiverStatus?.last && mayUpdate ? timestamp(new Date(archiverStatus.last)) : last;
  return {
    ...(archiverStatus?.since ? { continuousSince: timestamp(new Date(archiverStatus.since)) } : {}),
    ...(point ? { lastRecoverabilityPoint: point } : {}),
    ...(behindSince ? { behindSince: timestamp(behindSince) } : {}),
  };
}

/**
 * Returns the status with the start of the recovery window that the archiver has found. The backup Job has
 * reported that start too, but the oldest backup may have been deleted since.
 */
export function withOldestBackup(status: BackupStatus, archive: Archive | undefined): BackupStatus {
  const check = checkOf(status.lastSuccessfulBackup, archive?.archiverStatus);
  if (!check) return status;
  const { firstRecoverabilityPoint: _, ...rest } = status;
  return check.oldest ? { ...status, firstRecoverabilityPoint: check.oldest.time } : rest;
}

/**
 * Returns why a restore could not reach the latest writes, or undefined if it could. The second argument is
 * the status that this reconcile is about to write.
 */
export function archiveProblem(
  { archiverStatus, failure, isLate, newTimelineSince }: Archive,
  { lastSuccessfulBackup: good, lastRecoverabilityPoint: last }: BackupStatus,
): { readonly reason: ProtectionReason; readonly message: string } | undefined {
  const reached = last ? ` Writes after ${last} may be missing from the bucket.` : '';
  if (failure) {
    return {
      reason: failure.reason,
      message: `The binary log is not archived: ${sentence(failure.message)}${reached}`,
    };
  }
  if (isLate) {
    const message = last
      ? `Binlog archiving is behind.${reached}`
      : 'The binary log is not archived, and the archiver has never reported.';
    return { reason: 'ArchiveLate', message };
  }
  if (newTimelineSince && good) {
    return {
      reason: 'Gap',
      message: `A new timeline began at ${timestamp(newTimelineSince)}. Recovery beyond it needs the next backup, which starts once the archiver has run.`,
    };
  }
  if (!archiverStatus?.since || !good || reachesArchive(good, archiverStatus)) return undefined;
  return {
    reason: 'Gap',
    message: `The binlog archive has a gap at ${timestamp(new Date(archiverStatus.since))}. Point-in-time recovery beyond it needs the next backup, which starts now.`,
  };
}
