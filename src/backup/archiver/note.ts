/** What a run leaves in the archiver status, and who should hear of it. Pure. */

import { type Mysql, type MysqlStatus, mayBeProtected } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import type { Failure } from '../../errors.ts';
import { formatGtidSet } from '../../mysql/gtid.ts';
import type { ArchiverStatus } from '../status/archiver-status.ts';
import { outgrownFrom, restoreVolume } from '../status/growth.ts';
import { unsafeSince } from '../status/unsafe.ts';
import type { Shipped } from './ship.ts';

const NEVER: ArchiverStatus = { history: '', since: '', last: '', gtids: '', at: '' };

/** `began`, `now`: of the run. */
export function statusAfter(
  { point: { history: timeline, since, last, have, unsafe }, isDone }: Shipped,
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
  return { ...NEVER, ...before, failed: { reason, message, at } };
}

/** Whether it is worth a write. That everything was brought once more is nothing new. */
export const isNews = (after: ArchiverStatus, before: ArchiverStatus | undefined): boolean =>
  JSON.stringify({ ...after, at: '' }) !== JSON.stringify({ ...before, at: '' });

/**
 * Whether the reconcile function should look at once. That the archive has begun anew is told until the status says so: a new backup is needed, and an
 * event may be lost. So is that it has caught up. A failure that may pass by itself is no reason: when it lasts, the agent of the primary tells.
 */
export const concernsStatus = (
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

/** The same for a missing backup, and a log that has grown too large. It is told until the status shows the answer. */
export function concernsRestore(archiverStatus: ArchiverStatus, mysql: Mysql, now: Date): boolean {
  const { recovery, missingBackup } = archiverStatus;
  const isProtected = mayBeProtected(mysql.status);
  if (!recovery) return isProtected && missingBackup !== undefined;
  if (isProtected && recovery.dataBytes + recovery.logBytes > restoreVolume(mysql)) return true;
  return now.getTime() >= (outgrownFrom(mysql, recovery) ?? Number.POSITIVE_INFINITY);
}

/** Whether the status has yet to show that the last backup lacks an unsafe transaction. Any other trouble hides it, so then it is told only once. */
export function concernsBackup(
  after: ArchiverStatus,
  before: ArchiverStatus | undefined,
  reported: MysqlStatus | undefined,
): boolean {
  const good = reported?.backup?.lastSuccessfulBackup;
  const unsafe = good && unsafeSince(good, after);
  return unsafe !== undefined && (unsafe.gtid !== before?.unsafe?.gtid || mayBeProtected(reported));
}
