/** Runs one tick of the agent, which reads the server's status and then runs each task in turn. */

import { messageOf } from '../../util/message-of.ts';
import { type Context, Disconnected, type Status, type Task, type Tick } from './task.ts';

export interface StatusPort {
  /** Returns the server's status. It never rejects: an unreachable server is reported as DOWN. */
  status(): Promise<Status>;
}

const TICKS_PER_FULL = 5;
/** A task that loses the session after running for at least this long is assumed to have timed out. */
const SLOW_TASK_MS = 1_000;

/** Returns a function that runs one tick. The tasks run in the order in which `tasks` lists them. */
export function ticking(
  { clock, log }: Context,
  port: StatusPort,
  tasks: Readonly<Record<string, Task>>,
): () => Promise<Tick> {
  const entries = Object.entries(tasks);
  const lastErrors = new Map<string, string>();
  /**
   * The tasks that have timed out. A timeout closes the session for the rest of the tick, so these are
   * skipped until all other tasks have had their turn.
   */
  const timedOut = new Set<string>();
  let count = 0;

  return async () => {
    const tick: Tick = { ...(await port.status()), now: clock.now(), isFull: count === 0 };
    count = (count + 1) % TICKS_PER_FULL;
    const leftOut = timedOut.size;
    for (const [name, task] of entries) {
      if (timedOut.has(name) && tick.state !== 'DOWN') continue;
      const began = clock.now();
      try {
        const work = task(tick);
        if (work) await work;
      } catch (error) {
        if (error instanceof Disconnected && clock.now() - began >= SLOW_TASK_MS) timedOut.add(name);
        const message = messageOf(error);
        if (error instanceof Disconnected || lastErrors.get(name) === message) continue;
        lastErrors.set(name, message);
        log(`${name} has failed: ${message}`);
      }
    }
    if (timedOut.size === leftOut) timedOut.clear();
    return tick;
  };
}
