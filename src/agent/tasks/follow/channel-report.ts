/**
 * Builds the published state of a follower's channel. Each change wakes the reconciler, so short outages are
 * omitted and the lag is rounded.
 */
import type { FollowerChannelStatus } from '../../../mysql/agent-protocol/follower-channel-status-codec.ts';
import type { Context } from '../task-types.ts';
import type { LagTracker } from './measure-lag.ts';

/** The reason why the replication channel is not running. */
export interface ChannelProblem {
  readonly state: Exclude<FollowerChannelStatus['state'], 'running'>;
  readonly error?: number;
  readonly gtid?: string;
}

export const STARTING: ChannelProblem = { state: 'starting' };

const LAG_STEPS_SECONDS = [86_400, 21_600, 3_600, 900, 300, 60, 30, 10];

type State = Pick<FollowerChannelStatus, 'state' | 'error' | 'gtid'>;

const stateOf = (trouble: ChannelProblem | undefined): State => ({
  state: trouble?.state ?? 'running',
  error: String(trouble?.error ?? ''),
  gtid: trouble?.gtid ?? '',
});

/**
 * True if a failover of the source could explain the problem. Errors 2000 to 2999 come from the client
 * library, and mean that the source did not respond.
 */
const mayBeFailover = ({ state, error = 0 }: ChannelProblem): boolean =>
  state === 'receiver' || state === 'ahead' || (state === 'source' && error >= 2_000 && error < 3_000);

export class ChannelReporter {
  /** The channel state to publish. Undefined until the first check. */
  report: FollowerChannelStatus | undefined;
  readonly #context: Context;
  #state: State;
  #caughtUpAt: Date | undefined;
  #troubleSince: number | undefined;

  /**
   * Continues from `before`, the channel state that this primary last reported to the reconciler. A problem
   * is carried over, but `running` must be confirmed by a new check.
   */
  constructor(context: Context, before: FollowerChannelStatus | undefined) {
    this.#context = context;
    this.#state = before && before.state !== 'running' ? before : stateOf(STARTING);
    this.#caughtUpAt = before?.caughtUpAt;
  }

  /** True if the current problem has lasted longer than the time allowed for a failover of the source. */
  get isTroubleLasting(): boolean {
    const { clock, repeat } = this.#context;
    return this.#troubleSince !== undefined && clock.now() - this.#troubleSince >= 2 * repeat;
  }

  update(
    trouble: ChannelProblem | undefined,
    lag: LagTracker,
    rest: Pick<FollowerChannelStatus, 'awaited' | 'differingAccounts'>,
  ): void {
    this.#troubleSince = trouble && (this.#troubleSince ?? this.#context.clock.now());
    if (!trouble || this.#shouldReport(trouble)) this.#state = stateOf(trouble);
    // Freeze `caughtUpAt` while the channel is down. With an idle source it would keep advancing, and notify
    // the reconciler at every check.
    this.#caughtUpAt = this.#state.state === 'running' ? undefined : (this.#caughtUpAt ?? lag.caughtUpAt);
    const lagSeconds = LAG_STEPS_SECONDS.find((step) => step <= lag.seconds) ?? 0;
    this.report = { ...this.#state, lagSeconds, caughtUpAt: this.#caughtUpAt, ...rest };
  }

  #shouldReport(trouble: ChannelProblem): boolean {
    // Each retry passes through `starting`. Keep reporting the original cause, which is more useful.
    if (trouble.state === 'starting') return this.#state.state === 'running' && this.isTroubleLasting;
    return !mayBeFailover(trouble) || this.isTroubleLasting;
  }
}
