/** Waits for something in the cluster, and says meanwhile for what. */
import { setTimeout as pause } from 'node:timers/promises';
import { conditionOf, type Mysql } from '../api/mysql.ts';
import { CommandError, Forbidden, Missing } from './client/kubectl.ts';

/** Milliseconds between two looks. */
const PERIOD = 1_000;

interface Wait<Live, Done> {
  readonly read: () => Promise<Live>;
  readonly seconds: number;
  /** Undefined: not yet. What it throws ends the wait. */
  readonly isDone: (live: Live) => Done | undefined;
  /** For the person who waits, too. */
  readonly says?: (live: Live) => string;
}

export const stateMessageOf = ({ status }: Mysql): string => conditionOf(status, 'Ready')?.message ?? '';

/** Resolves with what `isDone` gives. Throws CommandError after `seconds`, with what was said last. */
export async function waitFor<Live, Done>({ read, seconds, isDone, says }: Wait<Live, Done>): Promise<Done> {
  let said = '';
  const tell = (message: string): void => {
    if (message && message !== said) console.error(message);
    said = message;
  };
  for (const end = performance.now() + seconds * 1_000; performance.now() < end; await pause(PERIOD)) {
    const live = await read().catch((error: unknown) => {
      // an API server that is away for a moment ends no restore, and no wait for one
      if (!(error instanceof CommandError) || error instanceof Forbidden || error instanceof Missing)
        throw error;
      tell(error.message);
    });
    if (live === undefined) continue;
    const done = isDone(live);
    if (done !== undefined) return done;
    tell(says?.(live) ?? '');
  }
  throw new CommandError(`not within ${seconds} s. Last status: ${said || 'nothing'}`);
}
