/** A follower is deleted, and a Mysql of its name is applied. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../support/eventually.ts';
import { aFollower, noFollower } from '../support/follower.ts';

test('a promoted Mysql comes back with its data, and leaves nothing to a new one without them', {
  skip: noFollower,
}, async () => {
  await using follower = await aFollower(1);
  const { site, source, follow, sql, ids } = follower;
  const promoted = { size: 1, follow: { ...follow, promote: true } };
  await source.sql('SET GLOBAL super_read_only = ON');
  await site.apply('db', promoted);
  await site.until('db', 'Healthy');
  await eventually('it takes a write', 30, () => sql('INSERT INTO app.t VALUES (2)'));

  await site.kubectl(['delete', 'mysql', 'db']);
  await site.apply('db', { size: 1, follow });
  await site.until('db', 'Invalid', /remove spec\.follow.*loses every write since the promotion/);
  // after a rehearsal, this would pass for the cutover
  await site.apply('db', promoted);
  await site.until('db', 'Invalid');
  await site.kubectl(['delete', 'mysql', 'db']);
  await site.apply('db', promoted);
  await site.until('db', 'Healthy');
  await eventually('it takes a write', 30, () => sql('INSERT INTO app.t VALUES (3)'));
  assert.deepEqual(await ids(), [1, 2, 3]);

  await site.remove('db');
  await site.apply('db', { size: 1 });
  const { status } = await site.until('db', 'Healthy');
  assert.deepEqual([status?.bootstrap?.standalone, status?.groupName], [true, undefined]);
  await eventually('it takes a write', 30, () => sql('CREATE DATABASE fresh'));
  await sql('CREATE TABLE fresh.keyless (id INT)', 'INSERT INTO fresh.keyless VALUES (1)');
});
