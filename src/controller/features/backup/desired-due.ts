/** Until when the schedule wants the next good backup. */
import { conditionOf, type Mysql, type MysqlStatus, mayBeProtected } from '../../../api/mysql.ts';
import type { SleepNote } from '../../../api/sleep.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { startOf } from '../../../backup/repository/names.ts';
import { nextRun } from '../../../backup/status/schedule.ts';
import { contains, isGtidSet, parseGtidSet } from '../../../mysql/gtid.ts';

export type Good = NonNullable<MysqlStatus['backup']>['lastSuccessfulBackup'];

/** In milliseconds since 1970. */
export const startedAt = ({ name }: NonNullable<Good>): number | undefined => startOf(name)?.getTime();

/** Milliseconds that a backup may be late without anybody being told: a node may have to be started for it. */
export const SLACK = 3_600_000;

/** The run after the last good backup, or after the CronJob was made (`since`), and the time that such a run may take. */
export function dueBy(schedule: string | undefined, good: Good, since: number): Date | undefined {
  if (!schedule) return undefined;
  const next = nextRun(schedule, new Date(Math.max(since, millisOf(good?.time))));
  return next && new Date(next.getTime() + SLACK + 2_000 * (good?.seconds ?? 0));
}

/** Whether the last backup is known to hold all that the stopped members have. */
export function isBackedUp({ status }: Mysql, good: Good = status?.backup?.lastSuccessfulBackup): boolean {
  const [held, written] = [good?.gtidExecuted, status?.shutdown?.executed];
  if (held === undefined || written === undefined || ![held, written].every(isGtidSet)) return false;
  return contains(parseGtidSet(held), parseGtidSet(written));
}

/** With spec.sleep, no backup is due for a Mysql that sleeps with nothing new. One that was left out starts at the wake, and has its time then. */
export function despiteSleep(
  mysql: Mysql,
  note: SleepNote | undefined,
  good: Good,
  due: Date | undefined,
): Date | undefined {
  const { spec, status } = mysql;
  if (note?.phase === 'Asleep') return isBackedUp(mysql, good) ? undefined : due;
  if (!due || !(spec.sleep || note) || !mayBeProtected(status)) return due;
  const wokeAt = note?.phase === 'Waking' ? note.since : conditionOf(status, 'Available')?.lastTransitionTime;
  return new Date(Math.max(due.getTime(), millisOf(wokeAt) + SLACK));
}
