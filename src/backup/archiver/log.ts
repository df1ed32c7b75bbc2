/** The port to the binary logs of members. Its adapter is the class Dump of src/mysql/binlog. */
import type { Read } from '../../mysql/binlog/dump.ts';
import type { GtidSet } from '../../mysql/gtid.ts';
import type { Member } from '../../mysql/members.ts';

export interface Log {
  /** Throws Purged, Retryable or Permanent. */
  chunks(): AsyncIterable<Uint8Array>;
  result(): Read;
}

/** What the log of that member has beyond `have`, up to about `limit` bytes. */
export type ReadLog = (member: Member, have: GtidSet, limit: number, signal: AbortSignal) => Log;
