/**
 * A short-lived cache of each Mysql's owned objects, volume claims and Secrets. Reading these takes all but
 * two of a reconcile's API requests. A change such as a failover causes dozens of events about the Mysql and
 * its pods, while these other objects rarely change.
 */
import type { Mysql } from '../../api/mysql.ts';
import type { Scripts } from '../../mysql/scripts.ts';
import type { Observed } from './observed.ts';
import { type Packed, pack, type Surroundings, unpack } from './packed.ts';

interface Known extends Packed {
  /** The Mysql's resource version when this process last read or wrote it. */
  readonly resourceVersion: string;
  /** When the entry expires, in milliseconds since 1970. */
  readonly goodUntil: number;
}

/** The lifetime of a cache entry, which is about as long as a failover. */
const GOOD_FOR = 10_000;
/**
 * How long an entry stays once its Mysql is at rest. This covers the events that our own last writes cause,
 * and is less than the delay of a requeue.
 */
const ECHOES = 400;
/** The capacity of the cache in characters of JSON, which is enough for 1,000 typical Mysqls. */
export const ROOM = 24_000_000;

export class Recent {
  /** The cache entries by the UID of their Mysql, oldest first. */
  readonly #known = new Map<string, Known>();
  readonly #scripts: readonly string[];
  #room: number;

  constructor(scripts: Scripts = {}, room: number = ROOM) {
    this.#scripts = Object.values(scripts);
    this.#room = room;
  }

  /**
   * Returns the Mysql's cached objects. Undefined if the entry has expired, or if a user or another
   * reconciler process has written the Mysql since. Two processes that each trusted their own cache could
   * overwrite each other's status endlessly.
   */
  around({ metadata: { uid, resourceVersion } }: Mysql, now: Date): Surroundings | undefined {
    const known = this.#known.get(uid);
    return known?.resourceVersion === resourceVersion && isGood(known, now) ? unpack(known) : undefined;
  }

  /**
   * Caches the observed objects. The second argument is the Mysql after this reconcile's status write. A full
   * cache takes no new entry and evicts no valid one: Mysqls are reconciled in turn, so the oldest entry is
   * needed next.
   */
  keep(observed: Observed, { metadata: { uid, resourceVersion } }: Mysql): void {
    const { at } = observed;
    this.forget(uid);
    for (const [other, known] of this.#known) {
      if (isGood(known, at)) break;
      this.forget(other);
    }
    const packed = pack(observed, this.#scripts);
    if (packed.json.length > this.#room) return;
    this.#room -= packed.json.length;
    this.#known.set(uid, { ...packed, resourceVersion, goodUntil: at.getTime() + GOOD_FOR });
  }

  /**
   * Records the Mysql's new resource version after this process has written its status, so that the entry
   * stays valid.
   */
  follow({ metadata: { uid, resourceVersion } }: Mysql): void {
    const known = this.#known.get(uid);
    if (known) this.#known.set(uid, { ...known, resourceVersion });
  }

  /**
   * Shortens the entry's lifetime once the Mysql seems to be at rest. That conclusion must not rely on cached
   * objects, so the requeued reconcile reads everything again.
   */
  soonForget({ mysql, at }: Observed): void {
    const { uid } = mysql.metadata;
    const known = this.#known.get(uid);
    if (known)
      this.#known.set(uid, { ...known, goodUntil: Math.min(known.goodUntil, at.getTime() + ECHOES) });
  }

  forget(uid: string): void {
    this.#room += this.#known.get(uid)?.json.length ?? 0;
    this.#known.delete(uid);
  }
}

const isGood = ({ goodUntil }: Known, now: Date): boolean => now.getTime() < goodUntil;
