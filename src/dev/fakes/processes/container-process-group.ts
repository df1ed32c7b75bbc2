/**
 * Runs a container's command as a local process group. The group is killed when its main process exits, and
 * also when this Node process ends for any reason, so that no process is left behind.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';

export interface ContainerOptions {
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** Receives the container's stdout and stderr as they are written. */
  readonly log: (text: string) => void;
  /** The path of a cgroup.procs file. The container joins that cgroup, and so gets its memory limit. */
  readonly cgroup?: string | undefined;
}

/**
 * A shell wrapper that starts a watchdog before the command. The watchdog reads from a pipe that this Node
 * process holds, and kills the process group when the pipe closes, which happens even if Node is killed.
 */
const GUARDED = `(cat <&3; kill -KILL 0) >/dev/null 2>&1 &
[ -z "$0" ] || echo $$ >"$0"
exec "$@" 3<&-`;

/** Spawns a command in a new process group, which is killed when the command or this Node process exits. */
export function spawnGuarded(
  command: readonly string[],
  env: NodeJS.ProcessEnv,
  { stdin = 'ignore', cgroup = '' }: { readonly stdin?: 'ignore' | 'pipe'; readonly cgroup?: string } = {},
): ChildProcess {
  const stdio = [stdin, 'pipe', 'pipe', 'pipe'] as const;
  const child = spawn('sh', ['-c', GUARDED, cgroup, ...command], { env, detached: true, stdio: [...stdio] });
  const guard = child.stdio[3];
  guard?.on('error', () => undefined);
  // Closing the pipe makes the watchdog kill any processes that the command left running.
  child.once('exit', () => guard?.destroy());
  return child;
}

const FIRST_BACKOFF_MS = 10_000;
const MAX_BACKOFF_MS = 300_000;

/** Returns the delay before a container's next restart, given the previous delay, both in milliseconds. */
export const nextBackoff = (last: number): number =>
  Math.min(Math.max(2 * last, FIRST_BACKOFF_MS), MAX_BACKOFF_MS);

export class Container {
  /** Resolves with the exit code of the main process, or with null if a signal killed it. */
  readonly ended: Promise<number | null>;
  readonly #child: ChildProcess;

  constructor({ command, env, log, cgroup = '' }: ContainerOptions) {
    const child = spawnGuarded(command, env, { cgroup });
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', log);
    this.#child = child;
    this.ended = once(child, 'exit').then(([code]) => code as number | null);
    this.ended.catch(() => undefined);
  }

  get running(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Sends a signal to the container's main process only. */
  signal(name: NodeJS.Signals): void {
    if (this.running) this.#child.kill(name);
  }

  /** Sends SIGTERM, and then SIGKILL after a grace period of `seconds`. */
  async stop(seconds: number): Promise<void> {
    if (!this.running) return;
    if (seconds > 0) {
      this.signal('SIGTERM');
      await Promise.race([this.ended, pause(seconds * 1_000, undefined, { ref: false })]);
    }
    await this.kill();
  }

  /** Ends every process at once, as when a container dies. */
  async kill(): Promise<void> {
    killGroup(this.#child);
    await this.ended;
  }
}

export function killGroup({ pid }: ChildProcess): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, 'SIGKILL');
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
  }
}
