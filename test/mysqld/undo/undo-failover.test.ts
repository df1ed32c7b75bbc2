/** Undoes mistakes in a group of three: with a lagging secondary, and across an eviction and a failover. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../support/eventually.ts';
import { checkOut, FIRST_RELEASE_OF } from '../../support/release.ts';
import { caughtUp } from '../support/content.ts';
import { select } from '../support/defaults.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { UndoJob } from '../support/undo/job.ts';
import { Scene } from '../support/undo/scene.ts';

const PARENTS = 200;
const LIMIT = 6 * 2 ** 20;

const skip = noMysqld || without('undo', '8.0.23');

let scene: Scene;
before(async () => {
  if (!skip) scene = await Scene.create(3);
});
after(() => scene?.[Symbol.asyncDispose]());

test('a secondary applies the deletion of a parent only after the undo that has taken its children away', {
  skip,
}, async () => {
  await scene.sql(
    'CREATE DATABASE family',
    'USE family',
    'CREATE TABLE parents (id INT PRIMARY KEY)',
    'CREATE TABLE children (id INT PRIMARY KEY, parent INT, FOREIGN KEY (parent) REFERENCES parents (id))',
    'INSERT INTO parents VALUES (1), (2), (3)',
    'INSERT INTO children VALUES (1, 1)',
  );
  const mistake = await scene.mistake(
    'USE family',
    'UPDATE children SET parent = 2',
    'INSERT INTO children VALUES (2, 3)',
  );
  const secondary = scene.members[1] ?? assert.fail();
  await caughtUp(secondary, scene.primary);
  await using job = await scene.undo([mistake], { run: 'undo-log' });
  await job.plan();
  const reader = await secondary.connect();
  // A row lock would not delay the undo there, because the applier rolls back whoever holds it.
  await reader.query('LOCK TABLES family.children READ');
  await job.confirm();
  await scene.sql('DELETE FROM family.parents WHERE id = 2', 'DELETE FROM family.parents WHERE id = 3');
  // Give the secondary time to apply the deletions too early.
  await pause(1_000);
  reader.destroy();
  await caughtUp(secondary, scene.primary);
  assert.equal(await select(secondary, 'SELECT COUNT(*) FROM family.parents'), 1);
});

test('a secondary keeps that order too if the children have to be removed without checks, and a client keeps trying to delete their parent', {
  skip,
}, async () => {
  // A checked delete could cascade into a grandchild that refers to another key than the primary one.
  await scene.sql(
    ...['CREATE DATABASE unchecked', 'USE unchecked', 'CREATE TABLE parents (id INT PRIMARY KEY)'],
    'CREATE TABLE children (id INT PRIMARY KEY, code INT UNIQUE, parent INT, FOREIGN KEY (parent) REFERENCES parents (id))',
    'CREATE TABLE grandchildren (id INT PRIMARY KEY, code INT, FOREIGN KEY (code) REFERENCES children (code))',
    'INSERT INTO parents VALUES (1)',
  );
  const undo = await scene.planFromLog([
    await scene.mistake('INSERT INTO unchecked.children VALUES (1, 1, 1)'),
  ]);
  const secondary = scene.members[1] ?? assert.fail();
  await caughtUp(secondary, scene.primary);
  const reader = await secondary.connect();
  await reader.query('LOCK TABLES unchecked.children READ');
  const deletes = () => scene.sql('DELETE FROM unchecked.parents');
  await Promise.all([
    undo.confirm(),
    eventually('the parent is deleted', 120, deletes, { pauseMs: () => 5 }),
  ]);
  // Give the secondary time to apply the deletion too early.
  await pause(1_000);
  reader.destroy();
  await caughtUp(secondary, scene.primary);
  assert.equal(await select(secondary, 'SELECT COUNT(*) FROM unchecked.parents'), 0);
});

test('an undo in parts that the last release has begun goes on after an eviction and a failover, applies nothing twice, and never shows an orphan', {
  skip,
}, async () => {
  await scene.sql(
    'CREATE DATABASE app',
    'USE app',
    'CREATE TABLE parents (id INT PRIMARY KEY, filler MEDIUMTEXT)',
    'CREATE TABLE children (id INT PRIMARY KEY, parent INT, filler MEDIUMTEXT, FOREIGN KEY (parent) REFERENCES parents (id) ON DELETE CASCADE)',
    'CREATE TABLE counters (id INT PRIMARY KEY, hits INT, label VARCHAR(9))',
    `INSERT INTO parents WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${PARENTS}) SELECT i, REPEAT(LPAD(i, 32, 'x'), 800) FROM n`,
    'INSERT INTO children SELECT id, id, CONCAT(filler, filler) FROM parents',
    "INSERT INTO counters VALUES (1, 0, 'right')",
  );
  const checksums = (pod = scene.primary) => pod.sql('CHECKSUM TABLE app.parents, app.children');
  const original = await checksums();
  await scene.backUp();
  // The good transaction between the mistakes makes two steps, which that release has divided in its own way.
  const first = await scene.mistake('DELETE FROM app.parents');
  await scene.sql('INSERT INTO app.counters VALUES (2, 0, NULL)', 'DELETE FROM app.counters WHERE id = 2');
  const mistake = `${first},${await scene.mistake("UPDATE app.counters SET label = 'wrong'")}`;
  for (const member of scene.members) {
    await caughtUp(member, scene.primary);
    await member.sql(`SET GLOBAL group_replication_transaction_size_limit = ${LIMIT}`);
  }

  // A client counts in the row that the undo changes too, and looks for orphans.
  let [isOver, acknowledged, uncertain, orphans] = [false, 0, 0, 0];
  const client = (async () => {
    for (let round = 0; !isOver && round < 10_000; round += 1, await pause(200))
      await scene
        .sql(
          'UPDATE app.counters SET hits = hits + 1',
          'SELECT COUNT(*) FROM app.children WHERE parent NOT IN (SELECT id FROM app.parents)',
        )
        .then(
          ([row]) => ([acknowledged, orphans] = [acknowledged + 1, orphans + Number(row?.[0])]),
          () => (uncertain += 1),
        );
  })();
  const count = (table: string) => select(scene.primary, `SELECT COUNT(*) FROM app.${table}`).then(Number);
  /** Makes the undo wait at the part that puts this child back. */
  const holdAt = async (child: number) => {
    const holder = await scene.connect();
    for (const statement of ['BEGIN', `INSERT INTO app.children VALUES (${child}, NULL, '')`])
      await holder.query(statement);
    return holder;
  };
  const waitsForLock = ({ pod }: UndoJob) =>
    eventually(
      'the undo waits',
      120,
      async () =>
        Number(await select(scene.primary, 'SELECT COUNT(*) FROM performance_schema.data_lock_waits')) > 0 &&
        (await count('children')) > 0,
    ).catch((error) => assert.fail(`${error}\n${pod.log}`));
  try {
    {
      const env = { BACKUP_PROGRAM: join(checkOut(FIRST_RELEASE_OF.sources), 'functions/backup/main.ts') };
      await using evicted = await scene.undo([mistake], { env });
      assert.equal((await evicted.plan()).split?.limit, LIMIT);
      const holder = await holdAt(PARENTS / 2);
      await evicted.answer({ splitsTransactions: true });
      await waitsForLock(evicted);
      await evicted[Symbol.asyncDispose]();
      holder.destroy();
    }
    // The application deletes a row that is back already, which must stay deleted.
    const [[deleted, filler] = []] = await scene.sql(
      'SELECT id, filler FROM app.children ORDER BY id DESC LIMIT 1',
    );
    await scene.sql(`DELETE FROM app.children WHERE id = ${deleted}`);
    // It also changes parents that are back, which must not keep their children away.
    await scene.sql('UPDATE app.parents SET filler = UPPER(filler) WHERE id <= 20');
    const missing = PARENTS - 1 - (await count('children'));

    await using job = await scene.undo([mistake]);
    const { tables, committed } = await job.plan();
    assert.notEqual(committed, '');
    assert.equal(tables.find(({ table }) => table === 'children')?.putBack, missing);
    const holder = await holdAt(1);
    await job.answer({ splitsTransactions: true });
    await waitsForLock(job);
    const [lost, ...others] = scene.members;
    await lost?.kill();
    holder.destroy();
    scene.primary = await eventually('there is a new primary', 120, async () => {
      for (const member of others) if ((await select(member, '@@read_only')) === 0) return member;
      return false;
    });
    await job.line('result');
    assert.equal(await count('children'), PARENTS - 1);
    await scene.sql('UPDATE app.parents SET filler = LOWER(filler) WHERE id <= 20');
    await scene.sql(`INSERT INTO app.children VALUES (${deleted}, ${deleted}, '${filler}')`);
    for (const member of others) {
      await caughtUp(member, scene.primary);
      assert.deepEqual(await checksums(member), original);
    }
  } finally {
    isOver = true;
    await client;
  }
  const [[hits, label] = []] = await scene.sql('SELECT hits, label FROM app.counters');
  assert.deepEqual([label, orphans], ['right', 0]);
  assert.ok(
    acknowledged > 0 && acknowledged <= Number(hits) && Number(hits) <= acknowledged + uncertain,
    `${acknowledged} ${hits}`,
  );
});
