/** Finds the position of a new source that has spec.startAt. */
import type { SourceSettings } from '../api/source.ts';
import { microsOf } from '../api/timestamp.ts';
import { BOUNDARY_EVENTS, HEADER, LENGTH_AT, TYPE_AT } from '../mysql/binlog/event-format.ts';
import { GtidSetBuilder } from '../mysql/binlog/gtid-set-builder.ts';
import { streamBinlogEvents } from '../mysql/binlog/stream-events-from-member.ts';
import { timelineOf, withoutMarkers } from '../mysql/group/timeline-marker-gtids.ts';
import {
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
import { HiddenColumns } from './log/hidden-columns.ts';
import { type Rename, reversed } from './log/renames.ts';
import { Selection } from './log/selection.ts';
import { Position } from './position.ts';
import type { ServerState } from './server.ts';

const NO_TABLES = new Selection({ tables: [], excludeTables: [] }, false);

interface Scan {
  /** The transactions at the start of the log that were committed before the wanted time. */
  readonly earlier: GtidSet;
  /** True if the log begins before that time, so that all purged transactions are earlier too. */
  readonly reachesBack: boolean;
  /** The renames from that time on. */
  readonly renames: readonly Rename[];
}

/**
 * If the log does not reach back far enough, the position lacks purged transactions. The source then looks
 * for them on other members, or stops with LogPurged.
 */
export async function startPosition(
  settings: SourceSettings,
  { executed, purged }: ServerState,
  target: Target,
  signal: AbortSignal,
): Promise<Position> {
  const { mysqlUid, startAt = {}, excludeTables, excludeColumns, includeColumns } = settings;
  // The markers of timelines have no rows, and are often in no log.
  const markers = subtract(executed, withoutMarkers(executed));
  // A GTID that the server lacks is dropped, or the source would pass over a later transaction that gets it.
  const given = intersection(parseGtidSet(startAt.afterGtids ?? ''), executed);
  const time = microsOf(startAt.time ?? '') ?? Number.NEGATIVE_INFINITY;
  const mustScan = startAt.time || [excludeTables, excludeColumns, includeColumns].flat().length > 0;
  const scan = mustScan
    ? await scanLog(streamBinlogEvents(target, union(purged, given), signal), time)
    : undefined;
  const done = union(
    markers,
    given,
    ...(scan ? [scan.earlier] : []),
    ...(startAt.oldest || scan?.reachesBack ? [purged] : []),
  );
  // The spec has today's names of the hidden columns, and the older changes may have others.
  const hidden = new HiddenColumns({ exclusions: { excludeTables, excludeColumns, includeColumns } })
    .following(reversed(scan?.renames ?? []))
    .recordAt(done);
  return new Position({ mysqlUid, timeline: timelineOf(executed), done: formatGtidSet(done), hidden });
}

async function scanLog(chunks: AsyncIterable<Buffer>, time: number): Promise<Scan> {
  const [earlier, renames] = [new GtidSetBuilder(), [] as Rename[]];
  let [begunAt, isReached] = [undefined as number | undefined, false];
  async function* noting(): AsyncGenerator<Buffer> {
    let head = Buffer.alloc(0);
    for await (const chunk of chunks) {
      if (begunAt === undefined) head = Buffer.concat([head, chunk]);
      begunAt ??= creationTimeIn(head);
      yield chunk;
    }
  }
  for await (const step of committedChanges(noting(), NO_TABLES)) {
    // A transaction with an earlier time that follows a later one is sent too, because it may depend on it.
    if (step.is === 'begin') isReached ||= step.transaction.committedAt >= time;
    if (step.is === 'begin' && !isReached) earlier.add(step.transaction.source, step.transaction.number);
    if (step.is === 'renames' && isReached) renames.push(...step.renames);
  }
  return { earlier: earlier.set, renames, reachesBack: !isEmpty(earlier.set) || (begunAt ?? time) < time };
}

/**
 * Returns when the first file of a dump was created, in microseconds and rounded up, once `head` shows that.
 */
function creationTimeIn(head: Buffer): number | undefined {
  for (let at = 0; at + HEADER <= head.length; at += Math.max(HEADER, head.readUInt32LE(at + LENGTH_AT)))
    if (head[at + TYPE_AT] === BOUNDARY_EVENTS.format) return (head.readUInt32LE(at) + 1) * 1_000_000;
  return undefined;
}
