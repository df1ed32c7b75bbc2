/**
 * The wait between two ticks. While clients write to a group, or an election is near, a new role must not wait for a whole tick: then the cheapest
 * sign of it is polled in between. At rest that would double the member's CPU time.
 */
import type { Sessions } from './sessions.ts';
import type { Context, Tick } from './task.ts';

export interface PacingPort {
  /** Milliseconds between two ticks at rest. */
  readonly interval: number;
  /** Milliseconds after the last write until it is at rest. */
  readonly alertFor: number;
  /** Another after each transaction. */
  executedDigest(): Promise<string>;
  isSuperReadOnly(): Promise<boolean>;
}

const [POLLS, POLL_EVERY] = [13, 50];
/** At the start of a takeover. Not more, as other tasks count ticks for their timeouts. */
const QUICK_TICKS = 20;
/** Milliseconds. A slow server must not age what the probe reads. */
const LONGEST_POLLING = 1_500;
/** Milliseconds after a demotion in which refused writers are closed between ticks too. */
const JUST_DEMOTED = 5_000;

/** The returned function resolves when the next tick is due, and never rejects. */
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
    // nobody can write until the next blocker of the applier is found, and the labels have moved
    takeoverTicks = isTakingOver ? takeoverTicks + 1 : 0;
    if (isTakingOver && takeoverTicks <= QUICK_TICKS) return clock.sleep(2 * POLL_EVERY);
    if (state !== 'ONLINE' || total <= 1) return clock.sleep(port.interval);
    const digest = isFull ? await port.executedDigest().catch(() => executed) : executed;
    if (digest !== executed) [executed, alertUntil] = [digest, clock.now() + port.alertFor];
    if (unreachable === 0 && clock.now() >= alertUntil) return clock.sleep(port.interval);

    const until = clock.now() + LONGEST_POLLING;
    for (let polls = 1; polls <= POLLS && clock.now() < until; polls += 1) {
      await clock.sleep(POLL_EVERY);
      if (polls % 4 === 0 && (sessions.demotedFor() ?? JUST_DEMOTED) < JUST_DEMOTED)
        await sessions.closeRefusedWriters();
      const isReadOnly = await port.isSuperReadOnly().catch(() => undefined);
      if (isReadOnly === undefined) return;
      if (isReadOnly === wasReadOnly) continue;
      wasReadOnly = isReadOnly;
      return;
    }
  };
}
