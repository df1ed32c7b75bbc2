/**
 * The promotion of a follower. One transaction decides it (src/mysql/follower.ts). Before that, whoever is the primary goes on following. After it
 * nobody does, and the reconciler completes what the agent could not.
 */
import { formatGtidSet } from '../../../mysql/gtid.ts';
import type { Channel } from '../../../mysql/protocol/follow.ts';
import type { FollowPort, Source } from './port.ts';
import { hasUnapplied } from './relay-log.ts';
import { writeStateOf } from './source.ts';
import type { Workers } from './workers.ts';

/** Checks in a row, a quarter of a second apart, in which the source must be the same: its last commits may still be under way. */
const STILL_CHECKS = 3;

export class Promotion {
  readonly #port: FollowPort;
  readonly #workers: Workers;
  #sourceState = '';
  #stillChecks = 0;

  constructor(port: FollowPort, workers: Workers) {
    this.#port = port;
    this.#workers = workers;
  }

  /** Undefined when the source's writes have ended and are all applied here. Without `source`, it has not answered or cannot be followed. */
  async awaited(source: Source | undefined): Promise<Channel['awaited']> {
    const state = source ? `${writeStateOf(source)} ${source.uuid} ${formatGtidSet(source.executed)}` : '';
    this.#stillChecks = state === this.#sourceState ? this.#stillChecks + 1 : 1;
    this.#sourceState = state;
    if (!source) return 'channel';
    const writes = writeStateOf(source);
    if (writes !== 'fenced') return writes;
    if (!(await this.#port.member.awaitExecuted(source.executed))) return 'applying';
    return this.#stillChecks < STILL_CHECKS ? 'moving' : undefined;
  }

  /** Undefined when all that was received is applied, or cannot be: the user has accepted the loss. */
  async awaitedByForce(isReceiving: boolean): Promise<Channel['awaited']> {
    const { channel: port, member } = this.#port;
    if (isReceiving) await port.stopReceiver();
    // only now is it certain what was received
    const status = await member.status();
    if (status.channel?.applierError || !hasUnapplied(status)) return undefined;
    if (status.channel?.isApplying) return 'applying';
    const start = await this.#workers.startWithOne(() => port.startApplier());
    return start === 'started' || start === 'held' ? 'applying' : undefined;
  }

  /** False: the primary is being handed over. */
  async promote(group: string): Promise<boolean> {
    const { channel, member } = this.#port;
    const events = await member.sourceEvents();
    await channel.drop();
    try {
      return await member.promote(group, events);
    } catch (error) {
      await member.restoreReadOnly();
      throw error;
    }
  }
}
