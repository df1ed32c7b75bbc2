/** Runs a fixed sample of the simulated fault scenarios. `npm run plans` runs all of them. */
import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { textAt } from '../../../src/dev/fakes/kubernetes/index.ts';
import { KINDS } from '../scenarios/kinds.ts';
import { check } from '../scenarios/run.ts';
import { WORKLOADS } from '../scenarios/workloads.ts';
import type { Perturbation } from '../scenarios/world.ts';
import { runSample } from './pool.ts';
import { kindIn, workloadIn } from './sample.ts';
import type { Sampled } from './sample-worker.ts';
import { SEQUENCES } from './scenario.ts';

const SCENARIOS = 125;
const LEAST_OF_A_KIND = 5;

describe(`a sample of ${SCENARIOS} scenarios`, () => {
  let sampled: Sampled;
  before(async () => {
    sampled = await runSample(SCENARIOS);
  });

  test('the 125 simulated fault scenarios that the test suite samples include every kind of fault, and every script of user actions that faults are injected into', () => {
    assert.ok(sampled.total >= 10_000, `${sampled.total} scenarios in all`);
    const ids = sampled.results.map(({ id }) => id);
    assert.equal(new Set(ids).size, SCENARIOS);
    for (const { name } of KINDS)
      assert.ok(ids.filter((id) => kindIn(id) === name).length >= LEAST_OF_A_KIND, `too few of ${name}`);
    assert.deepEqual(
      new Set(ids.map(workloadIn)),
      new Set([...WORKLOADS.map(({ name }) => name), SEQUENCES]),
    );
  });

  test('every sampled fault scenario ends in the same state as its fault-free run, and violates no invariant', () => {
    assert.deepEqual(
      sampled.results.filter(({ faults }) => faults.length > 0),
      [],
    );
  });
});

test('a backup whose pod is deleted before its result is read restores every write, and the status recovers with the retry after an hour', async () => {
  const lines: string[] = [];
  const deleteFinishedPod: Perturbation = {
    reconcile(_number, _ref, world) {
      const { api } = world.cluster;
      const pods = api.list(api.kindOf('v1', 'Pod'));
      if (pods.some((pod) => textAt(pod, 'status', 'phase') === 'Succeeded')) world.loseJobs();
    },
  };
  const faults = await check('given-up', {
    perturbations: [deleteFinishedPod],
    trace: (line) => lines.push(line),
  });
  assert.deepEqual(faults, []);
  assert.ok(lines.some((line) => line.includes('an hour passes')));
});
