/**
 * Whether the source's writes have ended. Its GTIDs alone do not tell: providers write a heartbeat to the schema `mysql`, also under read_only. The
 * channel's filter empties those transactions, so this member's own binary log shows whether one of them had anything else.
 */
import type { Clock } from '../task.ts';
import type { LogPosition, MemberPort } from './port.ts';

/** Checks in a row, a quarter of a second apart, without a write: the source's last commits may still be under way. */
const STILL_CHECKS = 3;

export class QuiescenceCheck {
  readonly #clock: Clock;
  readonly #member: MemberPort;
  #position: LogPosition | undefined;
  #checks = 0;
  #since = 0;
  #checkedAt = 0;

  constructor(clock: Clock, member: MemberPort) {
    this.#clock = clock;
    this.#member = member;
  }

  /** The source has been seen in a state in which it may get writes, or not at all. */
  reset(): void {
    this.#position = undefined;
  }

  /**
   * True if the source had no write for `seconds`. Before each call, read the source's GTID set again and
   * wait until that is applied.
   */
  async check(seconds: number): Promise<boolean> {
    const { position, hasWrites } = await this.#member.logSince(this.#position);
    const now = this.#clock.now();
    if (hasWrites) [this.#checks, this.#since, this.#checkedAt] = [0, now, now];
    // the source was read at some time since the last check, and nothing is known of the rest
    const provenMs = this.#checkedAt - this.#since;
    [this.#position, this.#checkedAt] = [position, now];
    this.#checks += 1;
    return this.#checks >= STILL_CHECKS && provenMs >= 1_000 * seconds;
  }
}
