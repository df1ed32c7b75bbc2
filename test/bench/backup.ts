/**
 * Measures a backup on a real cluster: the time and memory of each of its containers, the throughput of
 * concurrent writers, and the time until a Mysql restored from it is Healthy.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { pollCluster } from '../e2e/support/kubectl.ts';
import { s3In } from '../e2e/support/s3.ts';
import { realMysql } from '../e2e/support/samples.ts';
import { onNode } from '../e2e/support/tools.ts';
import { type Workload, workloadOn } from '../e2e/support/workload.ts';

/** The seconds for which clients write before the backup, to measure their normal throughput. */
const BEFORE = 30;
/**
 * The number of 1,500-byte rows that one INSERT adds when filling the database. It keeps the transaction
 * below Group Replication's size limit.
 */
const ROWS_AT_ONCE = 16_384;
const MEGABYTES_AT_ONCE = 24;

interface Container {
  readonly seconds: number;
  /** The time at which the container started, in milliseconds since 1970. */
  readonly from: number;
  /** The peak resident memory of the container's processes, in MiB. */
  readonly memory: number;
}

export interface BackupCost {
  readonly gigabytes: number;
  readonly backup: Readonly<Record<string, Container>>;
  readonly restore: Readonly<Record<string, Container>>;
  /** The seconds from creating the restored Mysql until it is Healthy with all members. */
  readonly restoredAfter: number;
  /**
   * The clients' writes per second, keyed by period: `before` the backup, `during` the whole backup, or the
   * name of the backup container that was running.
   */
  readonly writesPerSecond: Readonly<Record<string, number>>;
}

/** Fills the table `app.padding`. */
export async function addPadding(
  application: Workload,
  gigabytes: number,
  tell: (text: string) => void,
): Promise<void> {
  await application.sql('CREATE TABLE app.seed (id INT AUTO_INCREMENT PRIMARY KEY)');
  await application.sql('CREATE TABLE app.padding (id INT AUTO_INCREMENT PRIMARY KEY, data BLOB)');
  await application.sql('INSERT INTO app.seed VALUES ()');
  for (let rows = 1; rows < ROWS_AT_ONCE; rows *= 2)
    await application.sql('INSERT INTO app.seed SELECT NULL FROM app.seed');
  // A third of each row is compressible, as in many real databases.
  const fill =
    "INSERT INTO app.padding (data) SELECT CONCAT(RANDOM_BYTES(1000), REPEAT('x', 500)) FROM app.seed";
  for (let megabytes = 0; megabytes < gigabytes * 1_000; megabytes += MEGABYTES_AT_ONCE) {
    await application.sql(fill);
    if (megabytes % 240 === 0) tell(`${megabytes} MB are written`);
  }
}

