/** One scenario of each kind, for `npm test`. scenarios.test.ts has the larger sample. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KINDS, type ScenarioKind } from '../scenarios/kinds.ts';
import { baselineOf } from '../scenarios/run.ts';
import { workloadOf } from '../scenarios/workloads.ts';
import { run, scenariosOf } from './scenario.ts';

/** The fault comes in the middle of a failover, or of backups if it needs those. */
async function scenarioOf(kind: ScenarioKind): Promise<string> {
  for (const name of ['primary-lost', 'backup']) {
    const ids = await scenariosOf({ workloads: [workloadOf(name)], kinds: [kind], combined: 1, seed: 1 });
    const id = ids[Math.floor(ids.length / 2)];
    if (id) return id;
  }
  return assert.fail(`neither workload has a point for ${kind.name}`);
}

for (const kind of KINDS) {
  test(`a scenario of the kind ${kind.name} ends as if nothing had gone wrong`, async () => {
    const id = await scenarioOf(kind);
    assert.deepEqual(await run(id), { id, faults: [] });
  });
}

test('every member purges in the workload for that, so its oracle has something to check', async () => {
  assert.deepEqual((await baselineOf(workloadOf('purge'))).purgedBy, ['db-0', 'db-1', 'db-2']);
});
