/**
 * `bench:memory -- --only compression` measures the memory that compressed transactions need on a primary, on
 * its secondaries and in a restore. After a case in which a member is OOM-killed, a new group is started.
 */
import assert from 'node:assert/strict';
import { serveStore } from '../../src/dev/fakes/store/index.ts';
import { Misused } from '../../src/tools/script-cli-runner.ts';
import { Bucket } from '../mysqld/support/bucket.ts';
import { bootstrap, restart, signal } from '../mysqld/support/defaults.ts';
import { ACCESS, membersOf, stateOf } from '../mysqld/support/group.ts';
import { runJob } from '../mysqld/support/job.ts';
import type { Pod } from '../mysqld/support/pod.ts';
import { eventually } from '../support/eventually.ts';
import { CASES, type Case, SCHEMA } from './compression-cases.ts';
import { appliedOrKilled, cgroupIn, sampled, startLimitedGroup } from './limited-group.ts';

/**
 * Runs the named transactions of compression-cases.ts, and prints each one's memory use as a JSON line.
 * `limit` is a member's memory limit in MiB.
 */
export async function measureCompression(limit: number, names = Object.keys(CASES)): Promise<void> {
  const unknown = names.find((name) => !Object.hasOwn(CASES, name));
  if (unknown !== undefined) throw new Misused(`--cases knows ${Object.keys(CASES)}, not ${unknown}`);
  const due = Object.entries(CASES).filter(([name]) => names.includes(name));
  while (due.length > 0) {
    await using stack = new AsyncDisposableStack();
    const group = await startGroup(stack, limit);
    for (let next = due.shift(); next; next = hasKills(group) ? undefined : due.shift())
      console.log(JSON.stringify({ limit, case: next[0], ...(await measure(group, next[1])) }));
  }
}

type Group = Awaited<ReturnType<typeof startGroup>>;

const hasKills = ({ cgroups }: Group): boolean => cgroups.some(({ killed }) => killed > 0);

async function startGroup(stack: AsyncDisposableStack, limit: number) {
  const jobCgroup = cgroupIn(stack, limit);
  const group = await startLimitedGroup(stack, limit);
  const bucket = stack.use(new Bucket(await serveStore(), group.machine));
  await group.primary.sql(...SCHEMA);
  return { ...group, jobCgroup, bucket };
}

async function measure(group: Group, { prepare, run, restore }: Case) {
  const { primary, pods, cgroups, bucket } = group;
  await primary.sql('USE app', 'DROP TABLE IF EXISTS t', ...prepare);
  await appliedOrKilled(group);
  if (restore) await bucket.backUp(...pods);
  const logBefore = await logBytes(primary);
  const members = await sampled(cgroups, async () => {
    await run(primary);
    await appliedOrKilled(group);
  });
  if (hasKills(group)) return { ...members, ...(restore && (await measureRecovery(group))) };
  const logMb = Math.round(((await logBytes(primary)) - logBefore) / 1e5) / 10;
  return { ...members, logMb, ...(restore && { restore: await measureRestore(group) }) };
}

/**
 * Kills all members, and measures the memory of the primary's crash recovery, a restore and the join of a
 * secondary.
 */
async function measureRecovery(group: Group) {
  const { primary, pods } = group;
  const joiner = pods[1] ?? assert.fail();
  for (const pod of pods) await pod.kill();
  const crashRecovery = await sampledUntil('OFFLINE', primary, () => primary.replace());
  if (crashRecovery.result !== 'passed') return { crashRecovery };
  await restart(joiner);
  await bootstrap(primary);
  const restore = await measureRestore({ ...group, pods: [primary] });
  const join = await sampledUntil('ONLINE', joiner, () =>
    membersOf(...pods).join(joiner.member, ACCESS, [primary.member], signal),
  );
  return { crashRecovery, restore, join };
}

/**
 * Calls `begin`, and samples a member's memory until its Group Replication state is `state` or it is
 * OOM-killed.
 */
function sampledUntil(state: string, pod: Pod, begin: () => Promise<void>) {
  const cgroup = pod.cgroup ?? assert.fail();
  const { killed } = cgroup;
  return sampled([cgroup], async () => {
    await begin();
    await eventually(state, 60, async () => cgroup.killed > killed || (await stateOf(pod)) === state);
  });
}

async function measureRestore({ primary, pods, bucket, jobCgroup }: Group) {
  await bucket.archive(primary, 1, pods.slice(1));
  const pod = await bucket.volume();
  pod.cgroup = jobCgroup;
  return sampled([jobCgroup], () => runJob(pod, bucket.job({}), bucket.fake.env));
}

const logBytes = async (pod: Pod): Promise<number> =>
  (await pod.sql('SHOW BINARY LOGS')).reduce((sum, log) => sum + Number(log.File_size), 0);
