/** A backup records one set of settings for the replay of its log (src/mysql/config/replay-settings.ts). What the primary writes with another set needs a new one. */
import { isArchived, type Mysql } from '../../../api/mysql.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { type Good, startedAt } from './desired-due.ts';

export function settingsChanged(mysql: Mysql, good: NonNullable<Good>) {
  const now = mysql.status?.backup?.settings;
  if (!now || !isArchived(mysql)) return undefined;
  const differs = good.settings !== undefined && good.settings !== now.digest;
  // also when they were changed back, and when the backup records none
  const isLater = millisOf(now.changedAt) > (startedAt(good) ?? 0);
  if (!differs && !isLater) return undefined;
  return {
    what: 'settings',
    message: `The primary's time zone, or another setting that the binary log does not carry, has changed${now.changedAt ? ` by ${now.changedAt}` : ''}.`,
  };
}
