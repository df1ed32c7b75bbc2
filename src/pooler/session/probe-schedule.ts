/**
 * Decides when to probe a session that was found pinned, or that is expected to be. A probe overwrites the
 * diagnostics of the client's last statement, so it waits for a statement whose diagnostics can be restored.
 */
import type { PinReason } from '../../api/pooler-report.ts';
import type { Traits } from './classify-statement.ts';

/** The minimum interval between probes. Without it, a busy client would be probed after each statement. */
export const PROBE_AGAIN_MS = 500;
/** The delay after a failed probe. The account may have been granted access to it by then. */
const RETRY_PROBE_MS = 3_000;
/**
 * How long after a statement its diagnostics keep a probe away. There is a limit, because a function may have
 * ended the pin unnoticed, and an idle client would then hold its connection for ever.
 */
const PROTECT_DIAGNOSTICS_MS = 60_000;
/**
 * The limit if the pin is in doubt, because GET_LOCK may have returned 0 or a procedure may have ended it.
 * Further statements do not extend it.
 */
const PROTECT_IN_DOUBT_MS = 2_000;

export class ProbeSchedule {
  #reason: PinReason | undefined;
  #probedAt = Number.NEGATIVE_INFINITY;
  /** When the client's last statement ended, or undefined if it has run none since the probe. */
  #ranAt: number | undefined;
  #mayBeReleased = false;
  #inDoubtSince: number | undefined;

  /**
   * Returns the reason for which the session counts as pinned, or undefined if it is time for a probe.
   * `isUrgent` waives the delays, because a change of the primary disconnects a client that counts as pinned.
   */
  pin(now: number, isUrgent: boolean, wouldLoseDiagnostics: boolean): PinReason | undefined {
    const reason = this.#reason;
    const sinceProbe = now - this.#probedAt;
    const isRecent = this.#ranAt !== undefined && now - this.#ranAt < PROTECT_DIAGNOSTICS_MS;
    const isTrusted = !this.#mayBeReleased && now - (this.#inDoubtSince ?? now) < PROTECT_IN_DOUBT_MS;
    if (wouldLoseDiagnostics && isRecent && isTrusted && !isUrgent) return reason;
    if (reason === 'no-probe') return sinceProbe < RETRY_PROBE_MS ? reason : undefined;
    return this.#ranAt !== undefined && (isUrgent || sinceProbe >= PROBE_AGAIN_MS) ? undefined : reason;
  }

  probed(reason: PinReason | undefined, at: number): void {
    this.#reason = reason;
    this.#probedAt = reason ? at : Number.NEGATIVE_INFINITY;
    this.#ranAt = undefined;
    this.#inDoubtSince = undefined;
    this.#mayBeReleased = false;
  }

  ran({ creates, mayRelease, hasCallOrExecute }: Traits, hasFailed: boolean, now: number): void {
    this.#ranAt = now;
    if (creates && !hasFailed) {
      this.#reason ??= creates;
      this.#mayBeReleased = false;
    }
    if (this.#reason && (creates === 'lock' || hasCallOrExecute)) this.#inDoubtSince ??= now;
    this.#mayBeReleased ||= mayRelease;
  }
}
