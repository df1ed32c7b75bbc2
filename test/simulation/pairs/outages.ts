/** Trouble on the way to the bucket. */
import { Retryable } from '../../../src/errors.ts';
import type { Step } from '../scenarios/archivist.ts';
import type { Perturbation, World } from '../scenarios/world.ts';
import { MINUTE } from './site.ts';

export type Outage = 'archiver-away' | 'store-away' | 'store-hangs';

/** The archiver's PASS_DEADLINE_MS. */
const TIMEOUT = 10 * MINUTE;

export class Outages implements Perturbation {
  readonly #current = new Set<Outage>();
  #isHanging = false;

  /** To a Job, a store that hangs is one that is away: its requests time out. */
  get isStoreAway(): boolean {
    return this.#current.has('store-away') || this.#current.has('store-hangs');
  }

  set(outage: Outage, isOn: boolean, { cluster }: World): void {
    if (isOn) this.#current.add(outage);
    else this.#current.delete(outage);
    cluster.buckets.isAway = this.isStoreAway;
  }

  readonly archive = async <T>(
    _number: number,
    step: Step,
    go: () => Promise<T>,
    world: World,
  ): Promise<T> => {
    // the archiver runs one reconcile for a Mysql at a time, so other callers time out
    if (this.#current.has('archiver-away') || this.#isHanging)
      throw new Error('the archiver does not answer');
    if (!step.isOfStore || !this.#current.has('store-hangs')) return go();
    this.#isHanging = true;
    await world.time.sleep(TIMEOUT);
    this.#isHanging = false;
    throw new Retryable('archiving timed out');
  };
}
