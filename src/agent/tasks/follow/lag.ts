/** Lag is the age of the newest GTID set of the source that is applied here. Seconds_Behind_Source alone misses what has not been received. */
import { contains, type GtidSet, subtract } from '../../../mysql/gtid.ts';
import type { Channel } from '../../../mysql/protocol/follow.ts';
import type { Clock } from '../task.ts';
import type { Member, Source } from './port.ts';

interface Sample {
  readonly at: number;
  /** What the source had then, and this member had not. */
  readonly missing: GtidSet;
}

/** Milliseconds between two samples, when so many wait: ever fewer are taken while it lags. */
const spacingAt = (count: number): number => Math.max(1_000, 10 * count ** 2);

export class Lag {
  seconds: number;
  /** When this member last had all that the source had. */
  caughtUpAt: Date | undefined;
  readonly #clock: Clock;
  #samples: Sample[] = [];
  #behindSince: number;

  /** `before` is what an earlier agent of this primary has reported. */
  constructor(clock: Clock, before: Channel | undefined) {
    this.#clock = clock;
    this.seconds = before?.lagSeconds ?? 0;
    this.caughtUpAt = before?.caughtUpAt;
    this.#behindSince = clock.now() - 1_000 * this.seconds;
  }

  sample(source: Source, member: Member): void {
    const [at, last] = [this.#clock.now(), this.#samples.at(-1)];
    if (last && at - last.at < spacingAt(this.#samples.length)) return;
    this.#samples.push({ at, missing: subtract(source.executed, member.executed) });
  }

  measure({ executed, channel }: Member): void {
    const now = this.#clock.now();
    const index = this.#samples.findLastIndex(({ missing }) => contains(executed, missing));
    const applied = this.#samples[index];
    if (applied) {
      this.#behindSince = applied.at;
      this.caughtUpAt = new Date(this.#clock.date() - (now - applied.at));
      this.#samples = this.#samples.slice(index + 1);
    }
    this.seconds = applied && this.#samples.length <= 1 ? 0 : Math.floor((now - this.#behindSince) / 1_000);
    // a new primary has no older samples
    if (!this.caughtUpAt) this.seconds = Math.max(this.seconds, channel?.secondsBehind ?? 0);
  }
}
