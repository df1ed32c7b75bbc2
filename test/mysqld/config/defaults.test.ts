/**
 * Tests what applications expect of a new server. The tests follow one member in order.
 * defaults-group.test.ts covers groups and existing data.
 */
import assert from 'node:assert/strict';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { newSecret } from '../../../src/controller/desired/credentials-secret.ts';
import { requestedUsers } from '../../../src/controller/desired/users.ts';
import type { Mount } from '../../../src/dev/fakes/processes/atomic-config-mount.ts';
import { eventually } from '../../support/eventually.ts';
import { aMysql } from '../../support/settings.ts';
import { executedOn } from '../support/content.ts';
import {
  bootstrap,
  LISBON,
  mountInitSql,
  publishes,
  restart,
  SUMMER_HOUR,
  select,
  signal,
} from '../support/defaults.ts';
import { ACCESS, Machine, membersOf } from '../support/group.ts';
import { noMysqld, withAllZones, without } from '../support/installation.ts';
import { type Pod, sqlAs } from '../support/pod.ts';

const SPEC = {
  databases: [{ name: 'shop', characterSet: 'utf8mb4' }],
  users: [{ name: 'app', owner: ['shop'] }],
  initSql: { secret: 'schema' },
};
/** A schema file as a Windows editor saves it, with a byte order mark and CRLF. */
const SCHEMA = [
  '\uFEFF-- the schema',
  'CREATE TABLE steps (id SERIAL PRIMARY KEY, name TEXT);',
  'DELIMITER //',
  'CREATE PROCEDURE step(what TEXT) BEGIN',
  '  INSERT INTO steps (name) VALUES (what);',
  'END//',
  'DELIMITER ;',
  'GRANT PROCESS ON *.* TO app;',
  "CALL step('é🐬')",
].join('\r\n');
const FILES = { '1.sql': SCHEMA, '9.sql.gz': gzipSync("CALL step('last');") };
const STEPS = 'SELECT GROUP_CONCAT(name ORDER BY id) FROM shop.steps';

