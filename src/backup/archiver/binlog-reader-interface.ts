/**
 * The interface through which the archiver reads a member's binary log. The class Dump in src/mysql/binlog
 * implements it.
 */
import type { DumpResult } from '../../mysql/binlog/stream-from-member.ts';
import type { GtidSet } from '../../mysql/gtid.ts';
import type { Member } from '../../mysql/members-interface.ts';

export interface BinlogStream {
  /** Streams the log in the format of a binlog file. Throws Purged, Retryable or Permanent. */
  chunks(): AsyncIterable<Uint8Array>;
  result(): DumpResult;
}

/** Reads the transactions in a member's binary log that are not in `have`, up to about `limit` bytes. */
export type ReadLog = (member: Member, have: GtidSet, limit: number, signal: AbortSignal) => BinlogStream;
