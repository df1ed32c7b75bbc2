/**
 * Computes status.backup and the Protected condition, which says whether the data could be restored. Results
 * stay in the status after the Job pods that reported them are deleted. A missing result is a failure too:
 * every schedule implies a deadline for the next successful backup.
 */

import type { Mysql } from '../../../api/mysql.ts';
import type { ProtectionReason } from '../../../api/reasons.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import { timingAfter } from '../../../backup/status/estimate-restore-time.ts';
import { restoreEstimateOf } from '../../../backup/status/reported-restore-estimate.ts';
import type { Verified } from '../../../backup/status/termination-message.ts';
import { NOT_CONFIGURED } from '../../desired/owned-objects-table.ts';
import { type JobRun, jobOutcomeOfPod } from '../../facts/finished-job-outcomes.ts';
import { sentence } from '../../facts/format-sentence.ts';
import type { WrittenGtids } from '../../facts/known-written-gtids.ts';
import { troubleWithSettings } from '../../facts/unsafe-settings.ts';
import type { Observed } from '../../observe/observed.ts';
import { usesCurrentDestination } from './desired-automatic-backup-triggers.ts';
import {
  deadlineWithSleep,
  type LastSuccessfulBackup,
  nextBackupDeadline,
} from './desired-next-backup-deadline.ts';
import type { BackupStatus } from './desired-recheck-after-mismatch.ts';
import { type Archive, archiveProblem, archiveStatus, withOldestBackup } from './facts-binlog-archive.ts';
import { replaySettingsStatus } from './facts-binlog-replay-settings.ts';
import { obstacleToRestore } from './facts-restorable.ts';
import {
  differenceIn,
  notComparedMessage,
  withComparison,
  withoutObsoleteComparisons,
} from './facts-restore-comparison.ts';
import { missingWritesOf } from './facts-writes-not-backed-up.ts';
import { withVersion } from './legacy/facts-infer-mysql-version.ts';

export interface Protection {
  readonly status: BackupStatus | undefined;
  /** The status of the Protected condition. Undefined means Unknown. */
  readonly holds: boolean | undefined;
  readonly reason: ProtectionReason;
  readonly message: string;
}

export function protectionOf(
  observed: Observed,
  written: WrittenGtids,
  archive: Archive | undefined,
): Protection {
  const { mysql, children, jobs } = observed;
  const { backup } = mysql.spec;
  const runs = jobs.pods.flatMap((pod) => jobOutcomeOfPod(pod) ?? []).sort((a, b) => a.endedAt - b.endedAt);
  const reported = runs
    .filter(({ job }) => job !== 'restore')
    .reduce<BackupStatus>(
      (status, run) => (isSeen(status, run) ? status : withComparison(mysql, withRun(status, run), run)),
      mysql.status?.backup ?? {},
    );
  const ofRuns = withoutObsoleteComparisons(mysql, withoutAssessment(reported));
  if (!backup) {
    // The reason stays Removing until the CronJobs are gone, so that the next reconcile still reads them.
    const isOver = !children.backupJob && !children.verifyJob;
    return {
      status: isEmpty(ofRuns) ? undefined : ofRuns,
      holds: false,
      reason: isOver ? NOT_CONFIGURED : 'Removing',
      message: 'There are no backups: spec.backup is not set.',
    };
  }
  const since = millisOf(children.backupJob?.metadata.creationTimestamp) || observed.at.getTime();
  const { lastSuccessfulBackup: good } = reported;
  const next =
    mysql.spec.size > 0 && children.backupJob ? nextBackupDeadline(backup.schedule, good, since) : undefined;
  const due = deadlineWithSleep(mysql, observed.sleepRecord, good, next);
  const restoreEstimate = restoreEstimateOf(
    backup,
    forCurrentDestination(mysql, reported),
    archive?.archiverStatus,
    observed.at,
  );
  const status = {
    ...withOldestBackup(ofRuns, archive),
    ...(good && { lastSuccessfulBackup: withVersion(good, observed, archive?.archiverStatus) }),
    ...replaySettingsStatus(observed),
    ...(restoreEstimate && { restoreEstimate }),
    ...(due ? { due: timestamp(due) } : {}),
    ...(archive ? archiveStatus(archive, reported, observed.at) : {}),
  };
  return {
    status: isEmpty(status) ? undefined : status,
    ...assess(observed, forCurrentDestination(mysql, status), due, written, archive),
  };
}

/**
 * Returns the status without the results from a previous store or key, which say nothing about the current
 * ones.
 */
function forCurrentDestination(mysql: Mysql, status: BackupStatus): BackupStatus {
  const {
    lastSuccessfulBackup: good,
    lastFailedBackup: failedBackup,
    lastFailedVerification: failedVerification,
    ...rest
  } = status;
  return {
    ...rest,
    ...(good && usesCurrentDestination(mysql, good) ? { lastSuccessfulBackup: good } : {}),
    ...(failedBackup && usesCurrentDestination(mysql, failedBackup)
      ? { lastFailedBackup: failedBackup }
      : {}),
    ...(failedVerification && usesCurrentDestination(mysql, failedVerification)
      ? { lastFailedVerification: failedVerification }
      : {}),
  };
}

type Assessment = Omit<Protection, 'status'>;

