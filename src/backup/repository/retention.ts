/** Decides which backups have expired under a retention policy. This file does no I/O. */
import { Permanent } from '../../errors.ts';

interface Dated {
  /** The backup's timestamp. Every transaction in the backup was committed before it. */
  readonly time: Date;
}

/**
 * The days in each unit of a retention policy. A month counts as 31 days, so that backups never expire early.
 */
const DAYS: Readonly<Record<string, number>> = { d: 1, w: 7, m: 31 };
const DAY_MS = 86_400_000;

/**
 * Returns the start of the retention window, in which every point must stay restorable. `policy` is for
 * example 30d, 4w or 6m. Throws Permanent if it is invalid.
 */
export function windowStart(policy: string, now: Date): Date {
  const [, count, unit = ''] = /^([1-9]\d{0,3})([dwm])$/.exec(policy) ?? [];
  const days = Number(count) * (DAYS[unit] ?? Number.NaN);
  if (Number.isNaN(days)) {
    throw new Permanent(
      `spec.backup.retentionPolicy must be a number of days, weeks or months, as in 30d, 4w or 6m, not "${policy}"`,
    );
  }
  return new Date(now.getTime() - days * DAY_MS);
}

/**
 * Returns the backups that may be deleted. All backups inside the window stay, and so does the newest one
 * before it, which is needed to restore the window's start. At least one backup therefore always stays.
 */
export function expired<Backup extends Dated>(backups: readonly Backup[], start: Date): readonly Backup[] {
  const before = backups.filter(({ time }) => time <= start);
  const newest = Math.max(...before.map(({ time }) => time.getTime()));
  return before.filter(({ time }) => time.getTime() < newest);
}
