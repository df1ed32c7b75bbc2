import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { scriptedServer } from '../../../test/support/scripted-server.ts';
import { AS_BYTES } from './driver.ts';
import { inSession } from './session.ts';

const LOGIN = { host: '127.0.0.1', user: 'u', ssl: { ca: [], rejectUnauthorized: false }, timeout: 20_000 };

test("a MySQL session uses utf8mb4, whatever the server's default character set is", async () => {
  await using server = await scriptedServer('8.0.40');
  assert.deepEqual(await inSession({ ...LOGIN, port: server.port }, (sql) => sql.results('DO 0')), []);
  assert.match(server.reported[0] ?? '', /^SET NAMES utf8mb4/);
});

test('a session that sends bytes sends only its own statements, and keeps their bytes after SET NAMES', async () => {
  await using server = await scriptedServer('8.4.2', () => ({ charset: 'utf8mb4' }));
  const statements = ["DO 'SET NAMES latin1'", "DO 'é'"];
  await inSession({ ...LOGIN, ...AS_BYTES, port: server.port }, async (sql) => {
    for (const statement of statements) await sql.results(Buffer.from(statement).toString('latin1'));
  });
  assert.deepEqual(server.reported.slice(1), statements);
});

test('a query does not time out when its reply arrived while the agent was starved of CPU', async ({
  mock,
}) => {
  await using server = await scriptedServer('8.4.2');
  await inSession({ ...LOGIN, port: server.port }, async (sql) => {
    mock.timers.enable({ apis: ['setTimeout'] });
    const answer = sql.results('DO 0');
    for (let turn = 0; turn < 10_000 && !server.reported.includes('DO 0'); turn += 1) await nextTurn();
    mock.timers.tick(LOGIN.timeout);
    assert.deepEqual(await answer, []);
  });
});

test("a session's limit on reply size covers all of its replies together, unless it is set to apply per statement", async () => {
  await using server = await scriptedServer('8.4.2');
  const talk = (isLimitPerStatement: boolean) =>
    inSession({ ...LOGIN, port: server.port, replyLimit: 640, isLimitPerStatement }, async (sql) => {
      for (let count = 0; count < 25; count += 1) await sql.results('DO 0');
    });
  await talk(true);
  await assert.rejects(talk(false), /its replies exceed/);
});
