/** Interprets what the archiver has found when it checked the bucket, for the archiver and the reconciler. */
import type { MysqlStatus } from '../../api/mysql.ts';
import type { ArchiverStatus, BucketCheck } from './archiver-status.ts';

type Backup = Pick<NonNullable<NonNullable<MysqlStatus['backup']>['lastSuccessfulBackup']>, 'name'>;

/** Returns the last check of the bucket, unless it was made for another backup. */
export const checkOf = (
  good: Backup | undefined,
  archiverStatus: ArchiverStatus | undefined,
): BucketCheck | undefined =>
  good && archiverStatus?.checked?.backup === good.name ? archiverStatus.checked : undefined;

/** True if the bucket has lost a part of this backup, or of the binary log after it. */
export const hasLostObjects = (
  good: Backup | undefined,
  archiverStatus: ArchiverStatus | undefined,
): boolean =>
  good !== undefined &&
  (archiverStatus?.missingBackup === good.name || checkOf(good, archiverStatus)?.hasGap === true);
