/**
 * The processes of a container, as a process group of their own. They all end when the first one does, and also when this process ends, however it ends:
 * nothing is left behind on the machine.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';

export interface ContainerOptions {
  readonly command: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** Gets the output as it comes. */
  readonly log: (text: string) => void;
  /** A process that writes its pid into this file gets the memory of the container. */
  readonly cgroup?: string | undefined;
}

/** The guard reads from a pipe that this process holds. The pipe closes with this process, even when that is killed, and then the guard kills the group. */
const GUARDED = `(cat <&3; kill -KILL 0) >/dev/null 2>&1 &
[ -z "$0" ] || echo $$ >"$0"
exec "$@" 3<&-`;

/** A process group that ends with its first process, and with this process. */
export function spawnGuarded(
  command: readonly string[],
  env: NodeJS.ProcessEnv,
  { stdin = 'ignore', cgroup = '' }: { readonly stdin?: 'ignore' | 'pipe'; readonly cgroup?: string } = {},
): ChildProcess {
  const stdio = [stdin, 'pipe', 'pipe', 'pipe'] as const;
  const child = spawn('sh', ['-c', GUARDED, cgroup, ...command], { env, detached: true, stdio: [...stdio] });
  const guard = child.stdio[3];
  guard?.on('error', () => undefined);
  // the guard ends what the first process has left running
  child.once('exit', () => guard?.destroy());
  return child;
}

const [FIRST_BACKOFF_MS, LONGEST_BACKOFF_MS] = [10_000, 300_000];

/** Milliseconds until a container that has ended is started again, after a wait of `last`. */
export const nextBackoff = (last: number): number =>
  Math.min(Math.max(2 * last, FIRST_BACKOFF_MS), LONGEST_BACKOFF_MS);

export class Container {
  /** Resolves with the exit code of the first process; null: a signal ended it. */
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

  /** To the first process. */
  signal(name: NodeJS.Signals): void {
    if (this.running) this.#child.kill(name);
  }

  /** SIGTERM, and SIGKILL when its time is over. */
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
