/**
 * Switches a lagging follower's channel from one applier worker to several, for as long as no member can join
 * the group (docs/adr/0039).
 */
import type { Context } from '../task-types.ts';
import type { ApplierStatus, FollowerStatus, FollowPort } from './io-interface.ts';
import type { SingleWorkerStarter } from './start-with-one-worker.ts';

/**
 * How long the agent waits between asking the reconciler to let no member join and switching to parallel
 * applier workers, which could deadlock with a join. A join that had already started is visible in the group
 * by then.
 */
const JOIN_HOLD_MS = 10_000;

export class Parallelism {
  readonly #context: Context;
  readonly #port: FollowPort;
  readonly #workers: SingleWorkerStarter;
  #heldSince: number | undefined;

  constructor(context: Context, port: FollowPort, workers: SingleWorkerStarter) {
    this.#context = context;
    this.#port = port;
    this.#workers = workers;
  }

  async adjust({ channel }: FollowerStatus, isLagging: boolean): Promise<void> {
    const port = this.#port.channel;
    if (!channel?.isApplying || !port.needsOneWorker() || !port.showsDeadlock()) return this.#allowJoins();
    const applier = await port.applier();
    if (applier.workers > 1) {
      this.#holdJoins();
      if (!applier.isInLongTransaction && !(await this.#allowsSeveral(applier))) await this.#restart();
      return;
    }
    const isWanted = isLagging && !applier.isInLongTransaction && (await port.workers()) > 1;
    if (!isWanted || !(await this.#allowsSeveral(applier))) return this.#allowJoins();
    if (this.#holdJoins() >= JOIN_HOLD_MS) await this.#restart();
  }

  async #allowsSeveral({ members, online }: ApplierStatus): Promise<boolean> {
    const isWhole = online === members && members === this.#port.replicas();
    // Full-text indexes need a single worker, because phrase searches miss rows after concurrent writes to
    // such an index.
    return isWhole && !(await this.#port.member.hasFullTextIndex());
  }

  /**
   * Restarts the applier with the number of workers that is safe now, and keeps the relay log. If the start
   * fails, the next check finds the applier stopped and retries.
   */
  async #restart(): Promise<void> {
    const port = this.#port.channel;
    await port.stopApplier();
    // Check the group again, because stopping the applier may have taken a long time.
    const isParallel = await this.#allowsSeveral(await port.applier());
    if (!isParallel) this.#allowJoins();
    const start = () => port.startApplier();
    if ((await (isParallel ? start() : this.#workers.startWithOne(start))) === 'started')
      this.#context.log(`applying with ${isParallel ? 'several workers' : 'one worker'}`);
  }

  /**
   * Requests that the reconciler hold back joins, and returns for how many milliseconds that request has been
   * in place.
   */
  #holdJoins(): number {
    const now = this.#context.clock.now();
    this.#heldSince ??= now;
    this.#context.publish('holds_joins', 'yes');
    return now - this.#heldSince;
  }

  #allowJoins(): void {
    this.#heldSince = undefined;
    this.#context.publish('holds_joins', undefined, true);
  }
}
