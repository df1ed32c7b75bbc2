/**
 * Tests bootstraps and joins that mysqld refuses. Each reconcile runs as a new reconciler process would, with
 * no memory of earlier ones.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { conditionOf } from '../../../src/api/mysql.ts';
import { MysqlMembers } from '../../../src/mysql/client/members-client.ts';
import { newTimeline } from '../../../src/mysql/group/timeline-marker-gtids.ts';
import { EMPTY } from '../../../src/mysql/gtid.ts';
import { eventually } from '../../support/eventually.ts';
import { signal } from '../../support/stage.ts';
import { ACCESS, answers, Machine, stateOf } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { type Operator, operatorOf } from '../support/operator.ts';
import { freePorts, type Pod } from '../support/pod.ts';

describe('a start that fails', { skip: noMysqld || without('stack MYSQL', '8.0.27') }, () => {
  let machine: Machine;
  let first: Pod;
  let second: Pod;
  let operator: Operator;
  const write = () => first.sql('INSERT INTO app.t VALUES ()');
  const reported = (words: RegExp, seconds = 60, by = operator) =>
    eventually(`the status says ${words}`, seconds, async () => {
      await by.reconcile(by.ports());
      assert.match(String(conditionOf(by.status(), 'Ready')?.message), words);
      return true;
    });

  before(async () => {
    machine = await Machine.create();
    [first, second] = await Promise.all([machine.prepared(0), machine.started(1)]);
    first.start('run.sh', { TICK_SECONDS: '0.2' });
    await answers(first);
    operator = operatorOf([first, second]);
  });
  after(() => machine?.[Symbol.asyncDispose]());

  test("the status reports a single member's bootstrap that fails at its first write, even after the reconcile has stopped waiting for it", async (t) => {
    const pod = await machine.started(0);
    t.after(() => machine.remove([pod]));
    await pod.sql(
      ...['ON_PERMISSIVE', 'OFF_PERMISSIVE', 'OFF'].map((mode) => `SET GLOBAL gtid_mode = ${mode}`),
    );
    const members = () => new MysqlMembers({ portOf: () => pod.port, deadline: 5_000, timeout: 0 });
    const timeline = newTimeline(new Date(), EMPTY, 'seed');
    await members().bootstrap(
      pod.member,
      ACCESS,
      { expected: '', history: timeline, standalone: true },
      signal(),
    );
    await eventually('another process learns of it', 30, async () => {
      const [report] = await members().report([pod.member], ACCESS, signal());
      return report?.answered && /GTID_MODE = OFF/.test(report.trouble);
    });
    const own = operatorOf([pod]);
    own.apply();
    await reported(/standalone server cannot start: db-0 .*GTID_MODE = OFF/, 60, own);
  });

  test('a single member keeps serving when Group Replication fails to start for a scale-up, and size 1 cancels the scale-up', async () => {
    operator.apply({}, { size: 1 });
    await operator.until('Healthy');
    await first.sql(
      'CREATE DATABASE app',
      'CREATE TABLE app.t (id SERIAL PRIMARY KEY)',
      'SET GLOBAL replica_preserve_commit_order = OFF',
    );
    operator.apply({}, { size: 2 });
    await reported(/keeps serving alone.*preserve.commit.order/);
    await operator.until('ScalingUp');
    assert.equal(operator.labelled(), first);
    await write();
    operator.apply({}, { size: 1 });
    await operator.until('Healthy');
    await write();
    await first.sql('SET GLOBAL replica_preserve_commit_order = ON');
  });

  test('a single member keeps serving when a wrong group address fails a scale-up, which is retried at the next change of the spec', async () => {
    const listenOn = (port: unknown) =>
      first.sql(`SET GLOBAL group_replication_local_address = '127.0.0.1:${port}'`);
    // Restart the server to empty its error log, because the previous test's failed start would hide a
    // missing reason.
    await first.replace();
    await operator.until('Healthy');
    await listenOn((await freePorts(1))[0]);
    operator.apply({}, { size: 2 });
    await reported(/keeps serving alone.*(Failed to establish|GCS)/, 150);
    await write();
    await listenOn(first.port);
    operator.apply({}, { size: 2, primary: 0 });
    assert.match(String((await operator.until('Healthy')).message), /^2 members are ONLINE/);
    assert.deepEqual(await second.sql('SELECT COUNT(*) AS written FROM app.t'), [{ written: 3 }]);
  });

  test('when a persisted variable keeps a member from joining, the status quotes the error log and suggests RESET PERSIST', async () => {
    await second.sql("SET PERSIST binlog_format = 'MIXED'");
    await second.replace();
    await reported(/db-1 Binlog format should be ROW.*binlog_format.*RESET PERSIST/, 90);
    await second.sql('RESET PERSIST binlog_format');
    await second.replace();
    await operator.until('Healthy');
    assert.equal(await stateOf(second), 'ONLINE');
  });

  test('the status stops quoting an earlier failed join once the member is RECOVERING from a donor', async (t) => {
    await second.sql('STOP GROUP_REPLICATION', "SET GLOBAL binlog_format = 'MIXED'");
    await write();
    await reported(/db-1 Binlog format should be ROW/, 90);
    const reader = await second.connect();
    t.after(() => reader.destroy());
    await reader.query('LOCK TABLES app.t READ');
    await second.sql("SET GLOBAL binlog_format = 'ROW'");
    await reported(/db-1 is RECOVERING/, 90);
  });
});
