/**
 * Crash recovery, which also ends each clone, indexes only the rows above the last document id on disk, and misses one that was committed late. A
 * file in the data directory records which full-text indexes have been through it: each has tablespaces of its own, and their ids only grow.
 */
import { json } from '../protocol/codec.ts';

export const RECOVERY_FILE = 'full-text-recovery';

/** The server's own tablespaces have the highest ids, and no slash. */
export const LAST_SPACE =
  "SELECT MAX(SPACE + 0) FROM information_schema.INNODB_TABLESPACES_BRIEF WHERE NAME LIKE '%/%'";

export interface Recovery {
  /** Seconds since the epoch. */
  readonly at: number;
  /** The id of the newest tablespace at that time; 0 once no full-text index is that old. */
  readonly lastSpace: number;
}

export const recovery = json<Recovery>(
  ({ at, lastSpace }) => typeof at === 'number' && Number.isInteger(lastSpace),
);
