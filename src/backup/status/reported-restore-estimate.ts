/**
 * Computes status.backup.restoreEstimate. Under writes the estimate grows every minute, and each change of
 * the status triggers a reconcile, so the status follows it only in steps.
 */
import type { MysqlSpec, MysqlStatus } from '../../api/mysql.ts';
import type { ArchiverStatus } from './archiver-status.ts';
import { restoreTimeOf } from './estimate-restore-time.ts';
import { outlookOf } from './recovery-time-objective.ts';

type BackupStatus = NonNullable<MysqlStatus['backup']>;
export type RestoreEstimate = NonNullable<BackupStatus['restoreEstimate']>;

/** The reported time stays until the estimate differs from it by this share and by these seconds. */
const STEP = { share: 0.1, seconds: 30 };

/** Returns the estimate to report. It is the very one of `status` if that is still close enough. */
export function restoreEstimateOf(
  spec: MysqlSpec['backup'],
  status: BackupStatus,
  archive: ArchiverStatus | undefined,
  now: Date,
): RestoreEstimate | undefined {
  const { lastSuccessfulBackup: good, restoreEstimate: reported } = status;
  const time = restoreTimeOf(status, archive);
  if (!good || !time) return undefined;
  const seconds = Math.round(time.dataSeconds + time.logSeconds);
  const basis = time.isMeasured ? 'Verification' : 'Assumed';
  const warning = outlookOf(spec, good, time, now)?.warning;
  const isClose =
    reported?.basis === basis &&
    reported.warning === warning &&
    Math.abs(seconds - reported.seconds) < Math.max(STEP.seconds, STEP.share * reported.seconds);
  return isClose ? reported : { seconds, basis, ...(warning && { warning }) };
}
