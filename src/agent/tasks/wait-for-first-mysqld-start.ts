/**
 * Delays loading the agent's tasks in a new pod until mysqld has started. On a node with few cores the two
 * would compete for CPU, and a client that wakes the Mysql would wait longer.
 */
import type { Clock } from './task-types.ts';

export interface FirstStartPort {
  /** Returns true if another agent has already run in this pod. */
  hasPredecessor(): boolean;
  hasSocket(): boolean;
}

/**
 * The maximum wait for the server to start. A server that takes longer may have a problem, which the agent
 * must report.
 */
const TIMEOUT_MS = 5_000;
/** The interval between checks for the server's socket. */
const POLL_INTERVAL_MS = 100;
/** The extra wait for the init_file, which the server runs after it has created the socket. */
const INIT_FILE_WAIT_MS = 400;

export async function afterFirstStart(
  clock: Pick<Clock, 'now' | 'sleep'>,
  port: FirstStartPort,
  ending: AbortSignal,
): Promise<void> {
  if (port.hasPredecessor() || port.hasSocket()) return;
  for (const until = clock.now() + TIMEOUT_MS; clock.now() < until && !ending.aborted;) {
    await clock.sleep(POLL_INTERVAL_MS);
    if (port.hasSocket()) return clock.sleep(INIT_FILE_WAIT_MS);
  }
}
