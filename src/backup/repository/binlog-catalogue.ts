/** Lists, reads and prunes the archived binlog segments of one Mysql in the bucket. */
import type { MysqlRef } from '../../api/object-names-labels-and-ports.ts';
import { Permanent } from '../../errors.ts';
import { isRefused, type Store, type StoredObject, StoreError } from '../store/store.ts';
import { INDEX, logFolderOf, segmentNamePrefixAt } from './binlog-object-names.ts';
import { readDocument } from './download-json-document.ts';
import { formatIndex, parseIndex, type Segment } from './index-of-one-segment.ts';
import { mapConcurrently } from './map-concurrently.ts';

/**
 * The number of concurrent requests when reading indexes or deleting segments. There may be thousands: one
 * segment a minute is 1,440 a day.
 */
const CONCURRENCY = 16;
const HOUR_MS = 3_600_000;
/**
 * The size limit of the JSON index file that describes a binlog segment. It suffices for GTID sets with 4,000
 * server UUIDs.
 */
const MAX_INDEX_BYTES = 256 * 1024;
/** The number of damaged indexes in a row after which the search for the newest intact one gives up. */
const MAX_DAMAGED_INDEXES = 16;
const MAX_TIMELINES = 10_000;
/**
 * The maximum number of objects that one pruning deletes, since it holds their keys in memory. This is about
 * a month of log, and the next pruning deletes the rest.
 */
const MAX_PRUNED_OBJECTS = 120_000;

/** A segment as a listing shows it, without a download. */
export interface ListedSegment {
  readonly name: string;
  /** The size of the segment's object, or undefined if only its index exists. */
  readonly bytes: number | undefined;
  readonly indexBytes: number;
}

export interface DamagedIndex {
  /** The name of the segment. */
  readonly name: string;
  /** The error message for the user. */
  readonly damage: string;
}

/** The binlog archive of one Mysql in a store. Methods that access the store throw StoreError. */
export class BinlogCatalogue {
  readonly #store: Store;
  readonly #folder: string;

  constructor(store: Store, cluster: MysqlRef) {
    this.#store = store;
    this.#folder = logFolderOf(cluster);
  }

  key({ history: timeline, name, encryption }: Pick<Segment, 'history' | 'name' | 'encryption'>): string {
    return `${this.#folder}${timeline}/${name}.binlog.zst${encryption ? '.enc' : ''}`;
  }

  /**
   * Returns the newest segment of a timeline. `around` estimates when it was written: a good estimate takes
   * one list request, and a bad one a listing of the whole timeline. Throws Permanent if the index is
   * damaged.
   */
  async newest(timeline: string, around: Date, signal: AbortSignal): Promise<Segment | undefined> {
    const [name] = await this.#newestNames(timeline, around, 1, signal);
    return name === undefined ? undefined : this.read(timeline, name, signal);
  }

  /**
   * Returns the name of the newest segment of a timeline, and the newest segment whose index is intact. The
   * two differ if the newest index is damaged. `around` is the same estimate as for `newest`.
   */
  async newestIntact(
    timeline: string,
    around: Date,
    signal: AbortSignal,
  ): Promise<{ readonly newest: string | undefined; readonly segment: Segment | undefined }> {
    const names = await this.#newestNames(timeline, around, MAX_DAMAGED_INDEXES, signal);
    for (const name of names) {
      const segment = await this.#readOrDamage(timeline, name, signal);
      if (!('damage' in segment)) return { newest: names[0], segment };
    }
    return { newest: names[0], segment: undefined };
  }

