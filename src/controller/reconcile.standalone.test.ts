import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GROUP_NAME } from '../../test/contract/group.ts';
import { aConvergedStage, isWrite, REF, type Stage } from '../../test/support/stage.ts';
import { conditionOf } from '../api/mysql.ts';

const isStandalone = (stage: Stage) => stage.server(0).view?.standalone === true;
const writes = (stage: Stage) => stage.cluster.model.write(stage.server(0), GROUP_NAME);
const memory = (limit: string) => ({ resources: { limits: { memory: limit } } });

async function after(stage: Stage, spec: Parameters<Stage['apply']>[0]) {
  stage.apply(spec);
  return stage.converged();
}
async function crash(stage: Stage) {
  stage.cluster.model.kill(stage.server(0));
  return stage.converged();
}

test('a Mysql of size 1 stays standalone across a crash, a rolling update and hibernation', async () => {
  await using stage = await aConvergedStage({ size: 1 });
  assert.ok(writes(stage));
  await crash(stage);
  await after(stage, { size: 1, ...memory('2Gi') });
  await after(stage, { size: 0 });
  assert.equal((await after(stage, { size: 1 })).state, 'Healthy');
  assert.ok(isStandalone(stage));
});

test('a standalone member scales up to a group without a lost write or a reported outage, and keeps the group when scaled back to 1', async () => {
  await using stage = await aConvergedStage({ size: 1 });
  stage.apply({ size: 3 });
  const states = [];
  while (states.length < 200 && states.at(-1) !== 'Healthy') {
    writes(stage);
    states.push((await stage.reconcile()).state);
    const servers = stage.cluster.model.clusterOf(REF.namespace, REF.name);
    assert.ok(servers.filter(({ cloning }) => cloning).length <= 1, 'one clone at a time');
    stage.advance(500);
  }
  assert.equal(stage.live('Mysql').status.nodes.length, 3);
  assert.ok(!states.includes('FullOutage'), states.join());
  assert.equal(stage.cluster.model.lostWrites(REF.namespace, REF.name), '');
  await after(stage, { size: 1 });
  assert.equal((await crash(stage)).state, 'Healthy');
  assert.ok(!isStandalone(stage));
});

test('a table without a primary key is named in the status and blocks the scale-up of a standalone member, which keeps serving', async () => {
  await using stage = await aConvergedStage({ size: 1 });
  stage.cluster.model.alterTables(stage.server(0), ['shop.shelf']);
  await after(stage, { size: 3 });
  assert.match(String((await crash(stage)).message), /keeps serving alone.*shop\.shelf \(no primary key\)/);
  assert.equal(conditionOf(stage.live('Mysql').status, 'Available')?.status, 'True');
  assert.equal(stage.live('StatefulSet').spec.replicas, 1);
  stage.requests.length = 0;
  await stage.reconcile();
  assert.deepEqual(stage.requests.filter(isWrite), []);
  stage.cluster.model.alterTables(stage.server(0), []);
  assert.equal((await stage.converged()).state, 'Healthy');
});

test("a scale-up from one server does not start Group Replication until the server's tables have been checked for compatibility with it", async () => {
  await using stage = await aConvergedStage({ size: 1 });
  stage.cluster.model.alterTables(stage.server(0));
  stage.apply({ size: 3 });
  for (let round = 0; round < 10; round += 1) await stage.reconcile();
  assert.ok(isStandalone(stage));
});

test('a member stays standalone when its scale-up is reverted before the group has started', async () => {
  await using stage = await aConvergedStage({ size: 1 });
  stage.apply({ size: 3 });
  for (let round = 0; round < 10 && stage.live('Mysql').status.bootstrap.standalone; round += 1)
    await stage.reconcile();
  assert.equal(stage.live('Mysql').status.bootstrap.standalone, undefined);
  await after(stage, { size: 1 });
  await crash(stage);
  assert.ok(isStandalone(stage));
});

test('a single MySQL 5.7 member runs Group Replication from the start, because it cannot be cloned for a later scale-up', async () => {
  await using stage = await aConvergedStage({ size: 1, image: 'mysql:5.7' });
  assert.ok(writes(stage) && !isStandalone(stage));
});

test('a memory limit of 512Mi is valid for a standalone member, but a group needs 1Gi', async () => {
  await using stage = await aConvergedStage({ size: 1, ...memory('512Mi') });
  assert.ok(writes(stage));
  assert.match(String((await after(stage, { size: 1, ...memory('500Mi') })).message), /at least 512Mi/);
  assert.match(String((await after(stage, { size: 3, ...memory('512Mi') })).message), /at least 1Gi/);
  assert.ok(isStandalone(stage));
  assert.equal((await after(stage, { size: 3, ...memory('1Gi') })).state, 'Healthy');
  assert.equal((await after(stage, { size: 1, ...memory('512Mi') })).state, 'Invalid');
});

test('no status message speaks of a group or a bootstrap while a single member restarts, or counts it in the plural', async () => {
  await using stage = await aConvergedStage({ size: 1 });
  const messages = new Set<string>();
  for (const spec of [{ size: 1, ...memory('2Gi') }, { size: 0 }, { size: 1 }]) {
    stage.apply(spec);
    for (let round = 0; round < 20; round += 1) {
      messages.add((await stage.reconcile()).message);
      stage.advance(500);
    }
  }
  const text = [...messages].join('\n');
  assert.match(text, /^The database is unavailable until its only member answers: db-0 /m);
  assert.match(text, /^No pods; the data of 1 member is kept\./m);
  assert.doesNotMatch(text, /group|bootstrap|1 members/);
});
