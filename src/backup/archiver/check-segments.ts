/**
 * Checks that the binlog segments in the bucket still lead from a backup to the last archived transaction.
 *
 * A segment's index is downloaded when the segment is first checked, and is judged as a restore would judge
 * it. Later checks only compare a listing with a digest of the names and sizes that were found then.
 */
import { createHash } from 'node:crypto';
import { timelineOf } from '../../mysql/group/timeline-marker-gtids.ts';
import { contains, formatGtidSet, type GtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import type { BinlogCatalogue, ListedSegment } from '../repository/binlog-catalogue.ts';
import { segmentStartTimeMs } from '../repository/binlog-object-names.ts';
import type { Segment } from '../repository/index-of-one-segment.ts';
import type { Manifest } from '../repository/manifest.ts';
import { DONOR_LAG_MS, LOG_OVERLAP_MS } from '../repository/prune.ts';
import { EVERYTHING } from '../restore/cutoff.ts';
import { type Chain, chainFrom, type FoundSegments } from '../restore/segment-chain.ts';
import type { CheckedSegments } from '../status/archiver-status.ts';

/** The position of the archive, up to which a restore must get. */
export interface ArchiveEnd {
  readonly timeline: string;
  readonly since: string;
  readonly have: GtidSet;
  /**
   * The name of the newest segment, or undefined if nothing is being archived. Later segments are left to the
   * next check, because a listing may miss some of those that another archiver instance is uploading.
   */
  readonly newest: string | undefined;
}

export interface SegmentCheck {
  /** `unfinished` means that there is no gap so far, and that more indexes remain to be read. */
  readonly is: 'whole' | 'unfinished' | 'gap';
  /** The record for the next check. Undefined while the backup needs no segment. */
  readonly segments: CheckedSegments | undefined;
  /** The uncompressed size of the needed segments whose indexes this check has read. */
  readonly logBytes: number;
}

/**
 * The maximum number of indexes that one check reads, which is about a day of steady writes.
 *
 * Legacy (data of b9a49cb): That release kept no digest, so the first check may meet a long archive.
 */
const MAX_INDEXES = 2_000;

/** Checks the segments after `backup`. `known` is the record of the previous check. Throws StoreError. */
export async function checkSegments(
  backup: Manifest,
  end: ArchiveEnd,
  known: CheckedSegments | undefined,
  log: BinlogCatalogue,
  signal: AbortSignal,
): Promise<SegmentCheck> {
  // The reconciler itself reports an archive that began after the backup, from the times in the status.
  if (
    timelineOf(parseGtidSet(backup.gtidExecuted)) !== end.timeline ||
    Date.parse(end.since) > Date.parse(backup.time)
  )
    return { is: 'whole', segments: undefined, logBytes: 0 };

  const follow = async (gtidExecuted: string, { unread }: Listing): Promise<Chain> =>
    chainFrom({ gtidExecuted, time: backup.time }, await readIndexes(unread, end, log, signal), EVERYTHING);
  const list = (from: number, range?: CheckedSegments): Promise<Listing> =>
    compare(log.listed(end.timeline, new Date(from), signal), range, end.newest);

  if (known?.since === end.since) {
    const listing = await list(segmentStartTimeMs(known.first), known);
    if (listing.digest === known.digest)
      return resultOf(await follow(known.gtids, listing), listing, end, known);
    if (listing.count <= known.count) return { is: 'gap', segments: undefined, logBytes: 0 };
    // Another archiver instance has completed a segment among the known ones, so the check starts over.
  }
  // Like a restore, look further back only if the log of the last hour does not continue the backup.
  let listing = await list(Date.parse(backup.started) - DONOR_LAG_MS);
  let chain = await follow(backup.gtidExecuted, listing);
  if (chain.end.is === 'gap' && chain.reached === undefined) {
    listing = await list(Date.parse(backup.started) - LOG_OVERLAP_MS);
    chain = await follow(backup.gtidExecuted, listing);
  }
  return resultOf(chain, listing, end, undefined);
}

interface Listing {
  /** `count` and `digest` describe the listed segments within the range of the previous check. */
  readonly count: number;
  readonly digest: string;
  /** The segments after that range, up to the limit for one check. */
  readonly unread: readonly ListedSegment[];
  readonly hasMore: boolean;
  /** False if the store does not list the newest segment yet. */
  readonly hasNewest: boolean;
}

async function compare(
  listed: AsyncIterable<ListedSegment>,
  range: CheckedSegments | undefined,
  newest: string | undefined,
): Promise<Listing> {
  const { first = '', last = '' } = range ?? {};
  const unread: ListedSegment[] = [];
  const found = { count: 0, digest: '', unread, hasMore: false, hasNewest: newest === undefined };
  for await (const segment of listed) {
    const { name } = segment;
    if (name < first) continue;
    found.hasNewest ||= name === newest;
    if (name <= last) {
      found.count += 1;
      found.digest = extended(found.digest, segment);
    } else if (newest !== undefined && name > newest) break;
    else if (unread.length === MAX_INDEXES) return { ...found, hasMore: true };
    else unread.push(segment);
  }
  return found;
}

const extended = (digest: string, { name, bytes, indexBytes }: ListedSegment): string =>
  createHash('sha256').update(`${digest} ${name} ${bytes} ${indexBytes}`).digest('hex').slice(0, 16);

/** Reads the indexes of listed segments. One is unusable if its object is missing or has another size. */
async function readIndexes(
  listed: readonly ListedSegment[],
  { timeline, since }: ArchiveEnd,
  log: BinlogCatalogue,
  signal: AbortSignal,
): Promise<FoundSegments> {
  const sizes = new Map(listed.map(({ name, bytes }) => [name, bytes]));
  const segments: Segment[] = [];
  const unusable = new Map<string, { readonly message: string }>();
  let broken: FoundSegments['broken'];
  for await (const index of log.indexes(timeline, sizes.keys(), signal)) {
    if ('damage' in index) broken = index;
    else if (index.since === since) {
      segments.push(index);
      if (sizes.get(index.name) !== index.bytes)
        unusable.set(index.name, { message: `binlog segment ${index.name} is missing or truncated` });
    }
  }
  return { segments, broken, unusable };
}

function resultOf(
  chain: Chain,
  { unread, hasMore, hasNewest }: Listing,
  { since, have }: ArchiveEnd,
  known: CheckedSegments | undefined,
): SegmentCheck {
  const logBytes = chain.segments.reduce((sum, { rawBytes }) => sum + rawBytes, 0);
  if (chain.end.is === 'gap' || (hasNewest && !hasMore && !contains(chain.have, have)))
    return { is: 'gap', segments: undefined, logBytes };
  const is = hasMore ? 'unfinished' : 'whole';
  const last = unread.at(-1)?.name;
  // The record begins with the first segment that the backup needs, because earlier ones may be deleted.
  const first = known?.first ?? chain.segments.map(({ name }) => name).sort()[0] ?? (hasMore && last);
  if (!first || !last) return { is, segments: known, logBytes };
  const added = unread.filter(({ name }) => name >= first);
  const count = (known?.count ?? 0) + added.length;
  const digest = added.reduce(extended, known?.digest ?? '');
  return { is, segments: { since, first, last, count, digest, gtids: formatGtidSet(chain.have) }, logBytes };
}
