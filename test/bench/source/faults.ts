/** Counts the events that are lost, wrong or out of order while primaries and the source are killed. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { serveCluster } from '../../../src/dev/fakes/serve-cluster.ts';
import { Machine } from '../../mysqld/support/group.ts';
import { bringBack, failOver } from '../../mysqld/support/source/churn.ts';
import { prepareForSources } from '../../mysqld/support/source/rig.ts';
import { Scene } from '../../mysqld/support/undo/scene.ts';
import { eventually } from '../../support/eventually.ts';
import { Random, SEED } from '../../support/random.ts';
import { startSource } from './senders.ts';
import { BenchSink } from './sink.ts';

const KEYS = 10_000;
const ROWS_IN_WRITE = 200;
const LONG_SECONDS = 3_600;

/**
 * Each change raises its row's version by one, so the versions show every event that is missing or misplaced.
 */
export async function countFaults(rows: number, failovers: number) {
  const machine = await Machine.create();
  // A killed member needs this in its option file, where spec.config would put it.
  machine.settings = ['binlog_row_metadata=FULL'];
  await using scene = await Scene.create(3, machine);
  const [first = scene.primary, ...others] = scene.members;
  await prepareForSources(first, ...others);
  await scene.sql('CREATE DATABASE app', 'CREATE TABLE app.counters (id INT PRIMARY KEY, version BIGINT)');
  await using served = await serveCluster();
  await using sink = await BenchSink.start();
  // This proxy stands for the primary Service.
  const service = createServer((near) => {
    const far = connect(scene.primary.port, '127.0.0.1');
    near
      .on('error', () => far.destroy())
      .pipe(far)
      .on('error', () => near.destroy())
      .pipe(near);
  });
  await once(service.listen(0, '127.0.0.1').unref(), 'listening');
  const start = () => startSource(served, scene.members, (service.address() as AddressInfo).port, sink.url);

  const [seen, versions] = [new Map<string, string>(), new Map<number, number>()];
  const counts = { outOfOrder: 0, changedUnderSameId: 0 };
  sink.onEvent = ({ before, after }, id) => {
    const content = `${after?.id} ${after?.version}`;
    counts.changedUnderSameId += Number((seen.get(id) ?? content) !== content);
    if (seen.has(id)) return;
    seen.set(id, content);
    const known = versions.get(Number(after?.id)) ?? 0;
    counts.outOfOrder += Number(
      Number(before?.version ?? 0) !== known || Number(after?.version) !== known + 1,
    );
    versions.set(Number(after?.id), Number(after?.version));
  };
  let source = start();
  const dumps =
    "SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_USER = 'event_source' AND PROCESSLIST_COMMAND LIKE 'Binlog Dump%'";
  await eventually('the source reads', 60, async () => (await scene.sql(dumps)).length > 0);

  // The writers are held to an equal share of the rows for each failover, so that each meets writes.
  const random = new Random(SEED);
  let [written, allowed] = [0, 0];
  const writers = [1, 2].map(async () => {
    for (let round = 0; written < rows && round < LONG_SECONDS * 100; round += 1) {
      const from = random.below(KEYS);
      const values = Array.from({ length: ROWS_IN_WRITE }, (_, at) => `(${from + at}, 1)`);
      const write = () =>
        scene.sql(`INSERT INTO app.counters VALUES ${values} ON DUPLICATE KEY UPDATE version = version + 1`);
      if (written < allowed)
        await write().then(
          () => (written += ROWS_IN_WRITE),
          () => pause(300),
        );
      else await pause(100);
    }
  });
  try {
    for (let round = 1; round <= failovers; round += 1) {
      const share = rows / failovers;
      const reaches = (part: number) =>
        eventually('the writers go on', 600, async () => written >= (round - 1 + part) * share);
      allowed = round * share;
      await reaches(0.2);
      await source[Symbol.asyncDispose]();
      source = start();
      await reaches(0.6);
      await bringBack(scene, await failOver(scene));
      console.error(`… failover ${round} of ${failovers}: ${written} rows written, ${seen.size} received`);
    }
    await Promise.all(writers);
    const table = await scene.sql('SELECT id, version FROM app.counters');
    const changes = table.reduce((sum, [, version]) => sum + Number(version), 0);
    await eventually('all events have arrived', LONG_SECONDS, async () => seen.size >= changes).catch(
      () => undefined,
    );
    const wrongRows = table.filter(([id, version]) => versions.get(Number(id)) !== Number(version)).length;
    return {
      changes,
      failovers,
      kills: failovers,
      lost: changes - seen.size,
      wrongRows,
      ...counts,
      duplicates: sink.count - seen.size,
    };
  } finally {
    written = rows;
    await source[Symbol.asyncDispose]();
    service.close();
  }
}
