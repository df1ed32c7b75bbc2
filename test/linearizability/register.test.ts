/** Registers on real servers: a short run under faults, and proof that the checker notices when the operator lacks a guard. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { noMysqld } from '../mysqld/support/installation.ts';
import { guards } from '../simulation/mutants/guards.ts';
import { Copy } from '../simulation/mutants/mutate.ts';
import { eventually } from '../support/eventually.ts';
import { aChecker, noChecker } from './checker.ts';
import { Clients, create } from './clients.ts';
import { realCluster } from './cluster.ts';
import { resolved } from './history.ts';
import { runs } from './runs.ts';

describe('registers behind the primary’s Service', { skip: noMysqld || noChecker }, () => {
  test('are linearizable while members and the function fail', async ({ signal }) => {
    // these seeds give every kind of fault within a minute or two
    const outcomes = await runs({ rounds: 20, seed: 629, atOnce: 3, signal });
    assert.deepEqual(
      outcomes.flatMap(({ violations, stuck }) => [...violations, ...stuck]),
      [],
    );
  });

  test('are linearizable after the loss of all members because the one with every transaction starts the group: without this guard, they are not', async () => {
    const guard = guards.find(({ name }) => name === 'superset') ?? assert.fail();
    using copy = new Copy(fileURLToPath(new URL('../..', import.meta.url)));
    using _ = copy.remove(guard);
    const unguarded: typeof import('./cluster.ts') = await import(
      join(copy.folder, 'test/linearizability/cluster.ts')
    );
    const [violated, violatedWithout] = await Promise.all([
      violatedByOutage(realCluster),
      violatedByOutage(unguarded.realCluster),
    ]);
    assert.deepEqual(violated, []);
    assert.notDeepEqual(violatedWithout, []);
  });
});

/** Kills all members at a moment when the first one, a secondary, lacks the last acknowledged writes. Returns the violated registers. */
async function violatedByOutage(makeCluster: typeof realCluster): Promise<number[]> {
  await using cluster = await makeCluster(() => undefined);
  const { pods, operator } = cluster;
  const [first = assert.fail()] = pods;
  await operator.labelled()?.sql(...create(1));
  operator.apply({}, { primary: 1 });
  await eventually('the second member is the primary', 60, async () => operator.labelled() === pods[1]);
  // a preferred primary would bootstrap the group, with the guard or without
  operator.apply();

  await using clients = new Clients(1, () => cluster.connect());
  const { operations } = clients.diary;
  const acknowledged = (count: number) =>
    eventually(`${count} operations`, 120, async () => operations.length >= count);
  clients.turnTo(0);
  await acknowledged(20);
  await first.signal('SIGSTOP');
  await acknowledged(operations.length + 30);
  await Promise.all(pods.map((pod) => pod.signal('SIGKILL')));
  await clients.stop();
  await clients.readAll(1);
  return (await aChecker()).violated(resolved(operations));
}
