/** Tests spec.pooler with the whole operator and a real server. Each test continues from the previous one. */
import assert from 'node:assert/strict';
import { connect as dial } from 'node:net';
import { after, afterEach, before, describe, test } from 'node:test';
import { type Connection, type ConnectionOptions, createConnection } from 'mysql2/promise';
import { eventually } from '../../support/eventually.ts';
import { applyPooled, noPooler, poolerSays } from '../support/pooled.ts';
import { Site } from '../support/site.ts';

describe('a pooler before a server with 40 connections', { skip: noPooler }, () => {
  let site: Site;
  let login: ConnectionOptions;
  const open: Connection[] = [];
  before(async () => {
    site = await Site.create();
    login = await applyPooled(site);
  });
  afterEach(() => {
    for (const client of open.splice(0)) client.destroy();
  });
  after(() => site?.[Symbol.asyncDispose]());

  async function connect(options: ConnectionOptions = {}) {
    const client = await createConnection({
      ...login,
      allowPublicKeyRetrieval: true,
      connectTimeout: 60_000,
      ...options,
    });
    open.push(client.on('error', () => undefined));
    return client;
  }
  const value = async (client: Connection, sql: string) =>
    ((await client.query({ sql, rowsAsArray: true }))[0] as unknown[][])[0]?.[0];
  const sessions = async () =>
    (await site.sql('db', ["SELECT ID FROM information_schema.PROCESSLIST WHERE USER = 'app'"])).length;
  const untilIdle = () => eventually('no session', 30, async () => (await sessions()) === 0);
  const pods = async () => (await site.kubectl(['get', 'pods', '-o', 'name'])).match(/db-pooler.*/g);
  const verifying = async (host: string) => ({
    host,
    stream: dial(Number(login.port), '127.0.0.1'),
    ssl: { ca: await site.secret('db-app', 'ca.crt'), verifyIdentity: true },
  });

  test('the pooler serves 150 clients with their own session variables, and keeps no server session for idle ones', async () => {
    const numbers = Array.from({ length: 150 }, (_, index) => index + 1);
    const clients = await Promise.all(numbers.map(() => connect()));
    await Promise.all(clients.map((one, index) => one.query(`SET lock_wait_timeout = ${index + 1}`)));
    await untilIdle();
    assert.deepEqual(
      await Promise.all(clients.map((one) => value(one, 'SELECT @@lock_wait_timeout'))),
      numbers,
    );
  });

  test('the pooler makes clients wait beyond its share of max_connections, while direct clients still get in', async () => {
    await untilIdle();
    const waiting = await connect();
    await untilIdle();
    // Of the pooler's 16 server connections, one monitors the primary and one is reserved for logins.
    for (let count = 0; count < 14; count += 1) await (await connect()).query('BEGIN');
    const served = value(waiting, 'SELECT 1');
    const direct = await connect({ port: await site.port('db') });
    assert.equal(await Promise.race([served, value(direct, 'SELECT SLEEP(1)')]), 0);
    await open[1]?.end();
    assert.equal(await served, 1);
  });

  test('the pooler keeps serving a client of the old password after a password rotation', async () => {
    const client = await connect();
    await site.setSecret('db-credentials', { 'password.app': 'Second-2' });
    await eventually(
      'the new password',
      60,
      async () => (await site.secret('db-app', 'password')) === 'Second-2',
    );
    await untilIdle();
    assert.equal(await value(client, 'SELECT 1'), 1);
    login = { ...login, password: 'Second-2' };
    await connect();
    await assert.rejects(connect({ password: 'wrong' }), { errno: 1045 });
  });

  test('the pooler presents a new certificate without a restart of its pod', async () => {
    const before = await pods();
    await site.patch('db', { certificate: { dnsNames: ['shop.test'] } });
    await eventually('the new name', 60, async () => connect(await verifying('shop.test')));
    assert.deepEqual(await pods(), before);
  });

  test('a pooler pod that is being replaced serves its clients until they leave', async () => {
    const client = await connect(await verifying('db-pooler.default.svc'));
    await site.patch('db', { pooler: { podTemplate: { annotations: { round: '2' } } } });
    await eventually('the old pod is deleted', 60, async () =>
      (await site.kubectl(['get', 'pods', '-o', 'json'])).includes('deletionTimestamp'),
    );
    await connect(await verifying('shop.test'));
    assert.deepEqual([await value(client, 'SELECT SLEEP(8)'), (await pods())?.length], [0, 2]);
    await client.end();
    await eventually('the old pod ends', 30, async () => (await pods())?.length === 1);
  });

  test("a user's maxConnections limits its direct and pooled connections until it is removed from the spec", async () => {
    const port = await site.port('db');
    const limit = async (maxConnections?: number) => {
      await site.patch('db', { users: [{ name: 'app', owner: ['shop'], maxConnections }] });
      await eventually('the limit', 30, async () => {
        const [row] = await site.sql('db', [
          "SELECT max_user_connections AS n FROM mysql.user WHERE user = 'app'",
        ]);
        return row?.n === (maxConnections ?? 0);
      });
    };
    await limit(1);
    await untilIdle();
    await connect({ port });
    await assert.rejects(connect({ port }), { errno: 1226 });
    await assert.rejects(connect(), { errno: 1226 });
    await limit();
    await connect();
  });

  test('the pooler requires TLS when the server has require_secure_transport', async () => {
    await site.patch('db', { config: { require_secure_transport: 'ON' } });
    await eventually('no client without TLS', 60, () =>
      assert.rejects(connect(), { errno: 3159 }).then(() => true),
    );
    await connect(await verifying('db-pooler'));
  });

  test('the pooler refuses a server with a certificate of another CA, and the status does not report it as Serving', async () => {
    await site.sql('db', [
      "SET GLOBAL ssl_ca = 'ca.pem', GLOBAL ssl_cert = 'server-cert.pem', GLOBAL ssl_key = 'server-key.pem'",
      'ALTER INSTANCE RELOAD TLS',
    ]);
    await untilIdle();
    await assert.rejects(connect({ ...(await verifying('db-pooler')), connectTimeout: 3_000 }), {
      code: 'ETIMEDOUT',
    });
    await eventually('its log says why', 30, async () =>
      /no connection to the primary: .*certificate/.test(await site.kubectl(['logs', String(await pods())])),
    );
    await site.kubectl(['annotate', 'mysql', 'db', 'looked-at=now']);
    await poolerSays(site, /^NotChecked/);
  });
});
