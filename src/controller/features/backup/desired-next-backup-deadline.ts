/** Computes the deadline by which the next scheduled backup must succeed. */
import { conditionOf, type Mysql, type MysqlStatus, mayBeProtected } from '../../../api/mysql.ts';
import type { SleepRecord } from '../../../api/sleep-state-annotation.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { startOf } from '../../../backup/repository/backup-object-names.ts';
import { nextRun } from '../../../backup/status/next-cron-run.ts';
import { contains, isGtidSet, parseGtidSet } from '../../../mysql/gtid.ts';

export type LastSuccessfulBackup = NonNullable<MysqlStatus['backup']>['lastSuccessfulBackup'];

/** Returns the start time that a backup's name encodes, in milliseconds since the epoch. */
export const startedAt = ({ name }: NonNullable<LastSuccessfulBackup>): number | undefined =>
  startOf(name)?.getTime();

/**
 * How late a backup may be before it is reported as overdue. A node may first have to be provisioned for its
 * Job.
 */
export const BACKUP_GRACE_MS = 3_600_000;

/**
 * Returns the deadline for the next backup: the next scheduled run, plus the grace period and twice the last
 * backup's duration. The next run is counted from the last successful backup, or from the CronJob's creation
 * (`since`) if that is later.
 */
export function nextBackupDeadline(
  schedule: string | undefined,
  good: LastSuccessfulBackup,
  since: number,
): Date | undefined {
  if (!schedule) return undefined;
  const next = nextRun(schedule, new Date(Math.max(since, millisOf(good?.time))));
  return next && new Date(next.getTime() + BACKUP_GRACE_MS + 2_000 * (good?.seconds ?? 0));
}

/** True if the last backup is known to contain every transaction that the members had when they stopped. */
export function isBackedUp(
  { status }: Mysql,
  good: LastSuccessfulBackup = status?.backup?.lastSuccessfulBackup,
): boolean {
  const held = good?.gtidExecuted;
  const written = status?.shutdown?.executed;
  if (held === undefined || written === undefined || ![held, written].every(isGtidSet)) return false;
  return contains(parseGtidSet(held), parseGtidSet(written));
}

/**
 * Adjusts the backup deadline for spec.sleep. A sleeping Mysql whose writes are all backed up has no
 * deadline. A skipped backup starts when the Mysql wakes, and its grace period runs from then.
 */
export function deadlineWithSleep(
  mysql: Mysql,
  sleepRecord: SleepRecord | undefined,
  good: LastSuccessfulBackup,
  due: Date | undefined,
): Date | undefined {
  const { spec, status } = mysql;
  if (sleepRecord?.phase === 'Asleep') return isBackedUp(mysql, good) ? undefined : due;
  if (!due || !(spec.sleep || sleepRecord) || !mayBeProtected(status)) return due;
  const wokeAt =
    sleepRecord?.phase === 'Waking'
      ? sleepRecord.since
      : conditionOf(status, 'Available')?.lastTransitionTime;
  return new Date(Math.max(due.getTime(), millisOf(wokeAt) + BACKUP_GRACE_MS));
}
