/** Runs a source against a group of three, through a switchover, a failover, kills and a failing sink. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../support/eventually.ts';
import { Random, SEED } from '../../support/random.ts';
import { caughtUp } from '../support/content.ts';
import { noMysqld, without } from '../support/installation.ts';
import { failOver, switchOver } from '../support/source/churn.ts';
import { ACCOUNTS_TABLE, writeToAccounts } from '../support/source/histories.ts';
import { Mirror } from '../support/source/mirror.ts';
import { prepareForSources, SourceRig } from '../support/source/rig.ts';
import { Scene } from '../support/undo/scene.ts';

test("a source's events rebuild the table through changes of the primary, purges, kills and a failing sink, and keep their ids on every member", {
  skip: noMysqld || without('sources', '8.0.20'),
}, async () => {
  await using scene = await Scene.create(3);
  const [first = assert.fail(), second = assert.fail(), third = assert.fail()] = scene.members;
  await prepareForSources(first, second, third);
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
