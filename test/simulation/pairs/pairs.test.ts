/** The oracles notice damage that is done behind the operator's back, and the scenarios cover every pair. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DB } from '../plans/workloads.ts';
import { FEATURES } from './features.ts';
import { BUCKET } from './oracles.ts';
import { Run } from './run.ts';
import { pairs, scenarioOf } from './scenarios.ts';
import { HOUR, MINUTE } from './site.ts';

async function aSingleMember(spec = {}): Promise<Run> {
  const run = new Run({ size: 1, ...spec });
  run.act('create');
  run.create();
  await run.wait(MINUTE);
  return run;
}

test('a write is lost when its GTID stands for another row', async () => {
  const run = await aSingleMember();
  const { volume } = run.world.server(DB, 0) ?? assert.fail();
  const [gtid = ''] = Object.keys(volume.rows ?? {});
  volume.rows = { ...volume.rows, [gtid]: 'another' };
  await assert.rejects(run.wait(1), /leads to db-0, which lacks 1 acknowledged write/);
});

test('a Mysql that serves no client for minutes has failed', async () => {
  const run = await aSingleMember();
  run.world.cluster.model.pause(run.world.server(DB, 0) ?? assert.fail());
  await assert.rejects(run.wait(HOUR), /no client was served since/);
});

test('Protected is wrong when a restore lacks a write that is older than the RPO', async () => {
  const run = await aSingleMember({ backup: { store: { bucket: BUCKET, credentialsSecret: 's3' } } });
  run.client.isIdle = true;
  await run.wait(5 * MINUTE);
  const bucket = run.world.cluster.buckets.find(BUCKET) ?? assert.fail();
  for (const name of await bucket.names()) if (name.includes('/log/')) await bucket.remove(name);
  await assert.rejects(run.wait(HOUR), /Protected is True .* but a restore lacks/);
});

test('every two features meet in some scenario', () => {
  const met = pairs().map((id) =>
    scenarioOf(id)
      .variants.map(({ feature }) => feature.name)
      .sort()
      .join(),
  );
  assert.equal(new Set(met).size, (FEATURES.length * (FEATURES.length - 1)) / 2);
});
