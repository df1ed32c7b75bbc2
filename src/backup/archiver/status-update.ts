/**
 * Computes the archiver status after a run, and decides whether the reconciler must be notified. This file
 * does no I/O.
 */

import { isDeepStrictEqual } from 'node:util';
import { type Mysql, type MysqlStatus, mayBeProtected } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import type { Failure } from '../../errors.ts';
import { formatGtidSet } from '../../mysql/gtid.ts';
import type { ArchiverStatus } from '../status/archiver-status.ts';
import { growthBackupDueAt, restoreCapacityBytes } from '../status/backup-due-by-binlog-growth.ts';
import { checkOf, hasLostObjects } from '../status/bucket-findings.ts';
import { restoreEstimateOf } from '../status/reported-restore-estimate.ts';
import { unsafeTransactionSince } from '../status/unsafe-transaction-since-backup.ts';
import type { Shipped } from './ship-segments.ts';

const EMPTY_STATUS: ArchiverStatus = { history: '', since: '', last: '', gtids: '', at: '' };

/** Returns the archiver status after a successful run that started at `began` and ended at `now`. */
export function statusAfter(
  { point: { timeline, since, last, have, unsafe }, isDone }: Shipped,
  before: ArchiverStatus | undefined,
  began: Date,
  now: Date,
): ArchiverStatus {
  const at = isDone ? timestamp(began) : (before?.at ?? '');
  const foundAt =
    before?.unsafe && before.unsafe.gtid === unsafe?.gtid ? before.unsafe.foundAt : now.toISOString();
  return {
    history: timeline,
    since,
    last,
    gtids: formatGtidSet(have),
    at,
    ...(unsafe && { unsafe: { ...unsafe, foundAt } }),
  };
}

export function statusOfFailure(
  { message }: Failure,
  isRefused: boolean,
  before: ArchiverStatus | undefined,
  now: Date,
): ArchiverStatus {
  const reason = isRefused ? 'StoreRefused' : 'ArchiveFailed';
  const at = before?.failed?.reason === reason ? before.failed.at : timestamp(now);
  return { ...EMPTY_STATUS, ...before, failed: { reason, message, at } };
}

/**
 * True if the archiver status has changed and is worth writing. A change of `at` alone, the time when the
 * archive last caught up, does not count.
 */
export const hasStatusChanged = (after: ArchiverStatus, before: ArchiverStatus | undefined): boolean =>
  !isDeepStrictEqual({ ...after, at: '' }, { ...before, at: '' });

/**
 * True if the archiver should send the reconciler an event about the state of the binlog archive.
 *
 * Two changes are reported until the Mysql's status shows them, because an event may be lost: the archive has
 * begun anew, as after a gap, and needs a new backup; or it was behind and has caught up. A new permanent
 * failure and the end of a failure are reported once. A transient failure is not reported: if it lasts, the
 * primary's agent reports it.
 */
export const shouldNotifyOfArchive = (
  after: ArchiverStatus,
  before: ArchiverStatus | undefined,
  reported: MysqlStatus | undefined,
  failure: Failure | undefined,
): boolean =>
  millisOf(after.since) !== millisOf(reported?.backup?.continuousSince) ||
  (reported?.backup?.behindSince !== undefined &&
    millisOf(after.at) >= millisOf(reported.backup.behindSince)) ||
  (failure
    ? failure.name === 'Permanent' && before?.failed?.reason !== after.failed?.reason
    : before?.failed !== undefined);

/**
 * True if the reconciler should be notified that the bucket has lost a part of the last backup or of the log
 * after it. The notification repeats until the Mysql's Protected condition is False. If another problem has
 * already made it False, the notification is sent only once.
 */
export function shouldNotifyOfLoss(
  after: ArchiverStatus,
  before: ArchiverStatus | undefined,
  reported: MysqlStatus | undefined,
): boolean {
  const good = reported?.backup?.lastSuccessfulBackup;
  return hasLostObjects(good, after) && (!hasLostObjects(good, before) || mayBeProtected(reported));
}

/**
 * True if the check of the bucket has another result for the reconciler: the recovery window starts later
 * than the status says, a missing backup is back, or the check that a shutdown waits for is done.
 */
export function shouldNotifyOfCheck(
  after: ArchiverStatus,
  before: ArchiverStatus | undefined,
  reported: MysqlStatus | undefined,
): boolean {
  const { lastSuccessfulBackup: good, firstRecoverabilityPoint: first } = reported?.backup ?? {};
  const check = checkOf(good, after);
  if (!check) return false;
  return (
    millisOf(check.oldest?.time) !== millisOf(first) ||
    (hasLostObjects(good, before) && !hasLostObjects(good, after)) ||
    check.shutdown !== checkOf(good, before)?.shutdown
  );
}

/**
 * True if the reconciler should be notified that the binary log since the last backup has grown too large, or
 * that the reported time of a restore is out of date. It stays true until the Mysql's status shows a
 * reaction.
 */
export function shouldNotifyOfRestore(archiverStatus: ArchiverStatus, mysql: Mysql, now: Date): boolean {
  const { recovery } = archiverStatus;
  const isProtected = mayBeProtected(mysql.status);
  if (!recovery) return false;
  if (isProtected && recovery.dataBytes + recovery.logBytes > restoreCapacityBytes(mysql)) return true;
  const { backup = {} } = mysql.status ?? {};
  const { restoreEstimate: reported } = backup;
  if (reported && restoreEstimateOf(mysql.spec.backup, backup, archiverStatus, now) !== reported) return true;
  return now.getTime() >= (growthBackupDueAt(mysql, archiverStatus, now) ?? Number.POSITIVE_INFINITY);
}

/**
 * True if the reconciler should be notified that a new backup is needed, because the log since the last one
 * has a transaction whose replay may not reproduce the original rows. The notification repeats until the
 * Mysql's Protected condition is False. If another problem has already made it False, the notification is
 * sent only once.
 */
export function shouldNotifyOfUnsafe(
  after: ArchiverStatus,
  before: ArchiverStatus | undefined,
  reported: MysqlStatus | undefined,
): boolean {
  const good = reported?.backup?.lastSuccessfulBackup;
  const unsafe = good && unsafeTransactionSince(good, after);
  return unsafe !== undefined && (unsafe.gtid !== before?.unsafe?.gtid || mayBeProtected(reported));
}
