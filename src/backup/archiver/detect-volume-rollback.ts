/**
 * Detects a fork: the volumes were rolled back, because a snapshot was restored or the disks lost synced
 * writes. The group then reuses the GTIDs of the lost transactions. After a few writes the GTID sets look
 * normal again, so commit timestamps are compared too.
 */

import { microTimestamp } from '../../api/timestamp.ts';
import { Retryable } from '../../errors.ts';
import { hasViewChange } from '../../mysql/binlog/event-format.ts';
import { Purged } from '../../mysql/binlog/stream-from-member.ts';
import { compareVersions } from '../../mysql/dialect-for-version.ts';
import { contains, type GtidSet, parseGtidSet, subtract } from '../../mysql/gtid.ts';
import { gtidsAfterSegment, type Segment } from '../repository/index-of-one-segment.ts';
import type { BinlogStream, ReadLog } from './binlog-reader-interface.ts';
import type { BinlogSources } from './choose-source-members.ts';

/**
 * The oldest MySQL version on which all members were observed to log the same commit timestamp for a
 * transaction.
 */
const MIN_VERSION_WITH_SAME_TIMESTAMPS = '8.0.33';
/** How many bytes after the binlog header are read to recognize a view change event. */
const VIEW_CHANGE_SCAN_BYTES = 4_096;

/**
 * True if the volumes were rolled back after this segment was archived. `rereadSources` queries the members
 * again, because another archiver instance may have archived transactions that are newer than the first
 * query. Throws if errors prevent every member from serving its log.
 */
export async function wasRolledBack(
  segment: Segment,
  { known, members }: BinlogSources,
  rereadSources: () => Promise<BinlogSources | undefined>,
  read: ReadLog,
  signal: AbortSignal,
): Promise<boolean> {
  const archived = gtidsAfterSegment(segment);
  if (!contains(known, archived)) {
    const now = await rereadSources();
    if (!now) throw new Retryable('the group is no longer available to read the binary log from');
    if (!contains(now.known, archived)) return true;
  }
  const { end, server } = segment;
  if (!end || compareVersions(server, MIN_VERSION_WITH_SAME_TIMESTAMPS) < 0) return false;
  // If every member has purged the transaction, its timestamp cannot be compared. Assume that there was no
  // rollback then, because a rollback loses recent transactions, and a purged one is old.
  const committedAt = await commitTimeOf(end.gtid, members, read, signal);
  return committedAt !== undefined && committedAt !== end.committedAt;
}

/**
 * The maximum number of GTID ranges whose last transaction is a candidate for the newest one. Each member
 * assigns GTIDs from its own range, so the highest number need not be the newest.
 */
const MAX_CANDIDATES = 10;

/**
 * Returns the GTID and commit time of the newest of these transactions that is still in a member's binary
 * log. An empty binlog segment has no last transaction of its own, so it records this one. If the same GTID
 * later has another commit time, the volumes were rolled back.
 */
export async function newestTransactionInBinlog(
  transactions: GtidSet,
  { members }: BinlogSources,
  read: ReadLog,
  signal: AbortSignal,
): Promise<Segment['end']> {
  const ends = [...transactions].flatMap(([source, ranges]) => ranges.map(([, last]) => `${source}:${last}`));
  let newest: Segment['end'];
  for (const gtid of ends.slice(-MAX_CANDIDATES)) {
    const committedAt = await commitTimeOf(gtid, members, read, signal);
    if (committedAt !== undefined && committedAt > (newest?.committedAt ?? ''))
      newest = { gtid, committedAt };
  }
  return newest;
}

/**
 * Returns a transaction's commit timestamp from the first member that still has the transaction in its log.
 * Returns undefined if no member has it, or if it is a view change.
 */
async function commitTimeOf(
  gtid: string,
  members: BinlogSources['members'],
  read: ReadLog,
  signal: AbortSignal,
): Promise<string | undefined> {
  const wanted = parseGtidSet(gtid);
  let failure: unknown;
  for (const { member, executed } of members) {
    // A lagging member has not logged the transaction yet.
    if (!contains(executed, wanted)) continue;
    const log = read(member, subtract(executed, wanted), 1, signal);
    try {
      // Before MySQL 8.3, view changes take GTIDs, and each member logs its own timestamp for them.
      if (hasViewChange(await beginningOf(log))) return undefined;
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof Purged)) failure = error;
      continue;
    }
    const { end } = log.result();
    if (end?.gtid === gtid) return microTimestamp(end.committedAt);
  }
  if (failure) throw failure;
  return undefined;
}

/**
 * Reads only the start of a binlog stream. The first events identify the transaction, and the rest may be
 * large.
 */
async function beginningOf(log: BinlogStream): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of log.chunks()) {
    if (chunks.push(Buffer.from(chunk)) > 1) bytes += chunk.length;
    if (bytes >= VIEW_CHANGE_SCAN_BYTES) break;
  }
  return Buffer.concat(chunks);
}
