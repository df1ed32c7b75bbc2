/**
 * What a segment of the log says about itself. The index is written after the segment, and a segment counts only when it has one. By the indexes alone, a
 * restore finds the segments that it needs, and knows that none is missing.
 */

import { microsOf } from '../../api/timestamp.ts';
import type { Unsafe } from '../../mysql/binlog/unsafe.ts';
import { type GtidSet, isGtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import { isRecord } from '../../util/is-record.ts';
import {
  type Check,
  isEncryption,
  isFilled,
  isHash,
  isLength,
  isTime,
  isVersion,
  matches,
  parserOf,
} from './document.ts';

export interface Segment {
  readonly format: 1;
  readonly name: string;
  /** `namespace/name`. */
  readonly cluster: string;
  /** The UUID that marks this timeline (src/mysql/group/timeline.ts). */
  readonly history: string;
  /** Version of the server that gave the log. */
  readonly server: string;
  /** GTID set: whoever replays this segment must have these transactions. */
  readonly before: string;
  /** GTID set: what is in it. Empty in the first segment after `since`, when nothing had been written by then. */
  readonly added: string;
  /** The earliest and the latest commit in it, to the microsecond, by the clock of the primary. */
  readonly first: string;
  readonly last: string;
  /**
   * The last transaction in it, or before it when it is empty. When the members tell another time for it, their volumes went back to an earlier state
   * since, and the same GTIDs stand for other transactions. Absent: no member had it in its log.
   */
  readonly end?: { readonly gtid: string; readonly committedAt: string };
  /**
   * The archive has no gap since this moment: a backup of then or later reaches every later moment. Segments with another `since` do not belong to
   * these: after a fork, the same GTIDs stand for other transactions.
   */
  readonly since: string;
  /**
   * The last transaction since `since` that is unsafe to replay, in this segment or before it: so the newest index alone tells the archiver. Earlier releases
   * neither write nor read this, and a restore looks into the log itself.
   */
  readonly unsafe?: Omit<Unsafe, 'table'>;
  /** Length of the binlog file. */
  readonly rawBytes: number;
  /** Length and hash of the object as it is stored: compressed, and encrypted when there is a key. */
  readonly bytes: number;
  readonly sha256: string;
  /** The fingerprint of the key. Absent: not encrypted. */
  readonly encryption?: { readonly key: string };
}

/** What is in the bucket with this segment, or older than its chain. */
export const archivedBy = ({ before, added }: Pick<Segment, 'before' | 'added'>): GtidSet =>
  union(parseGtidSet(before), parseGtidSet(added));

export const formatIndex = (segment: Segment): string => `${JSON.stringify(segment, undefined, 2)}\n`;

const isMoment: Check = (value) => typeof value === 'string' && microsOf(value) !== undefined;
const isSet: Check = (value) => typeof value === 'string' && isGtidSet(value);
const isEnd: Check = (value) =>
  value === undefined || (isRecord(value) && isSet(value.gtid) && isMoment(value.committedAt));
const isUnsafe: Check = (value) =>
  value === undefined || (isEnd(value) && isRecord(value) && isFilled(value.kind));

/** Called with the name of the segment beside which the text lies. Throws Permanent. */
export const parseIndex = parserOf<Segment>('index', 'binlog segment', {
  cluster: isFilled,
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
