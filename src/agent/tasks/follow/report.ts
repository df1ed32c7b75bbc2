/** What the operator is told of the channel. Each change wakes it, so brief trouble is left out and the lag is rounded. */
import type { Channel } from '../../../mysql/protocol/follow.ts';
import type { Context } from '../task.ts';
import type { Lag } from './lag.ts';

/** Why the channel does not run. */
export interface Trouble {
  readonly state: Exclude<Channel['state'], 'running'>;
  readonly error?: number;
  readonly gtid?: string;
}

export const STARTING: Trouble = { state: 'starting' };

const LAG_STEPS_SECONDS = [86_400, 21_600, 3_600, 900, 300, 60, 30, 10];

type State = Pick<Channel, 'state' | 'error' | 'gtid'>;

const stateOf = (trouble: Trouble | undefined): State => ({
  state: trouble?.state ?? 'running',
  error: String(trouble?.error ?? ''),
  gtid: trouble?.gtid ?? '',
});

/** Errors 2000 to 2999 are the client's: the source has not answered. */
const mayBeFailover = ({ state, error = 0 }: Trouble): boolean =>
  state === 'receiver' || state === 'ahead' || (state === 'source' && error >= 2_000 && error < 3_000);

export class Reporter {
  /** Undefined until the first check. */
  report: Channel | undefined;
  readonly #context: Context;
  #state: State;
  #caughtUpAt: Date | undefined;
  #troubleSince: number | undefined;

  /** `before` is what an earlier agent of this primary has reported. That the channel ran then says nothing of now. */
  constructor(context: Context, before: Channel | undefined) {
    this.#context = context;
    this.#state = before && before.state !== 'running' ? before : stateOf(STARTING);
    this.#caughtUpAt = before?.caughtUpAt;
  }

  /** It has outlasted the time in which a source may fail over without that being news. */
  get isTroubleLasting(): boolean {
    const { clock, repeat } = this.#context;
    return this.#troubleSince !== undefined && clock.now() - this.#troubleSince >= 2 * repeat;
  }

  update(trouble: Trouble | undefined, lag: Lag, rest: Pick<Channel, 'awaited' | 'differingAccounts'>): void {
    this.#troubleSince = trouble && (this.#troubleSince ?? this.#context.clock.now());
    if (!trouble || this.#isNews(trouble)) this.#state = stateOf(trouble);
    // the time would move on beside an idle source, and be news at every check
    this.#caughtUpAt = this.#state.state === 'running' ? undefined : (this.#caughtUpAt ?? lag.caughtUpAt);
    const lagSeconds = LAG_STEPS_SECONDS.find((step) => step <= lag.seconds) ?? 0;
    this.report = { ...this.#state, lagSeconds, caughtUpAt: this.#caughtUpAt, ...rest };
  }

  #isNews(trouble: Trouble): boolean {
    // each retry starts the channel, and the cause is still the better thing to tell
    if (trouble.state === 'starting') return this.#state.state === 'running' && this.isTroubleLasting;
    return !mayBeFailover(trouble) || this.isTroubleLasting;
  }
}
