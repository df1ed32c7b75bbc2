/** `npm run bench:restore` measures what matters for a long restore, with local servers and a fake store. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { restoreTimeOf } from '../../src/backup/status/estimate-restore-time.ts';
import { parseTerminationMessage } from '../../src/backup/status/termination-message.ts';
import { count, formatGtidSet, parseGtidSet, subtract } from '../../src/mysql/gtid.ts';
import { Session } from '../../src/mysql/sql/session.ts';
import { Misused, runScriptCli, type Values, wholeNumber } from '../../src/tools/script-cli-runner.ts';
import { contentOf, executedOn } from '../mysqld/support/content.ts';
import { answers } from '../mysqld/support/group.ts';
import { INSTALLED, noMysqld } from '../mysqld/support/installation.ts';
import { runJob } from '../mysqld/support/job.ts';
import type { Pod } from '../mysqld/support/pod.ts';
import { eventually } from '../support/eventually.ts';
import { RestoreScene } from './restore-scene.ts';
import { noThrottle, SlowVolume } from './restore-slow-volume.ts';

const HELP = `npm run bench:restore -- [options]

Prints one JSON line for each measurement. The parts are:

  resume      the share of a replay that is repeated after its pod is killed at 90%
  slow-disk   a replay of random updates on a disk of limited IOPS, against one with MySQL's default sizes; needs root
  estimate    the estimated time of a restore after a verification of a third of its log, against the real time

  --only PART,…   (resume,slow-disk,estimate)
  --data MB       (500)
  --log N         row changes since the backup, and ten times as many in batches (200000)
  --memory MIB,…  the limits for which the Job's server is sized; only slow-disk uses more than the first (4096)
  --iops N        reads a second, and as many writes (1000)
  --help          this text`;

const OPTIONS = {
  only: { type: 'string', default: 'resume,slow-disk,estimate' },
  data: { type: 'string', default: '500' },
  log: { type: 'string', default: '200000' },
  memory: { type: 'string', default: '4096' },
  iops: { type: 'string', default: '1000' },
} as const;

interface Sizes {
  readonly transactions: number;
  readonly limits: readonly [number, ...number[]];
  readonly iops: number;
}

const ROWS_PER_COMMIT = 10;
const DEFAULT_SIZES = [
  'loose_innodb_redo_log_capacity = 100M',
  'replica_parallel_workers = 4',
  'innodb_max_dirty_pages_pct_lwm = 10',
];

const tell = (what: string, figures: object): void =>
  console.log(
    JSON.stringify({ what, version: INSTALLED?.version, ...figures }, (_, value) =>
      typeof value === 'number' ? Number(value.toFixed(3)) : value,
    ),
  );

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return (performance.now() - began) / 1_000;
}

async function resume(scene: RestoreScene, { transactions, limits: [mib] }: Sizes): Promise<void> {
  const { bucket, source } = scene;
  const inBackup = parseGtidSet((await scene.backUp(scene.randomUpdate)).gtidExecuted ?? '');
  await scene.write(transactions);
  const total = count(subtract(await executedOn(source), inBackup));
  const pod = await scene.pod(mib);
  /** Starts the Job, and kills it once it has applied this share of the log. Returns how much it had then. */
  const killedAt = async (share: number): Promise<number> => {
    await bucket.fetch(pod, bucket.job({}));
    pod.log = '';
    pod.start('adopt.sh');
    await eventually('the replay begins', 600, async () => pod.log.includes('replaying'));
    const socketPath = join(pod.folder, 'run/mysqld.sock');
    using server = await Session.open({ socketPath, user: 'mysql', timeout: 60_000 });
    let applied = 0;
    await eventually('it is far enough', 3_600, async () => {
      applied = count(subtract(parseGtidSet((await server.value('SELECT @@gtid_executed')) ?? ''), inBackup));
      return applied >= share * total;
    });
    await pod.kill();
    return applied;
  };
  const before = await killedAt(0.9);
  // Hold the applier, so that the next pod shows what the crash has left.
  const { variables } = pod;
  pod.variables = { ...variables, EXTRA_CONFIG: `${variables.EXTRA_CONFIG}\ninit_replica = "DO SLEEP(600)"` };
  const kept = await killedAt(0);
  const rereadMiB = Number(/replaying (\d+)/.exec(pod.log)?.[1]);
  pod.variables = variables;
  await runJob(pod, bucket.job({}), bucket.fake.env);
  assert.doesNotMatch(pod.log, /fetching backup/);
  pod.variables = {};
  pod.start();
  await answers(pod);
  assert.deepEqual(await contentOf(pod), await contentOf(source));
  await scene.machine.remove([pod]);
  tell('resume', { total, before, kept, repeated: Math.max(0, before - kept) / before, rereadMiB });
}

/** Returns the peak resident memory of a Job's mysqld in MiB, or 0 if none runs. */
function peakOf({ folder }: Pod): number {
  try {
    const pid = readFileSync(join(folder, 'run/mysqld.pid'), 'utf8').trim();
    return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1_024;
  } catch {
    return 0;
  }
}

