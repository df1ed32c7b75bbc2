/** Runs a source against a group of three, through a switchover, a failover, kills and a failing sink. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../support/eventually.ts';
import { Random, SEED } from '../../support/random.ts';
import { caughtUp } from '../support/content.ts';
import { Machine } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { bringBack, failOver, switchOver } from '../support/source/churn.ts';
import { ACCOUNTS_TABLE, writeToAccounts } from '../support/source/histories.ts';
import { fillItems, IndexSink, ITEMS_TABLE, idsOf, writeToItems } from '../support/source/index-sink.ts';
import { Mirror } from '../support/source/mirror.ts';
import { prepareForSources, SourceRig } from '../support/source/rig.ts';
import { Scene } from '../support/undo/scene.ts';

const skip = noMysqld || without('sources', '8.0.20');
const ITEMS = 3_000;

let scene: Scene;
before(async () => {
  if (skip) return;
  const machine = await Machine.create();
  // A killed member needs this in its option file, where spec.config would put it.
  machine.settings = ['binlog_row_metadata=FULL'];
  scene = await Scene.create(3, machine);
  await prepareForSources(scene.primary);
});
after(() => scene?.[Symbol.asyncDispose]());

test('an empty index converges to a full table under writes, DDL, a failover, kills and a slow, failing sink, and never has two requests for one row', {
  skip,
}, async () => {
  await scene.sql('CREATE DATABASE shop', 'USE shop', ITEMS_TABLE, ...fillItems(ITEMS));
  await using source = await SourceRig.create(scene, 'shop.items');
  const [random, luck] = [new Random(`${SEED} items`), new Random(`${SEED} index`)];
  const [index, open] = [new IndexSink(), new Set<number>()];
  const requests = { overlapping: 0, most: 0 };
  // The sink takes only so many rows of the backfill before the next trouble, so that each trouble meets it.
  let allowedReads = 0;
  source.receiver.answer = ({ id, data }, response) => {
    const ids = idsOf(data);
    requests.overlapping += Number(ids.some((one) => open.has(one)));
    for (const one of ids) open.add(one);
    requests.most = Math.max(requests.most, open.size);
    const isTaken = !luck.chance(0.02) && (data.op !== 'r' || index.counts.reads < allowedReads);
    const answer = () => {
      for (const one of ids) open.delete(one);
      if (isTaken) index.apply(id, data);
      // Some answers are lost after the event has been applied.
      if (luck.chance(0.01)) response.destroy();
      else response.writeHead(isTaken ? 200 : 503).end();
    };
    return void setTimeout(answer, luck.chance(0.01) ? 200 : luck.below(10));
  };
  await source.backfill('first', { concurrency: 16 });
  let isOver = false;
  const writer = (async () => {
    for (let stamp = 1; !isOver && stamp < 5_000; stamp += 1, await pause(30))
      await scene.sql('USE shop', writeToItems(random, stamp, ITEMS, 4)).catch(() => undefined);
  })();
  try {
    for (const trouble of [
      () => source.restart({}, true),
      () => scene.sql('ALTER TABLE shop.items ADD COLUMN more INT FIRST'),
      async () => bringBack(scene, await failOver(scene)),
      () => source.restart({}, true),
    ]) {
      allowedReads += ITEMS / 8;
      await eventually('more rows arrive', 90, async () => index.counts.reads >= allowedReads - 100);
      await trouble();
    }
    allowedReads = Number.POSITIVE_INFINITY;
    await source.backfillReports('Complete');
  } finally {
    isOver = true;
    await writer;
  }
  await source.caughtUp();
  const { outOfOrder, changedUnderSameId, changes } = index.counts;
  const wrong = index.differences(await scene.sql('SELECT id, stamp, note FROM shop.items'));
  assert.deepEqual(
    [wrong, outOfOrder, changedUnderSameId, requests.overlapping],
    [[], 0, 0, 0],
    `SEED=${SEED}`,
  );
  assert.ok(changes > 100 && requests.most > 8, JSON.stringify({ changes, ...requests }));
});

test("a source's events rebuild the table through changes of the primary, purges, kills and a failing sink, and keep their ids on every member", {
  skip,
}, async () => {
  const first = scene.primary;
  const [second = assert.fail(), third = assert.fail()] = scene.members.filter((one) => one !== first);
  await scene.sql('CREATE DATABASE app', 'USE app', ACCOUNTS_TABLE);
  await using source = await SourceRig.streaming(scene, 'app.accounts');
  const [random, sinkLuck] = [new Random(SEED), new Random(`${SEED} sink`)];
  const { receiver } = source;
  const start = source.record?.data;
  receiver.answer = (_, response) => {
    if (sinkLuck.chance(0.02)) return void response.destroy();
    return sinkLuck.chance(0.03) ? 503 : 200;
  };
  const write = () =>
    scene.sql(
      'USE app',
      `SET binlog_transaction_compression = ${random.below(2)}`,
      writeToAccounts(random, 40, 6),
      writeToAccounts(random, 40, 6),
    );

  // The new primary has no log of what the source has yet to read, as after its clone.
  await source.stop();
  await write();
  await caughtUp(second, first);
  const file = (await second.sql('FLUSH BINARY LOGS', 'SHOW BINARY LOGS')).at(-1)?.Log_name;
  await second.sql(`PURGE BINARY LOGS TO '${file}'`);
  await switchOver(scene, second);
  await write();
  await source.restart();
  await source.caughtUp();

  // Before MySQL 8.3, the last transaction is now a view change, for which each member logs another time.
  await third.sql('STOP GROUP_REPLICATION', 'START GROUP_REPLICATION');
  await caughtUp(third, second);
  await source.caughtUp();
  await source.stop();
  scene.primary = first;
  await source.restart();
  await source.reports('Streaming');
  scene.primary = second;

  let isOver = false;
  const writers = [1, 2].map(async () => {
    for (let round = 0; !isOver && round < 2_000; round += 1, await pause(150))
      await write().catch(() => undefined);
  });
  const progresses = async () => {
    const known = receiver.distinct.length;
    await eventually('more events arrive', 90, async () => receiver.distinct.length > known + 30);
  };
  try {
    for (const trouble of [
      () => source.restart({}, true),
      () => switchOver(scene, first),
      () => source.restart({}, true),
      () => failOver(scene),
    ]) {
      await progresses();
      await trouble();
    }
    await progresses();
  } finally {
    isOver = true;
    await Promise.all(writers);
  }
  await source.caughtUp();
  const events = receiver.distinct;
  const db = await scene.connect();
  const mirror = new Mirror(db, 'app');
  try {
    await mirror.apply(events);
    assert.deepEqual(await mirror.differences(), [], `SEED=${SEED}`);
  } finally {
    db.destroy();
  }

  // The log of the secondary gives each change the same id. That member then leaves its group and sends only
  // heartbeats, so the source has to notice by itself that the primary is another one.
  const byId = (all: typeof events) =>
    new Map(all.map(({ id, data }) => [id, [data.op, data.before, data.after]]));
  const { primary } = scene;
  await source.stop();
  receiver.accepted.length = 0;
  receiver.answer = () => 200;
  source.createRecord(start);
  scene.primary = primary === third ? second : third;
  await caughtUp(scene.primary, primary);
  await source.restart();
  await source.caughtUp();
  assert.deepEqual(byId(receiver.accepted), byId(events));
  await scene.sql('STOP GROUP_REPLICATION');
  scene.primary = primary;
  await scene.sql("INSERT INTO app.accounts VALUES (-1, 0, '')");
  await source.caughtUp();
  assert.deepEqual(receiver.accepted.at(-1)?.data.key, { id: -1 });
});
