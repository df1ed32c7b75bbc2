/** Reports backups and restores in the status and in Kubernetes Events. */

import { conditionOf, mayBeProtected } from '../../../api/mysql.ts';
import type { ProtectionReason, State } from '../../../api/reasons.ts';
import { millisOf } from '../../../api/timestamp.ts';
import type { EventToRecord } from '../../../kubernetes/client-interface.ts';
import type { Facts } from '../../facts/facts.ts';
import { jobOutcomeOfPod } from '../../facts/finished-job-outcomes.ts';
import type { ResyncFragment, StatusFragment } from '../../report/status-fragment-types.ts';
import { reasonOf } from './facts-protected-condition.ts';

export const backupStatus: StatusFragment = ({ protection, pendingJobs }) => ({
  backup: protection.status,
  pendingJobs: pendingJobs.length > 0 ? [...pendingJobs] : undefined,
});

export const backupResync: ResyncFragment = ({ status }) => {
  const { due, behindSince, seenUntil } = status.backup ?? {};
  // No event signals that a backup or the binlog archive is late. The periodic resync must therefore trigger
  // reconciles for both, until the Protected condition reports a problem.
  const looksProtected = mayBeProtected(status);
  return {
    deadlines: [
      // Request a reconcile from every resync while a Job is pending. Its deletion could otherwise go
      // unnoticed, because that event carries only the Job's name, which need not reveal its Mysql.
      status.pendingJobs && { reason: 'a Job was pending' },
      looksProtected && due !== undefined && { reason: 'a backup is due', time: due },
      looksProtected && behindSince !== undefined && { reason: 'its archive is behind' },
    ],
    expected: { stuckJobPod: false },
    seenUntil: { jobEnd: millisOf(seenUntil) },
  };
};

/**
 * Returns the Events about backups. Every failed run gets one, because the next run may succeed before a user
 * sees the condition.
 */
export function backupEvents({ observed: { mysql }, protection }: Facts): readonly EventToRecord[] {
  const about = (
    type: EventToRecord['type'],
    reason: EventToRecord['reason'],
    note: string,
  ): EventToRecord => ({
    regarding: mysql,
    type,
    reason,
    action: 'BackUp',
    note,
  });
  const { holds, reason, message, status } = protection;
  const before = mysql.status?.backup;
  const {
    lastFailedBackup: failedBackup,
    lastFailedVerification: failedVerification,
    notCompared,
  } = status ?? {};
  const failures = [
    ...(failedBackup && failedBackup.time !== before?.lastFailedBackup?.time
      ? [about('Warning', reasonOf(failedBackup), failedBackup.message)]
      : []),
    ...(failedVerification && failedVerification.time !== before?.lastFailedVerification?.time
      ? [about('Warning', 'VerifyFailed', failedVerification.message)]
      : []),
    ...(notCompared && notCompared.time !== before?.notCompared?.time
      ? [about('Warning', 'RestoreNotCompared', notCompared.message)]
      : []),
  ];
  const previous = conditionOf(mysql.status, 'Protected');
  if (!previous || previous.reason === reason) return failures;
  if (holds) return [...failures, about('Normal', 'Protected', message)];
  return failures.length === 0 && REASONS_WITHOUT_FAILED_JOB.has(reason)
    ? [about('Warning', reason, message)]
    : failures;
}

/**
 * The reasons of the Protected condition that can arise without a failed Job, such as a late backup or an
 * archiving problem. A change to one of them gets its own warning Event.
 */
const REASONS_WITHOUT_FAILED_JOB: ReadonlySet<ProtectionReason> = new Set([
  'BackupLate',
  'ArchiveLate',
  'WritesMissing',
  'NotCompared',
  'ArchiveFailed',
  'StoreRefused',
  'Gap',
  'BackupMissing',
  'BackupOutdated',
  'MembersDiffer',
  'VolumeTooSmall',
  'TablesLeftOut',
]);

/**
 * Returns the Event that names the point that a restore reached, which may be earlier than requested. It is
 * emitted when the Mysql leaves the state Restoring, which happens once and while the Job's pod with the
 * result still exists.
 */
export function restoreEvents({ observed: { mysql, jobs } }: Facts, next: State): readonly EventToRecord[] {
  if (conditionOf(mysql.status, 'Ready')?.reason !== 'Restoring' || next === 'Restoring') return [];
  const ends = jobs.pods.flatMap((pod) => jobOutcomeOfPod(pod) ?? []).sort((a, b) => a.endedAt - b.endedAt);
  const done = ends.flatMap(({ outcome }) => ('restored' in outcome ? outcome.restored.message : [])).at(-1);
  return done === undefined
    ? []
    : [{ regarding: mysql, type: 'Normal', reason: 'Restored', action: 'Restore', note: done }];
}