  /** Returns the names of at most `count` segments, newest first. */
  async #newestNames(timeline: string, around: Date, count: number, signal: AbortSignal): Promise<string[]> {
    const names: string[] = [];
    for (const from of [new Date(around.getTime() - HOUR_MS), new Date(0)]) {
      for await (const name of this.names(timeline, from, signal))
        if (names.unshift(name) > count) names.pop();
      if (names.length > 0) break;
    }
    return names;
  }

  /** Downloads the indexes of these segments, and yields them in order. A damaged one does not end that. */
  indexes(
    timeline: string,
    names: AsyncIterable<string> | Iterable<string>,
    signal: AbortSignal,
  ): AsyncIterable<Segment | DamagedIndex> {
    return mapConcurrently(names, CONCURRENCY, (name) => this.#readOrDamage(timeline, name, signal));
  }

  async #readOrDamage(timeline: string, name: string, signal: AbortSignal): Promise<Segment | DamagedIndex> {
    try {
      return await this.read(timeline, name, signal);
    } catch (error) {
      if (error instanceof Permanent) return { name, damage: error.message };
      throw error;
    }
  }

  /**
   * Yields the segments whose upload began at `from` or later, sorted by name. Throws Permanent if an index
   * is damaged.
   */
  segments(timeline: string, from: Date, signal: AbortSignal): AsyncIterable<Segment> {
    return mapConcurrently(this.names(timeline, from, signal), CONCURRENCY, (name) =>
      this.read(timeline, name, signal),
    );
  }

  /**
   * Returns the UUIDs of all timelines (histories of transactions) that have a folder in the binlog archive,
   * oldest first.
   */
  async timelines(signal: AbortSignal): Promise<readonly string[]> {
    const found: string[] = [];
    for (let after: string | undefined = ''; after !== undefined;) {
      const list = this.#listAfter(after, found.length, signal);
      after = undefined;
      for await (const { key } of list) {
        const [timeline = ''] = key.slice(this.#folder.length).split('/');
        found.push(timeline);
        after = `${this.#folder}${timeline}/~`;
        break;
      }
    }
    return found;
  }

  /**
   * Writes the JSON index file of an uploaded binlog segment. Readers ignore a segment until its index
   * exists.
   */
  async complete(segment: Segment, signal: AbortSignal): Promise<void> {
    await this.#store.put(
      this.#index(segment.history, segment.name),
      Buffer.from(formatIndex(segment)),
      signal,
    );
  }

  /**
   * Deletes the segments and interrupted uploads that began before `before`. Segments of `keptTimelines`
   * stay. The newest segment also stays at any age, because it records what has been archived.
   */
  async prune(before: Date, signal: AbortSignal, keptTimelines: readonly string[] = []): Promise<void> {
    const { old, newest } = await this.#begunBefore(segmentNamePrefixAt(before), keptTimelines, signal);
    const toDelete = old.filter((key) => stemOf(key) !== newest);
    // Ignore a failure: listing multipart uploads needs a separate permission, which many policies omit.
    await this.#store.sweep(this.#folder, before, signal).catch(() => undefined);
    const indexed = new Set(toDelete.filter(isIndex).map(stemOf));
    const deleteAll = (keys: readonly string[]) =>
      Array.fromAsync(
        mapConcurrently(keys, CONCURRENCY, async (key) => {
          await this.#store.delete(key, signal);
          indexed.delete(stemOf(key));
        }),
      );
    // Delete the indexes first, so that an interruption leaves no index without its segment.
    let refusal: StoreError | undefined;
    try {
      await deleteAll(toDelete.filter(isIndex));
    } catch (error) {
      // A store that locks objects for longer than the retention refuses the newer indexes at every pruning.
      // The segments of the older ones must go all the same.
      if (!isRefused(error)) throw error;
      refusal = error;
    }
    await deleteAll(toDelete.filter((key) => !isIndex(key) && !indexed.has(stemOf(key))));
    if (refusal) throw refusal;
  }

  /**
   * Lists the candidates for pruning. `old` has the keys of the objects whose names, which begin with a
   * timestamp, sort before `limit`. `newest` is the last complete segment seen, which the caller must keep.
   * Keys are listed oldest first, so the rest of a timeline's folder is skipped at the first segment that is
   * to stay.
   */
  async #begunBefore(limit: string, keptTimelines: readonly string[], signal: AbortSignal) {
    const old: string[] = [];
    let newest = '';
    let skipped = 0;
    for (let after: string | undefined = ''; after !== undefined;) {
      const list = this.#listAfter(after, skipped, signal);
      skipped += 1;
      after = undefined;
      for await (const { key } of list) {
        const [timeline = '', name = ''] = key.slice(this.#folder.length).split('/');
        const isKept = keptTimelines.includes(timeline);
        if (isIndex(key) && !isKept) newest = stemOf(key);
        if (name < limit && !isKept) {
          // Exceed the limit by one key if needed, because an index must not outlive its segment, which is
          // listed just before it.
          const isIndexOfLast = old.length === MAX_PRUNED_OBJECTS && stemOf(key) === stemOf(old.at(-1) ?? '');
          if (old.length < MAX_PRUNED_OBJECTS || isIndexOfLast) old.push(key);
        } else if (isIndex(key)) {
          after = `${this.#folder}${timeline}/~`;
          break;
        }
      }
    }
    return { old, newest };
  }

  /**
   * Lists the objects after the key `after`. `timelines` counts the timelines listed so far and is limited,
   * because a store that ignores `after` would return the first one for ever.
   */
  #listAfter(after: string, timelines: number, signal: AbortSignal): AsyncIterable<StoredObject> {
    if (timelines <= MAX_TIMELINES) return this.#list(this.#folder, signal, after);
    throw new StoreError(
      'refused',
      `the store lists more than ${MAX_TIMELINES} timelines in ${this.#folder}: move old ones elsewhere, after which their backups restore no later point in time`,
    );
  }

  /** Yields the names of the segments whose upload began at `from` or later, in order. */
  async *names(timeline: string, from: Date, signal: AbortSignal): AsyncGenerator<string> {
    for await (const { name } of this.listed(timeline, from, signal)) yield name;
  }

  /** Yields the same segments as `names`, with their sizes. An upload that has no index yet is skipped. */
  async *listed(timeline: string, from: Date, signal: AbortSignal): AsyncGenerator<ListedSegment> {
    const folder = `${this.#folder}${timeline}/`;
    // A segment's object is listed just before its index.
    let previous: StoredObject | undefined;
    for await (const object of this.#list(folder, signal, folder + segmentNamePrefixAt(from))) {
      const { key } = object;
      if (isIndex(key)) {
        const bytes = previous && stemOf(previous.key) === stemOf(key) ? previous.bytes : undefined;
        yield { name: key.slice(folder.length, -INDEX.length), bytes, indexBytes: object.bytes };
      }
      previous = object;
    }
  }

  /**
   * Lists a folder of the archive. Keys that are nested deeper than timeline/object are skipped, because they
   * belong to a Mysql whose prefix is inside this folder.
   */
  async *#list(folder: string, signal: AbortSignal, after: string): AsyncGenerator<StoredObject> {
    for await (const object of this.#store.list(folder, signal, after)) {
      if (object.key.slice(this.#folder.length).split('/').length <= 2) yield object;
    }
  }

  #index(timeline: string, name: string): string {
    return `${this.#folder}${timeline}/${name}${INDEX}`;
  }

  /** Downloads a segment's index. Throws Permanent if it is damaged. */
  async read(timeline: string, name: string, signal: AbortSignal): Promise<Segment> {
    return parseIndex(
      name,
      await readDocument(this.#store, this.#index(timeline, name), MAX_INDEX_BYTES, signal),
    );
  }
}

const isIndex = (key: string): boolean => key.endsWith(INDEX);
/** Returns a key without its extensions, which is the same for a segment and its index. */
const stemOf = (key: string): string => key.replace(/\.[^/]*$/, '');
