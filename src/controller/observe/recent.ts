/**
 * What this process has just read around a Mysql: the objects that it owns, and its volume claims. They take all but two of the requests of a
 * reconcile. While a change is followed, events come by the dozen, and they tell of the Mysql and its pods, hardly ever of anything around them.
 */
import type { Mysql } from '../../api/mysql.ts';
import type { Scripts } from '../../mysql/scripts.ts';
import type { Observed } from './observed.ts';
import { type Packed, pack, type Surroundings, unpack } from './packed.ts';

interface Known extends Packed {
  /** Of the Mysql, as this process has read or written it last. */
  readonly resourceVersion: string;
  /** In milliseconds. */
  readonly goodUntil: number;
}

/** Milliseconds: about as long as a failover. */
const GOOD_FOR = 10_000;
/** Milliseconds in which the events of our last writes arrive. It is less than the pause before the function requeues. */
const ECHOES = 400;
/** Characters of all that is kept: enough for 1,000 ordinary Mysqls. */
export const ROOM = 24_000_000;

export class Recent {
  /** By uid of the Mysql, oldest first. */
  readonly #known = new Map<string, Known>();
  readonly #scripts: readonly string[];
  #room: number;

  constructor(scripts: Scripts = {}, room: number = ROOM) {
    this.#scripts = Object.values(scripts);
    this.#room = room;
  }

  /**
   * Undefined when they must be read: that was too long ago, or somebody else has written the Mysql since. That may be a person with a new spec,
   * or another process of the function. Two processes that went on by what each remembers could contradict each other's status in a circle.
   */
  around({ metadata: { uid, resourceVersion } }: Mysql, now: Date): Surroundings | undefined {
    const known = this.#known.get(uid);
    return known?.resourceVersion === resourceVersion && isGood(known, now) ? unpack(known) : undefined;
  }

  /**
   * `written` is the Mysql with the status that this reconcile gave it. Without room, nothing is kept: Mysqls take turns, so the oldest entry is the
   * one that is needed next.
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

  /** This process has written the status once more. */
  follow({ metadata: { uid, resourceVersion } }: Mysql): void {
    const known = this.#known.get(uid);
    if (known) this.#known.set(uid, { ...known, resourceVersion });
  }

  /** The Mysql seems to be at rest. The function must not rest on what it remembers, so the next reconcile reads everything. */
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
