/**
 * Decides how long to wait between ticks. While clients write to a group or an election is likely, it polls
 * super_read_only to notice a change of role at once. An idle member does not poll, because that would double
 * its CPU time.
 */
import type { Sessions } from './close-sessions.ts';
import type { Context, Tick } from './task.ts';

export interface PacingPort {
  /** The milliseconds between two ticks on an idle member. */
  readonly interval: number;
  /** For how many milliseconds after the last write the agent keeps polling between ticks. */
  readonly alertFor: number;
  /** Returns a checksum of gtid_executed, which changes with each transaction. */
  executedDigest(): Promise<string>;
  isSuperReadOnly(): Promise<boolean>;
}

const POLLS = 13;
const POLL_INTERVAL_MS = 50;
/**
 * The number of shortened ticks after this member is elected. It is limited because other tasks measure their
 * timeouts in ticks.
 */
const QUICK_TICKS = 20;
/**
 * The maximum time spent polling between two ticks, so that a slow server does not make the readiness probe's
 * state file stale.
 */
const MAX_POLLING_MS = 1_500;
/** For this long after a demotion, sessions whose writes were refused are also closed between ticks. */
const JUST_DEMOTED_MS = 5_000;

/** Returns a function that waits until the next tick is due, and never rejects. */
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
    // Tick faster on a newly elected primary, because no client can write until its applier is unblocked and
    // the role labels have moved.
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
