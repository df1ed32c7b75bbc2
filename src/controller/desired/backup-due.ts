/** Until when the schedule wants the next good backup. */
import { Cron } from 'croner';
import { conditionOf, type Mysql, type MysqlStatus } from '../../api/mysql.ts';
import { millisOf } from '../../api/timestamp.ts';

export type Good = NonNullable<MysqlStatus['backup']>['lastSuccessfulBackup'];

/** Milliseconds that a backup may be late without anybody being told: a node may have to be started for it. */
const SLACK = 3_600_000;

/** The run after the last good backup, or after the CronJob was made (`since`), and the time that such a run may take. */
export function dueBy(schedule: string | undefined, good: Good, since: number): Date | undefined {
  if (!schedule) return undefined;
  try {
    const from = new Date(Math.max(since, millisOf(good?.time)));
    const next = new Cron(schedule, { timezone: 'UTC' }).nextRun(from);
    return next ? new Date(next.getTime() + SLACK + 2_000 * (good?.seconds ?? 0)) : undefined;
  } catch {
    // the API server refuses a CronJob with such a schedule, and the condition Degraded says so
    return undefined;
  }
}

/** A backup that was missed during sleep starts at the wake, and has its time like any other. */
export function afterWake({ spec, status }: Mysql, due: Date | undefined): Date | undefined {
  const wokeAt = millisOf(conditionOf(status, 'Available')?.lastTransitionTime);
  return due && spec.sleep && wokeAt + SLACK > due.getTime() ? new Date(wokeAt + SLACK) : due;
}
