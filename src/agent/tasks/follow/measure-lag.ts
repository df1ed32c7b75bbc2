/**
 * Measures a follower's lag by sampling the source's GTID set. The lag is the age of the newest sample that
 * is fully applied here. Seconds_Behind_Source alone would miss transactions that have not been received.
 */

import type { FollowerChannelStatus } from '../../../mysql/agent-protocol/follower-channel-status-codec.ts';
import { contains, type GtidSet, subtract } from '../../../mysql/gtid.ts';
import type { Clock } from '../task-types.ts';
import type { FollowerStatus, SourceStatus } from './io-interface.ts';

interface Sample {
  readonly at: number;
  /** The transactions that the source had and this member lacked when the sample was taken. */
  readonly missing: GtidSet;
}

/**
 * Returns the minimum milliseconds between samples when `count` samples are still unapplied. The interval
 * grows, so that a long lag needs few samples.
 */
const spacingAt = (count: number): number => Math.max(1_000, 10 * count ** 2);

export class LagTracker {
  seconds: number;
  /** The latest time up to which all of the source's transactions are known to be applied here. */
  caughtUpAt: Date | undefined;
  readonly #clock: Clock;
  #samples: Sample[] = [];
  #behindSince: number;

  /**
   * Continues the measurement from the lag in `before`, the channel state that this primary last reported to
   * the reconciler.
   */
  constructor(clock: Clock, before: FollowerChannelStatus | undefined) {
    this.#clock = clock;
    this.seconds = before?.lagSeconds ?? 0;
    this.caughtUpAt = before?.caughtUpAt;
    this.#behindSince = clock.now() - 1_000 * this.seconds;
  }

  sample(source: SourceStatus, member: FollowerStatus): void {
    const at = this.#clock.now();
    const last = this.#samples.at(-1);
    if (last && at - last.at < spacingAt(this.#samples.length)) return;
    this.#samples.push({ at, missing: subtract(source.executed, member.executed) });
  }

  measure({ executed, channel }: FollowerStatus): void {
    const now = this.#clock.now();
    const index = this.#samples.findLastIndex(({ missing }) => contains(executed, missing));
    const applied = this.#samples[index];
    if (applied) {
      this.#behindSince = applied.at;
      this.caughtUpAt = new Date(this.#clock.date() - (now - applied.at));
      this.#samples = this.#samples.slice(index + 1);
    }
    this.seconds = applied && this.#samples.length <= 1 ? 0 : Math.floor((now - this.#behindSince) / 1_000);
    // A new primary has no older samples, so use Seconds_Behind_Source as a lower bound.
    if (!this.caughtUpAt) this.seconds = Math.max(this.seconds, channel?.secondsBehind ?? 0);
  }
}
