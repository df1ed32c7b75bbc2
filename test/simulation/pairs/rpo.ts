/**
 * How long a write may be missing from the bucket while Protected is True. The figures are those of docs/user/backup.md, and are not imported: a
 * change of the operator's thresholds must not move the oracle.
 */
import { Cron } from 'croner';
import type { Mysql } from '../../../src/api/mysql.ts';
import { HOUR, MINUTE } from './site.ts';

type Backup = NonNullable<Mysql['spec']['backup']>;

/** Between two runs of the resync. The passing of time sends no event, so the status may learn of it that much later. */
export const RESYNC = 5 * MINUTE;

/** The agent of the first release tells of ten minutes without success, and calls once a minute. Four minutes later, the archive is late. */
const WITH_ARCHIVE = 11 * MINUTE + 4 * MINUTE + RESYNC;

/** A scheduled backup is late after an hour and twice the time of the last one. */
const GRACE = HOUR + MINUTE + RESYNC;

/** From when a restore must have a write of the time `at`. That is sooner once the members have stopped (oracles.ts). */
export function restorableBy({ continuous, schedule }: Backup, at: number): number {
  if (continuous !== false) return at + WITH_ARCHIVE;
  const next = schedule ? new Cron(schedule, { timezone: 'UTC' }).nextRun(new Date(at)) : null;
  return next ? next.getTime() + GRACE : Number.POSITIVE_INFINITY;
}
