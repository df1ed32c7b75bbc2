/**
 * Decides whether a restore from the last backup would meet an unsafe transaction: one whose replay may not
 * reproduce the original rows, such as IMPORT TABLESPACE.
 */
import { millisOf } from '../../api/timestamp.ts';
import type { UnsafeTransaction } from '../../mysql/binlog/unsafe-to-replay.ts';
import { timelineOf } from '../../mysql/group/timeline-marker-gtids.ts';
import { contains, isGtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import type { ArchiverStatus } from './archiver-status.ts';
import type { BackupDone } from './termination-message.ts';

/**
 * Returns the last archived transaction whose replay may not reproduce the original rows. Returns undefined
 * if there is none, or if the backup already contains it, so that a restore need not replay it.
 */
export function unsafeTransactionSince(
  { gtidExecuted, time, seconds }: Pick<BackupDone, 'gtidExecuted' | 'time' | 'seconds'>,
  { unsafe, history: timeline }: ArchiverStatus,
): UnsafeTransaction | undefined {
  if (!unsafe) return undefined;
  // Without a GTID set, check that the backup began after the transaction was found. `seconds` includes the
  // upload, so `time` minus `seconds` is a lower bound for the start.
  if (gtidExecuted === undefined || !isGtidSet(gtidExecuted))
    return millisOf(time) - 1_000 * seconds > millisOf(unsafe.foundAt) ? undefined : unsafe;
  const held = parseGtidSet(gtidExecuted);
  // The transaction no longer matters either if the backup is of a newer timeline. After an accepted data
  // loss the transaction may be gone, and no backup would ever contain it.
  return timelineOf(held) > timeline || contains(held, parseGtidSet(unsafe.gtid)) ? undefined : unsafe;
}
