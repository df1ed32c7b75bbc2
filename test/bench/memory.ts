/**
 * `npm run bench:memory` measures on real servers how much of its memory limit a member needs. Group
 * Replication's message cache grows until it is full, so each run first fills it with small messages. `--only
 * archive` measures the memory of the archiver instead.
 */
import { execFileSync } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Misused, runScriptCli, type Values, wholeNumber } from '../../src/tools/script-cli-runner.ts';
import { ArchiveFunction } from '../mysqld/support/archive-function.ts';
import { AGENT_MIB, AGENT_SHARE, type Cgroup } from '../mysqld/support/cgroup.ts';
import { type Clients, clientsOf } from '../mysqld/support/clients.ts';
import { ACCESS, answers, Machine, membersOf, stateOf } from '../mysqld/support/group.ts';
import { INSTALLED, noMysqld } from '../mysqld/support/installation.ts';
import type { Pod } from '../mysqld/support/pod.ts';
import { eventually } from '../support/eventually.ts';
import { measureCommits } from './commits.ts';
import { measureCompression } from './compression.ts';
import { cgroupIn } from './limited-group.ts';
import { largeTransactions } from './memory-transactions.ts';

const HELP = `npm run bench:memory -- [options]

Three members in a group, each with a cgroup as its container. The buffer pool and the cache of Group Replication are filled, all connections
write, transactions near the size limit commit, and one member is cloned anew while the others go on.
Prints the memory that the kernel cannot take back, of the member that needs most.

  --limits MIB,…   memory limits, one group each; mysqld gets all but the agent's ${AGENT_MIB} (1024)
  --standalone     one member without a group instead, which is cloned as by a backup
  --seconds N      of writing with all connections (60)
  --mb N           that are written each second during the clone (1)
  --cache PERCENT  how full the cache of Group Replication gets first (99)
  --at-once N      large transactions that commit together; 4 can kill the primary, which ends the run (2)
  --only archive   the archive function instead: the most resident memory that its process has while it reads transactions of 100 MB
  --only compression  compressed transactions instead: how much each member grows, the primary first, and which are killed
  --cases NAME,…   of --only compression (all)
  --only commits   commits at the same instant instead, each of 0.9 times the size limit: how much each member grows, the primary first
  --sessions N,…   of --only commits (2,4,8)
  --config OPTION=VALUE,…  settings of the members for --only commits
  --help           this text`;

interface Row {
  readonly limit: number;
  readonly pool: number;
  readonly connections: number;
  /** For each phase of the benchmark, the highest memory use of any member, in MiB. */
  readonly resident: Readonly<Record<string, number>>;
  readonly killed: number;
}

const { signal } = new AbortController();
/** An INSERT that makes a transaction of 100 kB. */
const WRITE = `INSERT INTO app.t (v) VALUES ${Array(50).fill(`(REPEAT('x', 2000))`).join(', ')}`;

const OPTIONS = {
  limits: { type: 'string', default: '1024' },
  seconds: { type: 'string', default: '60' },
  mb: { type: 'string', default: '1' },
  cache: { type: 'string', default: '99' },
  'at-once': { type: 'string', default: '2' },
  standalone: { type: 'boolean', default: false },
  only: { type: 'string' },
  cases: { type: 'string' },
  sessions: { type: 'string', default: '2,4,8' },
  config: { type: 'string' },
} as const;

async function main(values: Values<typeof OPTIONS>): Promise<void> {
  const limits = values.limits.split(',').map((limit) => wholeNumber('limits', limit));
  const seconds = wholeNumber('seconds', values.seconds);
  const atOnce = wholeNumber('at-once', values['at-once']);
  const mb = wholeNumber('mb', values.mb);
  const cache = Math.min(wholeNumber('cache', values.cache, 0), 99) / 100;
  if (values.only !== undefined && !['archive', 'compression', 'commits'].includes(values.only))
    throw new Misused(`--only knows archive, compression and commits, not ${values.only}`);
  if (noMysqld) throw new Misused(noMysqld);
  console.log(`MySQL ${INSTALLED?.version}`);
  if (values.only === 'compression') {
    for (const limit of limits) await measureCompression(limit, values.cases?.split(','));
    return;
  }
  if (values.only === 'commits') {
    const counts = values.sessions.split(',').map((count) => wholeNumber('sessions', count));
    for (const limit of limits) await measureCommits(limit, counts, values.config?.split(',') ?? []);
    return;
  }
  if (values.only) return measureArchive();
  for (const limit of limits)
    console.log(JSON.stringify(await measure(limit, seconds, mb, cache, values.standalone, atOnce)));
}

