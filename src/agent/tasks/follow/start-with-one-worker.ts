/**
 * Starts a follower's channel with a single applier worker, by lowering replica_parallel_workers while it
 * starts. Parallel workers can deadlock with a joining member, and only a restart of the primary resolves
 * that.
 */
import type { Context, Remembered } from '../task-types.ts';
import type { ChannelPort, StartResult } from './io-interface.ts';

export class SingleWorkerStarter {
  readonly #port: ChannelPort;
  /**
   * The original replica_parallel_workers, stored while the variable is lowered. It must be restored because
   * the group's applier reads it too.
   */
  readonly #original: Remembered<number>;

  constructor(context: Context, port: ChannelPort) {
    this.#port = port;
    this.#original = context.remembered('follow-workers');
  }

  async startWithOne(start: () => Promise<StartResult>): Promise<StartResult> {
    if (!this.#port.needsOneWorker()) return start();
    this.#original.set(this.#original.get() ?? (await this.#port.workers()));
    try {
      await this.#port.setWorkers(1);
      return await start();
    } finally {
      await this.restore();
    }
  }

  /**
   * Restores replica_parallel_workers, even if a killed agent left it lowered. A value other than 1 comes
   * from a restart or from spec.config, and is left alone.
   */
  async restore(): Promise<void> {
    const original = this.#original.get();
    if (original === undefined) return;
    if (this.#port.needsOneWorker() && (await this.#port.workers()) === 1)
      await this.#port.setWorkers(original);
    this.#original.set(undefined);
  }
}
