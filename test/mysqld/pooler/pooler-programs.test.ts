/**
 * Tests MySQL's own programs and sysbench behind the pooler. The drivers are in
 * test/apps/pooler-drivers.test.ts.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { eventually, eventuallyPasses } from '../../support/eventually.ts';
import { temporaryFolder } from '../../support/folder.ts';
import { PAIR } from '../../support/pair.ts';
import { noSysbench, sysbench, transactionsIn, USER } from '../../support/sysbench.ts';
import { forcingHandovers } from '../support/handovers.ts';
import { INSTALLED, MYSQLDUMP, noMysqld, noMysqldump } from '../support/installation.ts';
import { PooledServer } from '../support/pooler.ts';

const PASSWORD = 'secret';
/** A query that runs until it is killed, and then fails. A plain SELECT SLEEP would end without an error. */
const ENDLESS = 'SELECT 1 FROM (SELECT 1 UNION SELECT 2) two WHERE SLEEP(3600)';
const CONTENT = [
  'CREATE TABLE note (id INT AUTO_INCREMENT PRIMARY KEY, body TEXT, raw LONGBLOB, at TIMESTAMP NULL) CHARSET utf8mb4',
  "INSERT INTO note VALUES (1, 'it''s 🐬\\n', 0x00ff5c27, '2020-03-29 01:30:00'), (2, NULL, NULL, NULL)",
  "INSERT INTO note (body, raw) VALUES ('ROW_COUNT()', REPEAT(0x5c27ff, 100000))",
  'CREATE VIEW notes AS SELECT * FROM note',
  'CREATE TRIGGER trimmed BEFORE UPDATE ON note FOR EACH ROW SET NEW.body = TRIM(NEW.body)',
  'CREATE PROCEDURE touch() BEGIN UPDATE note SET id = id; SELECT ROW_COUNT(); END',
];
const DUMP_OPTIONS = [
  '--no-tablespaces',
  '--set-gtid-purged=OFF',
  '--loose-skip-masking-policies',
  '--routines',
  '--hex-blob',
  '--skip-comments',
];

function start(program: string | undefined, port: number, args: readonly string[], input = '') {
  const login = ['--no-defaults', '--host=127.0.0.1', `--port=${port}`, '--user=app'];
  const running = promisify(execFile)(program ?? assert.fail(), [...login, ...args], {
    env: { ...process.env, MYSQL_PWD: PASSWORD },
    timeout: 120_000,
  });
  // Ignore write errors, because a program that stops reading says why on stderr.
  running.child.stdin?.on('error', () => undefined).end(input);
  return running;
}

