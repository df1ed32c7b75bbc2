/**
 * Notices when the volumes went back to an earlier state: somebody put a snapshot of them back, or the disks have lost what they had promised to keep. The
 * group then gives the GTIDs of lost transactions to others. After a few writes, the sets alone look as if nothing had happened.
 */

import { microTimestamp } from '../../api/timestamp.ts';
import { Retryable } from '../../errors.ts';
import { Purged } from '../../mysql/binlog/dump.ts';
import { hasViewChange } from '../../mysql/binlog/events.ts';
import { compareVersions } from '../../mysql/dialect.ts';
import { contains, type GtidSet, parseGtidSet, subtract } from '../../mysql/gtid.ts';
import { archivedBy, type Segment } from '../repository/index-file.ts';
import type { Log, ReadLog } from './log.ts';
import type { Sources } from './sources.ts';

/** The oldest version whose members were seen to agree on the times of transactions. */
const SAME_TIMES = '8.0.33';
/** Bytes after the file's head within which a change of the view shows. */
const ENOUGH = 4_096;

/**
 * Whether that has happened since this segment was written. `ask`: the members once more, as another function may have archived what was written since they
 * were asked. Throws what keeps all members from telling.
 */
export async function hasForked(
  segment: Segment,
  { known, members }: Sources,
  ask: () => Promise<Sources | undefined>,
  read: ReadLog,
  signal: AbortSignal,
): Promise<boolean> {
  const archived = archivedBy(segment);
  if (!contains(known, archived)) {
    const now = await ask();
    if (!now) throw new Retryable('the group is no longer available to read the binary log from');
    if (!contains(now.known, archived)) return true;
  }
  const { end, server } = segment;
  if (!end || compareVersions(server, SAME_TIMES) < 0) return false;
  // when no member has it in its log any more, nobody can tell, and lost transactions were young ones
  const committedAt = await timeOf(end.gtid, members, read, signal);
  return committedAt !== undefined && committedAt !== end.committedAt;
}

/** Transactions among which the newest is looked for. Each member counts in a range of its own, so their ends are among these. */
const CANDIDATES = 10;

/** The newest of these transactions, as far as a log still has it. A chain may begin without a transaction of its own: its first segment notes this one. */
export async function newestOf(
  transactions: GtidSet,
  { members }: Sources,
  read: ReadLog,
  signal: AbortSignal,
): Promise<Segment['end']> {
  const ends = [...transactions].flatMap(([source, ranges]) => ranges.map(([, last]) => `${source}:${last}`));
  let newest: Segment['end'];
  for (const gtid of ends.slice(-CANDIDATES)) {
    const committedAt = await timeOf(gtid, members, read, signal);
    if (committedAt !== undefined && committedAt > (newest?.committedAt ?? ''))
      newest = { gtid, committedAt };
  }
  return newest;
}

/** When it was committed, as the first member says that still has it in its log. Undefined: none has, or it is a change of the view. */
async function timeOf(
  gtid: string,
  members: Sources['members'],
  read: ReadLog,
  signal: AbortSignal,
): Promise<string | undefined> {
  const wanted = parseGtidSet(gtid);
  let failure: unknown;
  for (const { member, executed } of members) {
    // one that lags has not written it yet
    if (!contains(executed, wanted)) continue;
    const log = read(member, subtract(executed, wanted), 1, signal);
    try {
      // before 8.3 these take GTIDs, and each member notes its own time for them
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

/** The first events tell all that is needed, and the transaction may be long. */
async function beginningOf(log: Log): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of log.chunks()) {
    if (chunks.push(Buffer.from(chunk)) > 1) bytes += chunk.length;
    if (bytes >= ENOUGH) break;
  }
  return Buffer.concat(chunks);
}
