/**
 * Replaces the resync CronJob in the embedded cluster. It runs the resync program periodically as a child
 * process, one run at a time.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { programPath } from '../paths.ts';

export interface ResyncJobOptions {
  readonly kubeconfig: string;
  readonly sink: string;
  /** The archiver's URL. By default, the resync sends no events to an archiver. */
  readonly archiveSink?: string;
  /** The interval between two runs of the resync, in milliseconds. */
  readonly every: number;
  /** Called after each run with the last line that it printed. */
  readonly onEnd: (line: string, failed: boolean) => void;
}

/**
 * Starts running the resync periodically. Returns a function that stops the timer and kills a run in
 * progress.
 */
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
    child.on('error', (error) => onEnd(error.message, true));
    child.on('close', (code) => {
      running = undefined;
      if (code !== null) onEnd(printed.trim().split('\n').at(-1) ?? '', code !== 0);
    });
  };
  const timer = setInterval(run, every);
  return () => {
    clearInterval(timer);
    running?.kill();
  };
}
