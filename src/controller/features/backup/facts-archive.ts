/**
 * How far the archive of the binary log has come. The archive function notes that on the CronJob of the backups, which each reconcile reads anyway. The
 * archive follows the clients by about a minute, so it nearly always lacks something while they write. That alone is no trouble.
 */

import { conditionOf, isArchived, type MysqlStatus } from '../../../api/mysql.ts';
import type { ProtectionReason } from '../../../api/reasons.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import { type ArchiverStatus, archiverStatusOn } from '../../../backup/status/archiver-status.ts';
import { timelineOf, timeOf } from '../../../mysql/group/timeline.ts';
import { contains, parseGtidSet } from '../../../mysql/gtid.ts';
import { ARCHIVE_LATE } from '../../../mysql/protocol/archive.ts';
import { readValue } from '../../../mysql/protocol/values.ts';
import { sentence } from '../../facts/sentence.ts';
import type { Written } from '../../facts/written.ts';
import type { Observed } from '../../observe/observed.ts';
import { archiveBeganBy, reachesArchive } from './desired-now.ts';

type BackupStatus = NonNullable<MysqlStatus['backup']>;

export interface Archive {
  /** Undefined before the archive function has seen this cluster. */
  readonly archiverStatus: ArchiverStatus | undefined;
  /** When a reconcile first missed something in it. Undefined: it lacks nothing, or only what may be younger than the last success. */
  readonly behindSince: Date | undefined;
  /** It lacks something that is no longer on its way. */
  readonly isLate: boolean;
  /** The agent of the primary fails, so only the resync calls the archiver. */
  readonly isUnattended: boolean;
  /** Why nothing is archived, when the archive function could tell. */
  readonly failure: ArchiverStatus['failed'];
  /** When the members began a timeline that is newer than that of the archiver status. From the archiver's next upload on, a restore needs a new backup. */
  readonly newTimelineSince: Date | undefined;
}

/** Milliseconds since everything was archived. If something is missing then, either the archive stands still, or somebody writes after a long rest. */
const SUSPICIOUS = 600_000;
/** Milliseconds after which a person should know that something is missing. */
export const LATE = 240_000;

/** Undefined: nothing is to be archived. */
export function archiveOf(observed: Observed, written: Written, isUnattended = false): Archive | undefined {
  const { mysql, children, reports, at } = observed;
  if (!isArchived(mysql)) return undefined;
  const age = (time: number): number => at.getTime() - time;
  const archiverStatus = archiverStatusOn(children.backupJob);
  const { failed } = archiverStatus ?? {};
  // what is refused stays refused. Other failures may pass by themselves
  const failure = failed?.reason === 'StoreRefused' || age(millisOf(failed?.at)) > LATE ? failed : undefined;

  const wholeAt = millisOf(archiverStatus?.at) || archiveBeganBy(mysql, children.backupJob);
  // The reconciler cannot tell how old the missing transactions are, so the time runs from the reconcile that misses them first. Those that an earlier
  // look has missed have arrived if everything was archived since
  const missedAt = millisOf(mysql.status?.backup?.behindSince);
  const isKnown = missedAt > wholeAt;
  const lacks =
    mysql.status?.bootstrap !== undefined &&
    (!contains(parseGtidSet(archiverStatus?.gtids ?? ''), written.transactions) ||
      (isKnown && !written.isComplete));
  const isOverdue =
    (isKnown && (age(missedAt) > LATE || UNARCHIVED.has(conditionOf(mysql.status, 'Protected')?.reason))) ||
    (age(wholeAt) > ARCHIVE_LATE &&
      reports.some((one) => one.answered && readValue(one.agent, 'archive') === 'late'));
  const isMissed =
    lacks && (isKnown || isOverdue || isUnattended || mysql.spec.size === 0 || age(wholeAt) > SUSPICIOUS);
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

/** A restart of the members changes nothing about these. */
const UNARCHIVED: ReadonlySet<string | undefined> = new Set<ProtectionReason>([
  'ArchiveLate',
  'WritesMissing',
]);

/**
 * Milliseconds. While clients write, the archive moves on every minute. If the status followed each time, its change would wake the function, which would
 * find another one.
 */
const FOLLOWS_AFTER = 600_000;

/** What the status tells of the archive. */
export function archiveStatus(
  { archiverStatus, behindSince }: Archive,
  reported: BackupStatus,
  at: Date,
): BackupStatus {
  const { lastRecoverabilityPoint: last } = reported;
  const mayFollow = at.getTime() - millisOf(last) >= FOLLOWS_AFTER;
  const point = archiverStatus?.last && mayFollow ? timestamp(new Date(archiverStatus.last)) : last;
  return {
    ...(archiverStatus?.since ? { continuousSince: timestamp(new Date(archiverStatus.since)) } : {}),
    ...(point ? { lastRecoverabilityPoint: point } : {}),
    ...(behindSince ? { behindSince: timestamp(behindSince) } : {}),
  };
}

/** Why no restore reaches the last minutes; undefined: it does. `status`: what will be told now. */
export function troubleWith(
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
