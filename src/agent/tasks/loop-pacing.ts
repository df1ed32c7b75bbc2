/**
 * Decides how long the agent's main loop pauses between iterations (ticks). While clients write to a group or
 * an election is likely, it polls super_read_only during the pause to notice a change of role at once. An
 * idle member does not poll, because that would double its CPU time.
 */
import type { Sessions } from './close-sessions-on-demotion.ts';
import type { Context, Tick } from './task-types.ts';

export interface PacingPort {
  /** The milliseconds between two iterations of the agent's loop on an idle member. */
  readonly interval: number;
  /**
   * For how many milliseconds after the last write the agent keeps polling super_read_only, to notice a
   * change of role at once.
   */
  readonly alertFor: number;
  /** Returns a checksum of gtid_executed, which changes with each transaction. */
  executedDigest(): Promise<string>;
  isSuperReadOnly(): Promise<boolean>;
}

const POLLS = 13;
const POLL_INTERVAL_MS = 50;
/**
 * The maximum number of iterations of the agent's loop that get a shorter pause after this member is elected
 * primary. It is limited because some tasks count iterations to measure their timeouts.
 */
const QUICK_TICKS = 20;
/**
 * The maximum time spent polling between two iterations of the agent's loop. Each iteration refreshes the
 * file that the readiness probe reads, and a slow server must not make that file stale.
 */
const MAX_POLLING_MS = 1_500;
/**
 * For this long after a primary is demoted, sessions whose writes were refused as read-only are closed
 * several times a second, and not just once per iteration of the agent's loop.
 */
const JUST_DEMOTED_MS = 5_000;

/** Returns a function that waits until the next iteration of the agent's loop is due, and never rejects. */
export function pacing(
  { clock }: Context,
  port: PacingPort,
  sessions: Pick<Sessions, 'demotedFor' | 'closeRefusedWriters'>,
): (last: Tick) => Promise<void> {
  let executed: string | undefined;
  let wasReadOnly: boolean | undefined;
  let alertUntil = 0;
  let takeoverTicks = 0;

  return async ({ state, total, unreachable, isFull, isTakingOver }) => {
    // Run the loop faster on a newly elected primary, because no client can write until the agent has
    // unblocked the applier and updated the pods' role labels.
    takeoverTicks = isTakingOver ? takeoverTicks + 1 : 0;
    if (isTakingOver && takeoverTicks <= QUICK_TICKS) return clock.sleep(2 * POLL_INTERVAL_MS);
    if (state !== 'ONLINE' || total <= 1) return clock.sleep(port.interval);
    const digest = isFull ? await port.executedDigest().catch(() => executed) : executed;
    if (digest !== executed) {
      executed = digest;
      alertUntil = clock.now() + port.alertFor;
    }
    if (unreachable === 0 && clock.now() >= alertUntil) return clock.sleep(port.interval);

    const until = clock.now() + MAX_POLLING_MS;
    for (let polls = 1; polls <= POLLS && clock.now() < until; polls += 1) {
      await clock.sleep(POLL_INTERVAL_MS);
      if (polls % 4 === 0 && (sessions.demotedFor() ?? JUST_DEMOTED_MS) < JUST_DEMOTED_MS)
        await sessions.closeRefusedWriters();
      const isReadOnly = await port.isSuperReadOnly().catch(() => undefined);
      if (isReadOnly === undefined) return;
      if (isReadOnly === wasReadOnly) continue;
      wasReadOnly = isReadOnly;
      return;
    }
  };
}
