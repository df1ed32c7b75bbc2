/** Runs the server process of the reconciler or the archiver, from startup until a signal ends it. */
import { existsSync, readFileSync } from 'node:fs';
import type { Logger } from 'pino';
import type { RunningServer } from './server/start.ts';

const NAMESPACE_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/namespace';

/** Returns the namespace of this pod, or undefined outside a pod. */
export const ownNamespace = (): string | undefined =>
  existsSync(NAMESPACE_FILE) ? readFileSync(NAMESPACE_FILE, 'utf8').trim() : undefined;

export async function serve(log: Logger, start: () => Promise<RunningServer>): Promise<void> {
  // An uncaught exception is a bug. Exit, so that the next event reaches a fresh process that reads all state
  // again.
  process.on('uncaughtException', (err) => {
    log.fatal({ err }, 'unexpected');
    process.exit(1);
  });
  const server = await start();
  const end = async (signal: string) => {
    const drained = await server.close();
    log.info({ signal, drained }, 'ended');
    process.exit(0);
  };
  process.once('SIGTERM', end);
  process.once('SIGINT', end);
  // Log this only after the signal handlers are installed, because a reader of the line may send a signal at
  // once.
  log.info({ port: server.port }, 'listening');
}
