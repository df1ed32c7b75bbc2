/**
 * Decides whether a restore from the last backup would have to replay a transaction that is unsafe to replay.
 */
import { millisOf } from '../../api/timestamp.ts';
import type { UnsafeTransaction } from '../../mysql/binlog/unsafe-to-replay.ts';
import { timelineOf } from '../../mysql/group/timeline.ts';
import { contains, isGtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import type { ArchiverStatus } from './archiver-status.ts';
import type { BackupDone } from './termination-message.ts';

/**
 * Returns the archive's last unsafe transaction, or undefined if there is none or the backup already contains
 * it.
 */
export function unsafeSince(
  { gtidExecuted, time, seconds }: Pick<BackupDone, 'gtidExecuted' | 'time' | 'seconds'>,
  { unsafe, history: timeline }: ArchiverStatus,
): UnsafeTransaction | undefined {
  if (!unsafe) return undefined;
  // Without a GTID set, check that the backup began after the transaction was found. `seconds` includes the
  // upload, so `time` minus `seconds` is a lower bound for the start.
  if (gtidExecuted === undefined || !isGtidSet(gtidExecuted))
    return millisOf(time) - 1_000 * seconds > millisOf(unsafe.foundAt) ? undefined : unsafe;
  const held = parseGtidSet(gtidExecuted);
  // A backup of a newer timeline counts too. After an accepted data loss the transaction may be gone, and no
  // backup would ever contain it.
  return timelineOf(held) > timeline || contains(held, parseGtidSet(unsafe.gtid)) ? undefined : unsafe;
}
