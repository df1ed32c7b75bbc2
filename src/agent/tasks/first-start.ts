/** The first agent of a pod lets its server start before it loads the rest of itself: where cores are few, a waking client would wait for both. */
import type { Clock } from './task.ts';

export interface FirstStartPort {
  /** Whether an agent has run in this pod. */
  hasPredecessor(): boolean;
  hasSocket(): boolean;
}

/** Milliseconds. A server that takes longer may be in trouble, which the agent is to report. */
const TIMEOUT = 5_000;
/** Milliseconds. The server makes its socket before it runs the init_file. */
const [POLL_EVERY, INIT_FILE] = [100, 400];

export async function afterFirstStart(
  clock: Pick<Clock, 'now' | 'sleep'>,
  port: FirstStartPort,
  ending: AbortSignal,
): Promise<void> {
  if (port.hasPredecessor() || port.hasSocket()) return;
  for (const until = clock.now() + TIMEOUT; clock.now() < until && !ending.aborted; ) {
    await clock.sleep(POLL_EVERY);
    if (port.hasSocket()) return clock.sleep(INIT_FILE);
  }
}