export async function costOfBackup(
  at: E2eTest,
  gigabytes: number,
  tell: (text: string) => void,
): Promise<BackupCost> {
  const store = await s3In(at);
  const storage = { size: `${gigabytes * 3 + 1}Gi` };
  await at.apply(realMysql('full', { storage, backup: { store } }));
  await at.until('full', 'Healthy', 300);
  const application = await workloadOn(at, 'full');
  await addPadding(application, gigabytes, tell);
  await application.sql(
    'CREATE TABLE app.noise (id INT AUTO_INCREMENT PRIMARY KEY, text TEXT, at TIMESTAMP(3) DEFAULT NOW(3))',
  );
  await at.kubectl('exec', 'client-full', '--', 'bash', '-c', WRITERS, 'bash', 'full');
  /**
   * Returns the rows written per second between two times, given in milliseconds since 1970. All pods share
   * the clock of the only node.
   */
  const written = async (from: number, until: number) => {
    const [first, last] = [from, until].map((time) => `FROM_UNIXTIME(${time / 1_000})`);
    const rows = await application.sql(
      `SELECT COUNT(*) FROM app.noise WHERE at >= ${first} AND at < ${last}`,
    );
    return Math.round((Number(rows) * 1_000) / (until - from));
  };
  tell('writing without a backup');
  await pause(BEFORE * 1_000);
  const ordered = Date.now();
  await at.kubectl('create', 'job', 'full-backup-now', '--from=cronjob/full-backup');
  const backup = await watched(at, 'backup', tell);
  const done = Date.now();
  const writesPerSecond: Record<string, number> = {
    before: await written(ordered - (BEFORE - 5) * 1_000, ordered),
    during: await written(ordered, done),
  };
  for (const [name, { from, seconds }] of Object.entries(backup))
    writesPerSecond[name] = await written(from, from + Math.max(seconds, 1) * 1_000);
  await at.kubectl('exec', 'client-full', '--', 'rm', '/tmp/write');
  await at.kubectl('delete', 'mysql', 'full');

  const begun = performance.now();
  await at.apply(realMysql('back', { storage, restore: { store, name: 'full' } }));
  const restore = await watched(at, 'restore', tell);
  await at.until('back', 'Healthy', 1_800);
  const restoredAfter = Math.round((performance.now() - begun) / 1_000);
  return {
    gigabytes,
    backup,
    restore,
    restoredAfter,
    writesPerSecond,
  };
}

/** A script that starts two clients, which insert rows one at a time into the host $1. */
const WRITERS = `: >/tmp/write
for i in 1 2; do
  (while [ -e /tmp/write ]; do echo 'INSERT INTO app.noise (text) VALUES (REPEAT("x", 200));'; done |
    mysql --no-defaults --unbuffered -h "$1" -uroot -p"$(</etc/mysql-credentials/root-password)") >/dev/null 2>&1 &
done`;

interface Seen {
  /** The time at which the container started, in milliseconds since 1970. */
  readonly from: number;
  until: number;
  memory: number;
}

/**
 * Records the time and memory of a Job's containers until the Job ends. The end is read from the Job, because
 * the operator deletes a backup's pod as soon as it learns the result.
 */
async function watched(
  at: E2eTest,
  kind: string,
  tell: (text: string) => void,
): Promise<BackupCost['backup']> {
  const seen = new Map<string, Seen>();
  return pollCluster(`the ${kind} has ended`, 3_600, async () => {
    const selector = `mysql.example.com/job=${kind}`;
    const [[pod], [job]] = await Promise.all([at.list('pod', selector), at.list('job', selector)]);
    if (job?.status.failed) throw new Error(`the ${kind} has failed`);
    const all = [...(pod?.status.initContainerStatuses ?? []), ...(pod?.status.containerStatuses ?? [])];
    for (const { name, state, containerID } of all) {
      const from = Date.parse((state.running ?? state.terminated)?.startedAt);
      if (!from) continue;
      const container = seen.get(name) ?? { from, until: 0, memory: 0 };
      seen.set(name, container);
      container.until = Date.parse(state.terminated?.finishedAt) || 0;
      if (state.running) container.memory = Math.max(container.memory, await residentIn(containerID));
    }
    const end = Date.parse(job?.status.completionTime);
    if (!end) return false;
    tell(`the ${kind} is done`);
    return Object.fromEntries(
      [...seen].map(([name, { from, until, memory }]) => [
        name,
        { seconds: ((until || end) - from) / 1_000, from, memory },
      ]),
    );
  });
}

/**
 * Returns a container's resident memory in MiB. `containerID` comes from the pod's status: the runtime's
 * name, `://`, and an id that also appears in the name of the container's cgroup.
 */
export async function residentIn(containerID: string): Promise<number> {
  const id = containerID.replace(/^.*:\/\//, '');
  const script =
    'for p in /proc/[0-9]*; do grep -qs "$1" $p/cgroup && grep -s VmRSS $p/status; done | { n=0; while read -r _ k _; do n=$((n + k)); done; echo $n; }';
  return Math.round(Number(await onNode.run('sh', '-c', script, 'sh', id)) / 1_024);
}
