/** Starts three members with real memory limits for `bench:memory`, and samples their memory. */
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { newTimeline } from '../../src/mysql/group/timeline-marker-gtids.ts';
import { contains, EMPTY } from '../../src/mysql/gtid.ts';
import { AGENT_MIB, AGENT_SHARE, Cgroup } from '../mysqld/support/cgroup.ts';
import { executedOn } from '../mysqld/support/content.ts';
import { joinGroup, signal, writable } from '../mysqld/support/defaults.ts';
import { ACCESS, answers, Machine, membersOf } from '../mysqld/support/group.ts';
import { eventually } from '../support/eventually.ts';

/** Creates a cgroup of `mib` MiB, which `stack` removes once its processes have ended. */
export const cgroupIn = (stack: AsyncDisposableStack, mib: number): Cgroup =>
  stack.adopt(new Cgroup(mib), async (cgroup) => {
    await eventually('its processes are gone', 30, async () => cgroup[Symbol.dispose]() ?? true);
  });

export type LimitedGroup = Awaited<ReturnType<typeof startLimitedGroup>>;

/** Starts a group whose members have `limit` MiB each. `options` are further lines of their my.cnf. */
export async function startLimitedGroup(
  stack: AsyncDisposableStack,
  limit: number,
  options: readonly string[] = [],
) {
  const cgroups = [0, 1, 2].map(() => cgroupIn(stack, limit - AGENT_MIB));
  const machine = stack.use(await Machine.onDisk());
  const primary = await machine.prepared(0);
  const pods = [primary, await machine.prepared(1), await machine.prepared(2)];
  for (const pod of pods) {
    pod.cgroup = cgroups[pod.member.ordinal];
    pod.variables = AGENT_SHARE;
    await appendFile(join(pod.folder, 'config', 'my.cnf'), ['', ...options, ''].join('\n'));
    pod.start();
  }
  for (const pod of pods) await answers(pod);
  const history = newTimeline(new Date(), EMPTY, 'the first one');
  await membersOf(primary).bootstrap(primary.member, ACCESS, { expected: '', history }, signal);
  await writable(primary);
  for (const pod of pods.slice(1)) await joinGroup(pod, primary, pods);
  return { machine, primary, pods, cgroups };
}

/** Runs `work`, and returns each cgroup's anonymous memory before it and its peak growth, in MiB. */
export async function sampled(cgroups: readonly Cgroup[], work: () => Promise<unknown>) {
  const samples = cgroups.map((cgroup) => ({
    cgroup,
    before: cgroup.resident,
    growth: 0,
    kills: cgroup.killed,
  }));
  const timer = setInterval(() => {
    for (const one of samples) one.growth = Math.max(one.growth, one.cgroup.resident - one.before);
  }, 5);
  const result = await work().then(
    () => 'passed',
    (error: NodeJS.ErrnoException) => `error ${error.errno ?? error.message}`,
  );
  clearInterval(timer);
  const killed = samples.map(({ cgroup, kills }) => cgroup.killed - kills);
  return {
    result: killed.some(Boolean) ? 'killed' : result,
    before: samples.map(({ before }) => before),
    growth: samples.map(({ growth }) => growth),
    killed,
  };
}

export async function appliedOrKilled({ primary, pods }: LimitedGroup): Promise<void> {
  const executed = await executedOn(primary);
  for (const pod of pods)
    await eventually(
      `${pod.member.name} has applied it`,
      300,
      async () => Boolean(pod.cgroup?.killed) || contains(await executedOn(pod), executed),
    );
}
