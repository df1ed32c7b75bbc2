/**
 * Schedules the follow-up when a verification finds that restored rows differ from the live data: one new
 * backup, and one verification after each new backup. A repeated difference causes no further backup, so the
 * two cannot trigger each other forever.
 */
import type { Mysql, MysqlStatus } from '../../../api/mysql.ts';
import { verifyName } from '../../../api/object-names-labels-and-ports.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { digest } from '../../desired/detect-object-drift.ts';
import { type LastSuccessfulBackup, startedAt } from './desired-next-backup-deadline.ts';

export type BackupStatus = NonNullable<MysqlStatus['backup']>;

/**
 * Returns the time when a restore was first found to differ from the live data, if this backup started before
 * then.
 */
export function mismatchTimeAfterBackup(
  status: BackupStatus | undefined,
  good: NonNullable<LastSuccessfulBackup>,
): string | undefined {
  const since = status?.difference?.since;
  return since && (startedAt(good) ?? millisOf(good.time)) < millisOf(since) ? since : undefined;
}

/** Returns the name of the Job that verifies this backup after a difference was found. */
export const recheckName = ({ metadata }: Mysql, { name }: NonNullable<LastSuccessfulBackup>): string =>
  `${verifyName(metadata.name)}-${digest(name).slice(0, 6)}`;

/** Returns the Job name of the follow-up verification that is due, or undefined if none is. */
export function verificationDue(mysql: Mysql, status: BackupStatus | undefined): string | undefined {
  const { difference, lastSuccessfulBackup: good } = status ?? {};
  if (!difference || !good || mismatchTimeAfterBackup(status, good)) return undefined;
  return [difference.backup, difference.rechecked].includes(good.name) ? undefined : recheckName(mysql, good);
}