/** Measures adopt.sh, which starts the server, replays the log and shuts the server down. */
async function replayOnSlowDisk(scene: RestoreScene, pod: Pod, iops: number) {
  await using _pod = { [Symbol.asyncDispose]: () => scene.machine.remove([pod]) };
  using volume = new SlowVolume(pod, iops);
  // The cgroup can be removed only once the container's last process is gone.
  await using _processes = { [Symbol.asyncDispose]: () => pod.kill().then(() => pause(1_000)) };
  await scene.bucket.fetch(pod, scene.bucket.job({}));
  execFileSync('sync', ['-f', join(pod.folder, 'volume')]);
  const before = volume.counts;
  let peakMiB = 0;
  using _timer = setInterval(() => {
    peakMiB = Math.max(peakMiB, peakOf(pod));
  }, 200);
  const seconds = await secondsOf(() => pod.finish('adopt.sh'));
  const { reads, writes, writtenMB } = volume.counts;
  return {
    seconds,
    reads: reads - before.reads,
    writes: writes - before.writes,
    writtenMB: writtenMB - before.writtenMB,
    peakMiB,
  };
}

async function slowDisk(scene: RestoreScene, { transactions, limits, iops }: Sizes): Promise<void> {
  // Several rows in each transaction keep the CPU from being the limit.
  const updates = Array.from({ length: ROWS_PER_COMMIT }, () => scene.randomUpdate);
  await scene.backUp(['START TRANSACTION', ...updates, 'COMMIT'].join('; '));
  await scene.write(transactions / ROWS_PER_COMMIT);
  for (const mib of limits) {
    const sized = await replayOnSlowDisk(scene, await scene.pod(mib), iops);
    const defaults = await replayOnSlowDisk(scene, await scene.pod(mib, DEFAULT_SIZES), iops);
    tell('slow-disk', { mib, iops, sized, defaults, speedup: defaults.seconds / sized.seconds });
  }
}

async function estimate(scene: RestoreScene, { transactions, limits: [mib] }: Sizes): Promise<void> {
  const { bucket, source, machine } = scene;
  const insert = 'INSERT INTO s0 (k, c, pad) VALUES (1, HEX(RANDOM_BYTES(60)), HEX(RANDOM_BYTES(30)))';
  const batch = `SET @id = FLOOR(RAND() * ${scene.rows}); UPDATE s0 SET c = HEX(RANDOM_BYTES(60)) WHERE id BETWEEN @id AND @id + 999`;
  for (const [workload, statement, commits] of [
    ['inserts', insert, transactions],
    ['random updates', scene.randomUpdate, transactions],
    ['batches of 1,000 rows', batch, transactions / 100],
  ] as const) {
    const good = await scene.backUp(statement);
    let logBytes = await scene.write(commits / 3);
    const scratch = await scene.pod(mib);
    const outcome = parseTerminationMessage(await runJob(scratch, bucket.verification(), bucket.fake.env));
    const restoreTiming =
      (outcome && 'verified' in outcome && outcome.verified.timing) || assert.fail('no timing');
    logBytes += await scene.write((2 * commits) / 3);
    const recovery = { backup: good.name, server: '', dataBytes: good.dataBytes ?? 0, logBytes };
    const archive = { recovery, gtids: formatGtidSet(await executedOn(source)) };
    const time = restoreTimeOf({ lastSuccessfulBackup: good, restoreTiming }, archive) ?? assert.fail();
    const pod = await scene.pod(mib);
    const real = await secondsOf(() => runJob(pod, bucket.job({}), bucket.fake.env));
    await machine.remove([scratch, pod]);
    tell('estimate', {
      workload,
      logMB: logBytes / 1e6,
      ...time,
      real,
      ratio: (time.dataSeconds + time.logSeconds) / real,
    });
  }
}

const PARTS = new Map([
  ['resume', resume],
  ['slow-disk', slowDisk],
  ['estimate', estimate],
]);

async function main(values: Values<typeof OPTIONS>): Promise<void> {
  const names = values.only.split(',');
  const unknown = names.find((name) => !PARTS.has(name));
  if (unknown !== undefined)
    throw new Misused(`--only takes ${[...PARTS.keys()].join(', ')}, not "${unknown}"`);
  const [first = 0, ...more] = values.memory.split(',').map((mib) => wholeNumber('memory', mib));
  const sizes: Sizes = {
    transactions: wholeNumber('log', values.log),
    limits: [first, ...more],
    iops: wholeNumber('iops', values.iops),
  };
  const megabytes = wholeNumber('data', values.data);
  const lacking = noMysqld || (names.includes('slow-disk') && noThrottle);
  if (lacking) throw new Misused(lacking);
  await using scene = await RestoreScene.create(megabytes);
  for (const name of names) await PARTS.get(name)?.(scene, sizes);
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
