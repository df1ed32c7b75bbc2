/** Which backups need not be kept. Pure. */
import { Permanent } from '../../errors.ts';

interface Dated {
  /** All that the backup holds was committed before this moment. */
  readonly time: Date;
}

/** `m`: the longest month, so that a month is never cut short. */
const DAYS: Readonly<Record<string, number>> = { d: 1, w: 7, m: 31 };
const DAY = 86_400_000;

/** The moment since which every state must stay within reach. `policy`: for example 30d, 4w, 6m. Throws Permanent. */
export function windowStart(policy: string, now: Date): Date {
  const [, count, unit = ''] = /^([1-9]\d{0,3})([dwm])$/.exec(policy) ?? [];
  const days = Number(count) * (DAYS[unit] ?? Number.NaN);
  if (Number.isNaN(days)) {
    throw new Permanent(
      `spec.backup.retentionPolicy must be a number of days, weeks or months, as in 30d, 4w or 6m, not "${policy}"`,
    );
  }
  return new Date(now.getTime() - days * DAY);
}

/**
 * The newest backup that is not younger than the window stays, as the state at the window's start is reached from it. All younger ones stay, too.
 * So one backup always stays, whatever their age.
 */
export function expired<Backup extends Dated>(backups: readonly Backup[], start: Date): readonly Backup[] {
  const before = backups.filter(({ time }) => time <= start);
  const newest = Math.max(...before.map(({ time }) => time.getTime()));
  return before.filter(({ time }) => time.getTime() < newest);
}
