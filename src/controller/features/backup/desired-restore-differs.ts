/**
 * What follows when a restore differs from the live data: one backup, and one verification after each new backup. A further difference causes no
 * further backup, so the two cannot call each other for ever.
 */
import type { Mysql, MysqlStatus } from '../../../api/mysql.ts';
import { verifyName } from '../../../api/names.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { digest } from '../../desired/digest.ts';
import { type Good, startedAt } from './desired-due.ts';

export type BackupStatus = NonNullable<MysqlStatus['backup']>;

/** The checksums that first differed, if this backup began before them. */
export function differsAfter(status: BackupStatus | undefined, good: NonNullable<Good>): string | undefined {
  const since = status?.difference?.since;
  return since && (startedAt(good) ?? millisOf(good.time)) < millisOf(since) ? since : undefined;
}

/** Of the Job that verifies this backup. */
export const recheckName = ({ metadata }: Mysql, { name }: NonNullable<Good>): string =>
  `${verifyName(metadata.name)}-${digest(name).slice(0, 6)}`;

/** The name of its Job. Undefined: none is due. */
export function verificationDue(mysql: Mysql, status: BackupStatus | undefined): string | undefined {
  const { difference, lastSuccessfulBackup: good } = status ?? {};
  if (!difference || !good || differsAfter(status, good)) return undefined;
  return [difference.backup, difference.rechecked].includes(good.name) ? undefined : recheckName(mysql, good);
}
