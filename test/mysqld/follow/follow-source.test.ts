/** Tests a follower whose source misbehaves. Each test continues from the previous one. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { conditionOf } from '../../../src/api/mysql.ts';
import { AGENT_CONTAINER, ANNOTATION, NOT_COMPARED } from '../../../src/api/object-names-labels-and-ports.ts';
import { eventually } from '../../support/eventually.ts';
import { exits } from '../../support/plugin.ts';
import { aFollower, type Follower, noFollower } from '../support/follower.ts';
import { MOVER } from '../support/outside.ts';
import { freePorts } from '../support/pod.ts';

/** The number of 1 MiB rows that overfill the relay log, whose limit is 42 MiB on a volume of 100Mi. */
const LARGE_ROWS = 52;
const insertLargeRows = (firstId: number) =>
  Array.from(
    { length: LARGE_ROWS },
    (_, n) => `INSERT INTO app.wide VALUES (${firstId + n}, REPEAT('x', 1 << 20))`,
  );

describe('a follower', { skip: noFollower }, () => {
  let follower: Follower;
  before(async () => {
    const tables = [
      'CREATE TABLE app.wide (id INT PRIMARY KEY, body LONGTEXT)',
      'CREATE EVENT app.nightly ON SCHEDULE EVERY 1 DAY DO DO 0',
    ];
    follower = await aFollower(1, tables, {
      storage: { size: '100Mi' },
      // A long grace period keeps the agent from ending the sessions with which the tests lock tables.
      replication: { applierGracePeriodSeconds: 3_600 },
    });
  });
  after(() => follower?.[Symbol.asyncDispose]());

  /**
   * Purges all but the source's newest binary log. It retries, because PURGE only warns while a dump thread
   * has a file open.
   */
  async function purgeSource(): Promise<void> {
    const { source } = follower;
    const newest = (await source.sql('SHOW BINARY LOGS')).at(-1)?.Log_name;
    await eventually('the source has purged it', 30, async () => {
      const logs = await source.sql(`PURGE BINARY LOGS TO '${newest}'`, 'SHOW BINARY LOGS');
      return logs.length === 1;
    });
  }

  test("a follower's replication threads keep running when its agent is replaced", async () => {
    const threads = () =>
      follower.sql(
        "SELECT THREAD_ID FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = 'follow'" +
          " UNION SELECT THREAD_ID FROM performance_schema.replication_applier_status_by_worker WHERE CHANNEL_NAME = 'follow'",
      );
    const reporting = async () => {
      const [row] = await follower.sql(
        "SELECT THREAD_ID AS id FROM performance_schema.user_variables_by_thread WHERE VARIABLE_NAME = 'agent_follow' AND VARIABLE_VALUE LIKE 'running %'",
      );
      return row?.id;
    };
    const [before, old] = [await threads(), await reporting()];
    await follower.site.kubectl(['set', 'image', 'pod/db-0', `${AGENT_CONTAINER}=mysql-operator:next`]);
    await eventually('a new agent reports', 60, async () => ((await reporting()) ?? old) !== old);
    await follower.site.until('db', 'Following');
    await follower.replicates();
    assert.deepEqual(await threads(), before);
  });

  test('a follower reports an unreachable source with the time up to which it is complete, and resumes when the source returns', async () => {
    const { site, source } = follower;
    await source.kill();
    const { status } = await site.until('db', 'FollowBroken', /cannot be reached.*error 2003/);
    assert.equal(status?.follow?.channel, 'Broken');
    assert.ok(Number(status?.follow?.lagSeconds) >= 10 && status?.follow?.caughtUpAt);
    assert.equal(conditionOf(status, 'Degraded')?.status, 'True');
    await exits(
      0,
      site.plugin('status', 'db'),
      /Replication from 127.0.0.1: Broken, lag at least \d+ s, complete up to/,
    );
    await source.start();
    await follower.replicates();
    await site.until('db', 'Following');
  });

  test('a follower reports that the source refuses its password, and resumes once the Secret has the new one', async () => {
    const { site, source } = follower;
    await source.sql("ALTER USER mover IDENTIFIED BY 'another'");
    await site.until('db', 'FollowBroken', /refuses the login.*error 1045/);
    await site.setSecret('old', { ...MOVER, password: 'another' });
    await site.until('db', 'Following', /these differ by now: mover@%|read-only\.$/);
    await follower.replicates();
  });

  test('a follower stops at an oversized transaction without showing its values, and applies it once spec.config raises the limit', async () => {
    const { site, source } = follower;
    await site.patch('db', { config: { group_replication_transaction_size_limit: 100_000 } });
    await site.until('db', 'Following');
    await source.sql("INSERT INTO app.wide VALUES (1, REPEAT('private', 100000))");
    const { status } = await site.until('db', 'FollowBroken', /error 3100: [0-9a-f-]{36}:\d+ is too large/);
    assert.doesNotMatch(JSON.stringify(status), /private/);
    await site.patch('db', { config: { group_replication_transaction_size_limit: 0 } });
    await follower.replicates();
    assert.deepEqual(await follower.sql('SELECT LENGTH(body) AS bytes FROM app.wide'), [{ bytes: 700_000 }]);
  });

  test("a compressed source transaction stops a follower at the group's transaction size limit by its uncompressed size, until spec.config turns on binlog compression", async () => {
    const { site, source } = follower;
    await site.patch('db', { config: { group_replication_transaction_size_limit: 100_000 } });
    await site.until('db', 'Following');
    await source.sql('SET binlog_transaction_compression = ON', 'UPDATE app.wide SET body = UPPER(body)');
    await site.until('db', 'FollowBroken', /error 3100: .*binlog_transaction_compression/);
    await site.patch('db', { config: { binlog_transaction_compression: 'ON' } });
    await follower.replicates();
    assert.deepEqual(await follower.sql('SELECT RIGHT(body, 7) AS word FROM app.wide'), [
      { word: 'PRIVATE' },
    ]);
    await site.patch('db', { config: { binlog_transaction_compression: null } });
  });

  test('a follower stops at a transaction with too many rows for the size limit, and resumes once the limit is lifted', async () => {
    const { site, source } = follower;
    await site.patch('db', { config: { group_replication_transaction_size_limit: 4_000 } });
    await site.until('db', 'Following');
    await source.sql(
      'CREATE TABLE app.narrow (id INT PRIMARY KEY)',
      `INSERT INTO app.narrow VALUES ${Array.from({ length: 900 }, (_, id) => `(${id})`)}`,
    );
    await site.until('db', 'FollowBroken', /error 3231: \S+ is too large/);
    await site.patch('db', { config: { group_replication_transaction_size_limit: 0 } });
    await follower.replicates();
    assert.deepEqual(await follower.sql('SELECT COUNT(*) AS count FROM app.narrow'), [{ count: 900 }]);
  });

  test('a follower pauses its receiver thread while the relay log is too large, and misses no transaction', async () => {
    const { source } = follower;
    const HOLD = 'DO SLEEP(120)';
    const holder = () => follower.sql(`SELECT id FROM information_schema.PROCESSLIST WHERE info = '${HOLD}'`);
    const held = follower.sql('LOCK TABLES app.wide READ', HOLD).catch(() => undefined);
    const { id } = await eventually('the applier is held up', 10, async () => (await holder())[0] ?? false);
    await source.sql(...insertLargeRows(2));
    await eventually('the receiver is stopped', 30, async () => {
      const [status] = await follower.sql("SHOW REPLICA STATUS FOR CHANNEL 'follow'");
      return status?.Replica_IO_Running === 'No' && status.Last_IO_Errno === 0;
    });
    await follower.sql(`KILL ${id}`);
    await held;
    await follower.replicates();
    assert.deepEqual(await follower.sql('SELECT COUNT(*) AS count FROM app.wide'), [
      { count: LARGE_ROWS + 1 },
    ]);
  });

  test('while a follower retries a failing transaction that the source has purged, it keeps its relay log, and stops receiving when that log reaches its size limit', async () => {
    const { site, source } = follower;
    const channel = async () =>
      (await follower.sql("SHOW REPLICA STATUS FOR CHANNEL 'follow'"))[0] ?? assert.fail('no channel');
    await site.patch('db', { config: { group_replication_transaction_size_limit: 2_000_000 } });
    await eventually('the limit is set', 30, async () => {
      const [row] = await follower.sql('SELECT @@group_replication_transaction_size_limit AS bytes');
      return row?.bytes === 2_000_000;
    });
    await source.sql("INSERT INTO app.wide VALUES (200, REPEAT('x', 3 << 20))", 'FLUSH BINARY LOGS');
    await site.until('db', 'FollowBroken', /error 3100/);
    await purgeSource();
    await source.sql(...insertLargeRows(201));
    const full = await eventually('the receiver is stopped at the cap', 60, async () => {
      const status = await channel();
      return status.Replica_IO_Running === 'No' && status.Last_SQL_Errno === 3100 && status;
    });
    assert.equal(full.Last_IO_Errno, 0);
    const retried = await eventually('the transaction has failed once more', 90, async () => {
      const status = await channel();
      return (
        status.Last_SQL_Errno === 3100 &&
        status.Last_SQL_Error_Timestamp !== full.Last_SQL_Error_Timestamp &&
        status
      );
    });
    assert.deepEqual(
      [retried.Replica_IO_Running, retried.Retrieved_Gtid_Set],
      ['No', full.Retrieved_Gtid_Set],
    );
    await site.patch('db', { config: { group_replication_transaction_size_limit: 0 } });
    await follower.replicates();
    assert.deepEqual(await follower.sql('SELECT COUNT(*) AS count FROM app.wide WHERE id >= 200'), [
      { count: LARGE_ROWS + 1 },
    ]);
    // Empty the large table, because a later test copies this follower.
    await source.sql('TRUNCATE app.wide');
  });

  test('a promotion waits if the source is read-only only because it is a replica, and the waiting promotion can be cancelled', async () => {
    const { site, source } = follower;
    await source.sql(
      `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${(await freePorts(1))[0]}, SOURCE_USER = 'nobody'`,
      // Start only the receiver, like a replica whose applier has stopped at an error.
      'START REPLICA IO_THREAD',
      'SET GLOBAL super_read_only = ON',
    );
    await site.patch('db', { follow: { promote: true } });
    // The promotion reports the migration's account, mover, as different, because an earlier test changed its
    // password on the source.
    await site.until('db', 'Promoting', /is held.*account mover@%/);
    await site.kubectl(['annotate', 'mysql', 'db', `${ANNOTATION.acceptDifferences}=${NOT_COMPARED}`]);
    await site.until('db', 'Promoting', /replicates from another server/);
    await site.patch('db', { follow: { promote: false } });
    await site.until('db', 'Following');
    await source.sql('STOP REPLICA', 'RESET REPLICA ALL', 'SET GLOBAL read_only = OFF', 'CREATE USER seen');
    await follower.replicates();
    // Wait until the agent has seen that the source is no longer a replica, or a promotion would leave the
    // events disabled.
    await site.until('db', 'Following', /seen@%/);
  });

  test('a follower whose source has purged needed binary logs still serves reads, and its promotion waits', async () => {
    const { site, source } = follower;
    const before = await follower.ids();
    await source.sql('ALTER USER mover ACCOUNT LOCK');
    await site.until('db', 'FollowBroken');
    for (const { id } of await source.sql(
      "SELECT id FROM information_schema.PROCESSLIST WHERE user = 'mover'",
    ))
      await source.sql(`KILL ${id}`).catch(() => undefined);
    await source.sql('INSERT INTO app.t VALUES ()', 'FLUSH BINARY LOGS');
    await purgeSource();
    await source.sql('ALTER USER mover ACCOUNT UNLOCK', 'SET GLOBAL super_read_only = ON');
    await site.patch('db', { follow: { promote: true } });
    await site.until('db', 'FollowBroken', /has purged binary logs.*The promotion waits/);
    assert.deepEqual(await follower.ids(), before);
  });

  test("a follower's promotion waits if its source is another follower that has not been promoted, even though that source is read-only and has stopped replicating", async () => {
    const { site, source, follow } = follower;
    await source.kill();
    await site.until('db', 'FollowBroken', /cannot be reached/);
    await follower.sql('STOP REPLICA');
    await site.setSecret('copied', MOVER);
    await site.apply('next', {
      size: 1,
      follow: { ...follow, port: await site.port('db'), credentialsSecret: 'copied', promote: true },
    });
    await site.kubectl(['annotate', 'mysql', 'next', `${ANNOTATION.acceptDifferences}=${NOT_COMPARED}`]);
    await site.until('next', 'Promoting', /is a follower itself/);
    await site.remove('next');
  });

  test('a follower whose source is gone is promoted only with accept-data-loss, and enables the events that were enabled on the source', async () => {
    const { site } = follower;
    await assert.rejects(follower.sql('INSERT INTO app.t VALUES ()'), { errno: 1290 });
    await site.kubectl(['annotate', 'mysql', 'db', `${ANNOTATION.acceptDataLoss}=source`]);
    await site.until('db', 'Healthy');
    await follower.sql('INSERT INTO app.t VALUES ()');
    await eventually(
      'the annotation is gone',
      30,
      async () => !(await site.mysql('db')).metadata.annotations?.[ANNOTATION.acceptDataLoss],
    );
    await eventually(
      'the event is enabled',
      30,
      async () => (await follower.sql('SHOW EVENTS FROM app'))[0]?.Status === 'ENABLED',
    );
  });
});
