/** Searches the members' logs and then the bucket, backwards, until the limit or the start of the period. */
import type { History, HistoryEntry } from '../../api/history.ts';
import { microsOf, microTimestamp, timestamp } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import { descendsFrom } from '../../mysql/group/timeline-marker-gtids.ts';
import { isUndoUuid } from '../../mysql/group/undo-gtids.ts';
import { contains, EMPTY, type GtidSet, has, intersection, isEmpty, subtract } from '../../mysql/gtid.ts';
import { messageOf } from '../../util/error-message.ts';
import { gtidsAfterSegment, type Segment } from '../repository/index-of-one-segment.ts';
import { StoreError } from '../store/store.ts';
import { chainOf, MissingKey } from './archive.ts';
import { ColumnNames } from './column-names.ts';
import { RowCounter } from './count-rows.ts';
import { Coverage } from './coverage.ts';
import type { MemberLogs } from './find-members.ts';
import { SessionFinder } from './find-sessions.ts';
import { type Finding, Findings } from './findings.ts';
import { CLOCK_SKEW_MICROS, type LogPart } from './log-part.ts';
import { isPurge, type MemberLog } from './member-files.ts';
import type { Query } from './query.ts';
import type { Bucket } from './survey-bucket.ts';

export interface Sources {
  readonly members: MemberLogs | undefined;
  readonly bucket: Bucket | undefined;
  /** When the members were queried, in microseconds since 1970. */
  readonly now: number;
  readonly note: (text: string) => void;
  readonly signal: AbortSignal;
}

const OPEN = Number.POSITIVE_INFINITY;
const WHY = {
  unarchived: 'no member was read, and any later transactions are not in the bucket',
  noPrimary: 'no primary has answered, so the newest transactions may be missing',
  lag: 'the member that was read has not applied the newest transactions yet',
  missing: 'these transactions are neither in the bucket nor in a log that a member has served',
  newChain: 'the archive began anew after a restore, a new Mysql of this name, a loss of data or a purge',
  purged: 'no member has served older logs, and no bucket was read',
  retention: 'older transactions have expired from the bucket or were never archived',
  skipped:
    'the log from well after the period was skipped: search without an end time to find transactions that were replicated or replayed later with their old commit times',
} as const;

export class Search {
  readonly #query: Query;
  readonly #sources: Sources;
  readonly #coverage: Coverage;
  readonly #findings: Findings;
  /** The transactions of the present data. */
  readonly #all: GtidSet;
  /**
   * The transactions of the present data that the search has yet to meet. A transaction of an older chain
   * whose GTID is not among them was abandoned.
   */
  #present: GtidSet;
  /** The chain of segments that the present data continues, if there is one. */
  readonly #ownChain: string | undefined;
  /** The chain of the segment that was visited last. */
  #chain: string | undefined;
  #hasRead = false;
  #failure: string | undefined;

