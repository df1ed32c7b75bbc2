/**
 * Tests the pooler of a restored Mysql, whose replayed binary log contains the setup of the original Mysql's
 * pooler.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { createConnection } from 'mysql2/promise';
import { conditionOf } from '../../../src/api/mysql.ts';
import { eventually } from '../../support/eventually.ts';
import { INSTALLED } from '../support/installation.ts';
import { applyPooled, noPooler, poolerSays } from '../support/pooled.ts';
import { Site } from '../support/site.ts';

const store = { bucket: 'backups', credentialsSecret: 's3' };

test("the pooler of a restored Mysql shares connections, and gets a user's password from the operator while the Mysql sleeps", {
  skip: noPooler,
}, async () => {
  await using site = await Site.create();
  await site.setSecret('s3', { AWS_ACCESS_KEY_ID: 'me', AWS_SECRET_ACCESS_KEY: 'secret' });
  await site.apply('old', { size: 1, backup: { store } });
  await eventually(
    'a backup',
    180,
    async () => conditionOf((await site.mysql('old')).status, 'Protected')?.status === 'True',
  );
  const users = ['app', 'night'].map((name) => ({ name, owner: ['shop'] }));
  await site.patch('old', { databases: [{ name: 'shop' }], users, pooler: { replicas: 1 } });
  await eventually('the users have the probe', 90, async () => {
    const granted = "SELECT 1 FROM mysql.procs_priv WHERE User IN ('app', 'night')";
    return (await site.sql('old', [granted])).length === users.length;
  });
  await site.sql('old', ['CREATE TABLE shop.t (id INT PRIMARY KEY)', 'INSERT shop.t VALUES (7)']);
  // Hibernating archives the last writes.
  await site.patch('old', { size: 0 });
  await site.until('old', 'Hibernated', /./, 180);

  const login = await applyPooled(site, {
    users,
    restore: { name: 'old', store },
    sleep: { afterIdle: '1m' },
  });

  await poolerSays(site, /^Serving.* connections\.$/);
  const idle = await createConnection({ ...login, allowPublicKeyRetrieval: true, rowsAsArray: true });
  await idle.query('SET lock_wait_timeout = 77');
  // Falling asleep shows that the idle client is not pinned to a server connection, which would keep the
  // Mysql awake.
  await site.until('db', 'Asleep', /./, 180);
  const withoutKey = [
    ...['--no-defaults', `--host=${login.host}`, `--port=${login.port}`, '--ssl-mode=DISABLED'],
    ...['--user=night', `--password=${await site.secret('db-night', 'password')}`],
  ];
  const select = async () =>
    (await promisify(execFile)(INSTALLED?.mysql ?? '', [...withoutKey, '-NBe', 'SELECT id FROM shop.t']))
      .stdout;
  await assert.rejects(select(), /2061/);
  assert.equal(await eventually('the pod has the password', 90, select), '7\n');
  assert.equal(String((await idle.query('SELECT @@lock_wait_timeout'))[0]), '77');
  await idle.end();
});
