/** Evaluates the cron schedules in spec.backup. */

import { Cron } from 'croner';

/**
 * Returns the next time of a cron schedule in UTC, or undefined if the schedule is invalid or never fires
 * again.
 */
export function nextRun(schedule: string, after: Date): Date | undefined {
  try {
    return new Cron(schedule, { timezone: 'UTC' }).nextRun(after) ?? undefined;
  } catch {
    // An invalid schedule is reported elsewhere: the API server refuses the CronJob, and the Degraded
    // condition shows that error.
    return undefined;
  }
}