function assess(
  observed: Observed,
  status: BackupStatus,
  due: Date | undefined,
  written: WrittenGtids,
  archive: Archive | undefined,
): Assessment {
  const { children, at, jobs } = observed;
  const {
    lastSuccessfulBackup: good,
    lastFailedBackup: failedBackup,
    lastFailedVerification: failedVerification,
  } = status;
  const fails = (reason: ProtectionReason, message: string): Assessment => ({
    holds: false,
    reason,
    message,
  });
  const last = good ? `The last good backup is of ${good.time}.` : 'There is no good backup yet.';
  const shortfall = good && missingWritesOf(observed, written, good, archive);
  // Writes that exist only on stopped members are reported first, because the user may be about to delete the
  // volumes.
  if (shortfall?.holds === false && written.isStopped) return shortfall;
  if (failedBackup && (!good || isLater(failedBackup.time, good.time)))
    return fails(reasonOf(failedBackup), `${sentence(failedBackup.message)} ${last}`);
  if (due && at > due) return fails('BackupLate', `A backup was due by ${timestamp(due)}. ${last}`);
  const trouble =
    (archive && archiveProblem(archive, status)) ??
    (good && obstacleToRestore(good, observed, archive?.archiverStatus));
  if (trouble) return { holds: false, ...trouble };
  const unlogged = troubleWithSettings(observed, good);
  if (unlogged) return { holds: false, ...unlogged };
  const difference = differenceIn(observed.mysql, status, good);
  if (difference) return fails('RestoreDiffers', difference);
  if (
    failedVerification &&
    (!status.lastVerified || isLater(failedVerification.time, status.lastVerified.time))
  )
    return fails('VerifyFailed', `Backup verification failed: ${sentence(failedVerification.message)}`);
  if (shortfall) return shortfall;
  if (good)
    return ofGoodBackup(
      good,
      last + laterWritesInWords(status, due, archive),
      notComparedMessage(observed.mysql, status),
    );
  return fails(
    'FirstBackup',
    children.backupJob || jobs.image
      ? 'The first backup has not finished. It starts once all members are ONLINE.'
      : 'The operator does not know its own image, which the Jobs run: set OPERATOR_IMAGE on it.',
  );
}

function ofGoodBackup(
  good: NonNullable<LastSuccessfulBackup>,
  words: string,
  doubt: string | undefined,
): Assessment {
  const message = [doubt, words, good.warning && sentence(good.warning)].filter(Boolean).join(' ');
  if (good.tablesLeftOut) return { holds: false, reason: 'TablesLeftOut', message };
  if (doubt) return { holds: undefined, reason: 'NotCompared', message };
  return { holds: true, reason: 'Fresh', message };
}

function laterWritesInWords(
  status: BackupStatus,
  due: Date | undefined,
  archive: Archive | undefined,
): string {
  if (status.continuousSince) return ' The binary log since then is in the bucket, too.';
  return due && !archive ? ' Later writes reach the bucket with the next scheduled backup.' : '';
}

/**
 * Returns the Protected reason for a failed backup. Unknown reasons, which another operator version may have
 * written, become BackupFailed.
 */
export const reasonOf = ({ reason }: NonNullable<BackupStatus['lastFailedBackup']>): ProtectionReason =>
  reason === 'StoreRefused' ? reason : 'BackupFailed';

const isSeen = ({ seenUntil }: BackupStatus, { endedAt }: JobRun): boolean =>
  seenUntil !== undefined && isLater(seenUntil, timestamp(new Date(endedAt)));

function withRun(status: BackupStatus, { outcome, endedAt, place }: JobRun): BackupStatus {
  const time = timestamp(new Date(endedAt));
  const seen = { ...status, seenUntil: time };
  if ('backup' in outcome) {
    const { name, bytes, seconds, version, dataBytes, gtidExecuted, settings, tablesLeftOut } =
      outcome.backup;
    const warning = outcome.warning?.slice(0, MAX_MESSAGE_CHARS);
    return {
      ...seen,
      firstRecoverabilityPoint: outcome.first,
      lastSuccessfulBackup: {
        name,
        time: outcome.backup.time,
        bytes,
        seconds,
        ...(version && { version }),
        ...(dataBytes && { dataBytes }),
        ...(gtidExecuted && { gtidExecuted }),
        ...(settings && { settings }),
        ...(tablesLeftOut && { tablesLeftOut }),
        ...(place && { place }),
        ...(warning && { warning }),
      },
    };
  }
  if ('verified' in outcome)
    return withVerification(seen, outcome.verified, { time, ...(place && { place }) });
  if ('restored' in outcome) return status;
  const { reason, message } = outcome.failed;
  const failure = { time, reason, message: message.slice(0, MAX_MESSAGE_CHARS), ...(place && { place }) };
  return reason === 'VerifyFailed'
    ? { ...seen, lastFailedVerification: failure }
    : { ...seen, lastFailedBackup: failure };
}

const withVerification = (
  status: BackupStatus,
  { name, timing }: Verified,
  run: { readonly time: string; readonly place?: string },
): BackupStatus => ({
  ...status,
  lastVerified: { name, ...run },
  ...(timing && { restoreTiming: timingAfter(timing, status.restoreTiming) }),
});

/** The maximum length of a Job's error or warning in the status. */
const MAX_MESSAGE_CHARS = 1_000;

const isLater = (a: string, b: string): boolean => Date.parse(a) > Date.parse(b);
const isEmpty = (status: BackupStatus): boolean => Object.keys(status).length === 0;

/**
 * Returns the status without the fields that each reconcile recomputes, which leaves the recorded results of
 * Jobs.
 */
function withoutAssessment(status: BackupStatus): BackupStatus {
  const {
    due: _due,
    continuousSince: _since,
    lastRecoverabilityPoint: _last,
    behindSince: _behind,
    restoreEstimate: _estimate,
    ...ofRuns
  } = status;
  return ofRuns;
}
