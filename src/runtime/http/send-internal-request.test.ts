import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { connectionPool, NotConnected, send } from './send-internal-request.ts';

const timeoutMs = 20_000;

async function aServer(context: TestContext, listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  context.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return { server, url: new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`) };
}

test('a body is read up to its limit in bytes', async (context) => {
  const { url } = await aServer(context, (_, response) => response.end('ää'));
  assert.equal((await send(url, { timeoutMs, maxBodyBytes: 4 })).body, 'ää');
  await assert.rejects(send(url, { timeoutMs, maxBodyBytes: 3 }), /more than 3 bytes/);
});

test('a body that never ends delays only the caller who reads it, until the timeout', async (context) => {
  const { url } = await aServer(context, (_, response) => response.write('a'));
  assert.equal((await send(url, { timeoutMs })).ok, true);
  await assert.rejects(send(url, { timeoutMs: 100, maxBodyBytes: 9 }), /no answer within 0.1 s/);
});

test('a refused connection is told apart from a broken one', async (context) => {
  const { server, url } = await aServer(context, ({ socket }) => socket.destroy());
  await assert.rejects(send(url, { timeoutMs }), { name: 'Error', code: 'ECONNRESET' });
  await once(server.close(), 'close');
  await assert.rejects(send(url, { timeoutMs }), NotConnected);
});

test('the requests of a pool share a connection', async (context) => {
  const sockets = new Set<unknown>();
  const { url } = await aServer(context, ({ socket }, response) => {
    sockets.add(socket);
    response.end('unread');
  });
  const pool = connectionPool(url);
  for (let round = 0; round < 3; round += 1) await send(url, { timeoutMs, pool });
  assert.equal(sockets.size, 1);
});
