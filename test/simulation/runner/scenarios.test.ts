/** A fixed choice of scenarios, evenly from all workloads and kinds. `npm run plans` runs all of them. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { KINDS } from '../scenarios/kinds.ts';
import { baselineOf } from '../scenarios/run.ts';
import { WORKLOADS, workloadOf } from '../scenarios/workloads.ts';
import { type Result, run, scenariosOf, sequences, thinned } from './scenario.ts';

const SCENARIOS = 125;

describe('scenarios', () => {
  test(`${SCENARIOS} scenarios with faults end as if nothing had gone wrong`, async () => {
    const all = [
      ...(await scenariosOf({ workloads: WORKLOADS, kinds: KINDS, combined: 100, seed: 1 })),
      ...sequences(1_000, 1),
    ];
    assert.ok(all.length >= 10_000, `${all.length} scenarios in all`);
    const ids = thinned(all, SCENARIOS);
    assert.equal(new Set(ids).size, SCENARIOS);
    const results: Result[] = [];
    // in this thread, which has the undisturbed runs already: other test files keep the other cores busy
    for (const id of ids) results.push(await run(id));
    assert.equal(results.length, SCENARIOS);
    assert.deepEqual(
      results.filter(({ faults }) => faults.length > 0),
      [],
    );
  });

  test('every member purges in the workload for that, so its oracle has something to check', async () => {
    assert.deepEqual((await baselineOf(workloadOf('purge'))).purgedBy, ['db-0', 'db-1', 'db-2']);
  });
});
