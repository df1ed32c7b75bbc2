/**
 * Keeps a follower's replication channel running. MySQL's own reconnects are kept to a minimum, so that the
 * agent can check the source before each start: its address may lead to another server by then.
 */
import { hash } from 'node:crypto';
import type { FollowerChannelStatus } from '../../../mysql/agent-protocol/follower-channel-status-codec.ts';
import { contains, isGtidSet, parseGtidSet, union } from '../../../mysql/gtid.ts';
import type { Context, Remembered } from '../task-types.ts';
import { type ChannelProblem, STARTING } from './channel-report.ts';
import type {
  ChannelPort,
  ChannelStatus,
  Connection,
  FollowerStatus,
  Login,
  SourceStatus,
  StartResult,
} from './io-interface.ts';
import { isSetUpFor, needsNewChannel } from './relay-log-policy.ts';
import { isAhead } from './source-identity-and-write-checks.ts';
import type { SingleWorkerStarter } from './start-with-one-worker.ts';

/** The first delay between attempts to start the channel. It doubles after each one, up to the maximum. */
const FIRST_BACKOFF_MS = 1_000;
const MAX_BACKOFF_MS = 60_000;

/**
 * The state of this member and its replication source, from which ChannelKeeper decides whether to start or
 * stop the channel. It exists only if the source responded and is safe to replicate from.
 */
export interface Check {
  readonly group: string;
  readonly member: FollowerStatus;
  readonly source: SourceStatus;
  readonly connection: Connection;
  readonly isRelayLogFull: boolean;
  readonly isLagging: boolean;
}

const digestOf = ({ user, password }: Login): string => hash('sha256', JSON.stringify([user, password]));

function receiverTrouble({ receiverError: error }: ChannelStatus): ChannelProblem {
  if (!error) return STARTING;
  return error.isPurged ? { state: 'purged' } : { state: 'receiver', error: error.number };
}

export class ChannelKeeper {
  readonly #context: Context;
  readonly #port: ChannelPort;
  readonly #workers: SingleWorkerStarter;
  /**
   * A digest of the credentials with which the receiver thread was started. It is stored because the server
   * does not show them.
   */
  readonly #login: Remembered<string>;
  /**
   * The applier's last failure, which is reported until the failed transaction has been applied. The
   * transaction is retried, because a change of spec.config may have removed the cause.
   */
  #failure: ChannelProblem | undefined;
  #retryAt = 0;
  #backoff = FIRST_BACKOFF_MS;

  constructor(
    context: Context,
    port: ChannelPort,
    workers: SingleWorkerStarter,
    before: FollowerChannelStatus | undefined,
  ) {
    this.#context = context;
    this.#port = port;
    this.#workers = workers;
    this.#login = context.remembered('follow-login');
    if (before?.state === 'applier')
      this.#failure = { state: 'applier', error: Number(before.error), gtid: before.gtid };
  }

  async keepRunning(check: Check): Promise<ChannelProblem | undefined> {
    const { member, source, connection } = check;
    this.#recordFailure(member);
    if (member.channel && !needsNewChannel(member, source, connection))
      return this.#resume(check, member.channel);
    const trouble = this.#failure ?? STARTING;
    if (!this.#isRetryDue) return trouble;
    if (isAhead(member.executed, source, check.group)) return { state: 'ahead' };
    this.#backOff();
    const start = await this.#workers.startWithOne(() => this.#port.create(connection));
    return this.#recordReceiverStart(start, connection) ?? trouble;
  }

  /** Restarts the stopped threads of an existing channel, without discarding its relay log. */
  async #resume(check: Check, channel: ChannelStatus): Promise<ChannelProblem | undefined> {
    const { member, source, connection } = check;
    const mayReceive = isSetUpFor(channel, connection) && !check.isRelayLogFull;
    const isToStop =
      channel.receiver !== 'stopped' && (!mayReceive || this.#isConnectionStale(check, channel));
    if (isToStop) await this.#port.stopReceiver();
    const isReceiving = channel.receiver === 'running' && !isToStop;
    const needsReceiver = mayReceive && (isToStop || channel.receiver === 'stopped');

    const isHealthy = channel.isApplying && (isReceiving || check.isRelayLogFull);
    const trouble = this.#failure ?? (isHealthy ? undefined : receiverTrouble(channel));
    if (!trouble && isReceiving) this.#backoff = FIRST_BACKOFF_MS;
    if ((channel.isApplying && !needsReceiver) || !this.#isRetryDue) return trouble;
    if (isAhead(union(member.executed, channel.received), source, check.group)) return { state: 'ahead' };

    this.#backOff();
    if (!channel.isApplying) {
      const start = await this.#workers.startWithOne(() => this.#port.startApplier());
      if (start !== 'started') return refusalOf(start) ?? trouble;
    }
    if (!needsReceiver) return trouble;
    return this.#recordReceiverStart(await this.#port.startReceiver(connection), connection) ?? trouble;
  }

  #isConnectionStale({ connection, source, isLagging }: Check, channel: ChannelStatus): boolean {
    // Reconnect if the credentials or the source server have changed. A connection to a vanished server would
    // otherwise take a minute to time out.
    return this.#login.get() !== digestOf(connection) || (isLagging && channel.sourceUuid !== source.uuid);
  }

  #recordFailure({ channel, executed }: FollowerStatus): void {
    if (channel?.applierError) {
      this.#failure = {
        state: 'applier',
        error: channel.applierError.number,
        gtid: channel.applierError.gtid,
      };
      return;
    }
    const gtid = this.#failure?.gtid;
    if (gtid === undefined || (isGtidSet(gtid) && !contains(executed, parseGtidSet(gtid)))) return;
    this.#failure = undefined;
    // The failed transaction has been applied. Skip the backoff, so that a receiver that was stopped for a
    // full relay log restarts at once.
    if (gtid !== '') this.#retryAt = 0;
  }

  #recordReceiverStart(start: StartResult, connection: Connection): ChannelProblem | undefined {
    if (start !== 'started') return refusalOf(start);
    this.#login.set(digestOf(connection));
    this.#context.log(`replicating from ${connection.host}`);
    return undefined;
  }

  get #isRetryDue(): boolean {
    return this.#context.clock.now() >= this.#retryAt;
  }

  #backOff(): void {
    this.#retryAt = this.#context.clock.now() + this.#backoff;
    this.#backoff = Math.min(2 * this.#backoff, MAX_BACKOFF_MS);
  }
}

const refusalOf = (start: Exclude<StartResult, 'started'>): ChannelProblem | undefined =>
  start === 'held' ? undefined : { state: 'channel', error: start.error };
