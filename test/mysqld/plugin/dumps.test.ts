/** Tests `kubectl mysql import`, `export` and `checksum` on a real group. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { ChecksumResult } from '../../../src/plugin/compare-member-checksums.ts';
import { eventually } from '../../support/eventually.ts';
import { dumpFixture, exits } from '../../support/plugin.ts';
import { requiresKubectl } from '../../support/requires.ts';
import { MYSQLDUMP, noMysqld, noMysqldump, without } from '../support/installation.ts';
import { aPluginGroup, type PluginGroup } from '../support/plugin-group.ts';
import { testLargeImports } from './large-imports.ts';

const HEADER = `-- MySQL dump 10.13${' '.repeat(512)}\n`;
const withDump = { skip: noMysqldump };

describe('dumps', { skip: noMysqld || requiresKubectl() || without('backup lock', '8.0.17') }, () => {
  let group: PluginGroup;
  before(async () => {
    group = await aPluginGroup();
  });
  after(() => group?.[Symbol.asyncDispose]());

  const load = (database: string, input?: string | Buffer) =>
    group.plugin(['import', 'db', '-', '--database', database], input);
  const executed = async () => (await group.primary.sql('SELECT @@gtid_executed AS gtids'))[0]?.gtids;
  const replicated = async (query: string) =>
    (await group.secondary.sql(`DO WAIT_FOR_EXECUTED_GTID_SET('${await executed()}', 60)`, query)).map(
      Object.values,
    );
  const waiting = (state: string) =>
    eventually(state, 60, async () =>
      (await group.primary.sql('SHOW PROCESSLIST')).some(
        ({ State, User }) => State === state && User !== 'mysql_operator',
      ),
    );

  async function assertShop(database: string): Promise<void> {
    assert.deepEqual(
      await replicated(`SELECT id, name, HEX(data), CONCAT(made) FROM ${database}.things ORDER BY id`),
      [
        [0, 'zero', '', '0000-00-00'],
        [1, 'à 商 🐬 \\ \' "', '000A0D0A1A22275C3B60E25CFFC327', '2020-02-29'],
        [2, ';\r\nSET SQL_LOG_BIN=0; ENGINE=MyISAM DEFINER=`a`@`b` /* -- #', null, null],
      ],
    );
    assert.deepEqual(await replicated(`SELECT mood, old FROM ${database}.parents ORDER BY id`), [
      ['good', 'é'],
      ['', ''],
    ]);
    const programs = `SELECT DEFINER FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = '${database}'
      UNION ALL SELECT DEFINER FROM information_schema.EVENTS WHERE EVENT_SCHEMA = '${database}'`;
    assert.deepEqual(await replicated(programs), [['app@%'], ['app@%']]);
  }

  for (const [name, changes] of Object.entries({
    'mysql-5.7': /SQL_LOG_BIN.*MyISAM.*NO_AUTO_CREATE_USER/s,
    phpmyadmin: /moved keys/,
    mariadb: /only for MariaDB.*Aria.*uca1400/s,
  }))
    test(`an imported dump of ${name} reaches the secondary with the same rows`, async () => {
      await group.primary.sql('DROP DATABASE IF EXISTS shop');
      await exits(0, group.plugin(['import', 'db', dumpFixture(name), '--database', 'shop']), changes);
      await assertShop('shop');
      assert.deepEqual(await replicated('SELECT COUNT(*), shop.two() FROM shop.named'), [[3, 2]]);
    });

  test('import and checksum add no entries to the statement digests, unless the dump may bypass the binary log', async () => {
    const table = 'CREATE TABLE IF NOT EXISTS undigested (id INT PRIMARY KEY);';
    const digests = `SELECT DIGEST_TEXT FROM performance_schema.events_statements_summary_by_digest WHERE DIGEST_TEXT LIKE '%undigested%'`;
    await exits(0, load('quiet', `${table} INSERT INTO undigested VALUES (1);`));
    await exits(0, group.plugin(['checksum', 'db', '--database=quiet']));
    assert.deepEqual(await group.primary.sql(digests), []);
    // Ignore CREATE TABLE, because the secondary's applier runs DDL as a statement.
    assert.deepEqual(await group.secondary.sql(`${digests} AND DIGEST_TEXT NOT LIKE 'CREATE TABLE%'`), []);
    await exits(0, load('quiet', `${table} PREPARE s FROM 'DO 0'; EXECUTE s;`));
    assert.notDeepEqual(await group.primary.sql(digests), []);
    await group.primary.sql('DROP DATABASE quiet');
  });

  test('an imported MariaDB foreign key that references part of a key reaches the secondary', async () => {
    await exits(0, load('adapted', await readFile(dumpFixture('mariadb-adapted'))));
    const keys =
      "SELECT TABLE_NAME FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE CONSTRAINT_SCHEMA = 'adapted'";
    assert.deepEqual(await replicated(keys), [['child']]);
    await group.primary.sql('DROP DATABASE adapted');
  });

  test(
    "importing a dump of all databases with GTIDs leaves the server's accounts alone",
    withDump,
    async () => {
      const login = ['--no-defaults', '-u', 'mysql', '-S', join(group.primary.folder, 'run/mysqld.sock')];
      const { stdout } = await promisify(execFile)(
        MYSQLDUMP ?? '',
        [...login, '-A', '-R', '-E', '--flush-privileges'],
        { encoding: 'buffer', maxBuffer: 1e8 },
      );
      await group.primary.sql('DROP DATABASE shop', 'CREATE USER later');
      const accounts = await group.primary.sql('SELECT * FROM mysql.user');
      await exits(
        0,
        group.plugin(['import', 'db', '-'], gzipSync(stdout)),
        /GTID_PURGED.*system schema mysql/s,
      );
      await assertShop('shop');
      assert.deepEqual(await group.primary.sql('SELECT * FROM mysql.user'), accounts);
    },
  );

  test(
    'an exported database can be imported under another name, and an export overwrites no file',
    withDump,
    async () => {
      const file = join(group.folder, 'shop.sql.gz');
      await exits(0, group.plugin(['export', 'db', file, '--database', 'shop']));
      await exits(1, group.plugin(['export', 'db', file]), /exists/);
      await exits(1, load('copy', await readFile(file)), /app@% lacks rights on copy.*Nothing was imported/s);
      await group.primary.sql('GRANT ALL ON copy.* TO app');
      await exits(0, load('copy', gunzipSync(await readFile(file))));
      await assertShop('copy');
      const all = await exits(0, group.plugin(['export', 'db', '-']));
      assert.deepEqual([...new Set(`${all.stdout}`.match(/^USE .*/gm))], ['USE `copy`;', 'USE `shop`;']);
      const one = await exits(0, group.plugin(['export', 'db', '-', '--database=shop', '--table=parents']));
      assert.deepEqual(`${one.stdout}`.match(/DROP .*/g), ['DROP TABLE IF EXISTS `parents`;']);
    },
  );

  test('an import under another database name changes no other database', withDump, async () => {
    await group.primary.sql(
      'CREATE DATABASE old CHARACTER SET latin1',
      'CREATE PROCEDURE old.p() SELECT 1',
      'ALTER DATABASE old CHARACTER SET utf8mb4 COLLATE utf8mb4_general_ci',
    );
    const { stdout } = await exits(0, group.plugin(['export', 'db', '-', '--database', 'old']));
    await group.primary.sql('ALTER DATABASE old COLLATE utf8mb4_bin');
    await exits(0, load('young', stdout), /changed ALTER DATABASE old to young/);
    const collations = `SELECT DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA
      WHERE SCHEMA_NAME IN ('old', 'young') ORDER BY SCHEMA_NAME`;
    assert.deepEqual(await replicated(collations), [['utf8mb4_bin'], ['utf8mb4_general_ci']]);

    const before = await executed();
    const script = 'CREATE TABLE t (id INT PRIMARY KEY);\nDROP TABLE IF EXISTS old.t;';
    await exits(1, load('scratch', script), /line 2: .*database old, not to scratch.*Nothing was imported/s);
    assert.equal(await executed(), before);
  });

  test('an import preserves every pair of bytes in a BLOB, with and without NO_BACKSLASH_ESCAPES', async () => {
    const bytes = Buffer.from(Uint16Array.from({ length: 65_536 }, (_, pair) => pair).buffer);
    const raw = bytes.toString('latin1');
    const script = `CREATE TABLE t (id INT PRIMARY KEY, v LONGBLOB); INSERT INTO t VALUES (1, '${raw.replace(/['\\]/g, '\\$&')}');
      SET sql_mode = NO_BACKSLASH_ESCAPES; INSERT INTO t VALUES (2, _binary '${raw.replaceAll("'", "''")}');`;
    await exits(0, load('bytes', Buffer.from(script, 'latin1')));
    assert.deepEqual(
      (await replicated('SELECT v FROM bytes.t')).map(([value]) => bytes.equals(value)),
      [true, true],
    );
  });

  test('a value that does not fit its column stops an import, which reports the line', async () => {
    const script = `SET sql_mode = '';\nSET @@GLOBAL.GTID_PURGED='a,\nb';\nCREATE TABLE t (id INT PRIMARY KEY, v CHAR(1));
      INSERT INTO t VALUES\n(1, 'a'); INSERT INTO t VALUES\n(2, 'bb');\nINSERT INTO t VALUES (3, 'c');`;
    await exits(
      1,
      load('stops', script),
      /standard input: line 6: ERROR 1406 \(22001\): Data too long.*incomplete/s,
    );
    assert.deepEqual(await replicated('SELECT id FROM stops.t'), [[1]]);
    const lax = Buffer.from("SET sql_mode = '';\nINSERT INTO t VALUES (4, ''), (5, '\xe9');", 'latin1');
    await exits(1, load('stops', lax), /line 2: .*did not store.*column's type or character set.*encoding/s);
    await exits(1, load('stops', "BEGIN; INSERT INTO t VALUES (6, 'a');"), /ends inside a transaction/);
  });

  test('kubectl mysql import fails instead of hanging when a computed sql_mode makes it and the server disagree on where a quoted string ends', async () => {
    await exits(
      1,
      load('stops', "SET sql_mode = UPPER(CONCAT('NO_BACKSLASH', '_ESCAPES'));\nDO '\\'';"),
      /line 2: ERROR 1064/,
    );
  });

  test('importing a truncated file or a table without a primary key fails and changes nothing', async () => {
    const whole = await readFile(dumpFixture('mysql-5.7'));
    const [file, gtids] = [join(group.folder, 'bad.sql'), await executed()];
    for (const [content, why] of [
      [whole.subarray(0, whole.indexOf('INSERT')), /truncated/],
      [gzipSync(whole).subarray(0, -4), /truncated/],
      ['CREATE TABLE heap (v INT); INSERT INTO heap VALUES (1);', /line 1: .*no primary key in shop.heap/],
    ] as const) {
      await writeFile(file, content);
      await exits(1, group.plugin(['import', 'db', file, '--database=shop']), why);
    }
    assert.equal(await executed(), gtids);
  });

  test(
    'an import or export whose connection is cut fails, and the export leaves no file',
    withDump,
    async (t) => {
      const holder = await group.primary.connect();
      t.after(() => holder.destroy());
      await holder.query("DO GET_LOCK('held', 0)");
      const importing = load('shop', `${HEADER}DO GET_LOCK('held', 60);\n-- Dump completed\n`);
      await waiting('User lock');
      group.cut();
      await exits(1, importing, /line 2: no connection to db-0/);
      await holder.query('LOCK TABLES shop.things WRITE');
      const exporting = group.plugin(['export', 'db', join(group.folder, 'cut.sql'), '--database=shop']);
      await waiting('Waiting for table metadata lock');
      group.cut();
      await exits(1, exporting, /ended early/);
      assert.deepEqual(
        (await readdir(group.folder)).filter((name) => name.startsWith('cut')),
        [],
      );
    },
  );

  test('an import splits an INSERT above the transaction limit, and refuses a single row of that size before it drops a table', async (t) => {
    const limit = (bytes: string) =>
      group.primary.sql(`SET GLOBAL group_replication_transaction_size_limit = ${bytes}`);
    await limit('1000000');
    t.after(() => limit('DEFAULT'));
    const dumpOf = (rows: readonly string[]) =>
      `${HEADER}DROP TABLE IF EXISTS t;\nCREATE TABLE t (id INT PRIMARY KEY, b LONGBLOB);\nINSERT INTO t VALUES ${rows};\n-- Dump completed\n`;
    const small = Array.from({ length: 2_000 }, (_, id) => `(${id},'${'),(x'.repeat(250)}')`);
    await exits(
      0,
      load('large', dumpOf([...small, `(-1,0x${'ab'.repeat(900_000)})`])),
      /split a long INSERT/,
    );
    const tooLarge = dumpOf([`(-1,'${'x'.repeat(1_100_000)}')`, ...small]);
    await exits(
      1,
      load('large', tooLarge),
      /line 4: a row takes at least 1.1 MB.* 1.0 MB.*\nNothing was imported/,
    );
    assert.deepEqual(await replicated("SELECT CONCAT(COUNT(*), ' ', SUM(LENGTH(b))) FROM large.t"), [
      ['2001 2900000'],
    ]);
  });

  describe('above the limits', () => testLargeImports(() => group, replicated));

  test('kubectl mysql checksum reports no false difference between members under writes', async () => {
    const tables = ['a', 'b', 'c', 'd'].map((name) => `shop.busy_${name}`);
    for (const table of tables)
      await group.primary.sql(
        `CREATE TABLE ${table} (id INT PRIMARY KEY, n INT)`,
        `INSERT INTO ${table} VALUES (1, 0)`,
      );
    const run = group.plugin(['checksum', 'db']);
    await Promise.all(
      tables.map(async (table) => {
        const [writer, copy] = [await group.primary.connect(), await group.secondary.connect()];
        while (run.child.exitCode === null && !run.child.killed) {
          for (let write = 0; write < 5; write++) await writer.query(`UPDATE ${table} SET n = n + 1`);
          // Let the secondary catch up, because one that is far behind is not compared.
          const [executed] = await writer.query({ sql: 'SELECT @@gtid_executed', rowsAsArray: true });
          await copy.query('DO WAIT_FOR_EXECUTED_GTID_SET(?, 10)', [String(executed)]);
        }
        for (const session of [writer, copy]) session.destroy();
      }),
    );
    await exits(0, run, /tables equal and 0 different on db-0, db-1/);
  });

  test('kubectl mysql checksum names the tables that were changed outside the binary log', async () => {
    const changes = {
      float: 'f = 1.0000001',
      json: "j = '[2]'",
      "n'u\\l\tl à": "v = ''",
      point: 'g = POINT(2, 1)',
    };
    await group.primary.sql('CREATE DATABASE drift');
    for (const [name, change] of Object.entries({ ...changes, same: 'f = 1' }))
      await group.primary.sql(
        'USE drift',
        `CREATE TABLE \`${name}\` (id INT PRIMARY KEY, f FLOAT, j JSON, v TEXT, g POINT, b BIT(3))`,
        `INSERT INTO \`${name}\` VALUES (1, 1, '[1]', NULL, POINT(1, 2), 5)`,
        'SET sql_log_bin = 0',
        `UPDATE \`${name}\` SET ${change}`,
      );
    await group.primary.sql(
      'USE drift',
      'CREATE TABLE gone LIKE same',
      'SET sql_log_bin = 0',
      'RENAME TABLE gone TO extra',
    );
    const gtids = await executed();
    const { stdout } = await exits(1, group.plugin(['checksum', 'db', '--database=drift', '-o', 'json']));
    const { equal, different, notCompared }: ChecksumResult = JSON.parse(`${stdout}`);
    assert.deepEqual([equal, notCompared], [1, []]);
    assert.deepEqual(
      different.map(({ table }) => table.slice('drift.'.length)).sort(),
      [...Object.keys(changes), 'gone', 'extra'].sort(),
    );
    assert.equal(await executed(), gtids);
  });
});
