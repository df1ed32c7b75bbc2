/**
 * Runs the reconciler in its own process, so that the soak test can measure its memory and handles. The
 * simulated members stay in the parent process.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { getHeapStatistics } from 'node:v8';
import { startReconciler } from '../../../src/controller/reconciler.ts';
import { clientOf } from '../../../src/dev/fakes/client.ts';
import { readConfig } from '../../../src/runtime/config.ts';
import { createLog } from '../../../src/runtime/log.ts';
import { DistantMembers, type Reply } from './members.ts';
import { alsoReportFrom } from './real-sessions.ts';

export interface Measured {
  /** The process's resident memory (`rss`), and its heap after a garbage collection (`heap`), in MiB. */
  readonly rss: number;
  readonly heap: number;
  /** The process's peak resident memory so far, in MiB. */
  readonly peak: number;
  /** The process's anonymous memory, which counts towards its limit, and the size of V8's heap, in MiB. */
  readonly anonymous: number;
  readonly heapSize: number;
  readonly reconciles: number;
  readonly cpuSeconds: number;
  /** The number of open libuv handles and requests by type, and of `file descriptors`. */
  readonly handles: Readonly<Record<string, number>>;
}

const mebibytes = (bytes: number): number => Math.round(bytes / 104_857.6) / 10;

let reconciles = 0;

function measured(collectsGarbage: boolean): Measured {
  const { rss } = process.memoryUsage();
  const { total_physical_size: heapSize } = getHeapStatistics();
  const anonymousKiB = Number(/RssAnon:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]);
  if (collectsGarbage) globalThis.gc?.();
  const handles: Record<string, number> = { 'file descriptors': readdirSync('/proc/self/fd').length };
  for (const kind of process.getActiveResourcesInfo()) handles[kind] = (handles[kind] ?? 0) + 1;
  const { maxRSS, userCPUTime, systemCPUTime } = process.resourceUsage();
  return {
    rss: mebibytes(rss),
    heap: mebibytes(process.memoryUsage().heapUsed),
    peak: mebibytes(maxRSS * 1_024),
    anonymous: mebibytes(anonymousKiB * 1_024),
    heapSize: mebibytes(heapSize),
    reconciles,
    cpuSeconds: (userCPUTime + systemCPUTime) / 1e6,
    handles,
  };
}

async function main(api: string, realServer: string | undefined): Promise<void> {
  const tell = (message: object) => void process.send?.(message);
  const members = new DistantMembers(tell);
  if (realServer) alsoReportFrom(JSON.parse(realServer), members);
  const server = await startReconciler({
    config: readConfig({ PORT: '0', OPERATOR_IMAGE: 'mysql-operator' }, undefined),
    cluster: clientOf(api),
    members,
    log: createLog('error'),
    host: '127.0.0.1',
    onReconcile: () => {
      reconciles += 1;
    },
  });
  process.on('message', (message: Reply | { readonly measure: boolean }) => {
    if ('measure' in message) tell({ measured: measured(message.measure) });
    else members.take(message);
  });
  process.on('disconnect', () => process.exit(0));
  tell({ port: server.port });
}

await main(process.argv[2] ?? '', process.argv[3]);
