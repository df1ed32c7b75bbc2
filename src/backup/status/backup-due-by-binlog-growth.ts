/**
 * Decides when the binary log has grown enough to make a new backup due. The archiver and the reconciler
 * share this rule because they must agree.
 */
import { type Mysql, specSize } from '../../api/mysql.ts';
import { durationOf, millisOf } from '../../api/timestamp.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import type { ArchiverStatus } from './archiver-status.ts';
import { restoreTimeOf } from './estimate-restore-time.ts';
import { MIN_INTERVAL, outlookOf } from './recovery-time-objective.ts';

/**
 * A backup is due when data and log would take this fraction of the restore volume. A restore puts both on
 * one volume, so the backup should finish before they fill it.
 */
const NEARLY_FULL = 0.8;
/**
 * When data and binary log would nearly fill the volume of a restore, an extra backup is taken only if the
 * log exceeds this fraction of the volume. A new backup saves a restore only the log, so with less log it
 * would hardly help.
 */
const MIN_LOG_FRACTION = 0.05;

/**
 * The fraction of a volume that its file system makes available. The constant below reserves bytes for the
 * redo log and other files that no backup contains.
 */
const USABLE_FRACTION = 0.9;
const SERVER_FILES_BYTES = 160 * 2 ** 20;

/** Returns the bytes available for data and log in a restore to a volume of this Mysql's size. */
export const restoreCapacityBytes = (mysql: Mysql): number =>
  Math.max(0, (quantity(specSize(mysql)) ?? 0) * USABLE_FRACTION - SERVER_FILES_BYTES);

/**
 * Returns the time from which log growth makes a backup due, in milliseconds since 1970, or undefined if it
 * makes none due.
 */
export function growthBackupDueAt(
  mysql: Mysql,
  archive: Pick<ArchiverStatus, 'recovery' | 'gtids'>,
  now: Date,
): number | undefined {
  const { recovery } = archive;
  const { enabled = true, minInterval = MIN_INTERVAL } = mysql.spec.backup?.onLogGrowth ?? {};
  const { lastSuccessfulBackup: good, lastFailedBackup: bad } = mysql.status?.backup ?? {};
  if (!enabled || !recovery || recovery.backup !== good?.name) return undefined;
  const { dataBytes, logBytes } = recovery;
  const volume = restoreCapacityBytes(mysql);
  const room = Math.max(volume * NEARLY_FULL - dataBytes, volume * MIN_LOG_FRACTION);
  const time = restoreTimeOf(mysql.status?.backup ?? {}, archive);
  const isDueForObjective = time && outlookOf(mysql.spec.backup, good, time, now)?.isBackupDue;
  if (logBytes <= Math.min(dataBytes, room) && !isDueForObjective) return undefined;
  const earliest = Math.max(millisOf(good.time), millisOf(bad?.time)) + durationOf(minInterval);
  // The log that is written during a long upload can make the next backup due at once. A pause as long as the
  // backup keeps them from running all the time. An objective has its own guard against that.
  return isDueForObjective ? earliest : Math.max(earliest, millisOf(good.time) + 2_000 * good.seconds);
}
