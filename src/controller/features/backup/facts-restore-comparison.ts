/**
 * Records in the status the results of comparing a restored backup with the live data. A difference stays
 * recorded until a later comparison finds equal checksums.
 */
import type { Mysql } from '../../../api/mysql.ts';
import { verifyName } from '../../../api/object-names-labels-and-ports.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import { describeDifference } from '../../../backup/status/row-comparison-result.ts';
import type { JobRun } from '../../facts/finished-job-outcomes.ts';
import { sentence } from '../../facts/format-sentence.ts';
import { usesCurrentDestination } from './desired-automatic-backup-triggers.ts';
import type { LastSuccessfulBackup } from './desired-next-backup-deadline.ts';
import {
  type BackupStatus,
  mismatchTimeAfterBackup,
  recheckName,
  verificationDue,
} from './desired-recheck-after-mismatch.ts';

export function withComparison(mysql: Mysql, status: BackupStatus, run: JobRun): BackupStatus {
  const next = withResult(status, run);
  const { difference, lastSuccessfulBackup: good } = next;
  // Record the follow-up verification whatever its outcome, so that it is not repeated after its Job is
  // deleted.
  const isRecheck = good !== undefined && run.owner === recheckName(mysql, good);
  return difference && isRecheck ? { ...next, difference: { ...difference, rechecked: good.name } } : next;
}

function withResult(status: BackupStatus, { outcome, endedAt, place }: JobRun): BackupStatus {
  const { difference: earlier, notCompared: _, ...rest } = status;
  if ('failed' in outcome && outcome.failed.difference) {
    const { time, backup, count, tables } = outcome.failed.difference;
    const known = earlier?.place === place ? earlier : undefined;
    const found = { time, backup, count, tables: [...tables], ...(place && { place }) };
    return { ...rest, difference: { since: time, ...known, ...found } };
  }
  if (!('verified' in outcome)) return status;
  const { name, equal, notCompared } = outcome.verified;
  if (notCompared)
    return { ...status, notCompared: { time: timestamp(new Date(endedAt)), message: notCompared } };
  if (!equal) return status;
  const { time, tables, leftOut } = equal;
  // Only newer checksums for the same store clear a difference. Verifications may overlap, and one for a
  // previous store may still be running.
  const isCleared = millisOf(time) > millisOf(earlier?.time) && earlier?.place === place;
  return {
    ...rest,
    lastCompared: { name, time, tables, leftOut },
    ...(earlier && !isCleared && { difference: earlier }),
  };
}

/**
 * Removes comparison results that no later verification could clear: all failures if compareRows is off, and
 * a difference that was found in a previous store.
 */
export function withoutObsoleteComparisons(mysql: Mysql, status: BackupStatus): BackupStatus {
  const { difference, notCompared, ...rest } = status;
  if (!mysql.spec.backup?.compareRows) return rest;
  return usesCurrentDestination(mysql, difference)
    ? status
    : { ...rest, ...(notCompared && { notCompared }) };
}

/**
 * Returns the Protected message for a restore that differed from the live data, or undefined if no difference
 * is recorded.
 */
export function differenceIn(
  mysql: Mysql,
  status: BackupStatus,
  good: LastSuccessfulBackup,
): string | undefined {
  const { difference } = status;
  return difference && `${describeDifference(difference)} ${remedy(mysql, status, good)}`;
}

function remedy(mysql: Mysql, status: BackupStatus, good: LastSuccessfulBackup): string {
  if (mysql.spec.size === 0) return 'Keep the volumes, and raise spec.size for a new backup.';
  if (!good || mismatchTimeAfterBackup(status, good))
    return 'Keep the volumes. A new backup is due now, and is compared in turn.';
  if (verificationDue(mysql, status)) return `The new backup ${good.name} is compared next.`;
  const again = 'take a backup: it is compared in turn.';
  return status.difference?.backup === good.name
    ? `A new backup has not helped. Look for writes with sql_log_bin = 0 and for members that differ (kubectl mysql checksum), then ${again}`
    : `The new backup ${good.name} was not compared: ${sentence(whyNot(status))} Fix that, then ${again}`;
}

function whyNot({ notCompared, lastFailedVerification: failed }: BackupStatus): string {
  const last = millisOf(notCompared?.time) > millisOf(failed?.time) ? notCompared : failed;
  return last?.message ?? 'its verification gave no result';
}

/**
 * Returns the Protected message for a verification that could not compare rows. Returns undefined if the last
 * one did compare, or if no comparison is configured.
 */
export function notComparedMessage(
  { metadata }: Mysql,
  { notCompared, lastCompared }: BackupStatus,
): string | undefined {
  if (!notCompared) return undefined;
  const last = lastCompared
    ? `They were last equal at ${lastCompared.time}.`
    : 'No comparison has succeeded yet.';
  const cronJob = verifyName(metadata.name);
  return (
    `The last verification did not compare the restored rows with the live ones: ${sentence(notCompared.message)} ${last} ` +
    `Fix that, and while the members run: kubectl create job ${cronJob}-now --from=cronjob/${cronJob}. Or remove spec.backup.compareRows.`
  );
}
