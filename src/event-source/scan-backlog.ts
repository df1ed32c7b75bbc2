/**
 * Reads ahead in the log without sending anything: to find where a source with spec.startAt begins, and which
 * names the hidden columns had in the changes that wait.
 */
import type { SourceSettings } from '../api/source.ts';
import { microsOf } from '../api/timestamp.ts';
import { BOUNDARY_EVENTS, HEADER, LENGTH_AT, TYPE_AT } from '../mysql/binlog/event-format.ts';
import { GtidSetBuilder } from '../mysql/binlog/gtid-set-builder.ts';
import { streamBinlogEvents } from '../mysql/binlog/stream-events-from-member.ts';
import { timelineOf, withoutMarkers } from '../mysql/group/timeline-marker-gtids.ts';
import {
  contains,
  EMPTY,
  formatGtidSet,
  type GtidSet,
  intersection,
  isEmpty,
  parseGtidSet,
  subtract,
  union,
} from '../mysql/gtid.ts';
import type { Target } from '../mysql/sql/connect.ts';
import { committedChanges } from './log/committed-changes.ts';
import type { HiddenColumns } from './log/hidden-columns.ts';
import type { Rename } from './log/renames.ts';
import { Selection } from './log/selection.ts';
import { Position } from './position.ts';
import type { ServerState } from './server.ts';

const NO_TABLES = new Selection({ tables: [], excludeTables: [] }, false);

interface Scan {
  /** The transactions at the start of the log that were committed before the wanted time. */
  readonly earlier: GtidSet;
  /** True if the log begins before that time, so that all purged transactions are earlier too. */
  readonly reachesBack: boolean;
}

/**
 * If the log does not reach back far enough, the position lacks purged transactions. The source then looks
 * for them on other members, or stops with LogPurged.
 */
export async function startPosition(
  { mysqlUid, startAt = {} }: SourceSettings,
  { executed, purged }: ServerState,
  target: Target,
  signal: AbortSignal,
): Promise<Position> {
  const time = microsOf(startAt.time ?? '');
  if (time && time > Date.now() * 1_000)
    throw new Error(`spec.startAt.time is in the future: ${startAt.time}`);
  // The markers of timelines have no rows, and are often in no log.
  const markers = subtract(executed, withoutMarkers(executed));
  // A GTID that the server lacks is dropped, or the source would pass over a later transaction that gets it.
  const given = intersection(parseGtidSet(startAt.afterGtids ?? ''), executed);
  const scan =
    time === undefined ? undefined : await scanUntil(streamBinlogEvents(target, purged, signal), time);
  const done = union(
    markers,
    given,
    scan?.earlier ?? EMPTY,
    startAt.oldest || scan?.reachesBack ? purged : EMPTY,
  );
  return new Position({ mysqlUid, timeline: timelineOf(executed), done: formatGtidSet(done) });
}

/** Returns what must be hidden under the spec's exclusions, which have today's names, from a position on. */
export async function hiddenUnder(
  settings: SourceSettings,
  { hidden: last, done }: Position,
  { executed, purged }: ServerState,
  target: Target,
  signal: AbortSignal,
): Promise<HiddenColumns> {
  const hidden = last.under(settings, executed);
  if (!hidden.hidesMoreThan(last) || contains(done, executed)) return hidden;
  const renames: Rename[] = [];
  for await (const step of committedChanges(
    streamBinlogEvents(target, union(done, purged), signal),
    NO_TABLES,
  ))
    if (step.is === 'renames') renames.push(...step.renames);
  return hidden.withEarlierNames(renames, executed);
}

async function scanUntil(chunks: AsyncIterable<Buffer>, time: number): Promise<Scan> {
  const earlier = new GtidSetBuilder();
  let begunAt: number | undefined;
  async function* noting(): AsyncGenerator<Buffer> {
    let head = Buffer.alloc(0);
    for await (const chunk of chunks) {
      if (begunAt === undefined) head = Buffer.concat([head, chunk]);
      begunAt ??= creationTimeIn(head);
      yield chunk;
    }
  }
  for await (const step of committedChanges(noting(), NO_TABLES)) {
    if (step.is !== 'begin') continue;
    // A transaction with an earlier time that follows a later one is sent too, because it may depend on it.
    if (step.transaction.committedAt >= time) break;
    earlier.add(step.transaction.source, step.transaction.number);
  }
  return { earlier: earlier.set, reachesBack: !isEmpty(earlier.set) || (begunAt ?? time) < time };
}

/**
 * Returns when the first file of a dump was created, in microseconds and rounded up, once `head` shows that.
 */
function creationTimeIn(head: Buffer): number | undefined {
  for (let at = 0; at + HEADER <= head.length; at += Math.max(HEADER, head.readUInt32LE(at + LENGTH_AT)))
    if (head[at + TYPE_AT] === BOUNDARY_EVENTS.format) return (head.readUInt32LE(at) + 1) * 1_000_000;
  return undefined;
}
