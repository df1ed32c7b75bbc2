/** A user finds a mistake with `kubectl mysql history`, and repairs it with the commands that it prints. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { delimiter } from 'node:path';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { conditionOf } from '../../../src/api/mysql.ts';
import { eventually } from '../../support/eventually.ts';
import { temporaryFolder } from '../../support/folder.ts';
import { exits, installPlugin } from '../../support/plugin.ts';
import { noSite, Site } from '../support/site.ts';

const TABLE = "shop.`Jo's #1 商`";

test('the commands that kubectl mysql history prints restore deleted rows into a copy, and put them back into the live table under writes', {
  skip: noSite,
}, async () => {
  process.env.ARCHIVE_EVERY = '1';
  await using site = await Site.create();
  using folder = temporaryFolder();
  await site.setSecret('s3', { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'key' });
  await site.apply('db', {
    size: 1,
    backup: { store: { bucket: 'backups', credentialsSecret: 's3' } },
  });
  await eventually(
    'it is Protected',
    150,
    async () => conditionOf((await site.mysql('db')).status, 'Protected')?.status === 'True',
  );
  await site.sql('db', [
    'CREATE DATABASE shop',
    `CREATE TABLE ${TABLE} (id INT PRIMARY KEY, note TEXT)`,
    `INSERT INTO ${TABLE} VALUES (1, 'private'), (2, 'private')`,
    `DELETE FROM ${TABLE}`,
    `INSERT INTO ${TABLE} VALUES (3, 'later')`,
  ]);

  const { said } = await exits(
    0,
    site.plugin('history', 'db', '--since=1h', '--database=shop', '--kind=delete'),
  );
  assert.match(said, /^TIME .*\n.* delete shop\.Jo's #1 商\n\nSearched /);
  assert.match(said, /^ {2}kubectl mysql undo db [-\da-f]{36}:\d+/m);
  assert.doesNotMatch(said, /private/);
  assert.doesNotMatch(await site.kubectl(['get', 'jobs']), /history/);

  installPlugin(folder.path);
  const env = { ...process.env, PATH: [folder.path, process.env.PATH].join(delimiter) };
  const runPrinted = (verb: string, more = '') => {
    const [command] = new RegExp(`^ {2}kubectl mysql ${verb} .*`, 'm').exec(said) ?? assert.fail(said);
    return promisify(execFile)('sh', ['-ec', command + more], { cwd: folder.path, env, timeout: 240_000 });
  };
  await runPrinted('restore');
  const ids = async (name: string) =>
    (await site.sql(name, [`SELECT id FROM ${TABLE} ORDER BY id`])).map(({ id }) => Number(id));
  assert.deepEqual(await ids(/ restore db (\S+)/.exec(said)?.[1] ?? assert.fail(said)), [1, 2]);
  assert.deepEqual(await ids('db'), [3]);

  const later = [3];
  let isUndoing = true;
  const write = async () => {
    for (let id = 4; isUndoing; id += 1) {
      await site.sql('db', [`INSERT INTO ${TABLE} VALUES (${id}, 'later')`]);
      later.push(id);
      await pause(500);
    }
  };
  const undo = runPrinted('undo', ' --yes').finally(() => {
    isUndoing = false;
  });
  const [{ stdout, stderr }] = await Promise.all([undo, write()]);
  assert.match(stdout, /^shop\.Jo's #1 商 +2 +0 +0 +0$/m);
  assert.match(stdout, /^The old rows come from the binary log/m);
  assert.doesNotMatch(stdout + stderr, /private/);
  assert.deepEqual(await ids('db'), [1, 2, ...later]);
  assert.doesNotMatch(await site.kubectl(['get', 'jobs']), /undo/);
  assert.match(await site.kubectl(['get', 'events']), /Undone/);
});
