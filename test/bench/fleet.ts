/** `npm run bench:fleet`: many modelled Mysqls lose their primaries at the same moment. */
import { setTimeout as pause } from 'node:timers/promises';
import { conditionOf, type Mysql } from '../../src/api/mysql.ts';
import { API_VERSION, KIND, type MysqlRef, refKey } from '../../src/api/names.ts';
import { EventSources } from '../../src/dev/fakes/event-sources.ts';
import { serveCluster } from '../../src/dev/fakes/served.ts';
import { command, type Values, wholeNumber } from '../../src/tools/command.ts';
import { Auditor } from '../simulation/soak/auditor.ts';
import { startProcess } from '../simulation/soak/process.ts';
import { applyMysql, primaryOf } from '../support/hands.ts';

const HELP = `npm run bench:fleet -- [options]

Kills the primaries of all Mysqls at once: three modelled members each, as quick as real ones, in a namespace of their own. The reconciler is a
process with the heap options of its manifest. Prints one JSON line for each size: seconds until every status names the new primary, and until every
Mysql is Healthy again; API requests, CPU seconds and peak memory of the reconciler.

  --mysqls N,…    (100,1000)
  --speed N       of the modelled servers; 1 is real time (1)
  --help          this text`;

const OPTIONS = {
  mysqls: { type: 'string', default: '100,1000' },
  speed: { type: 'string', default: '1' },
} as const;

/** Milliseconds. */
const TIMEOUT = 900_000;
/** Milliseconds without a request after which the reconciler counts as idle. */
const QUIET = 2_000;

async function measure(mysqls: number, speed: number): Promise<object> {
  await using cleanup = new AsyncDisposableStack();
  let [requests, lastRequest] = [0, 0];
  const intercept = (): undefined => {
    requests += 1;
    lastRequest = performance.now();
  };
  const { cluster, api } = cleanup.use(await serveCluster({ speed, intercept }));
  const auditor = new Auditor(cluster);
  const refs = Array.from(
    { length: mysqls },
    (_, index): MysqlRef => ({ namespace: `tenant-${index}`, name: 'db' }),
  );
  for (const { namespace: name } of refs)
    cluster.applyYaml(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  cleanup.defer(cluster.run());

  const waitFor = async (what: string, isDone: (ref: MysqlRef) => boolean): Promise<number> => {
    const began = performance.now();
    for (let left = refs, ticks = 1; left.length > 0; left = left.filter((ref) => !isDone(ref)), ticks += 1) {
      if (performance.now() - began > TIMEOUT) throw new Error(`${left.length} Mysqls are not ${what}`);
      if (ticks % 100 === 0) console.error(`… ${left.length} of ${mysqls} are not yet ${what}`);
      await pause(100);
    }
    return performance.now();
  };
  const idle = async (): Promise<void> => {
    for (const began = performance.now(); performance.now() - lastRequest < QUIET; await pause(100))
      if (performance.now() - began > TIMEOUT) throw new Error('the reconciler does not come to rest');
  };
  const reconciler = async (stack: AsyncDisposableStack) => {
    const server = stack.use(await startProcess(api.url, cluster.members));
    stack.defer(new EventSources(cluster, { source: api.url, sink: server.sink }).run());
    return server;
  };
  {
    await using creating = new AsyncDisposableStack();
    await reconciler(creating);
    for (const ref of refs) applyMysql(cluster, ref, { size: 3, image: 'mysql:8.4' });
    await waitFor('created', (ref) => auditor.unrest(ref) === '');
    await idle();
  }

  // another process, as after scale to zero
  const server = await reconciler(cleanup);
  const before = { requests, ...(await server.measure()) };
  const began = performance.now();
  const killed = new Map(refs.map((ref) => [refKey(ref), primaryOf(cluster, ref)]));
  for (const primary of killed.values()) if (primary) cluster.model.kill(primary);
  const kind = cluster.api.kindOf(API_VERSION, KIND);
  const reported = await waitFor('told their new primary', (ref) => {
    const { status } = cluster.api.get(kind, ref.namespace, ref.name) as unknown as Mysql;
    const primary = primaryOf(cluster, ref)?.pod;
    return (
      primary !== killed.get(refKey(ref))?.pod &&
      status?.primary === primary &&
      conditionOf(status, 'Available')?.status === 'True'
    );
  });
  const healthy = await waitFor('Healthy', (ref) => auditor.unrest(ref) === '');
  await idle();
  if (auditor.violations.length > 0) throw new Error(auditor.violations.join('\n'));
  const { peak, cpuSeconds } = await server.measure();
  const tenths = (value: number): number => Math.round(value * 10) / 10;
  return {
    mysqls,
    primarySeconds: tenths((reported - began) / 1_000),
    healthySeconds: tenths((healthy - began) / 1_000),
    requests: requests - before.requests,
    cpuSeconds: tenths(cpuSeconds - before.cpuSeconds),
    peakMiB: peak,
  };
}

async function main(values: Values<typeof OPTIONS>): Promise<void> {
  const sizes = values.mysqls.split(',').map((size) => wholeNumber('mysqls', size));
  const speed = wholeNumber('speed', values.speed);
  for (const size of sizes) console.log(JSON.stringify(await measure(size, speed)));
}

await command({ help: HELP, options: OPTIONS, main });
