/** Tests what happens to the statements of pooled clients that die, or that close only their sending side. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { after, afterEach, before, describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { startDoorbell } from '../../../src/doorbell/wake-on-connect-proxy.ts';
import { DEMAND_POLL_MS } from '../../../src/pooler/kill-abandoned-sessions.ts';
import type { Pooler } from '../../../src/pooler/pooler.ts';
import { notApplicable } from '../../support/requires.ts';
import { noMysqld, without } from '../support/installation.ts';
import { Bench, HOST, TLS, until, value } from '../support/pooler-bench.ts';

/** A process that dies sends a FIN, or an RST if it has unread input. */
const fin = (socket: Socket) => socket.destroy();
const rst = (socket: Socket) => socket.resetAndDestroy();
const INCREMENT = 'UPDATE counter SET n = n + 1';

describe('a client that leaves the pooler', { skip: noMysqld || without('probe', '8.0.21') }, () => {
  let bench: Bench;
  before(async () => {
    bench = await Bench.create('innodb_lock_wait_timeout=600');
    await bench.account('other');
    await bench.server.sql('CREATE TABLE shop.counter (n INT)', 'INSERT INTO shop.counter VALUES (0)');
  });
  afterEach(async () => {
    await bench.endTest();
    await untilSessions(0);
    await bench.server.sql('UPDATE shop.counter SET n = 0');
  });
  after(() => bench?.[Symbol.asyncDispose]());

  const untilSessions = (count: number, where?: string) =>
    until(`${count} sessions`, async () => (await bench.sessionsOf('app', where)).length === count);
  const withSocket = async (pooler: Pooler, options = {}) => {
    const stream = connect({ port: pooler.sqlPort, host: HOST, allowHalfOpen: true });
    return [await bench.connect(pooler, { stream, ...options }), stream] as const;
  };
  const holding = async (sql: string) => {
    const holder = await bench.connect({ sqlPort: bench.server.port }, { user: 'other' });
    await holder.query('BEGIN');
    await holder.query(sql);
    return holder;
  };
  /** Starts the statement in two clients, of which one then dies with a FIN and the other with an RST. */
  async function dieDuring(pooler: Pooler, sql: string) {
    const [[one, first], [other, second]] = [await withSocket(pooler, TLS), await withSocket(pooler)];
    for (const client of [one, other]) client.query(sql).catch(() => undefined);
    await untilSessions(2, `INFO = "${sql}"`);
    fin(first);
    rst(second);
  }

  test('a pooled client that dies in GET_LOCK has its wait ended by the server, as on a direct connection', async () => {
    const pooler = await bench.pooler({ passwordFile: bench.passwordFile, serverConnections: 3 });
    await holding("DO GET_LOCK('leader', 0)");
    await dieDuring(pooler, "SELECT GET_LOCK('leader', -1)");
    await untilSessions(0);
    await until('the pod is unused', () => pooler.report().serverConnections + pooler.report().clients === 0);
  });

  test('if a pooled client dies during a statement and no other client needs its server connection, the statement runs to its end and the connection counts as in use until then', async () => {
    const pooler = await bench.pooler({ halfCloseGraceMs: 0 });
    const holder = await holding(INCREMENT);
    await dieDuring(pooler, INCREMENT);
    await pause(4 * DEMAND_POLL_MS);
    assert.equal(pooler.report().serverConnections, 2);
    await holder.query('COMMIT');
    await untilSessions(0);
    assert.equal(await value(holder, 'SELECT n FROM counter'), 3);
  });

  test("a dead pooled client's server session is killed when the pool is full, and no other session is", async () => {
    const pooler = await bench.pooler({ serverConnections: 3, halfCloseGraceMs: 0, waitTimeoutMs: 30_000 });
    const [holder, live] = [await holding(INCREMENT), await bench.connect(pooler)];
    await live.query('BEGIN');
    await dieDuring(pooler, INCREMENT);
    for (const _ of [1, 2]) await (await bench.connect(pooler, { user: 'other' })).query('BEGIN');
    await holder.query('COMMIT');
    assert.equal(await value(live, 'SELECT n FROM counter FOR UPDATE'), 1);
  });

  test('a pooled client that closes only its sending side still gets its response, whether or not it held a server connection', async () => {
    const pooler = await bench.pooler({ halfCloseGraceMs: 60_000 });
    for (const isReleased of [false, true]) {
      const [client, socket] = await withSocket(pooler, { multipleStatements: true });
      if (isReleased) await pooler.releaseIdle();
      const response = client.query({ sql: `${INCREMENT}; SELECT REPEAT('x', 8000000)`, rowsAsArray: true });
      socket.end();
      // Read slowly, so that the server closes its connection while the pooler still has rows to relay.
      socket.on('data', () => void (socket.pause() && setTimeout(() => socket.resume(), 2)));
      assert.equal(String(((await response)[0] as unknown[])[1]).length, 8_000_000);
    }
    assert.deepEqual(await bench.server.sql('SELECT n FROM shop.counter'), [{ n: 2 }]);
  });

  test('a pooled client that half-closes a TLS connection gets the whole of a large response', async () => {
    const pooler = await bench.pooler({ halfCloseGraceMs: 60_000 });
    for (let size = 100_000; size <= 1_000_000; size += 100_000) {
      const [client] = await withSocket(pooler, TLS);
      const response = value(client, `SELECT REPEAT('x', ${size})`);
      (client as unknown as { connection: { stream: Socket } }).connection.stream.end();
      assert.equal(String(await response).length, size);
    }
  });

  test('a pooled client that half-closes its connection gets its response also through the proxy that wakes a sleeping Mysql', async () => {
    const primary = { host: HOST, port: bench.server.port };
    await using doorbell = await startDoorbell(
      { mysql: 'default/db', primary, notifyUrl: '', host: HOST, sqlPort: 0, statusPort: 0 },
      () => undefined,
    );
    const pooler = await bench.pooler({ primary: { host: HOST, port: doorbell.sqlPort } });
    const [holder, [client, socket]] = [await holding(INCREMENT), await withSocket(pooler)];
    const response = client.query(INCREMENT);
    socket.end();
    await Promise.all([
      response,
      untilSessions(1, `INFO = '${INCREMENT}'`).then(() => holder.query('COMMIT')),
    ]);
    await until('the doorbell has no client', () => doorbell.clients === 0);
  });

  test('the pooler frees the server connection of a client that died mid-statement, even if its new connections come from another host and so cannot see that session', {
    skip: process.platform !== 'linux' && notApplicable('it needs a second loopback address'),
  }, async () => {
    // The first connections come from another host than the later ones, as they do when a proxy has just
    // woken a sleeping Mysql.
    let localAddress = '127.0.0.2';
    const relay = createServer({ allowHalfOpen: true }, (near) => {
      const far = connect({ host: HOST, port: bench.server.port, localAddress });
      pipeline(near, far, near, () => undefined);
    });
    await once(relay.listen(0, HOST).unref(), 'listening');
    const primary = { host: HOST, port: (relay.address() as AddressInfo).port };
    const pooler = await bench.pooler({ primary, halfCloseGraceMs: 0, waitTimeoutMs: 30_000 });
    await holding(INCREMENT);
    await dieDuring(pooler, INCREMENT);
    localAddress = HOST;
    assert.equal(await value(await bench.connect(pooler), 'SELECT 1'), 1);
    relay.close();
  });

  test('the queued statement of a pooled client that has left is cancelled instead of running later', async () => {
    const pooler = await bench.pooler({ serverConnections: 1, halfCloseGraceMs: 100 });
    const [[client, socket], holder] = [await withSocket(pooler), await bench.connect(pooler)];
    await holder.query('BEGIN');
    const response = client.query(INCREMENT);
    socket.end();
    await assert.rejects(response, { errno: 1317 });
    await holder.query('COMMIT');
    assert.equal(await value(await bench.connect(pooler), 'SELECT n FROM counter'), 0);
  });
});