describe('a new member', { skip: noMysqld || without('attributes of accounts', '8.0.21') }, () => {
  let machine: Machine;
  let pod: Pod;
  let files: Mount;
  before(async () => {
    machine = await Machine.create(withAllZones());
    pod = await machine.pod(0);
    await pod.prepare();
    await pod.configure(LISBON);
    files = await mountInitSql(pod, SPEC);
    await restart(pod);
  });
  after(() => machine?.[Symbol.asyncDispose]());

  test('a new member starts in a named time zone, without writing a transaction to load the zones', async () => {
    assert.equal(await select(pod, '@@time_zone'), 'Europe/Lisbon');
    assert.equal(await select(pod, SUMMER_HOUR), 13);
    assert.equal(await select(pod, '@@global.gtid_executed'), '');
  });

  test('spec.initSql runs no file while any file is misnamed, unreadable or turns off sql_log_bin, or while the declared users do not exist yet', async () => {
    await bootstrap(pod);
    await publishes(pod, 'missing');
    await pod.sql('CREATE DATABASE shop');
    for (const [step, more] of Object.entries({
      'misnamed 2.sh': { '2.sh': 'true' },
      'unreadable 2.sql.gz': { '2.sql.gz': gzipSync('DO 1;').subarray(0, -4) },
      'unlogged 2.sql 2': { '2.sql': '-- SQL_LOG_BIN=0\nSET @@SESSION.SQL_LOG_BIN= 0;' },
      waiting: { '2.sql': "CALL step('before');\n\nCREATE hunter2;\nCALL step('never');" },
    })) {
      files.update({ ...FILES, ...more });
      await publishes(pod, step);
    }
    assert.deepEqual(await pod.sql('SHOW TABLES FROM shop'), []);
  });

  test('spec.initSql stops at the first error, and reports its line without quoting the Secret', async () => {
    const mysql = aMysql(SPEC);
    const { wanted } =
      requestedUsers(
        mysql,
        newSecret(mysql, () => 'made'),
        () => false,
      ) ?? assert.fail();
    await membersOf(pod).setUsers(pod.member, ACCESS, wanted, signal);
    await publishes(pod, 'failed 2.sql error 1064 (42000) at line 3');
    assert.equal(await select(pod, STEPS), 'é🐬,before');
    assert.doesNotMatch(pod.log + JSON.stringify(await pod.sql('TABLE mysql_operator.init_sql')), /hunter2/);
  });

  test('a file of spec.initSql cannot use commands of the mysql client, such as system', async () => {
    files.update({ ...FILES, '3.sql': 'system true\n' });
    await publishes(pod, 'failed 3.sql error 1064 (42000) at line 1');
  });

  test('a file of spec.initSql keeps running while the agent is replaced, and its text is not left on disk', async () => {
    const requests = join(pod.folder, 'run', 'requests');
    const holder = await pod.connect();
    await holder.query("DO GET_LOCK('gate', 0)");
    const slow = gzipSync(
      "CREATE TABLE once (id INT PRIMARY KEY); SELECT GET_LOCK('gate', 600); DROP TABLE once;",
    );
    files.update({ ...FILES, '3a.sql.gz': slow, '3b.sql': 'CREATE hunter2;' });
    await eventually('the file runs', 60, () => pod.sql('TABLE shop.once'));
    await pod.stopAgent();
    assert.ok(!(await readdir(join(requests, 'init-sql'))).includes('input'));
    pod.startAgent();
    await publishes(pod, 'running 3a.sql.gz');
    holder.destroy();
    await publishes(pod, 'failed 3b.sql error 1064 (42000) at line 1');
    assert.deepEqual(await pod.sql("SHOW TABLES FROM shop LIKE 'once'"), []);
    assert.ok(!(await readdir(requests)).includes('init-sql'));
  });

  test('a file of spec.initSql is not run if its start cannot be recorded', async () => {
    await pod.sql("ALTER TABLE mysql_operator.init_sql ADD CONSTRAINT closed CHECK (file <> '3c.sql')");
    files.update({ ...FILES, '3c.sql': "CALL step('unrecorded');" });
    await eventually('the client has ended', 30, async () => pod.log.includes('3c.sql has not started'));
    assert.equal(await select(pod, STEPS), 'é🐬,before');
  });

  test("a new member's default settings let a user with owner access create triggers, functions and MEMORY tables", async () => {
    const rows = await sqlAs('app', 'made', pod.port, [
      'USE shop',
      'CREATE TABLE orders (id INT PRIMARY KEY, v INT)',
      'CREATE FUNCTION two() RETURNS INT RETURN 2',
      'CREATE TRIGGER stamp BEFORE INSERT ON orders FOR EACH ROW SET NEW.v = two()',
      'CREATE TABLE cache (id INT PRIMARY KEY) ENGINE = MEMORY',
      "CREATE TABLE `ä``'; 表` (id INT PRIMARY KEY) ENGINE = MEMORY",
      'CREATE TEMPORARY TABLE b (id INT) ENGINE = MEMORY',
      'BEGIN',
      'INSERT INTO b VALUES (1)',
      'INSERT INTO orders (id) SELECT id FROM b',
      'DELETE FROM b',
      'COMMIT',
      'SELECT * FROM orders',
    ]);
    assert.deepEqual(rows, [{ id: 1, v: 2 }]);
  });

  test('a member that restarts after a crash writes nothing to its binary log, although its MEMORY tables are emptied and its time zones are loaded again', async () => {
    files.update({ ...FILES, '4.sql': "CALL step('once'); DO SLEEP(600);" });
    await eventually('the file runs', 60, async () => (await select(pod, STEPS)) === 'é🐬,before,once');
    await pod.sql('DELETE FROM mysql.time_zone_name');
    await rm(join(pod.data, 'time-zones-loaded'));
    const executed = await executedOn(pod);
    await restart(pod);
    await pod.sql('FLUSH LOCAL TABLES', "SELECT * FROM shop.cache, shop.`ä``'; 表`");
    assert.deepEqual(await executedOn(pod), executed);
    assert.equal(await select(pod, '@@time_zone'), 'Europe/Lisbon');
    assert.equal(await select(pod, SUMMER_HOUR), 13);
  });

  test('spec.initSql does not repeat a file that a crash interrupted, and continues once that file is replaced under a new name', async () => {
    await bootstrap(pod);
    await publishes(pod, 'failed 4.sql');
    files.update({ ...FILES, '4b.sql': "CALL step('rest');", '5.sql': '' });
    await publishes(pod, 'completed');
    assert.equal(await select(pod, STEPS), 'é🐬,before,once,rest,last');
  });

  test('a file that is added after spec.initSql has completed is not run', async () => {
    const executed = await executedOn(pod);
    files.update({ 'late.sql': "CALL step('late');" });
    await pod.stopAgent();
    pod.log = '';
    pod.startAgent();
    await eventually('the new agent has checked', 30, async () =>
      pod.log.includes('spec.initSql: completed'),
    );
    assert.deepEqual(await executedOn(pod), executed);
  });
});
