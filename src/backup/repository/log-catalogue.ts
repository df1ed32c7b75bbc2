/** The log of one cluster, as its segments lie in the bucket. */
import type { MysqlRef } from '../../api/names.ts';
import { type Store, type StoredObject, StoreError } from '../store/store.ts';
import { ahead } from './ahead.ts';
import { formatIndex, parseIndex, type Segment } from './index-file.ts';
import { INDEX, logFolderOf, nameAt } from './log-names.ts';
import { readDocument } from './read-document.ts';

/** Requests under way at once where there may be thousands: a segment a minute is 1,440 a day. */
const AT_ONCE = 16;
const HOUR = 3_600_000;
/** Enough for GTID sets of 4,000 servers. */
const MOST_INDEX_BYTES = 256 * 1024;
const MOST_TIMELINES = 10_000;
/** Keys that one pruning holds in memory: about a month of log. The next one takes the rest. */
const MOST_PRUNED = 120_000;

/** All methods throw StoreError. */
export class LogCatalogue {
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
   * The segment that was written last. `around`: when that was, as far as anybody knows. A good guess makes it one list request, a bad one a list of the
   * whole timeline. Throws Permanent, too, when the index is damaged.
   */
  async newest(timeline: string, around: Date, signal: AbortSignal): Promise<Segment | undefined> {
    for (const from of [new Date(around.getTime() - HOUR), new Date(0)]) {
      let last: string | undefined;
      for await (const name of this.#names(timeline, from, signal)) last = name;
      if (last) return this.#read(timeline, last, signal);
    }
    return undefined;
  }

  /** The segments that were begun at `from` or later, in the order of their names. Throws Permanent, too, when an index is damaged. */
  segments(timeline: string, from: Date, signal: AbortSignal): AsyncIterable<Segment> {
    return ahead(this.#names(timeline, from, signal), AT_ONCE, (name) => this.#read(timeline, name, signal));
  }

  /** All timelines with a log, in their order. */
  async timelines(signal: AbortSignal): Promise<readonly string[]> {
    const found: string[] = [];
    for (let after: string | undefined = ''; after !== undefined; ) {
      const list = this.#behind(after, found.length, signal);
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

  /** Makes a segment of what was uploaded under its key. */
  async complete(segment: Segment, signal: AbortSignal): Promise<void> {
    await this.#store.put(
      this.#index(segment.history, segment.name),
      Buffer.from(formatIndex(segment)),
      signal,
    );
  }

  /**
   * Removes what was begun before then, in all timelines but the `spared`, also what killed functions have left. The newest segment stays whatever its age: without it,
   * nobody would know what is archived.
   */
  async prune(before: Date, signal: AbortSignal, spared: readonly string[] = []): Promise<void> {
    const { old, newest } = await this.#begunBefore(nameAt(before), spared, signal);
    const doomed = old.filter((key) => stemOf(key) !== newest);
    // the index goes first, because this may be cut short at any moment
    for (const keys of [doomed.filter(isIndex), doomed.filter((key) => !isIndex(key))])
      await Array.fromAsync(ahead(keys, AT_ONCE, (key) => this.#store.delete(key, signal)));
    // no failure: to see these parts is a right of its own, which many policies leave out
    await this.#store.sweep(this.#folder, before, signal).catch(() => undefined);
  }

  /** Their keys, and the newest segment of the newest timeline. Timelines sort by their age, and what is young in one need not be read. */
  async #begunBefore(limit: string, spared: readonly string[], signal: AbortSignal) {
    const old: string[] = [];
    let newest = '';
    let skipped = 0;
    for (let after: string | undefined = ''; after !== undefined; ) {
      const list = this.#behind(after, skipped, signal);
      skipped += 1;
      after = undefined;
      for await (const { key } of list) {
        const [timeline = '', name = ''] = key.slice(this.#folder.length).split('/');
        const isSpared = spared.includes(timeline);
        if (isIndex(key) && !isSpared) newest = stemOf(key);
        if (name < limit && !isSpared) {
          // an index must not outlive its segment, which is listed just before it
          const isIndexOfLast = old.length === MOST_PRUNED && stemOf(key) === stemOf(old.at(-1) ?? '');
          if (old.length < MOST_PRUNED || isIndexOfLast) old.push(key);
        } else if (isIndex(key)) {
          after = `${this.#folder}${timeline}/~`;
          break;
        }
      }
    }
    return { old, newest };
  }

  /** The objects behind so many timelines. A store that ignores `after` would give the first one for ever. */
  #behind(after: string, timelines: number, signal: AbortSignal): AsyncIterable<StoredObject> {
    if (timelines <= MOST_TIMELINES) return this.#list(this.#folder, signal, after);
    throw new StoreError(
      'refused',
      `the store lists more than ${MOST_TIMELINES} timelines in ${this.#folder}: move old ones elsewhere, after which their backups restore no later point in time`,
    );
  }

  async *#names(timeline: string, from: Date, signal: AbortSignal): AsyncGenerator<string> {
    const folder = `${this.#folder}${timeline}/`;
    for await (const { key } of this.#list(folder, signal, folder + nameAt(from))) {
      if (isIndex(key)) yield key.slice(folder.length, -INDEX.length);
    }
  }

  /** What lies deeper than history/object belongs to a Mysql whose prefix begins like this folder. */
  async *#list(folder: string, signal: AbortSignal, after: string): AsyncGenerator<StoredObject> {
    for await (const object of this.#store.list(folder, signal, after)) {
      if (object.key.slice(this.#folder.length).split('/').length <= 2) yield object;
    }
  }

  #index(timeline: string, name: string): string {
    return `${this.#folder}${timeline}/${name}${INDEX}`;
  }

  async #read(timeline: string, name: string, signal: AbortSignal): Promise<Segment> {
    return parseIndex(
      name,
      await readDocument(this.#store, this.#index(timeline, name), MOST_INDEX_BYTES, signal),
    );
  }
}

const isIndex = (key: string): boolean => key.endsWith(INDEX);
/** What the keys of a segment and of its index have in common. */
const stemOf = (key: string): string => key.replace(/\.[^/]*$/, '');
