/** Polls the Kubernetes API until a condition holds, and prints progress messages meanwhile. */
import { setTimeout as pause } from 'node:timers/promises';
import { conditionOf, type Mysql } from '../../api/mysql.ts';
import { CommandError, Forbidden, Missing } from './kubectl.ts';

/** The pause between two polls. */
const POLL_INTERVAL_MS = 1_000;

/** How long to wait for a Job. There is no limit, because the Job fails by itself if it hangs. */
export const JOB_WAIT_SECONDS = Number.POSITIVE_INFINITY;

interface Wait<Live, Done> {
  readonly read: () => Promise<Live>;
  readonly seconds: number;
  /** Returns the result of the wait, or undefined to keep waiting. An error that it throws ends the wait. */
  readonly isDone: (live: Live) => Done | undefined;
  /** Returns a progress message, which is printed whenever it changes. */
  readonly progress?: (live: Live) => string;
  /** Ends the wait before the next poll. */
  readonly signal?: AbortSignal;
}

export const stateMessageOf = ({ status }: Mysql): string => conditionOf(status, 'Ready')?.message ?? '';

/**
 * Polls until `isDone` returns a value, and resolves with it. After `seconds`, throws a CommandError with the
 * last progress message.
 */
export async function waitFor<Live, Done>({
  read,
  seconds,
  isDone,
  progress,
  signal,
}: Wait<Live, Done>): Promise<Done> {
  let lastMessage = '';
  const printIfChanged = (message: string): void => {
    if (message && message !== lastMessage) console.error(message);
    lastMessage = message;
  };
  for (
    const end = performance.now() + seconds * 1_000;
    performance.now() < end;
    await pause(POLL_INTERVAL_MS, undefined, { signal })
  ) {
    const live = await read().catch((error: unknown) => {
      signal?.throwIfAborted();
      // Keep polling through a temporary API error, because the operation in the cluster continues too.
      if (!(error instanceof CommandError) || error instanceof Forbidden || error instanceof Missing)
        throw error;
      printIfChanged(error.message);
    });
    if (live === undefined) continue;
    const done = isDone(live);
    if (done !== undefined) return done;
    printIfChanged(progress?.(live) ?? '');
  }
  throw new CommandError(`timed out after ${seconds} s. Last status: ${lastMessage || 'nothing'}`);
}
