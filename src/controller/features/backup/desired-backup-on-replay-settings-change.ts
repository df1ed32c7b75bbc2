/**
 * Requests a new backup when the primary's replay settings change. A backup records a single set of settings
 * with which the later binary log is replayed (src/mysql/config/read-binlog-replay-settings.ts), so it cannot
 * cover writes made with other settings.
 */
import { isArchived, type Mysql } from '../../../api/mysql.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { type LastSuccessfulBackup, startedAt } from './desired-next-backup-deadline.ts';

export function replaySettingsChanged(mysql: Mysql, good: NonNullable<LastSuccessfulBackup>) {
  const now = mysql.status?.backup?.settings;
  if (!now || !isArchived(mysql)) return undefined;
  const differs = good.settings !== undefined && good.settings !== now.digest;
  // Any change after the backup's start counts, even if it was reverted or the backup records no settings.
  const isLater = millisOf(now.changedAt) > (startedAt(good) ?? 0);
  if (!differs && !isLater) return undefined;
  return {
    what: 'settings',
    message: `The primary's time zone, or another setting that the binary log does not carry, has changed${now.changedAt ? ` by ${now.changedAt}` : ''}.`,
  };
}
