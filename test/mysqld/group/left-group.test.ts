/** Tests what a member that was ONLINE reports as the reason why it is no longer in its group. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../support/eventually.ts';
import { Machine } from '../support/group.ts';
import { groupOfTwo } from '../support/group-of-two.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';
import { answerOf } from '../support/tables.ts';

const skip = noMysqld || without('performance_schema.error_log', '8.0.22');

/** A member logs these codes when it cannot reach a majority, and when an error makes it leave its group. */
const [LOST_MAJORITY, LEFT_GROUP] = ['MY-011496', 'MY-011712'];
const logs = (pod: Pod, code: string) =>
  eventually(`${pod.member.name} logs ${code}`, 60, async () => pod.log.includes(code));

/** Sends writes that Group Replication refuses, and for which the server logs errors. */
async function sendRefusedWrites(primary: Pod) {
  await primary.sql(
    'SET GLOBAL group_replication_transaction_size_limit = 10000',
    'SET sql_require_primary_key = OFF',
    'CREATE TABLE app.keyless (id INT)',
    'CREATE TABLE app.texts (id INT PRIMARY KEY, body TEXT)',
  );
  await assert.rejects(primary.sql('INSERT INTO app.keyless VALUES (1)'), { errno: 3098 });
  await assert.rejects(primary.sql("INSERT INTO app.texts VALUES (1, REPEAT('x', 50000))"), { errno: 3100 });
}

test('a member that has left its group reports the error that made it leave, and none that it has survived', {
  skip,
}, async () => {
  await using machine = await Machine.create();
  const { primary, secondary, operator } = await groupOfTwo(machine);
  await secondary.sql(
    'SET GLOBAL group_replication_unreachable_majority_timeout = 600',
    'SET GLOBAL group_replication_member_expel_timeout = 600',
  );
  await primary.sql('SET GLOBAL group_replication_member_expel_timeout = 600');
  await primary.signal('SIGSTOP');
  await logs(secondary, LOST_MAJORITY);
  await primary.signal('SIGCONT');
  await sendRefusedWrites(primary);
  await secondary.sql('STOP GROUP_REPLICATION');
  assert.equal((await answerOf(secondary)).trouble, '');

  await operator.until('Healthy');
  await primary.sql(
    'SET GLOBAL group_replication_unreachable_majority_timeout = 1',
    'SET GLOBAL group_replication_autorejoin_tries = 0',
  );
  await secondary.kill();
  // The client keeps writing, so that refused writes are also among the last errors before the member leaves.
  await eventually('the primary leaves its group', 60, async () => {
    await assert.rejects(primary.sql('INSERT INTO app.keyless VALUES (1)'));
    return primary.log.includes(LEFT_GROUP);
  });
  assert.match((await answerOf(primary)).trouble, /majority/);
});
