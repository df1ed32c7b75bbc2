import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OFFLINE, PRIMARY, SECONDARY, TaskRun } from '../../../test/support/agent.ts';
import { findingCutLinks } from './find-cut-links.ts';

function aMember() {
  const member = { peers: ['a', 'b'], cutOff: ['b'], probes: 0, queries: 0 };
  const run = new TaskRun((context) =>
    findingCutLinks(context, {
      async peers() {
        member.queries += 1;
        return member.peers.map((uuid) => ({ uuid, host: uuid, port: 3306 }));
      },
      async isCutOff({ uuid }) {
        member.probes += 1;
        return member.cutOff.includes(uuid);
      },
    }),
  );
  return { member, run, cutOff: () => run.publisher.published('cut_off_from') };
}

test('a member of a whole group reads its peers once, and probes none', async () => {
  const { member, run } = aMember();
  await run.ticks(60, SECONDARY);
  assert.deepEqual([member.queries, member.probes, run.publisher.changeCount], [1, 0, 0]);
});

test('an expelled member names the peers that it cannot reach until the link works, also with a new agent', async () => {
  const { member, run, cutOff } = aMember();
  await run.ticks(1, SECONDARY);
  run.restart();
  await run.ticks(5, OFFLINE);
  assert.deepEqual([cutOff(), run.publisher.changeCount], ['b', 1]);
  member.cutOff = [];
  await run.ticks(5, OFFLINE);
  assert.deepEqual([cutOff(), run.publisher.changeCount], [undefined, 2]);
});

test('the probes begin while the member only suspects a peer, so that their result precedes any join', async () => {
  const { member, run, cutOff } = aMember();
  await run.ticks(1, SECONDARY);
  await run.ticks(1, { ...SECONDARY, unreachable: 1 });
  assert.equal(cutOff(), 'b');
  member.cutOff = [];
  await run.ticks(1, SECONDARY);
  assert.equal(cutOff(), undefined);
});

test('a member that has joined across a cut link names the peer until the link works, and then stops probing', async () => {
  const { member, run, cutOff } = aMember();
  await run.ticks(1, { ...SECONDARY, state: 'RECOVERING' });
  assert.equal(cutOff(), 'b');
  await run.ticks(5, SECONDARY);
  assert.equal(cutOff(), 'b');
  member.cutOff = [];
  await run.ticks(1, SECONDARY);
  const { probes } = member;
  await run.ticks(60, SECONDARY);
  assert.deepEqual([cutOff(), member.probes], [undefined, probes]);
});

test('a member of the group forgets a silent peer once that is expelled', async () => {
  const { member, run, cutOff } = aMember();
  await run.ticks(1, SECONDARY);
  await run.ticks(1, { ...SECONDARY, unreachable: 1 });
  member.peers = ['a'];
  await run.ticks(1, { ...SECONDARY, total: 2 });
  assert.equal(cutOff(), undefined);
});

test('a member that leaves its group between the status query and the query for its peers still probes them', async () => {
  const { member, run, cutOff } = aMember();
  await run.ticks(1, SECONDARY);
  member.peers = [];
  await run.ticks(1, { ...SECONDARY, connection: SECONDARY.connection + 1 });
  assert.equal(member.queries, 2);
  await run.ticks(1, OFFLINE);
  assert.equal(cutOff(), 'b');
});

test('the only member of a group does not name its former peers', async () => {
  const { member, run, cutOff } = aMember();
  await run.ticks(1, SECONDARY);
  await run.ticks(1, OFFLINE);
  member.peers = [];
  await run.ticks(1, { ...PRIMARY, total: 1 });
  assert.equal(cutOff(), undefined);
});
