/** spec.sleep with spec.primary, under `npm start`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createConnection } from 'mysql2/promise';
import { noSite, Site } from './site.ts';

test('the client that wakes a Mysql gets the wanted primary, and keeps its connection', {
  skip: noSite,
}, async () => {
  await using site = await Site.create();
  await site.apply('db', { size: 2, primary: 1, sleep: { afterIdle: '1m' } });
  await site.until('db', 'Healthy', /db-1 accepts writes/, 150);
  await site.sql('db', ['CREATE DATABASE app', 'CREATE TABLE app.t (id SERIAL PRIMARY KEY)']);
  await site.until('db', 'Asleep', /./, 180);
  const client = await createConnection({
    host: '127.0.0.1',
    port: await site.port('db'),
    user: 'root',
    password: await site.secret('db-credentials', 'root-password'),
    connectTimeout: 120_000,
    ssl: { rejectUnauthorized: false },
  });
  try {
    client.on('error', () => undefined);
    assert.deepEqual((await client.query('SELECT @@server_id - 1 AS ordinal'))[0], [{ ordinal: 1 }]);
    await site.until('db', 'Healthy', /db-1 accepts writes/);
    await client.query('INSERT INTO app.t VALUES ()');
  } finally {
    client.destroy();
  }
});
