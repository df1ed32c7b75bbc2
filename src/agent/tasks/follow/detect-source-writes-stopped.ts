/**
 * Detects that writes to the source have stopped. Its GTID set alone does not show this, because cloud
 * providers write a heartbeat to the `mysql` schema even under read_only. The channel's filter empties those
 * transactions, so any non-empty transaction in this member's binary log is a real write.
 */
import type { Clock } from '../task-types.ts';
import type { LogPosition, MemberPort } from './io-interface.ts';

/**
 * The number of consecutive checks without a write that are required, a quarter of a second apart. One is not
 * enough, because the source's last commits may still be in progress.
 */
const QUIET_CHECKS = 3;

export class SourceWritesStoppedCheck {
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

  /**
   * Restarts the measurement of how long the source has had no writes. Call it when the source was
   * unreachable, or in a state in which it could receive writes.
   */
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
    if (hasWrites) {
      this.#checks = 0;
      this.#since = now;
      this.#checkedAt = now;
    }
    // Count the time without writes only up to the previous check. The caller read the source's GTID set at
    // some moment between that check and now, and a write after that moment would not be visible yet.
    const provenMs = this.#checkedAt - this.#since;
    this.#position = position;
    this.#checkedAt = now;
    this.#checks += 1;
    return this.#checks >= QUIET_CHECKS && provenMs >= 1_000 * seconds;
  }
}
