/**
 * Runs a sample of the scenarios that combine two features, and tests their invariant checks. `npm run plans
 * -- --only pair` runs all of them.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { promotionGtidUuid } from '../../../src/mysql/group/follower-group-uuids.ts';
import { Random, SEED } from '../../support/random.ts';
import { DB } from '../scenarios/workloads.ts';
import { FEATURES } from './features.ts';
import { FOLLOW, Migration } from './migration.ts';
import { BUCKET } from './oracles.ts';
import { Run } from './run.ts';
import { pairs, play, scenarioOf } from './scenarios.ts';
import { HOUR, MINUTE, mysqlIn } from './site.ts';

/** Regression scenarios: each of these exposed a bug that lost writes, hid their loss, or looped. */
const KNOWN = [
  'pair/after/read-only,loss:own-group',
  'pair/around/archive:archiver-away,hibernation',
  'pair/after/no-archive,sleep:long',
  'pair/after/standalone,growth:no-group',
  'pair/together/growth,restore',
];
const KILLED_AGENT = 'pair/after/standalone,promotion:agent-killed';
const DRAWN = 1;

const random = new Random(SEED);
const all = pairs();
// Pick the random scenario from those without faults, because a scenario with a fault spans simulated hours
// and takes several times as long to run.
const plain = all.filter((id) => !id.includes(':'));
for (const id of [...KNOWN, KILLED_AGENT, ...Array.from({ length: DRAWN }, () => random.pick(plain))]) {
  test(`when the simulation combines two features (${id}), no acknowledged write is lost, and the Protected condition is True only while a restore meets the RPO`, async () => {
    assert.ok(all.includes(id), 'it is one of the generated scenarios');
    assert.deepEqual(await play(scenarioOf(id)), []);
  });
}

async function aSingleMember(spec = {}): Promise<Run> {
  const run = new Run({ size: 1, ...spec });
  if ('follow' in spec) Migration.of(run);
  run.act('create');
  run.create();
  await run.wait(MINUTE);
  return run;
}

test("the simulation's invariant check detects a lost write by its row, even if the server still has the write's GTID", async () => {
  const run = await aSingleMember();
  const { volume } = run.world.server(DB, 0) ?? assert.fail();
  const [gtid = ''] = Object.keys(volume.rows ?? {});
  volume.rows = { ...volume.rows, [gtid]: 'another' };
  await assert.rejects(run.wait(1), /leads to db-0, which lacks 1 acknowledged write/);
});

test("the simulation's checker reports a Mysql that has served no client for several minutes", async () => {
  const run = await aSingleMember();
  run.world.cluster.model.pause(run.world.server(DB, 0) ?? assert.fail());
  await assert.rejects(run.wait(HOUR), /no client was served since/);
});

test("the simulation's invariant check fails if the Protected condition is True although a restore would lack a write older than the RPO", async () => {
  const run = await aSingleMember({ backup: { store: { bucket: BUCKET, credentialsSecret: 's3' } } });
  run.client.isIdle = true;
  await run.wait(5 * MINUTE);
  // Stop the archiver, which would otherwise notice the deleted binlog segments and repair the archive.
  run.outages.set('archiver-away', true, run.world);
  const bucket = run.world.cluster.buckets.find(BUCKET) ?? assert.fail();
  for (const name of await bucket.names()) if (name.includes('/log/')) await bucket.remove(name);
  const anHour = run.world.workload(() => run.wait(HOUR));
  await assert.rejects(anHour, /Protected is True .* but a restore lacks/);
});

test("the simulation's invariant check fails if a follower is writable before promotion, reports Following after replication stopped, or is promoted without all of its source's rows", async () => {
  const run = await aSingleMember({ follow: FOLLOW });
  const { model, agents } = run.world.cluster;
  const server = run.world.server(DB, 0) ?? assert.fail();
  model.fence(server, false);
  await assert.rejects(run.wait(1), /db-0 takes writes before its promotion/);
  model.fence(server, true);

  // Simulate an agent that hangs: it stops working, but its last report stays visible.
  Object.assign(agents.of(server) ?? assert.fail(), { tick: () => undefined });
  model.channels.drop(server);
  await assert.rejects(run.wait(5 * MINUTE), /no channel has run since .* \(Following/);

  model.commitAs(server, `${promotionGtidUuid(mysqlIn(run.world)?.status?.groupName ?? '')}:1`);
  await assert.rejects(run.wait(1), /db-0 is promoted without source-/);
});

test('the generated simulation scenarios cover every combination of two features', () => {
  const met = plain.map((id) =>
    scenarioOf(id)
      .variants.map(({ feature }) => feature.name)
      .sort()
      .join(),
  );
  assert.equal(new Set(met).size, (FEATURES.length * (FEATURES.length - 1)) / 2);
});
