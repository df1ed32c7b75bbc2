/**
 * Tests logins through the pooler: the real server checks each one, and no state passes from one client to
 * the next.
 */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, writeFile } from 'node:fs/promises';
import { connect as dial } from 'node:net';
import { join } from 'node:path';
import { after, afterEach, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { packet } from '../../../src/pooler/protocol/bytes.ts';
import { selfSigned } from '../../../src/tools/build/self-signed-certificate.ts';
import { ended } from '../../support/child-process.ts';
import { stillHeld } from '../../support/garbage.ts';
import { PAIR } from '../../support/pair.ts';
import fc from '../../support/property.ts';
import { INSTALLED, noMysqld, without } from '../support/installation.ts';
import { Bench, HOST, PASSWORD, TLS, until, value } from '../support/pooler-bench.ts';

async function mysql(port: number, ...args: string[]) {
  const own = ['--no-defaults', '--skip-column-names', `--host=${HOST}`, `--port=${port}`];
  return (await promisify(execFile)(INSTALLED?.mysql ?? assert.fail(), [...own, ...args])).stdout.trim();
}

/** For an unknown user, 8.4 pretends that it has a random plugin, which may be one that is not loaded. */
const UNKNOWN_USER = { code: /^ER_(ACCESS_DENIED_ERROR|PLUGIN_IS_NOT_LOADED)$/ };

describe('logins through the pooler', { skip: noMysqld || without('probe', '8.0.21') }, () => {
  let bench: Bench;
  before(async () => {
    bench = await Bench.create();
  });
  afterEach(() => bench.endTest());
  after(() => bench?.[Symbol.asyncDispose]());

  test("an idle client keeps no block of Node's buffer pool in the pooler's memory", async () => {
    const { sqlPort } = await bench.pooler();
    await using cleanup = new AsyncDisposableStack();
    // Large blocks stand out from all other buffers.
    const { poolSize } = Buffer;
    const blockBytes = 2 ** 22;
    Buffer.poolSize = blockBytes;
    cleanup.defer(() => void Object.assign(Buffer, { poolSize }));
    async function bufferBytes(): Promise<number> {
      // The second collection waits until the buffers that the first has found dead are freed.
      for (let round = 0; round < 2; round += 1) await stillHeld([]);
      return process.memoryUsage().arrayBuffers;
    }
    const atFirst = await bufferBytes();
    // The clients are processes, because a driver in this one would keep blocks too.
    for (let count = 0; count < 8; count += 1) {
      // Use up the present block, as the traffic between two logins does.
      for (let part = 0; part < 4; part += 1) Buffer.allocUnsafe(blockBytes / 4);
      const login = [`--host=${HOST}`, `--port=${sqlPort}`, '--user=app', `--password=${PASSWORD}`];
      const client = spawn(INSTALLED?.mysql ?? assert.fail(), ['--no-defaults', '--unbuffered', ...login]);
      cleanup.defer(() => ended(client));
      client.stdin.write('SELECT 1;\n');
      await once(client.stdout, 'data', { signal: AbortSignal.timeout(60_000) });
    }
    const blocks = ((await bufferBytes()) - atFirst) / blockBytes;
    assert.ok(blocks < 4, `8 clients keep ${blocks} blocks`);
  });

  test('a login through the pooler fails for a wrong password, an unknown user or a forbidden database, and no password is logged', async () => {
    const pooler = await bench.pooler();
    for (const tls of [{}, TLS]) {
      await bench.connect(pooler, tls);
      await assert.rejects(bench.connect(pooler, { ...tls, password: 'wrong-one' }), { errno: 1045 });
      await assert.rejects(bench.connect(pooler, { ...tls, password: '' }), { errno: 1045 });
      await assert.rejects(bench.connect(pooler, { ...tls, user: 'nobody' }), UNKNOWN_USER);
      await assert.rejects(bench.connect(pooler, { ...tls, database: 'mysql' }), { errno: 1044 });
    }
    const told = [...bench.server.log, JSON.stringify(pooler.report())].join();
    assert.ok(!told.includes('s3cr') && !told.includes('wrong-one'), told);
  });

  for (const [change, refusal] of [
    ['ALTER USER gone ACCOUNT LOCK', { errno: 3118 }],
    ['DROP USER gone', UNKNOWN_USER],
    ["ALTER USER gone IDENTIFIED BY 'another'", { errno: 1045 }],
  ] as const)
    test(`after ${change}, the pooler refuses both that account's idle clients and new logins with its cached password`, async () => {
      await bench.server.sql('DROP USER IF EXISTS gone');
      await bench.account('gone');
      const pooler = await bench.pooler();
      const [first, second] = [
        await bench.connect(pooler, { user: 'gone' }),
        await bench.connect(pooler, { user: 'gone' }),
      ];
      await pooler.releaseIdle();
      await bench.server.sql(change);
      await assert.rejects(first.query('SELECT 1'), refusal);
      await assert.rejects(second.query('SELECT 1'), refusal);
      await assert.rejects(bench.connect(pooler, { user: 'gone' }), refusal);
      await until('its clients are disconnected', () => pooler.report().clients === 0);
    });

  test("after a password change, the pooler's retries with the old password do not trigger FAILED_LOGIN_ATTEMPTS, and an idle client works again if the password is changed back", async () => {
    await bench.server.account('strict', 'one', ['ALL ON shop.*']);
    await bench.server.sql('ALTER USER strict FAILED_LOGIN_ATTEMPTS 2 PASSWORD_LOCK_TIME 1');
    const pooler = await bench.pooler({ serverConnections: 4 });
    const connect = (password: string) => bench.connect(pooler, { user: 'strict', password });
    const idle = await connect('one');
    const busy = await Promise.all(Array.from({ length: 6 }, () => connect('one')));
    await pooler.releaseIdle();
    await bench.server.sql("ALTER USER strict IDENTIFIED BY 'two'");
    await Promise.all(busy.map((one) => assert.rejects(one.query('SELECT 1'), { errno: 1045 })));
    assert.equal(await value(await connect('two'), 'SELECT 1'), 1);
    await bench.server.sql("ALTER USER strict IDENTIFIED BY 'one'");
    await connect('one');
    assert.equal(await value(idle, 'SELECT 2'), 2);
  });

  test('a pooled server connection serves only one account, also after COM_CHANGE_USER', async () => {
    await bench.account('neighbour');
    await bench.server.sql('CREATE VIEW shop.server_id AS SELECT CONNECTION_ID() AS id');
    const pooler = await bench.pooler({ serverConnections: 1 });
    const [one, other] = [await bench.connect(pooler), await bench.connect(pooler, { user: 'neighbour' })];
    const ids = [];
    for (const client of [one, other, one]) ids.push(await value(client, 'SELECT id FROM server_id'));
    await one.changeUser({ user: 'neighbour' });
    ids.push(await value(one, 'SELECT id FROM server_id'));
    assert.equal(new Set(ids).size, 4);
  });

  test('binlog_transaction_compression that a pooled client turns on, directly or by a procedure, stays with it and reaches no other client', async () => {
    const SET = 'SET SESSION binlog_transaction_compression = ON';
    const IS_ON = 'SELECT @@binlog_transaction_compression';
    await bench.account('migrator');
    await bench.server.sql(
      'GRANT SESSION_VARIABLES_ADMIN ON *.* TO migrator',
      `CREATE PROCEDURE shop.compress_session() ${SET}`,
    );
    const pooler = await bench.pooler({ serverConnections: 1 });
    await assert.rejects((await bench.connect(pooler)).query(SET), { errno: 1227 });
    for (const [user, statement] of Object.entries({ migrator: SET, app: 'CALL compress_session()' })) {
      const client = await bench.connect(pooler, { user });
      await client.query(statement);
      await pooler.releaseIdle();
      assert.equal(await value(client, IS_ON), 1, user);
      await client.end();
      assert.equal(await value(await bench.connect(pooler, { user }), IS_ON), 0, user);
    }
  });

  test('after RETAIN CURRENT PASSWORD, the pooler serves clients of the old and the new password side by side', async () => {
    await bench.account('rotated');
    const pooler = await bench.pooler({ serverConnections: 1 });
    const old = await bench.connect(pooler, { user: 'rotated' });
    await bench.server.sql("ALTER USER rotated IDENTIFIED BY 'second' RETAIN CURRENT PASSWORD");
    const next = await bench.connect(pooler, { user: 'rotated', password: 'second' });
    assert.deepEqual([await value(old, 'SELECT 1'), await value(next, 'SELECT 2')], [1, 2]);
  });

  test('the pooler enforces REQUIRE SSL and require_secure_transport on its clients, also with a cached password', async () => {
    await bench.account('careful');
    await bench.server.sql("ALTER USER careful REQUIRE SSL COMMENT 'x REQUIRE NONE y'");
    const pooler = await bench.pooler();
    await bench.connect(pooler, { user: 'careful', ...TLS });
    await assert.rejects(bench.connect(pooler, { user: 'careful' }), {
      errno: 1045,
      message: /requires TLS/,
    });
    const changing = await bench.connect(pooler);
    await assert.rejects(changing.changeUser({ user: 'careful', password: PASSWORD }), { errno: 1045 });
    await bench.server.sql('SET GLOBAL require_secure_transport = ON');
    try {
      await assert.rejects(bench.connect(pooler), { errno: 3159 });
      await bench.connect(pooler, TLS);
    } finally {
      await bench.server.sql('SET GLOBAL require_secure_transport = OFF');
    }
  });

  test("a client without TLS or the server's public key can log in once the pooler has cached its password", async () => {
    const pooler = await bench.pooler();
    const withoutKey = () =>
      mysql(pooler.sqlPort, '--user=app', `--password=${PASSWORD}`, '--ssl-mode=DISABLED', '-e', 'SELECT 7');
    await assert.rejects(withoutKey(), /2061/);
    await until('the pod asks for it', () => pooler.report().lacksPassword.includes('app'));
    await bench.connect(pooler, TLS);
    assert.deepEqual([await withoutKey(), pooler.report().lacksPassword], ['7', []]);
  });

  test('a pooled client with an expired password can change it, and can do nothing else', async () => {
    await bench.account('expired');
    await bench.server.sql('ALTER USER expired PASSWORD EXPIRE');
    const pooler = await bench.pooler({ serverConnections: 3, passwordFile: bench.passwordFile });
    await assert.rejects(bench.connect(pooler, { user: 'expired', ...TLS }), { errno: 1862 });
    const run = (sql: string) =>
      mysql(
        pooler.sqlPort,
        '--user=expired',
        `--password=${PASSWORD}`,
        '--connect-expired-password',
        '-e',
        sql,
      );
    await assert.rejects(run('SELECT 1'), /1820/);
    assert.equal(await run("ALTER USER USER() IDENTIFIED BY 'fresh'; SELECT 7"), '7');
  });

  test('on a pooled connection, the next client finds no variable, table, lock, role, database or transaction of the previous one', async () => {
    await bench.account('other');
    await bench.server.sql(
      'CREATE ROLE extra',
      'GRANT extra TO app, other',
      'CREATE TABLE shop.left_open (id SERIAL)',
    );
    const pooler = await bench.pooler({ serverConnections: 1 });
    const FOUND = `SELECT CONCAT_WS(' ', CURRENT_USER(), CURRENT_ROLE(), @a, DATABASE(), @@time_zone, @@autocommit,
      LAST_INSERT_ID(), IS_FREE_LOCK('mine'), (SELECT COUNT(*) FROM shop.left_open))`;
    const leftBehind = [
      ['SET @a = 1'],
      ['SET ROLE extra'],
      [
        "SET time_zone = '+03:00', autocommit = 0",
        'INSERT INTO left_open VALUES ()',
        "DO GET_LOCK('mine', 0)",
      ],
      ['CREATE TEMPORARY TABLE left_open AS SELECT 1 AS id'],
    ];
    for (const statements of leftBehind)
      for (const user of ['app', 'other']) {
        const last = await bench.connect(pooler);
        for (const statement of statements) await last.query(statement);
        last.destroy();
        const next = await bench.connect(pooler, { user, database: '' });
        assert.equal(await value(next, FOUND), `${user}@% NONE SYSTEM 1 0 1 0`, statements.join());
        await next.end();
      }
  });

  test("a pooled client's resource group does not pass to the next client, not even after a connection reset", async () => {
    await bench.account('batch');
    await bench.server.sql(
      'CREATE RESOURCE GROUP slow TYPE = USER',
      'GRANT RESOURCE_GROUP_USER ON *.* TO batch',
    );
    const pooler = await bench.pooler({ serverConnections: 1 });
    const groups = async () =>
      (
        await bench.server.sql(
          "SELECT RESOURCE_GROUP AS name FROM performance_schema.threads WHERE PROCESSLIST_USER = 'batch'",
        )
      ).map(({ name }) => name);
    const last = await bench.connect(pooler, { user: 'batch' });
    await last.query('SET RESOURCE GROUP slow');
    await last.reset();
    await until('it alone has a session, in its group', async () => `${await groups()}` === 'slow');
    await last.end();
    await (await bench.connect(pooler, { user: 'batch' })).query('BEGIN');
    await until('the last session has left', async () => (await groups()).length === 1);
    assert.deepEqual(await groups(), ['USR_default']);
  });

  test("a pooled client's optimizer trace, or a resource group that its procedure has set, reaches no other client of the account", async () => {
    await bench.server.sql(
      'CREATE RESOURCE GROUP called TYPE = USER',
      'CREATE PROCEDURE shop.join_group() SET RESOURCE GROUP called',
      'CREATE VIEW shop.own_group AS SELECT RESOURCE_GROUP g FROM performance_schema.threads WHERE THREAD_ID = PS_CURRENT_THREAD_ID()',
    );
    const STATE = "SELECT CONCAT(g, ' ', EXISTS (TABLE information_schema.OPTIMIZER_TRACE)) FROM own_group";
    const pooler = await bench.pooler({ serverConnections: 1 });
    const limited = 'SET sql_select_limit = 0, max_join_size = 100; CALL join_group()';
    for (const sql of ["SET optimizer_trace = 'enabled=on'", 'CALL join_group()', limited])
      for (const next of ['reset', 'handover', 'quit']) {
        const client = await bench.connect(pooler, { multipleStatements: true });
        await client.query(sql);
        await client.query("SELECT 'secret'");
        if (next === 'reset') await client.reset();
        if (next !== 'quit') await pooler.releaseIdle();
        await client.end();
        assert.equal(
          await value(await bench.connect(pooler, { multipleStatements: true }), STATE),
          'USR_default 0',
          `${sql}, ${next}`,
        );
      }
  });

  test("an account's default role does not leak to another account through a pooled connection, and is gone from new pooled sessions after SET DEFAULT ROLE NONE", async () => {
    for (const name of ['with_role', 'without_role']) await bench.account(name);
    await bench.server.sql(
      'CREATE ROLE usual',
      'GRANT usual TO with_role',
      'SET DEFAULT ROLE usual TO with_role',
    );
    const pooler = await bench.pooler({ serverConnections: 1 });
    const [one, other] = [
      await bench.connect(pooler, { user: 'with_role' }),
      await bench.connect(pooler, { user: 'without_role' }),
    ];
    for (const _ of [1, 2])
      assert.deepEqual(
        [await value(one, 'SELECT CURRENT_ROLE()'), await value(other, 'SELECT CURRENT_ROLE()')],
        ['`usual`@`%`', 'NONE'],
      );
    await one.query('DO 1');
    await bench.server.sql('SET DEFAULT ROLE NONE TO with_role');
    assert.equal(
      await value(await bench.connect(pooler, { user: 'with_role' }), 'SELECT CURRENT_ROLE()'),
      'NONE',
    );
  });

  test('with init_connect, each pooled client keeps a server connection of its own, on which init_connect has run', async () => {
    // The pooler's own account has no rights on this table.
    await bench.server.sql(
      'CREATE TABLE shop.logins (id SERIAL)',
      "SET GLOBAL init_connect = 'SET lock_wait_timeout = 77; INSERT INTO shop.logins VALUES ()'",
    );
    try {
      const pooler = await bench.pooler({
        serverConnections: 3,
        passwordFile: bench.passwordFile,
        waitTimeoutMs: 20_000,
      });
      const client = await bench.connect(pooler);
      await pooler.releaseIdle();
      assert.deepEqual(pooler.report().pinned, { 'init-connect': 1 });
      await client.end();
      assert.equal(await value(await bench.connect(pooler), 'SELECT @@lock_wait_timeout'), 77);
    } finally {
      await bench.server.sql("SET GLOBAL init_connect = ''");
    }
  });

  test('the pooler presents a new certificate without a restart, and sends no password to a server of another CA', async () => {
    const tlsFolder = join(bench.server.outside.folder, 'renewed');
    await cp(bench.server.tlsFolder, tlsFolder, { recursive: true });
    const pooler = await bench.pooler({ tlsFolder, waitTimeoutMs: 3_000 });
    const first = await bench.connect(pooler, { ssl: { ca: PAIR.authority } });
    await first.query('BEGIN');
    const { key, cert } = await selfSigned();
    await writeFile(join(tlsFolder, 'tls.key'), key);
    await writeFile(join(tlsFolder, 'tls.crt'), cert);
    await until('the new certificate', () =>
      bench.connect(pooler, { ssl: { ca: cert } }).then((client) => client.end().then(() => true)),
    );
    await writeFile(join(tlsFolder, 'ca.crt'), cert);
    await until('the server is refused', () =>
      bench.connect(pooler, TLS).then(
        // CONNECTION_ID() ties the server connection to this client, so the pooler cannot reuse it and must
        // open a new one, and check the certificate, for the next login.
        (client) =>
          client
            .query('DO CONNECTION_ID()')
            .then(() => client.end())
            .then(() => false),
        (error) => error.errno === 1040 && /Last error: .*certificate/.test(error.message),
      ),
    );
    assert.equal(await value(first, 'SELECT 1'), 1);
  });

  test('a login packet that is too large, too slow or random ends only its own connection to the pooler', async () => {
    const [pooler, patient] = [await bench.pooler({ loginTimeoutMs: 300 }), await bench.pooler()];
    const answerTo = async (bytes: Buffer, { sqlPort } = pooler) => {
      const socket = dial(sqlPort, HOST).on('error', () => undefined);
      await once(socket, 'data');
      const received: Buffer[] = [];
      socket.on('data', (chunk: Buffer) => received.push(chunk)).write(bytes);
      await new Promise((resolve) => socket.once('close', resolve));
      return Buffer.concat(received).toString('latin1');
    };
    assert.match(await answerTo(Buffer.from([0xff, 0xff, 0xff, 1]), patient), /more than 16384 bytes/);
    assert.equal(await answerTo(Buffer.from([40, 0, 0, 1, 0])), '');
    const random = await fc.sample(fc.uint8Array({ minLength: 1, maxLength: 120, size: 'max' }), {
      numRuns: 200,
    });
    const answers = await Promise.all(random.map((bytes) => answerTo(packet(1, Buffer.from(bytes)))));
    assert.deepEqual(
      answers.filter((answer) => answer[4] === '\0'),
      [],
    );
    assert.deepEqual(
      bench.server.log.filter((line) => line.includes('disconnected')),
      [],
    );
    assert.equal(await value(await bench.connect(patient), 'SELECT 1'), 1);
    await until('no client is left', () => pooler.report().clients === 0);
  });
});
