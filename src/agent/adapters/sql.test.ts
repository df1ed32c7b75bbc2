import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scriptedServer } from '../../../test/support/scripted-server.ts';
import { inSession } from './sql.ts';

const LOGIN = { host: '127.0.0.1', user: 'u', ssl: { ca: [], rejectUnauthorized: false }, timeout: 20_000 };

test('a session speaks UTF-8, whatever the default character set of the server', async () => {
  await using server = await scriptedServer('8.0.40');
  assert.deepEqual(await inSession({ ...LOGIN, port: server.port }, (sql) => sql.results('DO 0')), []);
  assert.match(server.reported[0] ?? '', /^SET NAMES utf8mb4/);
});
