/**
 * Marks the last backup as outdated if a setting or session kept writes out of the binary log after it
 * started. Neither that backup nor a binlog replay would restore those writes.
 */
import type { Mysql } from '../../../api/mysql.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { type LastSuccessfulBackup, startedAt } from '../backup/desired-next-backup-deadline.ts';

export function outdatedBySettingUntil(
  until: string | undefined,
  good: NonNullable<LastSuccessfulBackup>,
): { readonly what: string; readonly message: string } | undefined {
  const started = startedAt(good) ?? millisOf(good.time);
  return until && started < millisOf(until)
    ? {
        what: `settings ${until}`,
        message: `A setting could keep writes out of the binary log until ${until}.`,
      }
    : undefined;
}

export const backupOutdatedBySetting = ({ status }: Mysql, good: NonNullable<LastSuccessfulBackup>) =>
  outdatedBySettingUntil(status?.settings?.unloggedUntil, good);

export function outdatedBySessionUntil(
  until: string | undefined,
  good: NonNullable<LastSuccessfulBackup>,
): ReturnType<typeof outdatedBySettingUntil> {
  return (
    outdatedBySettingUntil(until, good) && {
      what: `unlogged ${until}`,
      message: `Writes may have bypassed the binary log before ${until}.`,
    }
  );
}

export const backupOutdatedBySession = ({ status }: Mysql, good: NonNullable<LastSuccessfulBackup>) =>
  outdatedBySessionUntil(status?.unloggedWrites?.backupAfter, good);
