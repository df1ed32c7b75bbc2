/** Secondaries that cannot apply a transaction. Each test goes on from the one before it. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { eventually } from '../../support/eventually.ts';
import { Machine, stateOf } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { Operator } from '../support/operator.ts';
import type { Pod } from '../support/pod.ts';
import { quickGroup, UNLOGGED } from '../support/tables.ts';

const RAISE_LIMIT = 'SET max_heap_table_size = 64 * 1024 * 1024';
const TO_MEMORY = 'ALTER TABLE shop.lookup ENGINE = MEMORY';

describe('a secondary that cannot apply', { skip: noMysqld || without('error log table', '8.0.22') }, () => {
  let machine: Machine;
  let operator: Operator;
  let primary: Pod;
  let secondaries: Pod[];
  before(async () => {
    machine = await Machine.create();
    [operator, primary = assert.fail(), ...secondaries] = await quickGroup(machine, 3);
  });
  after(() => machine?.[Symbol.asyncDispose]());

  test('is not caused by a session that raises max_heap_table_size', async () => {
    await primary.sql(
      'CREATE TABLE shop.lookup (id INT PRIMARY KEY, v VARCHAR(10000)) CHARSET utf8mb4',
      "INSERT INTO shop.lookup WITH RECURSIVE n (id) AS (SELECT 1 UNION SELECT id + 1 FROM n WHERE id < 800) SELECT id, '' FROM n",
    );
    await assert.rejects(primary.sql(RAISE_LIMIT, TO_MEMORY), { errno: 1114 });
  });

  test('is cloned without being asked, and the status has the error but not the statement', async () => {
    await primary.sql(UNLOGGED, "CREATE USER pmm IDENTIFIED BY 'x1'", 'GRANT PROCESS ON *.* TO pmm');
    await primary.sql("ALTER USER pmm IDENTIFIED BY 'x2'");
    for (const pod of secondaries)
      await eventually('it fails', 60, async () => (await stateOf(pod)) === 'ERROR');
    const ports = operator.ports();
    const seen = new Set<string>();
    await eventually('all have healed', 180, async () => {
      const { state } = await operator.reconcile(ports);
      seen.add(JSON.stringify(operator.status()));
      return state === 'Healthy';
    });
    assert.doesNotMatch([...seen].join(), /ALTER USER|\$A\$/);
    assert.deepEqual(
      operator.status()?.rebuilds?.map(({ cause, count }) => [cause.replace(/\S+:\d+/, 'GTID'), count]),
      secondaries.map(() => ['cannot apply GTID (error 1396)', 1]),
    );
    for (const pod of secondaries) {
      assert.equal((await pod.sql("SELECT 1 FROM mysql.user WHERE User = 'pmm'")).length, 1);
      assert.equal(pod.log.match(/asked for a restart/g)?.length, 1);
    }
  });
});
