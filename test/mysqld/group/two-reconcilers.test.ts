/** Tests that the commands of a second reconciler do not disturb the clone that the first has started. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../support/eventually.ts';
import { ACCESS, Machine, membersWith } from '../support/group.ts';
import { finds, groupOfTwo } from '../support/group-of-two.ts';
import { noMysqld, without } from '../support/installation.ts';
import { answerOf } from '../support/tables.ts';

const skip = noMysqld || without('clone', '8.0.17');

test("a clone completes although a second reconciler sends a rebuild and a join while it drops the member's data", {
  skip,
}, async () => {
  await using machine = await Machine.create();
  const { primary, secondary, operator } = await groupOfTwo(machine);
  await primary.sql('INSERT INTO app.t VALUES (1)');
  await secondary.sql('STOP GROUP_REPLICATION');
  const signal = AbortSignal.timeout(300_000);
  const reconciler = (timeout: number) => membersWith({ timeout }, [primary, secondary]);

  // An open transaction holds the clone at the point where it drops the table.
  const reader = await secondary.connect();
  await reader.query('BEGIN');
  await reader.query('SELECT * FROM app.t');
  await reconciler(1).rebuild(secondary.member, ACCESS, primary.member, signal);
  await finds(secondary, "metadata_locks WHERE OBJECT_SCHEMA = 'app' AND LOCK_STATUS = 'PENDING'");

  await reconciler(30_000).rebuild(secondary.member, ACCESS, primary.member, signal);
  await reconciler(30_000).join(secondary.member, ACCESS, [primary.member], signal);
  reader.destroy();

  await eventually('the clone completes', 90, async () => (await answerOf(secondary)).clonedAt !== undefined);
  await operator.until('Healthy');
  assert.deepEqual(await secondary.sql('SELECT id FROM app.t'), [{ id: 1 }]);
});
