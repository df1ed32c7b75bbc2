/**
 * The promotion of a follower. One transaction decides it (src/mysql/group/follower.ts). Before that, whoever is the primary goes on following. After it
 * nobody does, and the reconciler completes what the agent could not.
 */
import { formatGtidSet, subtract } from '../../../mysql/gtid.ts';
import type { Channel } from '../../../mysql/protocol/follow.ts';
import type { Context } from '../task.ts';
import { type Connection, type FollowPort, type Source, SourceError } from './port.ts';
import { QuiescenceCheck } from './quiescence.ts';
import { hasUnapplied } from './relay-log.ts';
import { writeStateOf } from './source.ts';
import type { Workers } from './workers.ts';

export class Promotion {
  readonly #context: Context;
  readonly #port: FollowPort;
  readonly #workers: Workers;
  readonly #quiescence: QuiescenceCheck;
  #sourceState = '';

  constructor(context: Context, port: FollowPort, workers: Workers) {
    this.#context = context;
    this.#port = port;
    this.#workers = workers;
    this.#quiescence = new QuiescenceCheck(context.clock, port.member);
  }

  /**
   * Undefined when the source's writes have ended and are all applied here. Without `source`, it has not answered or cannot be followed. With
   * `writersStoppedSeconds` it may be writable, and must have had no write for so long.
   */
  async awaited(source: Source | undefined, writersStoppedSeconds?: number): Promise<Channel['awaited']> {
    const writes = source && writeStateOf(source, writersStoppedSeconds !== undefined);
    const state = `${writes} ${source?.uuid} ${source?.isReadOnly}`;
    if (state !== this.#sourceState) this.#quiescence.reset();
    this.#sourceState = state;
    if (!source) return 'channel';
    if (writes !== 'fenced') return writes;
    if (!(await this.#port.member.awaitExecuted(source.executed))) return 'applying';
    const seconds = source.isReadOnly ? 0 : (writersStoppedSeconds ?? 0);
    return (await this.#quiescence.check(seconds)) ? undefined : 'moving';
  }

  /** The last check. The comparisons since `awaited` have taken time, and nothing keeps an administrator from writing, or anybody without read_only. */
  async isStillDue(connection: Connection, writersStoppedSeconds?: number): Promise<boolean> {
    const source = await this.#port.source.status(connection).catch((error: unknown) => {
      if (!(error instanceof SourceError)) throw error;
      return undefined;
    });
    return (await this.awaited(source, writersStoppedSeconds)) === undefined;
  }

  /** Undefined when all that was received is applied, or cannot be: the user has accepted the loss. */
  async awaitedByForce(isReceiving: boolean): Promise<Channel['awaited']> {
    const { channel: port, member } = this.#port;
    if (isReceiving) await port.stopReceiver();
    // only now is it certain what was received
    const status = await member.status();
    if (!status.channel || !hasUnapplied(status)) return undefined;
    if (!status.channel.applierError) {
      if (status.channel.isApplying) return 'applying';
      const start = await this.#workers.startWithOne(() => port.startApplier());
      if (start === 'started' || start === 'held') return 'applying';
    }
    const lost = formatGtidSet(subtract(status.channel.received, status.executed));
    this.#context.log(`discarding what was received and cannot be applied: ${lost}`);
    return undefined;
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
