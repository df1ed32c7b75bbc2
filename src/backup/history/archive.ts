/** Reads the binlog archive backwards, without listing all of it or downloading more indexes than needed. */
import { Readable } from 'node:stream';
import { microsOf } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import { count, parseGtidSet } from '../../mysql/gtid.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import { BinlogCatalogue } from '../repository/binlog-catalogue.ts';
import { segmentStartTimeMs } from '../repository/binlog-object-names.ts';
import { decodeChunk } from '../repository/chunk-encoding.ts';
import { type Key, readKeys } from '../repository/encryption.ts';
import { gtidsAfterSegment, type Segment } from '../repository/index-of-one-segment.ts';
import { mapConcurrently } from '../repository/map-concurrently.ts';
import { readAtMost } from '../store/response-limits.ts';
import { StoreError } from '../store/store.ts';
import type { LogPart } from './log-part.ts';

/** The number of indexes that are downloaded at once, and within which overlapping segments are sorted. */
const LOOKAHEAD = 8;
/** The stored size up to which a segment is downloaded before its turn. */
const MAX_PREFETCH_BYTES = 1024 * 1024;
const HOUR_MS = 3_600_000;
/** Each listing of the store spans a longer period than the last, until one returns this many segments. */
const NAMES_PER_LISTING = 1_000;

/** A segment's index, or the reason why it cannot be read. */
type Index = Segment | { readonly damage: string };

export class MissingKey extends Permanent {}

/** Identifies a segment's chain, within which a GTID names only one transaction. */
export const chainOf = ({ history, since }: Segment): string => `${history} ${since}`;

/** Methods that access the store throw StoreError. */
export class Archive {
  readonly #job: Omit<BackupJobContext, 'say'>;
  readonly #catalogue: BinlogCatalogue;
  readonly #keys: readonly Key[];
  readonly #prefetched = new WeakMap<Segment, Buffer>();

  constructor(job: Omit<BackupJobContext, 'say'>) {
    this.#job = job;
    this.#catalogue = new BinlogCatalogue(job.store, job.settings.cluster);
    this.#keys = [...readKeys(job.settings.keys).values()];
  }

  /** Returns the timelines, newest first. */
  async timelines(): Promise<readonly string[]> {
    return (await this.#catalogue.timelines(this.#job.signal)).toReversed();
  }

  async oldest(timeline: string): Promise<Segment | undefined> {
    for await (const name of this.#names(timeline, 0)) {
      const index = await this.#index(timeline, name);
      if (!('damage' in index)) return index;
    }
    return undefined;
  }

  /**
   * Goes forward from the upload time `from` until several segments in a row satisfy `isPast`, and returns
   * the upload time of the last of them, or infinity. Both times are in milliseconds since 1970.
   */
  async seek(timeline: string, from: number, isPast: (segment: Segment) => boolean): Promise<number> {
    let run = 0;
    for await (const index of this.#indexes(timeline, this.#names(timeline, from))) {
      if ('damage' in index) continue;
      run = isPast(index) ? run + 1 : 0;
      if (run === LOOKAHEAD) return segmentStartTimeMs(index.name);
    }
    return Number.POSITIVE_INFINITY;
  }

  /**
   * Yields the indexes of the segments that were uploaded before `end`, newest first. Of the overlapping
   * segments of two archivers, the one that reaches further comes first, whatever its name.
   */
  async *backwards(timeline: string, end: number = Number.POSITIVE_INFINITY): AsyncGenerator<Index> {
    const held: { index: Index; chain?: string; reach: number }[] = [];
    for await (const index of this.#indexes(timeline, this.#namesBackwards(timeline, end))) {
      const next: (typeof held)[number] =
        'damage' in index
          ? { index, reach: 0 }
          : { index, chain: chainOf(index), reach: count(gtidsAfterSegment(index)) };
      const place = held.findIndex(({ chain, reach }) => chain === next.chain && reach < next.reach);
      held.splice(place < 0 ? held.length : place, 0, next);
      if (held.length === LOOKAHEAD) yield* held.splice(0, 1).map((one) => one.index);
    }
    yield* held.map((one) => one.index);
  }

  /**
   * Passes indexes through, and downloads the small segments that `isNeeded` accepts a few at a time. A
   * search through thousands of them would otherwise spend its time waiting for the store.
   */
  prefetching(indexes: AsyncIterable<Index>, isNeeded: (segment: Segment) => boolean): AsyncIterable<Index> {
    const { store, signal } = this.#job;
    return mapConcurrently(indexes, LOOKAHEAD, async (index) => {
      if ('damage' in index || index.bytes > MAX_PREFETCH_BYTES || !isNeeded(index)) return index;
      // After a failure, the segment is downloaded again in its turn, which reports the error.
      const stored = await readAtMost(store.get(this.#catalogue.key(index), signal), index.bytes).catch(
        () => undefined,
      );
      if (stored) this.#prefetched.set(index, stored);
      return index;
    });
  }

  /** Describes a segment as a part of the log, whose `read` can throw MissingKey. */
  partOf(segment: Segment): LogPart {
    const { name, bytes, sha256 } = segment;
    const { store, signal } = this.#job;
    return {
      source: 'bucket',
      before: parseGtidSet(segment.before),
      added: parseGtidSet(segment.added),
      first: microsOf(segment.first) ?? 0,
      last: microsOf(segment.last) ?? 0,
      begun: segmentStartTimeMs(name) * 1_000,
      read: () => {
        const key = this.#keyOf(segment);
        const prefetched = this.#prefetched.get(segment);
        return decodeChunk(
          prefetched ? Readable.from([prefetched]) : store.get(this.#catalogue.key(segment), signal),
          { key: name, bytes, sha256 },
          key,
        );
      },
    };
  }

  #keyOf({ encryption }: Segment): Key | undefined {
    const key = this.#keys.find(({ fingerprint }) => fingerprint === encryption?.key);
    if (key || !encryption) return key;
    throw new MissingKey(
      `the archived log is encrypted with the key ${encryption.key}, which is missing: add it under any name to the Secret that encryptionSecret names`,
    );
  }

  /** A store lists only forwards, so this lists ever earlier periods and reverses each. */
  async *#namesBackwards(timeline: string, end: number): AsyncGenerator<string> {
    let oldest = Number.POSITIVE_INFINITY;
    for await (const name of this.#names(timeline, 0)) {
      oldest = segmentStartTimeMs(name);
      break;
    }
    for (let to = end, span = HOUR_MS; to > oldest;) {
      const from = Math.min(to, this.#job.clock().getTime()) - span;
      const names = await Array.fromAsync(this.#names(timeline, from, to));
      yield* names.reverse();
      if (names.length < NAMES_PER_LISTING) span *= 4;
      to = from;
    }
  }

  async *#names(timeline: string, from: number, to = Number.POSITIVE_INFINITY): AsyncGenerator<string> {
    for await (const name of this.#catalogue.names(timeline, new Date(Math.max(0, from)), this.#job.signal)) {
      const time = segmentStartTimeMs(name);
      if (time >= to) return;
      if (time >= from) yield name;
    }
  }

  #indexes(timeline: string, names: AsyncIterable<string>): AsyncIterable<Index> {
    return mapConcurrently(names, LOOKAHEAD, (name) => this.#index(timeline, name));
  }

  async #index(timeline: string, name: string): Promise<Index> {
    try {
      return await this.#catalogue.read(timeline, name, this.#job.signal);
    } catch (error) {
      if (error instanceof Permanent || (error instanceof StoreError && error.reason === 'missing'))
        return { damage: error.message };
      throw error;
    }
  }
}
