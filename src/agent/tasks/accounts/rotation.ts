/** Sets this member's own accounts again when the Secret has changed. Only for a running server: each start takes the Secret as it is then. */

import { messageOf } from '../../../util/message-of.ts';
import { Background } from '../background.ts';
import { type Context, doubled, type Remembered, type Task, type Tick } from '../task.ts';

export interface RotationPort {
  /** A digest of the passwords of this member's own accounts. */
  secret(): string;
  /** `id` is another after each start. `hasSecret`: the mounted Secret is older than the start, so the server has taken it. */
  lastStart(): { readonly id: number; readonly hasSecret: boolean };
  /**
   * A secondary is without super_read_only for a moment. It gets that back even if the agent dies. `locked`: a backup holds its lock, and nothing was
   * done. Rejects when the Secret is incomplete or the server refuses a part of it.
   */
  setAccounts(signal: AbortSignal): Promise<'set' | 'locked'>;
}

/** The Secret that the server has since that start. Without one, nobody knows. */
interface Applied {
  readonly start: number;
  readonly secret?: string;
}

export class Rotation {
  /** The Secret that was last tried. */
  attempted: string | undefined;
  readonly #context: Context;
  readonly #port: RotationPort;
  readonly #applied: Remembered<Applied>;
  readonly #work = new Background();
  #connection: number | undefined;
  #retryAt = 0;
  #backoff = 0;

  constructor(context: Context, port: RotationPort) {
    this.#context = context;
    this.#port = port;
    this.#applied = context.remembered('accounts');
  }

  get isRunning(): boolean {
    return this.#work.isRunning;
  }

  readonly task: Task = (tick) => {
    if (tick.state === 'DOWN' || !tick.isFull || this.isRunning) return;
    const secret = this.#port.secret();
    const { start, secret: applied } = this.#appliedTo(tick, secret);
    if (secret === applied) return;
    // a password that the server refuses is tried less and less often, because each time a secondary is writable for a moment
    if (secret !== this.attempted) this.#resetBackoff();
    if (tick.now < this.#retryAt) return;
    [this.attempted, this.#retryAt, this.#backoff] = [
      secret,
      tick.now + this.#backoff,
      doubled(this.#backoff),
    ];
    // A Secret that is refused in part has still changed some accounts. Forget the old one, so that its return counts as a change
    this.#applied.set({ start });
    this.#work.start((signal) => this.#rotate({ start, secret }, signal));
  };

  #appliedTo({ connection }: Tick, secret: string): Applied {
    const known = this.#applied.get();
    if (known && connection === this.#connection) return known;
    this.#connection = connection;
    const { id: start, hasSecret } = this.#port.lastStart();
    if (known?.start === start) return known;
    // a start ends at a password that is refused, so that one is still due
    const isDue = secret === this.attempted && secret !== known?.secret;
    const applied = hasSecret && !isDue ? { start, secret } : { start };
    this.#applied.set(applied);
    return applied;
  }

  async #rotate(applied: Applied, signal: AbortSignal): Promise<void> {
    const { log, notify } = this.#context;
    try {
      const outcome = await this.#port.setAccounts(signal);
      this.#resetBackoff();
      if (outcome === 'locked') return;
      this.#applied.set(applied);
      log('accounts set again: the Secret has changed');
      // the operator was locked out until now
      notify();
    } catch (error) {
      log(`accounts not set: ${messageOf(error)}`);
    }
  }

  #resetBackoff(): void {
    [this.#retryAt, this.#backoff] = [0, this.#context.repeat];
  }
}
