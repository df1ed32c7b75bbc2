import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CATCHING_UP, DOWN, OFFLINE, PRIMARY, SECONDARY, TaskRun } from '../../../../test/support/agent.ts';
import { ArchiveProgress } from './archive-progress.ts';
import { callingArchiver } from './call-archiver.ts';

function aMember() {
  const member = {
    hasArchive: true,
    executed: 'a:1',
    answer: 'archived' as 'archived' | 'working' | 'failed',
    calls: 0,
    progress: new ArchiveProgress(),
  };
  const run = new TaskRun((context) =>
    callingArchiver(
      context,
      {
        hasArchive: () => member.hasArchive,
        executed: async () => member.executed,
        async callArchiver() {
          member.calls += 1;
          if (member.answer === 'failed') throw new Error('the answer was 503');
          return member.answer;
        },
      },
      member.progress,
    ),
  );
  const callsIn = async (ticks: number, status = PRIMARY) => {
    member.calls = 0;
    await run.ticks(ticks, status);
    return member.calls;
  };
  return { member, run, callsIn, archive: () => run.publisher.published('archive') };
}

test("the primary's agent calls the binlog archiver only when there are new transactions", async () => {
  const { member, callsIn } = aMember();
  assert.equal(await callsIn(200), 1);
  member.executed = 'a:1-2';
  assert.equal(await callsIn(200), 1);
  member.executed = 'a:1-3';
  assert.equal(await callsIn(200, SECONDARY), 0);
  assert.deepEqual([await callsIn(5), await callsIn(5)], [0, 1], 'a new primary waits a moment');
  member.executed = 'a:1-4';
  member.hasArchive = false;
  assert.equal(await callsIn(200), 0);
});

test('the agent calls the binlog archiver again while the archiver answers that it is still working', async () => {
  const { member, callsIn } = aMember();
  member.answer = 'working';
  assert.equal(await callsIn(100), 3);
  member.answer = 'archived';
  assert.equal(await callsIn(200), 1);
});

test('the agent backs off after failed archiver calls, and notifies the reconciler when the archive is late and when it recovers', async () => {
  const { member, run, callsIn, archive } = aMember();
  member.answer = 'failed';
  assert.deepEqual([await callsIn(180), archive()], [3, undefined]);
  assert.deepEqual([await callsIn(100), archive(), run.publisher.changeCount], [0, 'late', 1]);
  member.answer = 'archived';
  assert.deepEqual([await callsIn(400), archive(), run.publisher.changeCount], [1, undefined, 2]);
});

test('a restarted agent keeps reporting the binlog archive as late until a call to the archiver succeeds', async () => {
  const { member, run, callsIn, archive } = aMember();
  member.answer = 'failed';
  await callsIn(170);
  run.restart();
  assert.deepEqual([await callsIn(11), archive()], [1, 'late']);
  run.restart();
  member.answer = 'archived';
  assert.deepEqual([await callsIn(1), archive()], [1, 'late']);
  assert.deepEqual([await callsIn(1), archive()], [0, undefined]);
});

async function aSecondaryThatMustPurge() {
  const all = aMember();
  await all.callsIn(1, SECONDARY);
  Object.assign(all.member.progress, { newest: 9, wantedBefore: 9 });
  return all;
}

test('a secondary that must soon purge binlogs calls the archiver, and counts as archived only the binlogs that were closed before the call', async () => {
  const { member, callsIn } = await aSecondaryThatMustPurge();
  assert.equal(await callsIn(1, SECONDARY), 1);
  member.progress.newest = 11;
  assert.deepEqual([await callsIn(50, SECONDARY), member.progress.archivedBefore], [0, 9]);
});

test('a member that catches up outside its group learns which of its binlogs are archived, so that it can purge them', async () => {
  const { member, callsIn } = aMember();
  await callsIn(1, CATCHING_UP);
  Object.assign(member.progress, { newest: 9, wantedBefore: 9 });
  assert.deepEqual([await callsIn(50, CATCHING_UP), member.progress.archivedBefore], [1, 9]);
});

test('the agent does not mark binlogs as archived, and so safe to purge, if its call to the archiver failed or is unfinished, or if archiving was turned off meanwhile', async () => {
  for (const change of [{ answer: 'failed' }, { answer: 'working' }, { hasArchive: false }] as const) {
    const { member, callsIn } = await aSecondaryThatMustPurge();
    if ('answer' in change) Object.assign(member, change);
    assert.equal(await callsIn(1, SECONDARY), 1);
    Object.assign(member, change);
    await callsIn(1, SECONDARY);
    assert.equal(member.progress.archivedBefore, 0);
  }
});

test('a secondary that must purge binlogs soon backs off when its calls to the archiver fail', async () => {
  const { member, callsIn } = await aSecondaryThatMustPurge();
  member.answer = 'failed';
  assert.equal(await callsIn(60, SECONDARY), 6);
});

test('the agent forgets which binlogs are archived when its member leaves the group or restarts, because a clone renumbers them', async () => {
  for (const status of [DOWN, OFFLINE, { ...SECONDARY, connection: 2 }]) {
    const { member, callsIn } = await aSecondaryThatMustPurge();
    await callsIn(2, SECONDARY);
    assert.equal(member.progress.archivedBefore, 9);
    await callsIn(1, status);
    assert.equal(member.progress.archivedBefore, 0);
  }
});
