/** The function as a process of its own, to measure its memory and its handles. The modelled members are in the parent process. */
import { readdirSync } from 'node:fs';
import { startReconciler } from '../../../src/controller/reconciler.ts';
import { clientOf } from '../../../src/dev/fakes/client.ts';
import { readConfig } from '../../../src/runtime/config.ts';
import { createLog } from '../../../src/runtime/log.ts';
import { DistantMembers, type Reply } from './members.ts';

export interface Measured {
  /** MiB: resident memory of the process, and its heap after a garbage collection. */
  readonly rss: number;
  readonly heap: number;
  /** MiB: the most resident memory so far. */
  readonly peak: number;
  readonly cpuSeconds: number;
  /** How many there are of each kind of libuv handle or request, and of `file descriptors`. */
  readonly handles: Readonly<Record<string, number>>;
}

const mebibytes = (bytes: number): number => Math.round(bytes / 104_857.6) / 10;

function measured(): Measured {
  const { rss } = process.memoryUsage();
  globalThis.gc?.();
  const handles: Record<string, number> = { 'file descriptors': readdirSync('/proc/self/fd').length };
  for (const kind of process.getActiveResourcesInfo()) handles[kind] = (handles[kind] ?? 0) + 1;
  const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage();
  return {
    rss: mebibytes(rss),
    heap: mebibytes(process.memoryUsage().heapUsed),
    peak: mebibytes(maxRSS * 1_024),
    cpuSeconds: (userCPUTime + systemCPUTime) / 1e6,
    handles,
  };
}

async function main(api: string): Promise<void> {
  const tell = (message: object) => void process.send?.(message);
  const members = new DistantMembers(tell);
  const server = await startReconciler({
    config: readConfig({ PORT: '0', OPERATOR_IMAGE: 'mysql-operator' }, undefined),
    cluster: clientOf(api),
    members,
    log: createLog('error'),
    host: '127.0.0.1',
  });
  process.on('message', (message: Reply | { readonly measure: true }) => {
    if ('measure' in message) tell({ measured: measured() });
    else members.take(message);
  });
  process.on('disconnect', () => process.exit(0));
  tell({ port: server.port });
}

await main(process.argv[2] ?? '');
