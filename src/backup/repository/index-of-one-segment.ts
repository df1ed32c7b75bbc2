/**
 * The index, a JSON document that describes one binlog segment. It is written after the segment, and a
 * segment without an index is ignored. From the indexes alone, a restore finds the segments that it needs and
 * detects gaps.
 */

import { microsOf } from '../../api/timestamp.ts';
import type { UnsafeTransaction } from '../../mysql/binlog/unsafe-to-replay.ts';
import { type GtidSet, isGtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import { isRecord } from '../../util/is-record.ts';
import {
  type Check,
  isEncryption,
  isHash,
  isLength,
  isNonEmptyText,
  isTime,
  isVersion,
  matches,
  parserOf,
} from './validate-json-document.ts';

export interface Segment {
  readonly format: 1;
  readonly name: string;
  /** The Mysql that the segment belongs to, as `namespace/name`. */
  readonly cluster: string;
  /**
   * The UUID of the segment's timeline: the history of transactions that began with the Mysql's creation,
   * restore or last accepted loss of data (src/mysql/group/timeline-marker-gtids.ts).
   */
  readonly history: string;
  /** The MySQL version of the member from which the log was read. */
  readonly server: string;
  /** The GTID set that a server must have before it replays this segment. */
  readonly before: string;
  /**
   * The GTID set of the segment's transactions. It can be empty in the segment with which archiving starts or
   * restarts, if nothing had been written yet.
   */
  readonly added: string;
  /**
   * `first` and `last` are the segment's earliest and latest commit times, to the microsecond, by the
   * primary's clock.
   */
  readonly first: string;
  readonly last: string;
  /**
   * The last transaction in the segment, or the last one before an empty segment. If the members later report
   * another commit time for this GTID, their volumes were rolled back and the GTID was reused. Absent if no
   * member had the transaction in its log.
   */
  readonly end?: { readonly gtid: string; readonly committedAt: string };
  /**
   * The time since which the archive has no gap, so that a backup of this time or later can be rolled forward
   * to any later point. Segments with the same `since` form a chain. A restore must not mix chains, because
   * GTIDs are reused after the volumes were rolled back.
   */
  readonly since: string;
  /**
   * The last transaction after `since` whose replay may not reproduce the original rows, such as IMPORT
   * TABLESPACE. It may be in an earlier segment, and is carried forward so that the archiver needs only the
   * newest index.
   *
   * Legacy (data of 3b61ee4): Segment indexes of that release never have `unsafe`, so its absence does not
   * prove that a segment is safe.
   */
  readonly unsafe?: Omit<UnsafeTransaction, 'table'>;
  /** The size of the uncompressed binlog file. */
  readonly rawBytes: number;
  /** `bytes` and `sha256` describe the stored object, after compression and any encryption. */
  readonly bytes: number;
  readonly sha256: string;
  /** The fingerprint of the encryption key. Absent if the segment is not encrypted. */
  readonly encryption?: { readonly key: string };
}

/**
 * Returns the GTID set that a server has after it has replayed this segment. The archiver need not upload any
 * of these transactions again.
 */
export const gtidsAfterSegment = ({ before, added }: Pick<Segment, 'before' | 'added'>): GtidSet =>
  union(parseGtidSet(before), parseGtidSet(added));

export const formatIndex = (segment: Segment): string => `${JSON.stringify(segment, undefined, 2)}\n`;

const isMoment: Check = (value) => typeof value === 'string' && microsOf(value) !== undefined;
const isSet: Check = (value) => typeof value === 'string' && isGtidSet(value);
const isEnd: Check = (value) =>
  value === undefined || (isRecord(value) && isSet(value.gtid) && isMoment(value.committedAt));
const isUnsafe: Check = (value) =>
  value === undefined || (isEnd(value) && isRecord(value) && isNonEmptyText(value.kind));

/** Parses an index, given the segment's name and the JSON text. Throws Permanent if the index is invalid. */
export const parseIndex = parserOf<Segment>('index', 'binlog segment', {
  cluster: isNonEmptyText,
  history: matches(/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/),
  server: isVersion,
  before: isSet,
  added: isSet,
  first: isMoment,
  last: isMoment,
  end: isEnd,
  since: isTime,
  unsafe: isUnsafe,
  rawBytes: isLength,
  bytes: isLength,
  sha256: isHash,
  encryption: isEncryption,
});
