/** Whether a restore of the last backup would have to replay a transaction that is unsafe to replay. */
import { millisOf } from '../../api/timestamp.ts';
import type { Unsafe } from '../../mysql/binlog/unsafe.ts';
import { timelineOf } from '../../mysql/group/timeline.ts';
import { contains, isGtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import type { ArchiverStatus } from './archiver-status.ts';
import type { BackupDone } from './termination-message.ts';

/** Undefined: there is none, or the backup has it. */
export function unsafeSince(
  { gtidExecuted, time, seconds }: Pick<BackupDone, 'gtidExecuted' | 'time' | 'seconds'>,
  { unsafe, history: timeline }: ArchiverStatus,
): Unsafe | undefined {
  if (!unsafe) return undefined;
  // `seconds` includes the upload, so the backup began no earlier than this
  if (gtidExecuted === undefined || !isGtidSet(gtidExecuted))
    return millisOf(time) - 1_000 * seconds > millisOf(unsafe.foundAt) ? undefined : unsafe;
  const held = parseGtidSet(gtidExecuted);
  // after an accepted loss, the transaction may be gone for good, and no backup would ever have it
  return timelineOf(held) > timeline || contains(held, parseGtidSet(unsafe.gtid)) ? undefined : unsafe;
}
