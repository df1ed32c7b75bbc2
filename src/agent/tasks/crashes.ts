/** Publishes the crashes of mysqld. The kubelet knows nothing of a server that restarts in place. */
import type { Crash } from '../../mysql/protocol/crashes.ts';
import type { Context, Task } from './task.ts';

/** Times are milliseconds since the epoch. */
export interface CrashesPort {
  /** Of the last server. Undefined after a shutdown. */
  startedAt(): number | undefined;
  /** Begins to watch how the running server ends. */
  watch(): void;
  /** Whether the watched server ended without a shutdown, and not by the agent. Asked after the next start. */
  hasCrashed(): boolean;
  lastOomKillAt(): number | undefined;
}

interface History {
  readonly startedAt: number;
  readonly crashes: readonly Crash[];
}

/** The operator counts them, and may be away for some. */
const MOST_CRASHES = 20;

const seconds = (milliseconds: number): number => Math.floor(milliseconds / 1_000);

export function reportingCrashes({ publish, remembered }: Context, port: CrashesPort): Task {
  const history = remembered<History>('crashes');
  let checkedConnection: number | undefined;

  function crashesUntil(startedAt: number): readonly Crash[] {
    const before = history.get();
    if (!before || !port.hasCrashed()) return before?.crashes ?? [];
    const crash: Crash = {
      runningAt: seconds(before.startedAt),
      endedBy: seconds(startedAt),
      reason: (port.lastOomKillAt() ?? 0) >= before.startedAt ? 'OOMKilled' : 'Crashed',
    };
    return [...before.crashes, crash].slice(-MOST_CRASHES);
  }

  publish('crashes', history.get()?.crashes);
  return ({ state, connection }) => {
    if (state === 'DOWN' || connection === checkedConnection) return;
    const startedAt = port.startedAt();
    if (startedAt === undefined) return;
    checkedConnection = connection;
    if (startedAt === history.get()?.startedAt) return;
    const crashes = crashesUntil(startedAt);
    publish('crashes', crashes, true);
    history.set({ startedAt, crashes });
    port.watch();
  };
}
