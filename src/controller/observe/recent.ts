/**
 * What this process has just read around a Mysql: the objects that it owns, and its volume claims. They take all but two of the requests of a
 * reconcile. While a change is followed, events come by the dozen, and they tell of the Mysql and its pods, hardly ever of anything around them.
 */
import type { Mysql } from '../../api/mysql.ts';
import type { Observed } from './observed.ts';

export type Surroundings = Pick<Observed, 'children' | 'claims' | 'givenTls' | 'bindings'>;

interface Known extends Surroundings {
  /** Of the Mysql, as this process has read or written it last. */
  readonly resourceVersion: string;
  /** In milliseconds. */
  readonly goodUntil: number;
}

/** Milliseconds: about as long as a failover. */
const GOOD_FOR = 10_000;
/** Milliseconds in which the events of our last writes arrive. It is less than the pause before the function requeues. */
const ECHOES = 400;

export class Recent {
  /** By uid of the Mysql, oldest first. */
  readonly #known = new Map<string, Known>();

  /**
   * Undefined when they must be read: that was too long ago, or somebody else has written the Mysql since. That may be a person with a new spec,
   * or another process of the function. Two processes that went on by what each remembers could contradict each other's status in a circle.
   */
  around({ metadata: { uid, resourceVersion } }: Mysql, now: Date): Surroundings | undefined {
    const known = this.#known.get(uid);
    return known?.resourceVersion === resourceVersion && isGood(known, now) ? known : undefined;
  }

  /** `written` is the Mysql with the status that this reconcile gave it. */
  keep(
    { children, claims, givenTls, bindings, at }: Observed,
    { metadata: { uid, resourceVersion } }: Mysql,
  ): void {
    this.forget(uid);
    this.#known.set(uid, {
      children,
      claims,
      givenTls,
      bindings,
      resourceVersion,
      goodUntil: at.getTime() + GOOD_FOR,
    });
    for (const [uid, known] of this.#known) {
      if (isGood(known, at)) return;
      this.#known.delete(uid);
    }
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
    this.#known.delete(uid);
  }
}

const isGood = ({ goodUntil }: Known, now: Date): boolean => now.getTime() < goodUntil;
