/** Runs a function that takes events, from its start until a signal ends it. */
import { existsSync, readFileSync } from 'node:fs';
import type { Logger } from 'pino';
import type { RunningServer } from './server/start.ts';

const NAMESPACE_FILE = '/var/run/secrets/kubernetes.io/serviceaccount/namespace';

/** Undefined outside a pod. */
export const ownNamespace = (): string | undefined =>
  existsSync(NAMESPACE_FILE) ? readFileSync(NAMESPACE_FILE, 'utf8').trim() : undefined;

export async function serve(log: Logger, start: () => Promise<RunningServer>): Promise<void> {
  // a bug of ours: end the process, so that the next event finds a fresh one, which reads everything anew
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
  // logged last, because whoever reads this line may end the process at once
  log.info({ port: server.port }, 'listening');
}
