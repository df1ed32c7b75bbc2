/**
 * The interface through which the archiver reads a member's binary log. The class Dump in src/mysql/binlog
 * implements it.
 */
import type { Read } from '../../mysql/binlog/dump.ts';
import type { GtidSet } from '../../mysql/gtid.ts';
import type { Member } from '../../mysql/members.ts';

export interface Log {
  /** Streams the log in the format of a binlog file. Throws Purged, Retryable or Permanent. */
  chunks(): AsyncIterable<Uint8Array>;
  result(): Read;
}

/** Reads the transactions in a member's binary log that are not in `have`, up to about `limit` bytes. */
export type ReadLog = (member: Member, have: GtidSet, limit: number, signal: AbortSignal) => Log;