async function measureArchive(): Promise<void> {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  execFileSync(process.execPath, ['src/tools/build/main.ts'], {
    cwd: root,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  await using archive = await ArchiveFunction.create(`${root}/dist`, 10);
  const tell = async (what: string, clusters: number) =>
    console.log(JSON.stringify({ what, clusters, ...(await archive.archive(clusters)) }));
  await tell('nothing new', 10);
  for (const shape of ['one row', 'many rows'] as const) {
    await archive.write(shape);
    await tell(shape, 1);
  }
  // Measure the archiver with ten Mysqls at once. Nine of them have not yet archived the two large
  // transactions written above, so each of those uploads both.
  await tell('both', 10);
  // Measure the archiver with four Mysqls, which is the most uploads that it runs at once.
  await archive.write('many rows');
  await tell('many rows', 4);
}

async function measure(
  limit: number,
  seconds: number,
  mb: number,
  cache: number,
  standalone: boolean,
  atOnce: number,
): Promise<Row> {
  await using stack = new AsyncDisposableStack();
  const groups = Array.from({ length: 3 }, () => cgroupIn(stack, limit - AGENT_MIB));
  await using machine = await Machine.onDisk();
  const resident: Record<string, number> = {};
  let phase = 'start';
  const sampler = setInterval(() => {
    resident[phase] = Math.max(resident[phase] ?? 0, ...groups.map((group) => group.resident));
  }, 20);
  using _ = { [Symbol.dispose]: () => clearInterval(sampler) };
  const enter = (next: string) => {
    console.error(`  at most ${resident[phase]} MiB`);
    console.error(`… ${next}, from ${groups.map((group) => group.resident).join(', ')} MiB`);
    phase = next;
  };

  const pods: Pod[] = [];
  for (const [ordinal, group] of groups.entries())
    pods.push(await startIn(group, await machine.prepared(ordinal), standalone));
  const [primary, donor, cloned] = pods as [Pod, Pod, Pod];
  const members = membersOf(...pods);
  await members.bootstrap(
    primary.member,
    ACCESS,
    { expected: '', ...(standalone ? { standalone } : {}) },
    signal,
  );
  if (!standalone) {
    await online(primary);
    for (const pod of [donor, cloned]) await join(pod);
  }
  await primary.sql(
    'CREATE DATABASE app',
    'CREATE TABLE app.t (id BIGINT PRIMARY KEY AUTO_INCREMENT, v TEXT)',
  );
  const [size] = await primary.sql(
    'SELECT @@innodb_buffer_pool_size DIV 1048576 AS pool, @@max_connections AS connections',
  );
  const connections = Number(size?.connections);

  enter('full pool');
  await Promise.all((standalone ? [primary] : pods).map((pod) => fillPool(pod, Number(size?.pool))));
  if (!standalone) {
    enter('full cache');
    // A read with consistency BEFORE sends a message through the group, which fills the message cache.
    const read = async (server: Parameters<Parameters<typeof clientsOf>[2]>[0]) => {
      await server.query("SET SESSION group_replication_consistency = 'BEFORE'");
      for (let time = 0; time < 100; time += 1) await server.query('SELECT COUNT(*) FROM app.t');
    };
    await using _readers = clientsOf(primary, 3, read);
    await eventually('the cache is full', 1_200, async () => (await cacheOf(primary)) >= cache);
  }
  enter('all connections write');
  {
    // Leave some connections free for Group Replication, the operator and the clone.
    await using writers = clientsOf(primary, connections - (standalone ? 3 : 20), (server) =>
      server.query(WRITE),
    );
    await pause(seconds * 1_000);
    tell(writers);
  }
  for (const [name, run] of Object.entries(
    standalone ? {} : await largeTransactions(primary, donor, atOnce),
  )) {
    enter(name);
    await run();
    await Promise.all(pods.map(caughtUp));
  }
  enter('clone');
  {
    await using writers = clientsOf(primary, 10, (server) => server.query(WRITE), mb * 10);
    await members.rebuild(cloned.member, ACCESS, (standalone ? primary : donor).member, signal);
    await eventually('it is cloned', 600, async () => {
      const [clone] = await cloned.sql('SELECT STATE AS state FROM performance_schema.clone_status');
      return clone?.state === 'Completed';
    });
    if (!standalone) {
      enter('join');
      await join(cloned);
    }
    tell(writers);
  }
  const killed = groups.reduce((sum, group) => sum + group.killed, 0);
  for (const pod of pods) await pod.kill();
  return { limit, pool: Number(size?.pool), connections, resident, killed };

  async function join(pod: Pod): Promise<void> {
    await members.join(pod.member, ACCESS, [primary.member, donor.member], signal);
    await online(pod);
  }
}

async function startIn(cgroup: Cgroup, pod: Pod, standalone: boolean): Promise<Pod> {
  pod.cgroup = cgroup;
  pod.variables = AGENT_SHARE;
  if (standalone) await pod.expectStandalone();
  pod.start();
  await answers(pod);
  return pod;
}

const caughtUp = (pod: Pod) => pod.sql("SET group_replication_consistency = 'BEFORE'", 'SELECT 1 FROM app.n');

const tell = ({ done, error }: Clients) =>
  console.error(`  ${done} transactions, ${Math.round(done / 10)} MB ${error}`);

const online = (pod: Pod) =>
  eventually(`${pod.member.name} is ONLINE`, 120, async () => (await stateOf(pod)) === 'ONLINE');

/**
 * Fills InnoDB's buffer pool, whose pages take memory only once they are used. It writes to a temporary
 * table, because that bypasses the binary log and also works on a read-only secondary.
 */
const fillPool = (pod: Pod, mib: number) =>
  pod.sql(
    'CREATE TEMPORARY TABLE sys.filler (v LONGBLOB)',
    ...Array(mib * 4).fill(`INSERT INTO sys.filler VALUES (REPEAT('x', ${2 ** 18}))`),
  );

/** Returns how full Group Replication's message cache is, from 0 to 1. */
async function cacheOf(pod: Pod): Promise<number> {
  const [row] = await pod.sql(
    'SELECT CURRENT_NUMBER_OF_BYTES_USED / @@group_replication_message_cache_size AS share' +
      " FROM performance_schema.memory_summary_global_by_event_name WHERE EVENT_NAME LIKE '%xcom_cache'",
  );
  return Number(row?.share);
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
