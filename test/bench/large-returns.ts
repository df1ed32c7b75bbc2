/** Measures how a member returns to a busy group: from the binary log, or by a long clone. */
import { crawl } from '../e2e/support/ailments.ts';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { kubectl } from '../e2e/support/kubectl.ts';
import { local, restarts } from '../e2e/support/members.ts';
import {
  type AilingOptions,
  createGroup,
  membersOf,
  type Outcome,
  scaleFlowControl,
  underWrites,
} from './ailing-scene.ts';
import { assertSameTables, follow, loseVolume, withData } from './large-scene.ts';
import { patch } from './pairs/mysql.ts';

const MISSED_COMMITS = 102_400;
/** The returning member's volume is first so slow that it applies less than the clients write. */
const THROTTLE = { iops: 300, seconds: 60 };
const LOG_MEGABYTES_PER_SECOND = 4;
const CLONE_MIB_PER_SECOND = 1;
const TAINT = 'mysql-operator-test/away';
const CLONED_AT = 'SELECT BEGIN_TIME FROM performance_schema.clone_status';

/** Keeps the member's pod off the node that has its volume, until the result is disposed of. */
async function keepAway(at: E2eTest, pod: string, node: string): Promise<AsyncDisposable> {
  await kubectl('taint', 'node', node, `${TAINT}:NoSchedule`);
  await at.kubectl('delete', 'pod', pod);
  return { [Symbol.asyncDispose]: async () => void (await kubectl('taint', 'node', node, `${TAINT}-`)) };
}

/** A secondary with 1 GB misses many small commits, and returns on a slow volume while clients write. */
export async function catchUp(at: E2eTest, storage: object, { tell }: AilingOptions): Promise<Outcome> {
  await createGroup(at, { storage });
  const start = await withData(at, 1_000, tell);
  await scaleFlowControl(at);
  const [, { pod, node }] = await membersOf(at);
  const clonedBefore = await local(at, pod, CLONED_AT);
  const figures = await underWrites(at, 'busy', async (writes) => {
    const before = await writes.rateDuring(20);
    {
      await using _away = await keepAway(at, pod, node);
      await start('commit', MISSED_COMMITS).ended;
    }
    const began = Date.now();
    await Promise.all([crawl(node, THROTTLE.seconds, THROTTLE.iops), follow(at, tell)]);
    return {
      before,
      seconds: (Date.now() - began) / 1_000,
      shareWhileThrottled: writes.rate(began, began + THROTTLE.seconds * 1_000) / before,
      shareOfCommits: writes.rate(began, Date.now()) / before,
    };
  });
  await assertSameTables(at, 3, 'counters', 'padding');
  const commits = Number(await local(at, pod, 'SELECT SUM(count) FROM orders.counters'));
  const missed = [
    commits !== MISSED_COMMITS && `the member has ${commits} of the ${MISSED_COMMITS} commits`,
    (await local(at, pod, CLONED_AT)) !== clonedBefore && 'the member was cloned',
    Math.min(figures.shareWhileThrottled, figures.shareOfCommits) < 0.8 &&
      'the catch-up has slowed the primary',
  ];
  return { figures, missed: missed.filter((text) => text !== false) };
}

/** A secondary loses its volume, and its clone takes `minutes` while the primary writes much binary log. */
export async function longClone(at: E2eTest, { minutes, tell }: AilingOptions): Promise<Outcome> {
  await createGroup(at, { storage: { size: '8Gi' } });
  const start = await withData(at, minutes * 60 * CLONE_MIB_PER_SECOND, tell);
  // The limit comes only now, because it would also slow the clones of the new group.
  const config = { 'loose-clone_max_data_bandwidth': `${CLONE_MIB_PER_SECOND}` };
  await patch(at, { config });
  await follow(at, tell);
  const [, { pod }] = await membersOf(at);
  const clones = new Set<string>();
  using log = start('log', LOG_MEGABYTES_PER_SECOND);
  await loseVolume(at, pod);
  const began = Date.now();
  await follow(at, tell, async () => {
    // The status of a clone is missing while its server restarts.
    const time = (await local(at, pod, CLONED_AT).catch(() => '')).trim();
    if (time) clones.add(time);
    return clones.size > 0;
  });
  const seconds = (Date.now() - began) / 1_000;
  const length = 'SELECT TIMESTAMPDIFF(SECOND, BEGIN_TIME, END_TIME) FROM performance_schema.clone_status';
  const figures = {
    seconds,
    cloneSeconds: Number(await local(at, pod, length)),
    clones: clones.size,
    restartedContainers: await restarts(at),
    logMegabytesPerSecond: (log.times.filter((time) => time > began).length * 0.2) / seconds,
  };
  await at.kubectl('delete', 'pod', 'large');
  await assertSameTables(at, 3, 'counters', 'padding');
  const isOnce = figures.clones === 1 && figures.restartedContainers === 0;
  return { figures, missed: isOnce ? [] : ['the clone has not completed at its first attempt'] };
}
