/** Turns Ctrl-C and closed pipes into an AbortSignal, so that a command can clean up before it exits. */
import { constants } from 'node:os';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Runs `work` with a signal whose reason is the shell's exit code for the interruption. */
export async function withInterruption<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const interruption = new AbortController();
  const interrupt = (name: NodeJS.Signals): void => interruption.abort(128 + constants.signals[name]);
  const onClosedPipe = (): void => interrupt('SIGPIPE');
  const { stdout, stderr } = process;
  // Suspend the listener of main.ts, which exits at once when standard output is closed.
  const suspended = stdout.listeners('error') as ((error: Error) => void)[];
  stdout.removeAllListeners('error');
  for (const name of SIGNALS) process.on(name, interrupt);
  for (const stream of [stdout, stderr]) stream.on('error', onClosedPipe);
  try {
    return await work(interruption.signal);
  } finally {
    for (const name of SIGNALS) process.off(name, interrupt);
    for (const listener of suspended) stdout.on('error', listener);
  }
}
