/**
 * Estimates how long the Job of a restore to the latest point would take. The archiver and the reconciler
 * share this, because they must agree on when a backup is due.
 */
import type { MysqlStatus } from '../../api/mysql.ts';
import { count, isGtidSet, parseGtidSet, subtract } from '../../mysql/gtid.ts';
import type { ArchiverStatus } from './archiver-status.ts';

type BackupStatus = NonNullable<MysqlStatus['backup']>;
export type RestoreTiming = NonNullable<BackupStatus['restoreTiming']>;

/** The speeds of download and binary log replay that are assumed until a verification has measured them. */
const ASSUMED = {
  dataBytesPerSecond: 80e6,
  logBytesPerSecond: 10e6,
  transactionsPerSecond: 3_000,
  otherSeconds: 30,
};
/**
 * The shortest binary log replay that counts as a measurement of its speed. A shorter one is mostly startup.
 */
const MIN_LOG_MILLIS = 5_000;

export interface RestoreTime {
  /** The seconds that a restore takes without any log. */
  readonly dataSeconds: number;
  /** The seconds to download and replay the log since the last backup. */
  readonly logSeconds: number;
  /** False if a rate is assumed that matters for the result. */
  readonly isMeasured: boolean;
}

/**
 * Returns the seconds of a replay at the assumed rates. A verification scales both rates by one factor,
 * because its one duration cannot tell the cost of the bytes from that of the commits.
 */
const assumedLogSeconds = (bytes: number, transactions: number): number =>
  bytes / ASSUMED.logBytesPerSecond + transactions / ASSUMED.transactionsPerSecond;

const hasEnoughLog = ({ logMillis, logTransactions }: RestoreTiming): boolean =>
  logMillis >= MIN_LOG_MILLIS && logTransactions > 0;

/** Returns the timing to keep after a verification. One with little log keeps the log of an earlier one. */
export function timingAfter(latest: RestoreTiming, earlier: RestoreTiming | undefined): RestoreTiming {
  if (hasEnoughLog(latest) || !earlier || !hasEnoughLog(earlier)) return latest;
  const { logBytes, logTransactions, logMillis } = earlier;
  return { ...latest, logBytes, logTransactions, logMillis };
}

/** Returns undefined if the status has no backup of a known size. */
export function restoreTimeOf(
  { lastSuccessfulBackup: good, restoreTiming: timing }: BackupStatus,
  archive: Pick<ArchiverStatus, 'recovery' | 'gtids'> | undefined,
): RestoreTime | undefined {
  const recovery = archive?.recovery?.backup === good?.name ? archive?.recovery : undefined;
  const dataBytes = recovery?.dataBytes ?? good?.dataBytes;
  if (!good || dataBytes === undefined) return undefined;
  const dataSeconds = timing?.dataBytes
    ? (timing.otherMillis + (timing.dataMillis * dataBytes) / timing.dataBytes) / 1_000
    : ASSUMED.otherSeconds + dataBytes / ASSUMED.dataBytesPerSecond;
  const assumed = recovery
    ? assumedLogSeconds(
        recovery.logBytes,
        transactionsAfter(good.gtidExecuted, archive?.gtids ?? '', recovery.logBytes, timing),
      )
    : 0;
  if (timing && hasEnoughLog(timing)) {
    const factor = timing.logMillis / 1_000 / assumedLogSeconds(timing.logBytes, timing.logTransactions);
    return { dataSeconds, logSeconds: assumed * factor, isMeasured: true };
  }
  const isLogShort = assumed <= Math.max(MIN_LOG_MILLIS / 1_000, dataSeconds / 10);
  return { dataSeconds, logSeconds: assumed, isMeasured: timing !== undefined && isLogShort };
}

/**
 * Counts the archived transactions that the backup lacks. If its GTID set is too long for the status, they
 * are taken to be as large as those of the last verification.
 */
function transactionsAfter(
  inBackup: string | undefined,
  archived: string,
  logBytes: number,
  timing: RestoreTiming | undefined,
): number {
  if (inBackup !== undefined && isGtidSet(inBackup))
    return count(subtract(parseGtidSet(archived), parseGtidSet(inBackup)));
  return timing?.logBytes ? (logBytes * timing.logTransactions) / timing.logBytes : 0;
}
