/**
 * Detects writes that are missing from the bucket and that neither a scheduled backup nor the archiver is
 * about to upload.
 */
import { conditionOf } from '../../../api/mysql.ts';
import type { ProtectionReason } from '../../../api/reasons.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import type { ArchiverStatus } from '../../../backup/status/archiver-status.ts';
import { checkOf } from '../../../backup/status/bucket-findings.ts';
import { contains, type GtidSet, isGtidSet, parseGtidSet, union } from '../../../mysql/gtid.ts';
import type { WrittenGtids } from '../../facts/known-written-gtids.ts';
import type { Observed } from '../../observe/observed.ts';
import { reachesArchive } from './desired-automatic-backup-triggers.ts';
import { BACKUP_GRACE_MS, type LastSuccessfulBackup, startedAt } from './desired-next-backup-deadline.ts';
import { type Archive, MAX_ARCHIVE_DELAY_MS } from './facts-binlog-archive.ts';

export interface MissingWrites {
  /** The status of the Protected condition. Undefined means Unknown. */
  readonly holds: false | undefined;
  readonly reason: ProtectionReason;
  readonly message: string;
}

export function missingWritesOf(
  observed: Observed,
  written: WrittenGtids,
  good: NonNullable<LastSuccessfulBackup>,
  archive: Archive | undefined,
): MissingWrites | undefined {
  const { mysql, at } = observed;
  const isHibernated = written.isStopped && mysql.spec.size === 0;
  const mayFollow =
    mysql.spec.backup?.schedule !== undefined || at.getTime() - millisOf(good.time) <= BACKUP_GRACE_MS;
  if (!archive && !isHibernated && mayFollow) return undefined;

  const { transactions, upTo } = restorableFrom(good, archive?.archiverStatus);
  const remedy = isHibernated
    ? `Keep the volumes. Set spec.size to resume the Mysql, and hibernate it again once ${archive ? 'it is Protected' : 'you have taken a backup'}.`
    : archive
      ? 'They are compared with the bucket when the members run again.'
      : 'Take a backup, or set spec.backup.schedule.';
  const unknown = (why: string): MissingWrites => ({
    holds: undefined,
    reason: 'NotCompared',
    message: `The bucket has the writes up to ${upTo}, and later ones may be only on the volumes: ${why}. ${remedy}`,
  });
  // Compare the written transactions with the bucket only if binlog archiving is off or the members have
  // stopped. A running archive always trails a little, and facts-binlog-archive.ts reports when it is late.
  if (!archive || written.isStopped) {
    if (!transactions) return unknown('the last backup has not reported its transactions');
    if (!contains(transactions, written.transactions))
      return {
        holds: false,
        reason: 'WritesMissing',
        message: `The writes after ${upTo} are only on the volumes, not in the bucket. ${remedy}`,
      };
  }
  if (archive?.isUnattended)
    return {
      holds: undefined,
      reason: 'NotCompared',
      message:
        'The agent of the primary fails, so new writes reach the bucket late, and the operator cannot track them. Repair the agent.',
    };
  if (written.isComplete) return written.isStopped ? uncheckedBucket(observed, good, archive) : undefined;
  if (written.isStopped) return unknown('the members stopped without a record of their last transaction');
  return isLongUnavailable(observed) ? unknown('members do not answer') : undefined;
}

/**
 * Returns the assessment of a Mysql whose members have stopped before the archiver checked the bucket.
 *
 * Legacy (data of b9a49cb): That release recorded no check at all. Its stopped Mysqls keep their condition
 * until the first check, so that an upgrade raises no alert.
 */
function uncheckedBucket(
  { mysql }: Observed,
  good: NonNullable<LastSuccessfulBackup>,
  archive: Archive | undefined,
): MissingWrites | undefined {
  const since = mysql.status?.shutdown?.since;
  const archiverStatus = archive?.archiverStatus;
  if (!since || !archiverStatus?.checked || checkOf(good, archiverStatus)?.shutdown === since)
    return undefined;
  return {
    holds: undefined,
    reason: 'NotCompared',
    message:
      'The members stopped before the archiver had checked the bucket for missing objects. Keep the volumes until it has.',
  };
}

interface Restorable {
  /** The transactions that a restore from the bucket would contain, or undefined if they are unknown. */
  readonly transactions: GtidSet | undefined;
  readonly upTo: string;
}

function restorableFrom(
  good: NonNullable<LastSuccessfulBackup>,
  record: ArchiverStatus | undefined,
): Restorable {
  const log = record?.since && reachesArchive(good, record) ? record : undefined;
  const sets = [good.gtidExecuted, log?.gtids].flatMap((set) =>
    set !== undefined && isGtidSet(set) ? [parseGtidSet(set)] : [],
  );
  const started = startedAt(good) ?? millisOf(good.time);
  return {
    transactions: sets.length > 0 ? union(...sets) : undefined,
    upTo: timestamp(new Date(Math.max(started, millisOf(log?.last)))),
  };
}

/**
 * True if the Mysql has been unavailable for longer than archiving may be delayed. An ordinary restart or
 * failover ends sooner.
 */
function isLongUnavailable({ mysql, at }: Observed): boolean {
  const available = conditionOf(mysql.status, 'Available');
  return (
    available !== undefined &&
    available.status !== 'True' &&
    at.getTime() - millisOf(available.lastTransitionTime) > MAX_ARCHIVE_DELAY_MS
  );
}