  constructor(query: Query, sources: Sources) {
    const { members, bucket, now, note } = sources;
    this.#query = query;
    this.#sources = sources;
    this.#all = members?.known ?? (bucket ? gtidsAfterSegment(bucket.newest) : EMPTY);
    this.#present = this.#all;
    this.#ownChain = bucket && !members?.isForked ? chainOf(bucket.newest) : undefined;
    this.#chain = this.#ownChain;
    this.#findings = new Findings(
      query,
      new RowCounter(query, new ColumnNames(members?.logs ?? [], query.until === OPEN, note), note),
      new SessionFinder(members?.logs ?? [], note),
    );
    const archived = microsOf(bucket?.newest.last ?? '') ?? -OPEN;
    this.#coverage = new Coverage(
      query,
      subtract(this.#all, query.searched ?? EMPTY),
      members ? now : archived,
    );
    if (!members?.isCurrent)
      this.#coverage.addGap({ from: archived, to: OPEN, why: members ? WHY.noPrimary : WHY.unarchived });
  }

  get progress(): string {
    const { bytes, count } = this.#findings;
    const reached = timestamp(new Date(this.#coverage.reached / 1_000));
    return `read ${Math.round(bytes / 2 ** 20)} MiB of log, back to ${reached}, and found ${count}`;
  }

  /** Runs the search once. Throws Permanent if every part of the log that it needed was unreadable. */
  async run(): Promise<History> {
    const { members, bucket } = this.#sources;
    let isDone = false;
    for (const log of members?.logs ?? []) isDone ||= await this.#searchMember(log);
    let whyNoMore: string = WHY.purged;
    if (bucket && (!isDone || bucket.hasOlderChains || members?.isForked))
      whyNoMore = await this.#searchBucket(bucket);
    if (this.#failure && !this.#hasRead) throw new Permanent(this.#failure);
    const isTruncated = this.#findings.isFull;
    if (!isTruncated) this.#coverage.exhaust(whyNoMore);
    const transactions = this.#findings.newestFirst().map((one) => this.#entryOf(one));
    return { transactions, ...this.#coverage.result(), isTruncated };
  }

  /**
   * Resolves with true if nothing older is needed. What a member fails to serve is left to the next source.
   */
  async #searchMember({ name, executed, purged, files }: MemberLog): Promise<boolean> {
    const { since, until } = this.#query;
    const wanted = intersection(subtract(executed, purged), this.#coverage.unread);
    if (isEmpty(wanted)) return isEmpty(this.#coverage.unread);
    try {
      for await (const part of files(wanted)) {
        // What the member has not applied may have been committed at any time since the file's first commit.
        this.#coverage.approach({ ...part, last: part.first }, WHY.lag);
        const isLater = part.first > until + CLOCK_SKEW_MICROS;
        if (isLater) this.#sources.note(WHY.skipped);
        await this.#visit(part, !isLater);
        if (this.#findings.isFull || part.begun < since - CLOCK_SKEW_MICROS) return true;
        if (isEmpty(this.#coverage.unread)) return true;
      }
    } catch (error) {
      // A purge during the search is routine, and MySQL's message would advise rebuilding a replica.
      if (!isPurge(error))
        this.#sources.note(this.#failed(`the log of ${name} could not be read: ${messageOf(error)}`));
    }
    return isEmpty(this.#coverage.unread);
  }

  /** Resolves with the reason why nothing older was read. */
  async #searchBucket(bucket: Bucket): Promise<string> {
    try {
      let damage: string | undefined;
      for (const timeline of bucket.timelines) {
        if (!this.#findings.isFull) damage = await this.#searchTimeline(bucket, timeline);
        if (damage) this.#sources.note(damage);
      }
      return damage ?? WHY.retention;
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      const why = this.#failed(`the bucket could not be read: ${error.message}`);
      this.#sources.note(why);
      return why;
    }
  }

  /** Searches one timeline. If it ends at a damaged index, this resolves with that index's error message. */
  async #searchTimeline(bucket: Bucket, timeline: string): Promise<string | undefined> {
    let damage: string | undefined;
    const { archive } = bucket;
    const indexes = archive.backwards(timeline, await this.#endOf(bucket, timeline));
    const isNeeded = (segment: Segment) => this.#hasRead && this.#isInPeriod(archive.partOf(segment));
    for await (const index of archive.prefetching(indexes, isNeeded)) {
      if ('damage' in index) {
        damage = index.damage;
        continue;
      }
      const part = archive.partOf(index);
      if (chainOf(index) === this.#chain) this.#coverage.approach(part, damage ?? WHY.missing);
      else this.#coverage.changeChain(part, damage ?? WHY.newChain);
      this.#chain = chainOf(index);
      damage = undefined;
      await this.#searchSegment(index, part);
      if (this.#findings.isFull || Math.max(part.begun, part.last) < this.#query.since - CLOCK_SKEW_MICROS)
        break;
    }
    return damage;
  }

  /**
   * Returns the upload time from which on a timeline's segments are not needed, because they are after the
   * period or the members have served them. The indexes decide, because an upload can be long after a commit.
   */
  async #endOf({ archive, newest }: Bucket, timeline: string): Promise<number> {
    const { until } = this.#query;
    const { unread, reached } = this.#coverage;
    const isServed = this.#sources.members && this.#ownChain && timeline === newest.history;
    const served = isServed ? Math.max(reached, Date.parse(newest.since) * 1_000) : OPEN;
    if (served < until) {
      const isPast = (one: Segment) =>
        chainOf(one) === this.#ownChain && contains(archive.partOf(one).before, unread);
      return archive.seek(timeline, served / 1_000, isPast);
    }
    if (until === OPEN) return OPEN;
    const end = await archive.seek(
      timeline,
      until / 1_000,
      (one) => archive.partOf(one).first > until + CLOCK_SKEW_MICROS,
    );
    if (end < OPEN) this.#sources.note(WHY.skipped);
    return end;
  }

  async #searchSegment({ name, history }: Segment, part: LogPart): Promise<void> {
    const isOwn = this.#chain === this.#ownChain;
    const present = descendsFrom(this.#all, history) ? this.#present : EMPTY;
    try {
      await this.#visit(part, this.#isInPeriod(part), isOwn ? undefined : present);
    } catch (error) {
      if (error instanceof StoreError && error.reason !== 'missing') throw error;
      const why =
        error instanceof MissingKey
          ? error.message
          : `binlog segment ${name} is damaged: ${messageOf(error)}`;
      this.#coverage.fail(part, this.#failed(why));
    }
    if (isOwn) this.#present = intersection(this.#present, part.before);
  }

  #isInPeriod({ first, last }: LogPart): boolean {
    return first <= this.#query.until && last >= this.#query.since;
  }

  /** Scans a part's unread transactions if it is in the period, and records the search's progress. */
  async #visit(part: LogPart, isInPeriod: boolean, present?: GtidSet): Promise<void> {
    const wanted = intersection(part.added, this.#coverage.unread);
    if (isEmpty(wanted)) {
      // The empty segment that begins a chain shows that nothing was committed until the next one.
      if (isEmpty(part.added) && part.first <= this.#coverage.reached) this.#coverage.pass(part);
      return;
    }
    this.#coverage.pass(part, isInPeriod ? await this.#findings.scan(part, wanted, present) : undefined);
    this.#hasRead ||= isInPeriod;
    // The GTIDs of an unrelated timeline say nothing about the present data.
    if (present !== EMPTY) this.#present = subtract(this.#present, part.added);
  }

  /** Remembers the first failure, and returns its text. Throws if the cause was an abort. */
  #failed(why: string): string {
    this.#sources.signal.throwIfAborted();
    this.#failure ??= why;
    return why;
  }

  #entryOf({
    source,
    number,
    committedAt,
    bytes,
    session,
    changes,
    isOfOlderChain,
    isAbandoned,
  }: Finding): HistoryEntry {
    const { members, bucket } = this.#sources;
    const ambiguous = isOfOlderChain || members?.isForked ? 'all' : (bucket?.ambiguous ?? EMPTY);
    return {
      gtid: `${source}:${number}`,
      time: microTimestamp(committedAt),
      bytes,
      ...(session !== undefined && { session }),
      changes,
      ...(isUndoUuid(source) && { isUndo: true }),
      ...((ambiguous === 'all' || has(ambiguous, source, number)) && { isAmbiguous: true }),
      ...(isAbandoned && { isAbandoned }),
    };
  }
}
