/** Parallel workers can deadlock with a member that joins, and only a restart of the primary ends that. A channel reads their number when it starts. */
import type { Context, Remembered } from '../task.ts';
import type { ChannelPort, Start } from './port.ts';

export class Workers {
  readonly #port: ChannelPort;
  /** The server's own number, while it may be changed. The group's applier reads it too. */
  readonly #original: Remembered<number>;

  constructor(context: Context, port: ChannelPort) {
    this.#port = port;
    this.#original = context.remembered('follow-workers');
  }

  async startWithOne(start: () => Promise<Start>): Promise<Start> {
    if (!this.#port.needsOneWorker()) return start();
    this.#original.set(this.#original.get() ?? (await this.#port.workers()));
    try {
      await this.#port.setWorkers(1);
      return await start();
    } finally {
      await this.restore();
    }
  }

  /** Also after an agent that was killed in between. Any other number than ours comes from a restart or from spec.config. */
  async restore(): Promise<void> {
    const original = this.#original.get();
    if (original === undefined) return;
    if (this.#port.needsOneWorker() && (await this.#port.workers()) === 1)
      await this.#port.setWorkers(original);
    this.#original.set(undefined);
  }
}
