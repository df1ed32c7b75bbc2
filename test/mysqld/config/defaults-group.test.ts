/**
 * Tests time zones, functions, MEMORY tables and spec.initSql with existing data, mixed releases, clones,
 * failovers and restores.
 */
import assert from 'node:assert/strict';
import { createReadStream, existsSync } from 'node:fs';
import { appendFile, copyFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { describe, test } from 'node:test';
import { filterTransactions } from '../../../src/mysql/binlog/filter-transactions.ts';
import { mayHaveStatement } from '../../../src/mysql/binlog/gtid-event.ts';
import { formatGtidSet } from '../../../src/mysql/gtid.ts';
import { eventually } from '../../support/eventually.ts';
import { executedOn } from '../support/content.ts';
import {
  bootstrap,
  joinGroup,
  LISBON,
  mountInitSql,
  publishes,
  restart,
  SUMMER_HOUR,
  select,
  signal,
  switchTo,
  writable,
} from '../support/defaults.ts';
import { ACCESS, Machine, membersOf, stateOf } from '../support/group.ts';
import { noMysqld, withAllZones, without } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';

const SPEC = { initSql: { configMap: 'schema' } };
const TABLE = ['CREATE DATABASE shop', 'CREATE TABLE shop.t (id SERIAL PRIMARY KEY, at DATETIME)'];
/**
 * These statements need time zone tables or settings that servers set up by an earlier operator release lack,
 * so they could stop replication there.
 */
const NEW_STATEMENTS = [
  "SET time_zone = 'Asia/Tokyo'",
  'CREATE FUNCTION shop.two() RETURNS INT RETURN 2',
  "ALTER TABLE shop.t ADD since TIMESTAMP DEFAULT '2024-07-01 12:00:00'",
  'INSERT INTO shop.t (at) VALUES (NOW())',
];

async function empty(machine: Machine, ordinal: number): Promise<Pod> {
  const pod = await machine.pod(ordinal);
  await pod.prepare();
  return pod;
}

/**
 * Starts a server as an earlier release left it, without time zones. Its image lacks the zone files or the
 * tool that loads them.
 */
async function earlier(machine: Machine, ordinal: number): Promise<Pod> {
  const pod = await empty(machine, ordinal);
  pod.variables = { [ordinal === 0 ? 'ZONEINFO' : 'TZINFO_TO_SQL']: join(pod.folder, 'none') };
  await appendFile(join(pod.folder, 'config', 'my.cnf'), 'log_bin_trust_function_creators = OFF\n');
  await restart(pod);
  assert.equal(await select(pod, SUMMER_HOUR), null);
  return pod;
}

describe('the defaults', { skip: noMysqld || without('clone', '8.0.17') }, () => {
  test('a new member that joins pods of an earlier operator release has time zones and skips spec.initSql, and once it is the primary its writes do not break their replication', async () => {
    await using machine = await Machine.create(withAllZones());
    const pods = await Promise.all([earlier(machine, 0), earlier(machine, 1), empty(machine, 2)]);
    const [first, second, fresh] = pods;
    await bootstrap(first);
    await first.sql(...TABLE, 'CREATE TABLE shop.cache (id INT PRIMARY KEY) ENGINE = MEMORY');
    await joinGroup(second, first, pods);
    await fresh.configure(LISBON);
    (await mountInitSql(fresh, SPEC)).update({ 'a.sql': 'DROP DATABASE shop;' });
    await restart(fresh);
    await membersOf(...pods).rebuild(fresh.member, ACCESS, first.member, signal);
    await eventually(
      'it has the data',
      120,
      async () => (await select(fresh, 'SELECT COUNT(*) FROM shop.cache')) === 0,
    );
    assert.equal(await select(fresh, '@@time_zone'), 'Europe/Lisbon');
    await joinGroup(fresh, first, pods);
    await eventually('the primary has zones', 120, async () => (await select(first, SUMMER_HOUR)) === 13);
    assert.equal(await select(second, '@@super_read_only'), 1);
    await switchTo(fresh, pods);
    await publishes(fresh, 'skipped');
    await fresh.sql(...NEW_STATEMENTS);
    for (const pod of [first, second]) {
      await eventually(
        'it has applied all, and no more',
        60,
        async () => formatGtidSet(await executedOn(pod)) === formatGtidSet(await executedOn(fresh)),
      );
      assert.equal(await stateOf(pod), 'ONLINE');
    }
  });

  test('after a failover during spec.initSql, the new primary repeats no file and continues with the remaining ones', async () => {
    await using machine = await Machine.create(withAllZones());
    const pods = await Promise.all([empty(machine, 0), empty(machine, 1)]);
    const [first, second] = pods;
    const mounts = await Promise.all(pods.map((pod) => mountInitSql(pod, SPEC)));
    const insert = 'INSERT INTO shop.t () VALUES ();';
    const files = { '1.sql': TABLE.join(';'), '3.sql': `${insert}\nSELECT * FROM shop.nö;` };
    for (const mount of mounts) mount.update({ ...files, '2.sql': `${insert} DO SLEEP(600);` });
    await Promise.all(pods.map(restart));
    await bootstrap(first);
    await joinGroup(second, first, pods);
    await eventually(
      'the file runs',
      60,
      async () => (await select(second, 'SELECT COUNT(*) FROM shop.t')) === 1,
    );
    await first.stop();
    await writable(second);
    await publishes(second, 'failed 2.sql');
    mounts[1]?.update(files);
    await publishes(second, "failed 3.sql error 1146 (42S02) at line 2: Table 'shop.n??' doesn't exist");
    assert.equal(await select(second, 'SELECT COUNT(*) FROM shop.t'), 2);
  });

  test('a restore of a backup without time zone tables replays named zones, functions and MEMORY tables, and skips spec.initSql', async () => {
    await using machine = await Machine.create(withAllZones());
    const [source, copy] = await Promise.all([earlier(machine, 0), empty(machine, 0)]);
    // Run without Group Replication, which refuses writes to a MEMORY table.
    await source.sql(
      'SET GLOBAL read_only = OFF',
      ...TABLE,
      'CREATE TABLE shop.cache (id INT PRIMARY KEY) ENGINE = MEMORY',
      'INSERT INTO shop.cache VALUES (1)',
    );
    // Record spec.initSql as pending, as in a backup that was taken before its last file had run.
    await source.sql(
      'CREATE DATABASE IF NOT EXISTS mysql_operator',
      "CREATE TABLE mysql_operator.init_sql (file VARCHAR(253) PRIMARY KEY, state VARCHAR(16) NOT NULL, error VARCHAR(600) NOT NULL DEFAULT '')",
      "INSERT INTO mysql_operator.init_sql (file, state) VALUES ('', 'pending')",
    );
    const job = join(copy.folder, 'volume', 'job');
    await mkdir(job);
    await writeFile(join(job, 'donors'), `127.0.0.1:${source.port}\n`);
    await copy.finish('clone.sh');
    await source.sql('UPDATE shop.cache SET id = 2', 'INSERT INTO shop.cache VALUES (3)');
    source.variables = {};
    await source.configure({});
    await source.stop();
    await restart(source);
    await source.sql(
      'SET GLOBAL read_only = OFF',
      ...NEW_STATEMENTS,
      'INSERT INTO shop.cache VALUES (3)',
      "SET sql_mode = ''",
      'CREATE TABLE shop.old (id INT PRIMARY KEY) ENGINE = MyISAM',
      'FLUSH BINARY LOGS',
    );
    await writeFile(join(job, 'promised'), formatGtidSet(await executedOn(source)));
    await mkdir(join(job, 'log'));
    const logs = (await readFile(join(source.data, 'binlog.index'), 'utf8')).trim().split('\n');
    for (const log of logs.slice(0, -1))
      await copyFile(join(source.data, log), join(job, 'log', log.replace('binlog', 'relay-restore')));
    const statements: string[] = [];
    for (const log of logs.slice(0, -1))
      await buffer(
        filterTransactions(createReadStream(join(source.data, log)), ({ source, number }, event) => {
          if (mayHaveStatement(event)) statements.push(`${source}:${number}`);
          return false;
        }),
      );
    await writeFile(join(job, 'statements'), statements.join());
    await source.kill();
    await copy.finish('adopt.sh', { LOOK: '1' });
    await copy.configure(LISBON);
    (await mountInitSql(copy, SPEC)).update({ 'a.sql': 'DROP DATABASE shop;' });
    await restart(copy);
    await bootstrap(copy);
    await publishes(copy, 'skipped');
    assert.deepEqual(await copy.sql('SELECT shop.two() AS two, HOUR(since) AS hour FROM shop.t'), [
      { two: 2, hour: 4 },
    ]);
    assert.equal(
      await select(copy, "SELECT ENGINE FROM information_schema.TABLES WHERE TABLE_NAME = 'old'"),
      'InnoDB',
    );
  });

  test('time zones that a user has loaded stay after a restart, and mysqld is stopped with an error if the configured default_time_zone is not among them', async () => {
    await using machine = await Machine.create(withAllZones());
    const pod = await empty(machine, 0);
    await restart(pod);
    await pod.sql(
      'SET GLOBAL super_read_only = OFF',
      "UPDATE mysql.time_zone_name SET Name = 'Home' WHERE Name = 'Europe/Lisbon'",
    );
    const marker = join(pod.data, 'time-zones-loaded');
    await rm(marker);
    await restart(pod);
    await pod.sql("SET time_zone = 'Home'");
    await eventually('the next start is spared the attempt', 60, async () => existsSync(marker));

    await pod.kill();
    await rm(marker);
    await pod.configure(LISBON);
    await pod.replace();
    await eventually('it is ended', 120, async () => /wrong zone.*mysqld ended with 0/s.test(pod.log));

    await pod.kill();
    await pod.configure({ default_time_zone: 'Europe/Lisboa' });
    await pod.replace();
    await assert.rejects(
      pod.finished(),
      /no time zone 'Europe\/Lisboa': set spec\.config\.default_time_zone/,
    );
  });
});
