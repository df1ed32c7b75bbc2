/** Uploads, segment by segment, the transactions that the group has executed and the bucket lacks. */

import { type MysqlRef, refKey } from '../../api/object-names-labels-and-ports.ts';
import { microsOf, microTimestamp } from '../../api/timestamp.ts';
import { asFailure, Retryable } from '../../errors.ts';
import { Purged } from '../../mysql/binlog/stream-from-member.ts';
import { contains, formatGtidSet, union } from '../../mysql/gtid.ts';
import { newSegmentName } from '../repository/binlog-object-names.ts';
import { encodeChunk, SizeAndHashMeter } from '../repository/chunk-encoding.ts';
import type { Key } from '../repository/encryption.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';
import type { Store } from '../store/store.ts';
import type { BinlogStream } from './binlog-reader-interface.ts';
import type { BinlogSource } from './choose-source-members.ts';
import { newestTransactionInBinlog } from './detect-volume-rollback.ts';
import { type ArchiveContext, type ResumePoint, resumePoints } from './resume-points.ts';

export interface Shipment extends ArchiveContext {
  readonly cluster: MysqlRef;
  readonly store: Store;
  /** The encryption key, or undefined if segments are not encrypted. */
  readonly key: Key | undefined;
  /**
   * True if the archiver may skip transactions that the ONLINE members have purged, and so leave a gap in the
   * archive. False while a member that is not ONLINE may still return with those logs.
   */
  readonly mayLeaveGap: boolean;
}

export interface Shipped {
  /** The position of the archive after the upload. */
  readonly point: ResumePoint;
  /** True if every transaction that the group had executed is now in the bucket. */
  readonly isDone: boolean;
  readonly segments: number;
  /** The uncompressed size of the uploaded segments. */
  readonly bytes: number;
}

/**
 * The target size of a segment in bytes. It is about the size of a member's binlog file, which the member
 * scans from its start for each request. A transaction is never split.
 */
const SEGMENT_BYTES = 128 * 1024 * 1024;
/** A run starts no new segment after this many milliseconds, so that other Mysqls get their turn. */
const TIME_SLICE_MS = 30_000;

/**
 * Uploads the missing transactions from the best resume point whose logs still exist. Throws StoreError,
 * Retryable or Permanent.
 */
export async function ship(shipment: Shipment, signal: AbortSignal): Promise<Shipped> {
  let purged: Purged | undefined;
  for await (const point of resumePoints(shipment, signal)) {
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
  throw new Retryable(`every member has purged the binary logs that the archive needs: ${purged?.message}`, {
    cause: purged,
  });
}

/**
 * Uploads segments from `start` on, trying each member in turn. Throws Purged if no member has all logs after
 * that point.
 */
async function shipFrom(start: ResumePoint, shipment: Shipment, signal: AbortSignal): Promise<Shipped> {
  const { sources, clock } = shipment;
  const end = clock().getTime() + TIME_SLICE_MS;
  const failures: Error[] = [];
  let point = start;
  let segments = 0;
  let bytes = 0;
  const isDone = () => !point.isNew && contains(point.have, sources.executed);
  for (const source of sources.members) {
    // A lagging member may have nothing that the archive lacks.
    const hasNewTransactions = () => point.isNew || !contains(point.have, source.executed);
    try {
      for (let isEnd = false; !isEnd && !isDone() && hasNewTransactions(); segments += 1) {
        if (clock().getTime() > end) return { point, isDone: false, segments, bytes };
        const segment = await shipSegment(point, source, shipment, signal);
        ({ point, isEnd } = segment);
        bytes += segment.bytes;
      }
    } catch (error) {
      signal.throwIfAborted();
      // Remember the error and try the next member.
      failures.push(error instanceof Purged ? error : asFailure(error));
    }
    if (isDone()) return { point, isDone: true, segments, bytes };
  }
  const worst = failures.find((error) => !(error instanceof Purged));
  if (worst) throw worst;
  if (failures.length === sources.members.length) throw failures[0];
  throw new Retryable(
    'the members that have the newest transactions have purged earlier binary logs that the archive needs',
  );
}

async function shipSegment(
  point: ResumePoint,
  { member, version }: BinlogSource,
  { cluster, log, store, key, sources, read, clock }: Shipment,
  signal: AbortSignal,
): Promise<{ readonly point: ResumePoint; readonly isEnd: boolean; readonly bytes: number }> {
  const { timeline, since, have } = point;
  const name = newSegmentName(clock(), point.newest);
  const encryption = key && { encryption: { key: key.fingerprint } };
  const source = read(member, have, SEGMENT_BYTES, signal);
  const content = point.isNew ? source.chunks() : nonEmptyChunks(source, member.name);
  const meter = new SizeAndHashMeter();
  await store.upload(
    log.key({ history: timeline, name, ...encryption }),
    meter.through(encodeChunk(content, key)),
    signal,
  );
  const { added, first, last, end: own, bytes, isEnd, server, unsafe: found } = source.result();
  const unsafe = found
    ? { kind: found.kind, gtid: found.gtid, committedAt: found.committedAt }
    : point.unsafe;
  const end = own
    ? { gtid: own.gtid, committedAt: microTimestamp(own.committedAt) }
    : await newestTransactionInBinlog(have, sources, read, signal);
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

/**
 * Yields the log's chunks, and throws Retryable if there are none. Otherwise, a member whose log lacks
 * transactions that it has executed would be read in an endless loop.
 */
async function* nonEmptyChunks(log: BinlogStream, name: string): AsyncGenerator<Uint8Array> {
  let isEmpty = true;
  for await (const chunk of log.chunks()) {
    isEmpty = false;
    yield chunk;
  }
  if (isEmpty) throw new Retryable(`${name} has executed transactions that are not in its log`);
}

/**
 * Returns the later of two timestamps. Commit times can go backwards, because a new primary's clock may be
 * behind the old primary's.
 */
const later = (one: string, other: string): string =>
  (microsOf(one) ?? 0) > (microsOf(other) ?? 0) ? one : other;
