/**
 * Defines the file in the data directory that records which full-text indexes have been through crash
 * recovery, which also ends every clone.
 *
 * Such an index may lack rows: recovery indexes only the rows above the last document id on disk, and so
 * misses a row that committed late. One tablespace id identifies the affected indexes, because each index has
 * tablespaces of its own, and their ids only grow.
 */
import { json } from '../agent-protocol/agent-value-codecs.ts';

export const RECOVERY_FILE = 'full-text-recovery';

/**
 * A query for the id of the newest tablespace of a table or index. It skips names without a slash, because
 * those are the server's internal tablespaces, which have the highest ids.
 */
export const LAST_SPACE =
  "SELECT MAX(SPACE + 0) FROM information_schema.INNODB_TABLESPACES_BRIEF WHERE NAME LIKE '%/%'";

export interface CrashRecoveryRecord {
  /** The time of the crash recovery, in seconds since the epoch. */
  readonly at: number;
  /**
   * The id of the newest tablespace at the time of the crash recovery. Full-text indexes in tablespaces up to
   * this id may lack rows. It is set to 0 once no such index remains.
   */
  readonly lastSpace: number;
}

export const crashRecoveryCodec = json<CrashRecoveryRecord>(
  ({ at, lastSpace }) => typeof at === 'number' && Number.isInteger(lastSpace),
);
