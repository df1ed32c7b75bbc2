/** Stands for the CronJob: runs the resync at regular times, as a process of its own, and never two at once. */
import { type ChildProcess, spawn } from 'node:child_process';
import { programPath } from '../paths.ts';

export interface ResyncJobOptions {
  readonly kubeconfig: string;
  readonly sink: string;
  /** Address of the archive function. Default: there is none. */
  readonly archiveSink?: string;
  /** Milliseconds. */
  readonly every: number;
  /** Called after each run with the last line that it printed. */
  readonly onEnd: (line: string) => void;
}

/** The returned function stops it, and ends a run that is under way. */
export function resyncEvery({
  kubeconfig,
  sink,
  archiveSink = '',
  every,
  onEnd,
}: ResyncJobOptions): () => void {
  let running: ChildProcess | undefined;
  const run = () => {
    if (running) return;
    const child = spawn(process.execPath, [programPath('resync')], {
      env: {
        ...process.env,
        KUBECONFIG: kubeconfig,
        K_SINK: sink,
        ARCHIVE_SINK: archiveSink,
        RESYNC_PERIOD_MINUTES: '1',
      },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    running = child;
    let printed = '';
    child.stdout.on('data', (chunk) => {
      printed += chunk;
    });
    child.on('error', (error) => onEnd(error.message));
    child.on('close', (code) => {
      running = undefined;
      if (code !== null) onEnd(printed.trim().split('\n').at(-1) ?? '');
    });
  };
  const timer = setInterval(run, every);
  return () => {
    clearInterval(timer);
    running?.kill();
  };
}