describe('programs behind a pool of two', { skip: noMysqld }, () => {
  let server: PooledServer;
  before(async () => {
    server = await PooledServer.create();
    const databases = ['shop', 'other', 'original', USER];
    await server.sql(...databases.map((name) => `CREATE DATABASE ${name}`));
    for (const user of ['app', USER])
      await server.account(
        user,
        PASSWORD,
        databases.map((name) => `ALL ON ${name}.*`),
      );
  });
  after(() => server?.[Symbol.asyncDispose]());

  /**
   * Runs a script in the mysql client through the pooler, and returns its output. The script must never pin
   * its server connection.
   */
  async function throughPooler(script: string, ...options: readonly string[]) {
    await using pooler = await server.pooler();
    using relay = await forcingHandovers(pooler);
    const { stdout } = await start(
      INSTALLED?.mysql,
      relay.port,
      ['--skip-column-names', '--show-warnings', ...options, 'shop'],
      script,
    );
    assert.notEqual(pooler.report().handovers, 0);
    assert.deepEqual([...relay.pins], []);
    return stdout;
  }

  test('the mysql client keeps its database and character set through the pooler, and shows warnings', async () => {
    const script = 'use other\ncharset latin1\nSELECT DATABASE(), 1 / 0;\nstatus\n';

    // Newer clients accept their own commands, such as `use`, only with this option.
    const output = await throughPooler(script, '--loose-commands');

    assert.match(output, /^other\tNULL\nWarning \(Code 1365\): Division by 0$/m);
    assert.match(output, /^Current database:\s+other\nCurrent user:\s+app@/m);
    assert.match(output, /^SSL:\s+Cipher in use/m);
    assert.match(output, /^Client characterset:\s+latin1$/m);
    assert.match(output, /^Threads: \d+ +Questions: \d+/m);
  });

  test('a pooled client with autocommit off shares its server connection between transactions', async () => {
    assert.equal(await throughPooler('SET autocommit = 0;\nCOMMIT;\nSELECT @@autocommit;\n'), '0\n');
  });

  test('the collation of result columns, which no system variable shows, is preserved when the pooler moves a client to another server connection', async () => {
    const settings = [
      'NAMES utf8mb4 COLLATE utf8mb4_unicode_ci',
      'collation_connection = utf8mb4_bin',
      'character_set_results = latin1',
    ];
    const script = settings.map((one) => `SET ${one};\nSELECT 'a';\n`).join('');

    const output = await throughPooler(script, '--table', '--column-type-info');

    assert.deepEqual(output.match(/(?<=^Collation: +)\w+/gm), [
      'utf8mb4_unicode_ci',
      'utf8mb4_unicode_ci',
      'latin1_swedish_ci',
    ]);
  });

  test('Ctrl-C in the mysql client stops a statement that runs through the pooler', async () => {
    await using pooler = await server.pooler();
    using relay = await forcingHandovers(pooler);
    const running = () =>
      server.sql(`SELECT ID FROM information_schema.PROCESSLIST WHERE INFO = '${ENDLESS}'`);
    const client = start(INSTALLED?.mysql, relay.port, [], `${ENDLESS};\n`);
    await eventually('the statement runs', 60, async () => (await running()).length === 1);

    client.child.kill('SIGINT');

    await assert.rejects(client, /ERROR 1317 .* Query execution was interrupted/);
    // Retry, because the server sends the error before it removes the statement from the process list.
    await eventuallyPasses('the statement has ended', 60, async () => assert.deepEqual(await running(), []));
  });

  for (const consistency of ['--single-transaction', '--lock-tables']) {
    test(`mysqldump ${consistency} writes the same dump through the pooler as directly, and the dump loads through the pooler`, {
      skip: noMysqldump,
    }, async () => {
      const emptied = ['DROP DATABASE original', 'CREATE DATABASE original'];
      const dump = async (port: number) =>
        (await start(MYSQLDUMP, port, [...DUMP_OPTIONS, consistency, 'original'])).stdout;
      const load = (port: number, script: string) =>
        start(INSTALLED?.mysql, port, ['--default-character-set=utf8mb4', 'original'], script);
      await server.sql(...emptied);
      await load(server.port, `DELIMITER //\n${CONTENT.join('//\n')}//\n`);
      const direct = await dump(server.port);
      assert.match(direct, /🐬.*TRIGGER.*PROCEDURE `touch`.*VIEW `notes`/s);
      await using pooler = await server.pooler();
      using relay = await forcingHandovers(pooler);

      assert.equal(await dump(relay.port), direct);
      assert.notEqual(pooler.report().handovers, 0);
      await server.sql(...emptied);
      await load(relay.port, direct);

      assert.equal(await dump(server.port), direct);
    });
  }

  describe('sysbench with eight threads', { skip: noSysbench }, () => {
    const [ROWS, TRANSACTIONS] = [2_000, 100];
    const READ_WRITE = ['oltp_read_write', `--mysql-password=${PASSWORD}`];
    before(() => sysbench(server.port, ROWS, [...READ_WRITE, 'prepare']));
    const executions = async () => (await server.sql("SHOW GLOBAL STATUS LIKE 'Com_stmt_execute'"))[0]?.Value;

    for (const ssl of ['on', 'off']) {
      for (const prepares of ['auto', 'disable']) {
        test(`sysbench commits all transactions through the pooler with --mysql-ssl=${ssl} --db-ps-mode=${prepares}`, async () => {
          // Sysbench reads these files from its working directory.
          using folder = temporaryFolder();
          const files = {
            'cacert.pem': PAIR.authority,
            'client-cert.pem': PAIR.certificate,
            'client-key.pem': PAIR.key,
          };
          for (const [name, pem] of Object.entries(files)) await writeFile(join(folder.path, name), pem);
          await using pooler = await server.pooler();
          const options = [`--mysql-ssl=${ssl}`, `--db-ps-mode=${prepares}`, '--mysql-ignore-errors=1213'];
          const load = ['--threads=8', `--events=${TRANSACTIONS}`, '--time=0', 'run'];
          const earlier = await executions();

          const output = await sysbench(
            pooler.sqlPort,
            ROWS,
            [...READ_WRITE, ...options, ...load],
            folder.path,
          );

          assert.equal(transactionsIn(output), TRANSACTIONS);
          // Check that statements were really prepared, because sysbench silently falls back to plain
          // queries.
          assert.equal((await executions()) !== earlier, prepares === 'auto');
          assert.match(output, /reconnects: +0 /);
          assert.notEqual(pooler.report().handovers, 0);
          assert.deepEqual(
            await server.sql(
              `SELECT (SELECT COUNT(*) FROM ${USER}.sbtest1) + (SELECT COUNT(*) FROM ${USER}.sbtest2) AS count`,
            ),
            [{ count: ROWS }],
          );
        });
      }
    }
  });
});
