/**
 * Checks that the last backup could still be restored with this Mysql's current spec. The backup Job checked
 * this when it ran, but the bucket, image or volume size may have changed since.
 */
import { specSize } from '../../../api/mysql.ts';
import type { ProtectionReason } from '../../../api/reasons.ts';
import type { ArchiverStatus } from '../../../backup/status/archiver-status.ts';
import { restoreCapacityBytes } from '../../../backup/status/backup-due-by-binlog-growth.ts';
import { checkOf } from '../../../backup/status/bucket-findings.ts';
import { compareVersions } from '../../../mysql/dialect-for-version.ts';
import { seriesOf, upgradeObstacle } from '../../../mysql/upgrade-paths.ts';
import type { Observed } from '../../observe/observed.ts';
import { unreplayableChangeSinceBackup } from './desired-detect-unreplayable-changes.ts';
import type { LastSuccessfulBackup } from './desired-next-backup-deadline.ts';
import { replaySettingsStatus } from './facts-binlog-replay-settings.ts';

export type Backup = NonNullable<LastSuccessfulBackup>;

/**
 * Returns the members' MySQL versions, oldest first. Versions in the status are included, so that a
 * restarting member still counts.
 */
export const versionsIn = ({ mysql, reports }: Observed): readonly string[] =>
  [
    ...reports.flatMap((report) => (report.answered ? report.version : [])),
    ...(mysql.status?.members ?? []).flatMap(({ version }) => version ?? []),
  ].sort(compareVersions);

/** Describes the objects that the archiver has found missing or damaged, if there are any. */
function lossInBucket(
  good: Backup,
  { mysql, children }: Observed,
  archiverStatus: ArchiverStatus | undefined,
): { readonly reason: ProtectionReason; readonly message: string } | undefined {
  const isHibernated = mysql.spec.size === 0 && !children.statefulSet?.spec?.replicas;
  const next = isHibernated
    ? 'Keep the volumes, and raise spec.size to take the next backup.'
    : 'The next backup starts now.';
  const advice = `is missing from the bucket or damaged. Check the bucket's lifecycle rules. ${next}`;
  if (archiverStatus?.missingBackup === good.name)
    return { reason: 'BackupMissing', message: `The last backup, ${good.name}, ${advice}` };
  return checkOf(good, archiverStatus)?.hasGap
    ? { reason: 'Gap', message: `A part of the binary log after the last backup, ${good.name}, ${advice}` }
    : undefined;
}

export function obstacleToRestore(
  good: Backup,
  observed: Observed,
  archiverStatus: ArchiverStatus | undefined,
): { readonly reason: ProtectionReason; readonly message: string } | undefined {
  const { mysql } = observed;
  const { name, version, dataBytes = 0 } = good;
  const loss = lossInBucket(good, observed, archiverStatus);
  if (loss) return loss;
  const backup = { ...mysql.status?.backup, ...replaySettingsStatus(observed) };
  const outdated = unreplayableChangeSinceBackup(
    { ...mysql, status: { ...mysql.status, backup } },
    good,
    archiverStatus,
  );
  if (outdated) {
    const next =
      mysql.spec.size === 0 ? '. Keep the volumes, and raise spec.size to take it' : ', which is due now';
    return {
      reason: 'BackupOutdated',
      message: `${outdated.message} A restore of later writes needs the next backup${next}.`,
    };
  }
  const newest = versionsIn(observed).at(-1);
  if (version && newest && seriesOf(newest) !== seriesOf(version))
    return {
      reason: 'VersionChanged',
      message: `The last backup holds data of MySQL ${version}. The next one starts when the members run ${seriesOf(newest)}.`,
    };
  const obstacle = version && upgradeObstacle(mysql.spec.image, version);
  if (obstacle)
    return {
      reason: 'VersionChanged',
      message: `spec.image would not restore the last backup. ${obstacle}.`,
    };
  const recovery =
    archiverStatus?.recovery?.backup === name ? archiverStatus.recovery : { dataBytes, logBytes: 0 };
  const volume = restoreCapacityBytes(mysql);
  if (recovery.dataBytes + recovery.logBytes <= volume) return undefined;
  const size = `spec.storage.size (${specSize(mysql)})`;
  return {
    reason: 'VolumeTooSmall',
    message:
      recovery.dataBytes > volume
        ? `A restore of the last backup needs more than ${size}: raise it.`
        : `A restore of the last backup and the binary log since needs more than ${size}: take a backup, or raise it.`,
  };
}
