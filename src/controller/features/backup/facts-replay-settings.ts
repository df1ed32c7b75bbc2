/** The settings with which the primary writes the binary log, as the status keeps them. While no primary tells, it keeps what it has. */
import { isArchived, type MysqlStatus } from '../../../api/mysql.ts';
import { timestamp } from '../../../api/timestamp.ts';
import type { Observed } from '../../observe/observed.ts';

type BackupStatus = NonNullable<MysqlStatus['backup']>;

export function settingsStatus({ mysql, reports, at }: Observed): Pick<BackupStatus, 'settings'> {
  const known = mysql.status?.backup?.settings;
  const [digest, ...others] = reports.flatMap((report) => (report.answered && report.replaySettings) || []);
  // a primary that was cut off may still answer beside its successor
  const isClear = digest !== undefined && others.every((other) => other === digest);
  if (!isClear || digest === known?.digest || !isArchived(mysql)) return known ? { settings: known } : {};
  return { settings: { digest, ...(known && { changedAt: timestamp(at) }) } };
}
