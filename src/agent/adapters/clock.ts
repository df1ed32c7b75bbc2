/** Implements the tasks' `Clock` with real time and timers. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock } from '../tasks/task-types.ts';

export const clock: Clock = {
  now: () => performance.now(),
  date: () => Date.now(),
  sleep: (duration, signal) => sleep(duration, undefined, { signal }),
};
