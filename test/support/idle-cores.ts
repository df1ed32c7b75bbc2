/** Measures how much of the machine is unused, so that a test runner can start more work. */
import { cpus } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';

const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/** Waits for this time, and returns how many cores were idle meanwhile, on average. */
export async function idleCoresDuring(milliseconds: number): Promise<number> {
  const [began, before] = [performance.now(), idleMs()];
  await pause(milliseconds);
  return (idleMs() - before) / (performance.now() - began);
}
