/**
 * Computes the archiver status after a run, and decides whether the reconciler must be notified. This file
 * does no I/O.
 */

import { type Mysql, type MysqlStatus, mayBeProtected } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import type { Failure } from '../../errors.ts';
import { formatGtidSet } from '../../mysql/gtid.ts';
import type { ArchiverStatus } from '../status/archiver-status.ts';
import { growthBackupDueAt, restoreCapacityBytes } from '../status/backup-due-by-binlog-growth.ts';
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
  JSON.stringify({ ...after, at: '' }) !== JSON.stringify({ ...before, at: '' });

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
 * True if the reconciler should be notified that the last backup is missing, or that the binary log since
 * that backup has grown too large. It stays true until the Mysql's status shows a reaction.
 */
export function shouldNotifyOfRestore(archiverStatus: ArchiverStatus, mysql: Mysql, now: Date): boolean {
  const { recovery, missingBackup } = archiverStatus;
  const isProtected = mayBeProtected(mysql.status);
  if (!recovery) return isProtected && missingBackup !== undefined;
  if (isProtected && recovery.dataBytes + recovery.logBytes > restoreCapacityBytes(mysql)) return true;
  return now.getTime() >= (growthBackupDueAt(mysql, recovery) ?? Number.POSITIVE_INFINITY);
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
