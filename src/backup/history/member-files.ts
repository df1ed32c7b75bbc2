/**
 * Reads a member's binlog files, newest first. Each request has its own short connection, so that a search
 * keeps a purge from at most the file that it is reading.
 */
import { MAGIC } from '../../mysql/binlog/event-format.ts';
import { BinlogDump, Purged } from '../../mysql/binlog/stream-from-member.ts';
import { type GtidSet, intersection, isEmpty, parseGtidSet, subtract, union } from '../../mysql/gtid.ts';
import type { Target } from '../../mysql/sql/connect.ts';
import { withMemberSession } from '../../mysql/sql/member-session.ts';
import type { Row } from '../../mysql/sql/queryable.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { messageOf } from '../../util/error-message.ts';
import type { LogPart } from './log-part.ts';

export interface MemberLog {
  readonly name: string;
  readonly serverId: number;
  readonly executed: GtidSet;
  /** The executed transactions that the log lacks, because they were purged or came with a clone. */
  readonly purged: GtidSet;
  /** Yields the files that have any of the transactions `wanted`, newest first. */
  readonly files: (wanted: GtidSet) => AsyncIterable<LogPart>;
  /** Runs a query on a connection of its own. */
  readonly rows: (sql: string) => Promise<readonly Row[]>;
}

/** The timeout of a query in milliseconds. SHOW BINARY LOGS hangs on a full volume. */
const TIMEOUT_MS = 10_000;
/** The size limit of the list of files, which suffices for 200,000 of them. */
const MAX_LIST_BYTES = 8 * 1024 * 1024;

/** True for the errors of a dump and of SHOW BINLOG EVENTS whose file was purged after it was listed. */
export const isPurge = (error: unknown): boolean =>
  error instanceof Purged || messageOf(error).includes('Could not find target log');

/** Lists a member's log as it is at the time `now`, in microseconds since 1970. */
export async function openMemberLog(target: Target, now: number, signal: AbortSignal): Promise<MemberLog> {
  const rows = (sql: string) =>
    withMemberSession({ ...target, replyLimit: MAX_LIST_BYTES }, TIMEOUT_MS, signal, ({ server }) =>
      server.rows(sql),
    );
  // Read the GTIDs first, so that the listed sizes include all of those transactions.
  const [sets] = await rows(
    'SELECT @@global.gtid_executed AS executed, @@global.gtid_purged AS purged, @@server_id AS id',
  );
  const listed = await rows('SHOW BINARY LOGS');
  const executed = parseGtidSet(sets?.executed ?? '');
  const purged = parseGtidSet(sets?.purged ?? '');

  async function gtidsBefore(file: string): Promise<GtidSet> {
    const [, event] = await rows(`SHOW BINLOG EVENTS IN ${quoteText(file)} LIMIT 2`);
    if (event?.Event_type !== 'Previous_gtids') throw new Error(`${file} does not begin with a GTID set`);
    // The event omits transactions that were never in this member's log.
    return union(parseGtidSet(event.Info ?? ''), purged);
  }

  async function* files(wanted: GtidSet): AsyncGenerator<LogPart> {
    let after = executed;
    let last = now;
    for (const file of listed.toReversed()) {
      const before = await gtidsBefore(file.Log_name ?? '');
      const added = subtract(after, before);
      after = intersection(after, before);
      if (isEmpty(intersection(added, wanted))) continue;
      const dump = (skipped: GtidSet) => new BinlogDump(target, skipped, Number(file.File_size), signal);
      const start = await startOf(dump(before));
      const read = (only = added) => dump(union(before, subtract(added, only))).chunks();
      yield { source: target.name, before, added, ...start, last, read };
      last = start.begun;
    }
  }
  return { name: target.name, serverId: Number(sets?.id), executed, purged, files, rows };
}

/** Reads only the first chunk of a dump, whose format description event tells when the file was created. */
async function startOf(dump: BinlogDump): Promise<Pick<LogPart, 'first' | 'begun'>> {
  for await (const head of dump.chunks()) {
    // The event has whole seconds, so round up.
    const begun = (Buffer.from(head).readUInt32LE(MAGIC.length) + 1) * 1_000_000;
    return { begun, first: dump.result().first ?? begun };
  }
  throw new Error('it has executed transactions that are not in its log');
}
