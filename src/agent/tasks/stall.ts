/**
 * A group of one counts a joining member for the majority before a view shows it. When that member dies or freezes in this moment, the group can
 * agree on nothing any more: writes hang and nobody can join. mysqld does not fence itself, because it sees no lost majority, and it would take over
 * a minute to shut down. So it is killed, and its container starts it again. It has acknowledged nothing since, so nothing is lost.
 */
import { Background } from './background.ts';
import type { Context, Task } from './task.ts';

export interface StallPort {
  /** Whether the group has agreed on nothing for some seconds. */
  isHalted(): Promise<boolean>;
  killServer(): Promise<void>;
}

/** Five seconds apart: about as long as a primary without a majority waits before it fences itself. */
const HALTED_CHECKS = 4;

export function killingIfStalled({ log }: Context, port: StallPort): Task {
  const kill = new Background();
  let halted = 0;

  return async ({ state, total, standalone, isFull }) => {
    if (state !== 'ONLINE' || total !== 1 || standalone) halted = 0;
    else if (isFull) {
      halted = (await port.isHalted().catch(() => false)) ? halted + 1 : 0;
      if (halted < HALTED_CHECKS || kill.isRunning) return;
      log(
        'this member is alone in its group, and the group is halted: killing mysqld, so that it starts anew',
      );
      kill.start(() => port.killServer());
    }
  };
}
