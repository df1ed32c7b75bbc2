/** One tick of the agent: read the server's status, then run each task in turn. */
import { type Context, Disconnected, messageOf, type Status, type Task, type Tick } from './task.ts';

export interface StatusPort {
  /** Never rejects. */
  status(): Promise<Status>;
}

const TICKS_PER_FULL = 5;

/** The tasks run in the order of their names. */
export function ticking(
  { clock, log }: Context,
  port: StatusPort,
  tasks: Readonly<Record<string, Task>>,
): () => Promise<Tick> {
  const entries = Object.entries(tasks);
  const lastErrors = new Map<string, string>();
  let count = 0;

  return async () => {
    const tick: Tick = { ...(await port.status()), now: clock.now(), isFull: count === 0 };
    count = (count + 1) % TICKS_PER_FULL;
    for (const [name, task] of entries) {
      try {
        const work = task(tick);
        if (work) await work;
      } catch (error) {
        const message = messageOf(error);
        if (error instanceof Disconnected || lastErrors.get(name) === message) continue;
        lastErrors.set(name, message);
        log(`${name} has failed: ${message}`);
      }
    }
    return tick;
  };
}
