/** Tests members that return far behind their group, under clients that write to the primary. */
import assert from 'node:assert/strict';
import { cp, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { storageSettings } from '../../../src/mysql/config/my-cnf.ts';
import { eventually, eventuallyPasses } from '../../support/eventually.ts';
import { select } from '../support/defaults.ts';
import { answers, stateOf } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';
import { WrittenGroup } from '../support/written-group.ts';

const CHANNELS =
  "(SELECT COUNT(*) FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = 'catch_up')";
const CLONES = '(SELECT COUNT(*) FROM performance_schema.clone_status)';
const MEMBERS = '(SELECT COUNT(*) FROM performance_schema.replication_group_members)';

describe('a member that returns far behind', { skip: noMysqld || without('catch-ups', '8.0.27') }, () => {
  const cleanup = new AsyncDisposableStack();
  let group: WrittenGroup;

  before(async () => {
    group = await WrittenGroup.start(cleanup, {
      spec: { primary: 0, replication: { applierGracePeriodSeconds: 600 } },
    });
    await group.primary.sql(
      'CREATE TABLE shop.stock (id INT PRIMARY KEY, count INT, picture LONGBLOB)',
      'CREATE PROCEDURE shop.sell(item INT, times INT) WHILE times > 0 DO' +
        ' INSERT INTO shop.stock VALUES (item, 0, NULL) ON DUPLICATE KEY UPDATE count = count + 1;' +
        ' SET times = times - 1; END WHILE',
    );
  });
  after(() => cleanup.disposeAsync());

  const statusOf = ({ member }: Pod) => group.operator.status()?.members?.[member.ordinal];
  const count = async (pod: Pod, expression: string) => Number(await select(pod, expression));

  /** Keeps the member from applying changes of shop.stock, which stands in for a long replay. */
  async function blockReplay(pod: Pod): Promise<Disposable> {
    const session = await pod.connect();
    await session.query('LOCK TABLES shop.stock READ');
    return { [Symbol.dispose]: () => session.destroy() };
  }

  async function assertIsWholeAgain(pod: Pod, clones: number): Promise<void> {
    await group.reconcileUntil('it is ONLINE', () => assert.equal(statusOf(pod)?.state, 'ONLINE'), 400);
    await group.operator.until('Healthy');
    await group.assertNoRowIsLost();
    const checksums = await Promise.all(group.pods.map((one) => one.sql('CHECKSUM TABLE shop.stock')));
    assert.deepEqual(checksums.slice(1), [checksums[0], checksums[0]]);
    assert.deepEqual([await count(pod, CLONES), await count(pod, CHANNELS)], [clones, 0]);
    assert.equal(await count(pod, '@@server_id'), pod.member.ordinal + 1);
    assert.deepEqual(
      await pod.sql("SELECT * FROM performance_schema.persisted_variables WHERE VARIABLE_NAME LIKE 'skip%'"),
      [],
    );
    assert.deepEqual([statusOf(pod)?.catchUp, statusOf(pod)?.cloned], [undefined, undefined]);
  }

  test('a former primary catches up outside the group, and skips none of its own transactions, even across a crash', async () => {
    const [former] = group.pods;
    // An older copy of its data makes the member lack transactions that carry its own server_id.
    await former.stop();
    await cp(former.data, `${former.data}.old`, { recursive: true });
    former.start();
    await group.reconcileUntil('it is the primary again', ({ state }) =>
      assert.deepEqual([state, group.operator.primary()], ['Healthy', 'db-0']),
    );
    await former.sql('CALL shop.sell(1, 300)');
    await former.stop();
    await rm(former.data, { recursive: true });
    await rename(`${former.data}.old`, former.data);
    await group.reconcileUntil('another member is the primary', () =>
      assert.match(group.operator.primary() ?? '', /db-[12]/),
    );
    await group.primary.sql('CALL shop.sell(1, 10)');
    former.start();
    await answers(former);

    using _ = await blockReplay(former);
    await group.reconcileUntil('the status shows the catch-up', ({ message }) =>
      assert.match(
        message,
        /db-0 is OFFLINE \(it catches up outside the group .* at least \d+00 transactions/,
      ),
    );
    await group.writesGoOn();
    assert.equal(await count(group.primary, MEMBERS), 2);

    const pid = await former.mysqldPid();
    await former.signal('SIGKILL');
    await eventually('the server has restarted', 60, async () => (await former.mysqldPid()) !== pid);
    await answers(former);
    const executed = await select(former, '@@gtid_executed');
    await pause(1_000);
    assert.equal(await select(former, '@@gtid_executed'), executed, 'the channel has started by itself');
    assert.equal(await count(former, '(SELECT COUNT(*) FROM shop.stock)'), 0);
    await assertIsWholeAgain(former, 0);
  });

  test('a member that rejoins by itself leaves again to catch up, and its relay log stays within its share of the volume', async () => {
    const [primary, , paused] = group.pods;
    {
      using _ = await blockReplay(paused);
      await paused.signal('SIGSTOP');
      await eventually('it is expelled', 60, async () => (await count(primary, MEMBERS)) === 2);
      await Promise.all(Array.from({ length: 20 }, (_, item) => primary.sql(`CALL shop.sell(${item}, 510)`)));
      for (let item = 0; item < 12; item += 1)
        await primary.sql(`UPDATE shop.stock SET picture = REPEAT('x', 4e6) WHERE id = ${item}`);
      await writeFile(join(paused.folder, 'config', 'storage'), storageSettings(1e8, undefined, {}));
      await paused.signal('SIGCONT');
      await eventually('it rejoins', 120, async () => (await stateOf(paused)) === 'RECOVERING');
      await group.reconcileUntil('it is told to leave', ({ message }) =>
        assert.match(message, /^db-2 has rejoined far behind/),
      );
    }
    await eventually('it has left', 60, async () => (await stateOf(paused)) === 'OFFLINE');
    await primary.sql('CALL shop.sell(1, 100)');
    {
      using _ = await blockReplay(paused);
      await group.reconcileUntil('it catches up', () => assert.ok(statusOf(paused)?.catchUp));
      await eventuallyPasses('the agent has stopped the receiver', 60, async () => {
        const [channel] = await paused.sql("SHOW REPLICA STATUS FOR CHANNEL 'catch_up'");
        assert.deepEqual([channel?.Replica_IO_Running, channel?.Replica_SQL_Running], ['No', 'Yes']);
      });
      await primary.sql('CALL shop.sell(1, 100)');
    }
    await assertIsWholeAgain(paused, 0);
  });

  test('a member whose logs are purged is cloned outside the group, from another donor if the first refuses', async () => {
    const [primary, away, other] = group.pods;
    await away.stop();
    await primary.sql('CALL shop.sell(1, 1)');
    await group.writesGoOn();
    for (const pod of [primary, other]) {
      const logs = await pod.sql('FLUSH LOCAL BINARY LOGS', 'SHOW BINARY LOGS');
      await pod.sql(`PURGE BINARY LOGS TO '${logs.at(-1)?.Log_name}'`);
    }
    // A donor refuses a clone while its packets are limited to less than 2 MiB.
    await other.sql('SET GLOBAL max_allowed_packet = 1048576');
    away.start();
    await answers(away);
    await away.sql('SET GLOBAL clone_max_data_bandwidth = 10');
    await group.reconcileUntil('the status shows the clone', ({ message }) =>
      assert.match(message, /db-1 is OFFLINE \([1-9]\d* % cloned, .* left\)/),
    );
    assert.deepEqual([await count(primary, MEMBERS), statusOf(away)?.cloned], [2, true]);
    await other.sql('SET GLOBAL max_allowed_packet = DEFAULT');
    await assertIsWholeAgain(away, 1);
  });
});
