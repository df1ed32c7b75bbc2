/**
 * Tracks in the status a digest of the primary's settings that affect binlog replay, such as the time zone.
 * While no primary reports them, the last value is kept.
 */
import { isArchived, type MysqlStatus } from '../../../api/mysql.ts';
import { timestamp } from '../../../api/timestamp.ts';
import type { Observed } from '../../observe/observed.ts';

type BackupStatus = NonNullable<MysqlStatus['backup']>;

export function replaySettingsStatus({ mysql, reports, at }: Observed): Pick<BackupStatus, 'settings'> {
  const known = mysql.status?.backup?.settings;
  const [digest, ...others] = reports.flatMap((report) => (report.answered && report.replaySettings) || []);
  // A partitioned former primary may report alongside its successor, so all reports must agree.
  const isClear = digest !== undefined && others.every((other) => other === digest);
  if (!isClear || digest === known?.digest || !isArchived(mysql)) return known ? { settings: known } : {};
  return { settings: { digest, ...(known && { changedAt: timestamp(at) }) } };
}
