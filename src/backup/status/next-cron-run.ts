/** Evaluates the cron schedules in spec.backup. */

import { Cron } from 'croner';

/**
 * Returns the next time of a cron schedule in UTC, or undefined if the schedule is invalid or never fires
 * again.
 */
export function nextRun(schedule: string, after: Date): Date | undefined {
  try {
    // Give an offset instead of the time zone's name, for which Croner would convert each date with Intl.
    return new Cron(schedule, { utcOffset: 0 }).nextRun(after) ?? undefined;
  } catch {
    // An invalid schedule is reported elsewhere: the API server refuses the CronJob, and the Degraded
    // condition shows that error.
    return undefined;
  }
}
