/** Decides whether backups can keep spec.backup.recoveryTimeObjective, and when that needs the next one. */
import type { MysqlSpec, MysqlStatus } from '../../api/mysql.ts';
import { durationOf, millisOf } from '../../api/timestamp.ts';
import { startOf } from '../repository/backup-object-names.ts';
import type { RestoreTime } from './estimate-restore-time.ts';

type Backup = NonNullable<NonNullable<MysqlStatus['backup']>['lastSuccessfulBackup']>;

/** The default of spec.backup.onLogGrowth.minInterval. */
export const MIN_INTERVAL = '1h';
/**
 * A backup is due when the replay of the binary log would take this share of the time that the objective
 * leaves for it. The rest covers the delay until that backup starts.
 */
const DUE_AT_SHARE = 0.9;

export interface Outlook {
  /** True if the next backup should start, so that it is complete before the objective is exceeded. */
  readonly isBackupDue: boolean;
  /** Why the objective is not kept, or will not be. The text has no figures that change with each write. */
  readonly warning?: string;
}

const refused = (objective: string, why: string): Outlook => ({
  isBackupDue: false,
  warning: `The recovery time objective of ${objective} cannot be kept, and starts no backup: ${why}.`,
});

/** Returns undefined without an objective. */
export function outlookOf(
  spec: MysqlSpec['backup'],
  good: Backup,
  { dataSeconds, logSeconds }: RestoreTime,
  now: Date,
): Outlook | undefined {
  const objective = spec?.recoveryTimeObjective;
  if (!objective) return undefined;
  const { enabled = true, minInterval = MIN_INTERVAL } = spec.onLogGrowth ?? {};
  const budget = durationOf(objective) / 1_000 - dataSeconds;
  if (budget <= 0)
    return refused(
      objective,
      'a restore takes longer even without any log. Raise spec.backup.recoveryTimeObjective, or use a faster volume or store',
    );
  if (!enabled)
    return logSeconds > budget
      ? refused(objective, 'spec.backup.onLogGrowth.enabled is false. Remove that, or schedule more backups')
      : { isBackupDue: false };

  // The log grows from the moment of the last backup until the next one is complete. That one can start once
  // minInterval has passed and the upload of the last one has ended.
  const taken = millisOf(good.time);
  const ended = (startOf(good.name)?.getTime() ?? taken) + good.seconds * 1_000;
  const earliest = Math.max(durationOf(minInterval), ended - taken) / 1_000;
  const growth = logSeconds / Math.max(earliest, (now.getTime() - taken) / 1_000);
  if (growth * (earliest + good.seconds) > budget)
    return refused(
      objective,
      'at the rate of writes since the last backup, the log gets too long before another backup can be complete. ' +
        'Raise spec.backup.recoveryTimeObjective, or lower spec.backup.onLogGrowth.minInterval. After a burst of writes, take a backup',
    );
  return {
    isBackupDue: logSeconds + growth * good.seconds >= DUE_AT_SHARE * budget,
    ...(logSeconds > budget && {
      warning: `A restore takes longer than the recovery time objective of ${objective}, until the next backup is complete.`,
    }),
  };
}
