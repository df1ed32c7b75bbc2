/** Brings to the bucket what the group has executed and the bucket lacks, segment by segment. */

import { type MysqlRef, refKey } from '../../api/names.ts';
import { microsOf, microTimestamp } from '../../api/timestamp.ts';
import { asFailure, Retryable } from '../../errors.ts';
import { Purged } from '../../mysql/binlog/dump.ts';
import { contains, formatGtidSet, union } from '../../mysql/gtid.ts';
import { Meter, toStored } from '../repository/chunk.ts';
import type { Key } from '../repository/encryption.ts';
import type { Segment } from '../repository/index-file.ts';
import { newSegmentName } from '../repository/log-names.ts';
import type { Store } from '../store/store.ts';
import { newestOf } from './fork.ts';
import type { Log } from './log.ts';
import { type Known, type Point, pointsIn } from './points.ts';
import type { Source } from './sources.ts';

export interface Shipment extends Known {
  readonly cluster: MysqlRef;
  readonly store: Store;
  /** Undefined: segments are not encrypted. */
  readonly key: Key | undefined;
  /** False: a member that is not ONLINE may come back soon, with logs that the others have deleted. */
  readonly mayLeaveGap: boolean;
}

export interface Shipped {
  /** Where the archive stands now. */
  readonly point: Point;
  /** All that the group had executed is in the bucket. */
  readonly isDone: boolean;
  readonly segments: number;
  /** Of those, uncompressed. */
  readonly bytes: number;
}

/** Bytes of log in one segment: as much as a member keeps in one file, which it reads from its start each time. A transaction is never cut. */
const SEGMENT = 128 * 1024 * 1024;
/** Milliseconds after which no new segment is begun: other clusters want their turn. */
const TURN = 30_000;

/** Throws StoreError, Retryable and Permanent. */
export async function ship(shipment: Shipment, signal: AbortSignal): Promise<Shipped> {
  let purged: Purged | undefined;
  for await (const point of pointsIn(shipment, signal)) {
    try {
      return await shipFrom(point, shipment, signal);
    } catch (error) {
      if (!(error instanceof Purged)) throw error;
      if (!shipment.mayLeaveGap) {
        const why = `${error.message} A member that is not ONLINE may still have them, and has ten minutes to come back`;
        throw new Retryable(why, { cause: error });
      }
      purged = error;
    }
  }
  throw new Retryable(`no member has its log: ${purged?.message}`, { cause: purged });
}

/** Throws Purged when no member has all logs since that point. */
async function shipFrom(start: Point, shipment: Shipment, signal: AbortSignal): Promise<Shipped> {
  const { sources, clock } = shipment;
  const end = clock().getTime() + TURN;
  const failures: Error[] = [];
  let point = start;
  let segments = 0;
  let bytes = 0;
  const isDone = () => !point.isNew && contains(point.have, sources.executed);
  for (const source of sources.members) {
    // one that lags has nothing new
    const hasNews = () => point.isNew || !contains(point.have, source.executed);
    try {
      for (let isEnd = false; !isEnd && !isDone() && hasNews(); segments += 1) {
        if (clock().getTime() > end) return { point, isDone: false, segments, bytes };
        const segment = await shipSegment(point, source, shipment, signal);
        ({ point, isEnd } = segment);
        bytes += segment.bytes;
      }
    } catch (error) {
      signal.throwIfAborted();
      // another member may do better
      failures.push(error instanceof Purged ? error : asFailure(error));
    }
    if (isDone()) return { point, isDone: true, segments, bytes };
  }
  const worst = failures.find((error) => !(error instanceof Purged));
  if (worst) throw worst;
  if (failures.length === sources.members.length) throw failures[0];
  throw new Retryable('the members that have the newest transactions have deleted logs before them');
}

async function shipSegment(
  point: Point,
  { member, version }: Source,
  { cluster, log, store, key, sources, read, clock }: Shipment,
  signal: AbortSignal,
): Promise<{ readonly point: Point; readonly isEnd: boolean; readonly bytes: number }> {
  const { history: timeline, since, have } = point;
  const name = newSegmentName(clock(), point.newest);
  const encryption = key && { encryption: { key: key.fingerprint } };
  const source = read(member, have, SEGMENT, signal);
  const content = point.isNew ? source.chunks() : withNews(source, member.name);
  const meter = new Meter();
  await store.upload(
    log.key({ history: timeline, name, ...encryption }),
    meter.through(toStored(content, key)),
    signal,
  );
  const { added, first, last, end: own, bytes, isEnd, server, unsafe: found } = source.result();
  const unsafe = found
    ? { kind: found.kind, gtid: found.gtid, committedAt: found.committedAt }
    : point.unsafe;
  const end = own
    ? { gtid: own.gtid, committedAt: microTimestamp(own.committedAt) }
    : await newestOf(have, sources, read, signal);
  const segment: Segment = {
    format: 1,
    name,
    cluster: refKey(cluster),
    history: timeline,
    server: server || version,
    before: formatGtidSet(have),
    added: formatGtidSet(added),
    first: first === undefined ? since : microTimestamp(first),
    last: last === undefined ? since : microTimestamp(last),
    ...(end && { end }),
    since,
    ...(unsafe && { unsafe }),
    rawBytes: bytes,
    ...meter.result(),
    ...encryption,
  };
  await log.complete(segment, signal);
  const next = {
    have: union(have, added),
    last: later(point.last, segment.last),
    newest: name,
    isNew: false,
  };
  return { point: { ...point, ...next, unsafe }, isEnd, bytes };
}

/** A member that lacks in its log what it has executed would be asked for ever. */
async function* withNews(log: Log, name: string): AsyncGenerator<Uint8Array> {
  let isEmpty = true;
  for await (const chunk of log.chunks()) {
    isEmpty = false;
    yield chunk;
  }
  if (isEmpty) throw new Retryable(`${name} has executed transactions that are not in its log`);
}

/** A new primary's clock may be behind that of the old one. */
const later = (one: string, other: string): string =>
  (microsOf(one) ?? 0) > (microsOf(other) ?? 0) ? one : other;
