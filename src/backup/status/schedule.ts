import { Cron } from 'croner';

/** Of a schedule in spec.backup. Undefined: it never runs again, or cannot be read. */
export function nextRun(schedule: string, after: Date): Date | undefined {
  try {
    return new Cron(schedule, { timezone: 'UTC' }).nextRun(after) ?? undefined;
  } catch {
    // the API server refuses a CronJob with such a schedule, and the condition Degraded says so
    return undefined;
  }
}
