/** spec.sleep under `npm start`: a real server, the real doorbell and the real client. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { INSTALLED, noMysqld, without } from '../support/installation.ts';
import { Start } from '../support/start.ts';

test('an idle Mysql falls asleep, and the first client gets its row', {
  skip: noMysqld || without('clone', '8.0.17'),
}, async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'sleep-'));
  const file = join(folder.path, 'mysql.yaml');
  const spec = { size: 1, image: 'mysql:8.4', sleep: { afterIdle: '1m' } };
  await writeFile(
    file,
    JSON.stringify({ apiVersion: 'example.com/v1alpha1', kind: 'Mysql', metadata: { name: 'shop' }, spec }),
  );
  const start = new Start('--file', file);
  try {
    await start.sql('shop', 'CREATE DATABASE app', 'CREATE TABLE app.t SELECT 7 AS id');
    await start.reported('state', ({ state }) => state === 'Asleep');
    const { port, password } = await start.reported('client');
    const login = ['--no-defaults', '-h127.0.0.1', `-P${port}`, '-uroot', `-p${password}`];
    const { stdout } = await promisify(execFile)(INSTALLED?.mysql ?? '', [
      ...login,
      '-NBe',
      'SELECT id FROM app.t',
    ]);
    assert.equal(stdout, '7\n');
  } finally {
    await start.end('SIGINT');
  }
});
