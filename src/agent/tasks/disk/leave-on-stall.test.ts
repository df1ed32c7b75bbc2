import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DOWN, PRIMARY, SECONDARY, TaskRun } from '../../../../test/support/agent.ts';
import { leavingOnStalledDisk } from './leave-on-stall.ts';
import { TestWrites } from './test-writes.ts';

const ONLINE = ['ONLINE', 'ONLINE', 'ONLINE'];
const NEVER = new Promise<never>(() => undefined);

/** Returns a member of a healthy group of three, whose volume hangs from its next test write. */
async function aMember(status = PRIMARY) {
  const member = {
    timeoutSeconds: 15,
    peers: async () => ['a', 'b'],
    view: async (_host: string) => ONLINE,
    progress: async () => 'same',
    mysql: async () => ({ isPaused: false, state: 'Healthy' }),
    lagSeconds: 0,
    isKilled: true,
    volume: Promise.withResolvers<number>(),
    kills: 0,
  };
  const run = new TaskRun((context) =>
    leavingOnStalledDisk(
      context,
      {
        timeoutSeconds: () => member.timeoutSeconds,
        findPeers: async () => (await member.peers()).map((host) => ({ host, port: 1, isPrimary: false })),
        askForTestWrite: async ({ host }) => ({
          states: await member.view(host),
          lagSeconds: member.lagSeconds,
        }),
        progress: () => member.progress(),
        readMysql: () => member.mysql(),
        async killServer() {
          member.kills += 1;
          return member.isKilled;
        },
      },
      new TestWrites(context.clock, () => member.volume.promise),
    ),
  );
  const hang = () => {
    member.volume = Promise.withResolvers();
  };
  const heal = () => member.volume.resolve(1);
  heal();
  await run.ticks(5, status);
  hang();
  return { member, run, hang, heal, disk: () => run.publisher.published('disk') };
}
type Member = Awaited<ReturnType<typeof aMember>>['member'];

for (const status of [PRIMARY, SECONDARY])
  test(`the agent of a ${status.role} reports a volume that hangs after 10 s, and kills its server after 15 s`, async () => {
    const { member, run, heal, disk } = await aMember(status);
    await run.ticks(10, status);
    assert.deepEqual([disk(), run.publisher.changeCount], [undefined, 0]);
    await run.ticks(4, status);
    assert.deepEqual([disk(), member.kills], [{ isStalled: true }, 0]);
    await run.ticks(2, status);
    assert.deepEqual([disk(), member.kills], [{ isStalled: true, hasLeft: true }, 1]);
    heal();
    await run.ticks(2, DOWN);
    assert.deepEqual(disk(), { hasLeft: true });
  });

let commits = 0;
for (const [what, fault, logged] of [
  [
    "another member's volume hangs too",
    { view: async (host) => (host === 'a' ? ONLINE : assert.fail('b has not shown it')) },
    /b has not shown it/,
  ],
  ['only one other member is left', { peers: async () => ['a'], view: async () => ONLINE.slice(1) }, /two/],
  ['another member is unreachable', { view: async () => ONLINE.with(2, 'UNREACHABLE') }, /not ONLINE/],
  ['the others have lost a member', { view: async () => ONLINE.slice(1) }, /not ONLINE/],
  ['its server still commits', { progress: async () => `${commits++}` }, /still writes/],
  ['its server does not answer', { progress: async () => assert.fail('timeout') }, /timeout/],
  ['all secondaries lag', { lagSeconds: 5 }, /lag/],
  [
    'the primary has rows that differ',
    { mysql: async () => ({ isPaused: false, state: 'TablesDiffer' }) },
    /rows/,
  ],
  ['the Mysql is paused', { mysql: async () => ({ isPaused: true, state: 'Paused' }) }, /paused/],
  ['it cannot read the Mysql', { mysql: async () => assert.fail('no API') }, /no API/],
] as const satisfies readonly [string, Partial<Member>, RegExp][])
  test(`the agent reports a volume that hangs, but kills nothing while ${what}`, async () => {
    const { member, run, disk } = await aMember();
    const healthy = { ...member };
    Object.assign(member, fault);
    await run.ticks(60, PRIMARY);
    assert.deepEqual([member.kills, disk(), run.logged.length], [0, { isStalled: true }, 1]);
    assert.match(run.logged.join(), logged);
    Object.assign(member, healthy);
    await run.ticks(10, PRIMARY);
    assert.equal(member.kills, 1);
  });

test('with diskTimeoutSeconds 0, or on a full volume, the agent only reports a volume that hangs', async () => {
  const [off, full] = [await aMember(), await aMember()];
  off.member.timeoutSeconds = 0;
  full.run.publisher.publish('blocker', 'DiskFull');
  for (const { member, run, disk } of [off, full]) {
    await run.ticks(60, PRIMARY);
    assert.deepEqual([member.kills, disk()], [0, { isStalled: true }]);
  }
});

test('the agent kills nothing if its volume comes back while it asks the other members', async () => {
  const { member, run, heal } = await aMember();
  member.view = async () => {
    heal();
    await member.volume.promise;
    return ONLINE;
  };
  await run.ticks(30, PRIMARY);
  assert.equal(member.kills, 0);
});

test("a secondary leaves although the members' rows differ, and another secondary lags", async () => {
  const { member, run } = await aMember(SECONDARY);
  Object.assign(member, { lagSeconds: 5, mysql: async () => ({ isPaused: false, state: 'TablesDiffer' }) });
  await run.ticks(16, SECONDARY);
  assert.equal(member.kills, 1);
});

test('a kill that has failed is tried again, and is not reported as done', async () => {
  const { member, run, disk } = await aMember();
  member.isKilled = false;
  await run.ticks(22, PRIMARY);
  assert.deepEqual([member.kills, disk()], [2, { isStalled: true }]);
});

test('when DNS lookups hang too, the agent uses the addresses that it has looked up earlier', async () => {
  const { member, run } = await aMember();
  member.peers = () => NEVER;
  await run.ticks(16, PRIMARY);
  assert.equal(member.kills, 1);
});

test('the agent kills its server at most once an hour, even if the agent is replaced', async () => {
  const { member, run, hang, heal, disk } = await aMember();
  await run.ticks(20, PRIMARY);
  run.restart();
  await run.ticks(60, SECONDARY);
  assert.equal(member.kills, 1);
  heal();
  await run.pass(3_600_000);
  await run.ticks(5, SECONDARY);
  assert.equal(disk(), undefined);
  hang();
  await run.ticks(20, SECONDARY);
  assert.equal(member.kills, 2);
});
