/** Tests the lock that keeps the commands of a second reconciler from disturbing a member's clone. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { RECOVERY_LOCK, takeRecoveryLock } from '../../../src/mysql/client/recovery-lock.ts';
import { connectionDetailsOf } from '../../../src/mysql/sql/connect.ts';
import { withMemberSession } from '../../../src/mysql/sql/member-session.ts';
import { secretLockName } from '../../../src/mysql/sql/named-lock.ts';
import { eventually } from '../../support/eventually.ts';
import { ACCESS, Machine, membersWith, stateOf } from '../support/group.ts';
import { finds, groupOfTwo } from '../support/group-of-two.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { Operator } from '../support/operator.ts';
import type { Pod } from '../support/pod.ts';
import { answerOf } from '../support/tables.ts';

const skip = noMysqld || without('clone', '8.0.17');
const { signal } = new AbortController();

describe('a member that has left its group', { skip }, () => {
  let machine: Machine;
  let operator: Operator;
  let primary: Pod;
  let secondary: Pod;
  before(async () => {
    machine = await Machine.create();
    ({ primary, secondary, operator } = await groupOfTwo(machine));
  });
  after(() => machine?.[Symbol.asyncDispose]());

  /** Returns the SQL client of a new reconciler, which waits `timeout` milliseconds for a command. */
  const reconciler = (timeout: number) => membersWith({ timeout }, [primary, secondary]);

  test("a clone completes although a second reconciler sends a rebuild and a join while it drops the member's data", async () => {
    await primary.sql('INSERT INTO app.t VALUES (1)');
    await secondary.sql('STOP GROUP_REPLICATION');
    // An open transaction holds the clone at the point where it drops the table.
    const reader = await secondary.connect();
    await reader.query('BEGIN');
    await reader.query('SELECT * FROM app.t');
    await reconciler(1).rebuild(secondary.member, ACCESS, primary.member, signal);
    await finds(secondary, "metadata_locks WHERE OBJECT_SCHEMA = 'app' AND LOCK_STATUS = 'PENDING'");

    await reconciler(30_000).rebuild(secondary.member, ACCESS, primary.member, signal);
    await reconciler(30_000).join(secondary.member, ACCESS, [primary.member], signal);
    reader.destroy();

    await eventually('it is cloned', 90, async () => (await answerOf(secondary)).clonedAt !== undefined);
    await operator.until('Healthy');
    assert.deepEqual(await secondary.sql('SELECT id FROM app.t'), [{ id: 1 }]);
  });

  test('a user who holds the lock under either of its names does not keep the member out', async () => {
    for (const name of [secretLockName(RECOVERY_LOCK), RECOVERY_LOCK]) {
      await secondary.sql('STOP GROUP_REPLICATION');
      const user = await secondary.connect();
      assert.deepEqual((await user.query(`SELECT GET_LOCK(${name}, 10) AS held`))[0], [{ held: 1 }]);
      await operator.until('Healthy');
      user.destroy();
    }
  });

  test('the member joins once the session of a reconciler that fell silent with the lock has timed out', async () => {
    await secondary.sql('STOP GROUP_REPLICATION');
    const login = { ...connectionDetailsOf(secondary.member, ACCESS), ...ACCESS.operator };
    const target = { ...login, port: secondary.port, connectTimeout: 10_000 };
    await withMemberSession(target, 300_000, undefined, async (session) => {
      assert.equal(await takeRecoveryLock(session), true);
      await reconciler(30_000).join(secondary.member, ACCESS, [primary.member], signal);
      assert.equal(await stateOf(secondary), 'OFFLINE');
      await operator.until('Healthy');
    });
  });
});
