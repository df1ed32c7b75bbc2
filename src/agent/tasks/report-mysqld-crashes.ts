/**
 * Publishes the crashes of mysqld. The server restarts inside its container, so the kubelet does not see
 * them.
 */
import type { Crash } from '../../mysql/agent-protocol/crash-history-codec.ts';
import type { Context, Task } from './task-types.ts';

/** Observes the starts and crashes of mysqld. Times are milliseconds since the epoch. */
export interface CrashesPort {
  /** Returns when mysqld last started, or undefined after a clean shutdown. */
  startedAt(): number | undefined;
  /** Starts watching the running server, so that `hasCrashed` can later report how it exited. */
  watch(): void;
  /**
   * Returns true if the watched server exited without a shutdown and was not killed by the agent. Call it
   * after the next start.
   */
  hasCrashed(): boolean;
  lastOomKillAt(): number | undefined;
}

interface History {
  readonly startedAt: number;
  readonly crashes: readonly Crash[];
}

/**
 * The number of recent crashes to publish. The reconciler counts them, and several may happen between two
 * reconciles.
 */
const MAX_CRASHES = 20;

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
    return [...before.crashes, crash].slice(-MAX_CRASHES);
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
