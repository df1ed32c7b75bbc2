import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer as createHttpServer, type IncomingHttpHeaders } from 'node:http';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { createConnection } from 'mysql2/promise';
import { eventually } from '../../test/support/eventually.ts';
import { queryDoorbellAt } from '../controller/features/sleep/observe-doorbells.ts';
import { eventRouteOf } from '../runtime/event/route-to-mysql.ts';
import { type DoorbellSettings, settingsFrom } from './settings-from-env.ts';
import { startDoorbell } from './wake-on-connect-proxy.ts';

const host = '127.0.0.1';
async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, host).unref(), 'listening');
  return (server.address() as AddressInfo).port;
}

/**
 * Starts a doorbell with a fake primary, which greets and echoes once `up` is set, and a fake reconciler,
 * which refuses the first notification.
 */
async function aDoorbell(settings: Partial<DoorbellSettings> = {}) {
  const world = { up: false, dials: 0, notifications: [] as IncomingHttpHeaders[] };
  const primary = createServer((socket) => {
    world.dials += 1;
    socket.on('error', () => undefined);
    if (!world.up) return void socket.destroy();
    socket.write('hello');
    socket.pipe(socket);
  });
  const operator = createHttpServer(({ method, headers }, response) => {
    if (method === 'POST') world.notifications.push(headers);
    response.writeHead(world.notifications.length === 1 ? 503 : 204).end();
  });
  const notifyUrl = `http://${host}:${await portOf(operator)}/`;
  const doorbell = await startDoorbell(
    {
      mysql: 'shop/db',
      primary: { host, port: await portOf(primary) },
      notifyUrl,
      host,
      sqlPort: 0,
      statusPort: 0,
      ...settings,
    },
    () => undefined,
  );
  return Object.assign(world, {
    doorbell,
    dial: () => connect(doorbell.sqlPort, host).on('error', () => undefined),
    login: () => createConnection({ host, port: doorbell.sqlPort, connectTimeout: 60_000 }),
    ask: (check = false) => queryDoorbellAt(host, doorbell.statusPort, check, new AbortController().signal),
    async [Symbol.asyncDispose]() {
      await doorbell[Symbol.asyncDispose]();
      for (const server of [primary, operator]) server.close();
    },
  });
}

test('the doorbell holds clients silently, retries a failed wake-up notification, and relays every byte once the primary is up', async () => {
  await using it = await aDoorbell();
  const clients = Array.from({ length: 20 }, it.dial);
  await eventually('it notifies again', 30, async () => it.notifications.length >= 2);
  const { 'ce-type': type, 'ce-subject': subject } = it.notifications[0] ?? {};
  assert.partialDeepStrictEqual(eventRouteOf({ type, subject } as never), {
    ref: { namespace: 'shop', name: 'db' },
  });
  await eventually('it says so', 30, async () => (await it.ask())?.ringing ?? false);
  assert.deepEqual(new Set(clients.map(({ bytesRead }) => bytesRead)), new Set([0]));
  it.up = true;
  const sent = randomBytes(500_000);
  await Promise.all(
    clients.map(async (client) => {
      await once(client, 'readable');
      client.write(sent);
      let received = Buffer.alloc(0);
      for await (const chunk of client) {
        received = Buffer.concat([received, chunk]);
        if (received.length >= sent.length + 5) break;
      }
      assert.ok(received.equals(Buffer.concat([Buffer.from('hello'), sent])));
    }),
  );
  await eventually(
    'no connection is left',
    30,
    async () => it.doorbell.clients === 0 && (await it.ask())?.ringing === false,
  );
});

test('the doorbell keeps asking the reconciler to wake the Mysql after the waiting client has disconnected', async () => {
  await using it = await aDoorbell();
  const client = it.dial();
  await eventually('it notifies', 30, async () => it.notifications.length >= 1);
  client.destroy();
  await eventually(
    'it notifies again',
    30,
    async () => it.doorbell.clients === 0 && it.notifications.length >= 2,
  );
});

test("a TCP probe or a client that sends data before MySQL's greeting does not wake a sleeping Mysql", async () => {
  await using it = await aDoorbell();
  assert.equal((await buffer(it.dial().end())).length, 0);
  const other = it.dial();
  other.write('GET / HTTP/1.1\r\n\r\n');
  await once(other.resume(), 'close');
  await eventually('it has dialled for both', 30, async () => it.dials >= 2 && it.doorbell.clients === 0);
  assert.deepEqual([it.notifications, (await it.ask())?.ringing], [[], false]);
});

test('the doorbell sends a MySQL error to a client when the wake-up times out or too many connections are waiting', async () => {
  await using slow = await aDoorbell({ timeout: 300 });
  await assert.rejects(slow.login(), {
    errno: 1053,
    message: /shop\/db did not wake within 0.3 s.*describe mysql db -n shop/,
  });
  await using full = await aDoorbell({ maxHeld: 1 });
  full.dial();
  await eventually('one is held', 30, async () => full.doorbell.clients === 1);
  await assert.rejects(full.login(), { errno: 1053, message: /holds 1 connection already/ });
});

test("the doorbell's connectivity check reports whether it reaches the reconciler and the primary, without waking the Mysql", async () => {
  await using it = await aDoorbell();
  await eventually('only the function', 30, async () => {
    const answer = await it.ask(true);
    return answer?.reachesFunction === true && !answer.reachesPrimary;
  });
  it.up = true;
  await eventually('the primary too', 30, async () => (await it.ask(true))?.reachesPrimary ?? false);
  assert.deepEqual(it.notifications, []);
});

test('the doorbell names a missing environment variable in its error', () => {
  assert.throws(() => settingsFrom({ PRIMARY: 'db-awake.shop.svc:3306' }), /DATABASE is not set/);
});
