/**
 * The errors for a restore target that the bucket cannot provide. They name the field to correct and what can
 * be restored instead.
 */

import { microsOf, microTimestamp, timestamp } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import { describeUnsafeTransaction, type UnsafeTransaction } from '../../mysql/binlog/unsafe-to-replay.ts';
import { withoutMarkers } from '../../mysql/group/timeline-marker-gtids.ts';
import type { GtidSet } from '../../mysql/gtid.ts';
import type { BackupJobSettings } from '../job/settings.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';
import type { Manifest } from '../repository/manifest.ts';
import type { Cutoff } from './cutoff.ts';
import type { Chain } from './segment-chain.ts';
import { Unusable } from './unusable-error.ts';

type Backup = Pick<Manifest, 'name' | 'time'>;

/** The error for a target time that is later than the first attempt of the restore. */
export const inFuture = (target: number, asked: Date): Permanent =>
  new Permanent(
    `spec.restore.targetTime (${microTimestamp(target)}) is later than the restore request, ${timestamp(asked)}: ` +
      'is the time zone right? To get everything that the bucket has, leave out targetTime',
  );

/**
 * The error for a location without backups. `neighbours` are other Mysqls that have backups under the same
 * prefix.
 */
export function noBackups(
  { place, storeField, verify }: Pick<BackupJobSettings, 'place' | 'storeField' | 'verify'>,
  neighbours: readonly string[],
): Permanent {
  const none = `there are no backups in ${place}`;
  if (verify) return new Permanent(`${none}: make one first`);
  return new Permanent(
    neighbours.length > 0
      ? `${none}. Beside it are those of ${neighbours.join(', ')}: if one of these is meant, correct spec.restore.name and spec.restore.namespace`
      : `${none}: correct bucket and prefix in ${storeField}, or spec.restore.name and spec.restore.namespace`,
  );
}

export const noSuchBackup = (
  name: string,
  place: string,
  newest: readonly Pick<Backup, 'name'>[],
): Permanent =>
  new Permanent(
    `there is no backup ${name} in ${place}: correct spec.restore.backup. The newest are ${newest.map((one) => one.name).join(', ')}`,
  );

export const tooEarly = (cutoff: Cutoff, place: string, oldest: Backup, newest: Backup): Permanent =>
  new Permanent(
    (oldest.name === newest.name
      ? `the only backup in ${place} is of ${oldest.time}, so`
      : `the backups in ${place} are of ${oldest.time} to ${newest.time}, and`) +
      ` none is as old as ${asked(cutoff)}: ` +
      ('before' in cutoff ? 'the state before it cannot be restored' : 'choose a later time'),
  );

/**
 * The error for a backup that contains transactions past the cutoff despite its earlier timestamp. This
 * happens when the clocks of the backup Job and the primary differ.
 */
export const tooLate = (cutoff: Cutoff, { name, time }: Backup): Unusable =>
  new Unusable(
    name,
    `backup ${name}, of ${time}, has transactions that were committed after ${asked(cutoff)} by the clock of the primary: choose a later time`,
  );

/**
 * The error for a cutoff that the log after `backup` does not reach. `next` is the following backup, which is
 * offered as an alternative.
 */
export function logEndsBeforeCutoff(
  cutoff: Cutoff,
  backup: Backup,
  { reached = 0 }: Chain,
  why: string,
  next?: Backup,
): Permanent {
  const { name, time } = backup;
  const advice =
    reached > (microsOf(time) ?? 0)
      ? `set spec.restore.targetTime to a time from ${time} to ${microTimestamp(reached)}`
      : `take backup ${name} as it is, by spec.restore.backup`;
  const later = next ? `, or choose a time from ${next.time} on, the time of backup ${next.name}` : '';
  return new Permanent(`${asked(cutoff)} cannot be reached: ${why}. You can ${advice}${later}`);
}

export const notInLog = (cutoff: Cutoff, { name }: Backup, unsafe: UnsafeTransaction): Permanent =>
  new Permanent(
    `${asked(cutoff)} cannot be reached: transaction ${describeUnsafeTransaction(unsafe)}. Those rows are neither in the binary log nor in backup ${name}. ` +
      `You can choose a time from the next backup on, if there is one; or do without those rows: set spec.restore.allowMissingRows; or do without all later writes: set spec.restore.beforeGtid to ${unsafe.gtid}`,
  );

export const noSuchTransaction = (gtid: string, { name }: Backup, { have }: Pick<Chain, 'have'>): Permanent =>
  new Permanent(
    `the log after backup ${name} has no transaction ${gtid}: correct spec.restore.beforeGtid. In the bucket are ${summarizeGtids(withoutMarkers(have))}`,
  );

/** The error for a GTID that names one transaction in the segment `lost`, and another in `later`. */
export const reusedGtid = (cutoff: Cutoff, lost: Segment, later: Segment): Permanent =>
  new Permanent(
    `${asked(cutoff)} names two transactions, because the volumes were rolled back between ${lost.last} and ${later.first}: ` +
      'set spec.restore.targetTime instead, to just before the one that you mean. kubectl mysql history lists their times',
  );

/**
 * Summarizes a GTID set by the first and last transaction of each UUID, because the whole set may have
 * thousands of intervals.
 */
const summarizeGtids = (transactions: GtidSet): string =>
  [...transactions]
    .map(([source, intervals]) => `${source}:${intervals[0]?.[0]} to ${intervals.at(-1)?.[1]}`)
    .join(', ');

function asked(cutoff: Cutoff): string {
  if ('before' in cutoff) return `spec.restore.beforeGtid (${cutoff.before})`;
  const { until } = cutoff;
  return until < Number.POSITIVE_INFINITY
    ? `spec.restore.targetTime (${microTimestamp(until)})`
    : 'the newest data';
}
