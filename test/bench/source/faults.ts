/** Counts the rows that are lost, wrong or out of order while primaries and the source are killed. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { sourceObjectName } from '../../../src/api/source.ts';
import { positionIn } from '../../../src/api/source-record.ts';
import { serveCluster } from '../../../src/dev/fakes/serve-cluster.ts';
import { contains, parseGtidSet } from '../../../src/mysql/gtid.ts';
import { executedOn } from '../../mysqld/support/content.ts';
import { Machine } from '../../mysqld/support/group.ts';
import { bringBack, failOver } from '../../mysqld/support/source/churn.ts';
import {
  fillItems,
  IndexSink,
  ITEMS_TABLE,
  idsOf,
  writeToItems,
} from '../../mysqld/support/source/index-sink.ts';
import { prepareForSources } from '../../mysqld/support/source/rig.ts';
import { Scene } from '../../mysqld/support/undo/scene.ts';
import { eventually } from '../../support/eventually.ts';
import { Random, SEED } from '../../support/random.ts';
import { startSource } from './senders.ts';
import { BenchSink } from './sink.ts';

const ROWS_IN_WRITE = 100;
const FILLED_AT_ONCE = 20_000;
const CONCURRENCY = 64;
const LONG_SECONDS = 3_600;

/** Half of the `rows` exist before the source starts, and the writes change as many. */
export async function countFaults(rows: number, failovers: number) {
  const machine = await Machine.create();
  // A killed member needs this in its option file, where spec.config would put it.
  machine.settings = ['binlog_row_metadata=FULL'];
  await using scene = await Scene.create(3, machine);
  const [first = scene.primary, ...others] = scene.members;
  await prepareForSources(first, ...others);
  const existing = rows / 2;
  await scene.sql('CREATE DATABASE app', 'USE app', ITEMS_TABLE, 'GRANT SELECT ON app.* TO event_source');
  for (let first = 0; first < existing; first += FILLED_AT_ONCE)
    await scene.sql('USE app', ...fillItems(Math.min(first + FILLED_AT_ONCE, existing), first));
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
  const settings = { concurrency: CONCURRENCY, backfill: { id: 'all', tables: ['app.*'], isChosen: false } };
  const start = () =>
    startSource(served, scene.members, (service.address() as AddressInfo).port, sink.url, settings);
  const position = () => {
    const { api } = served.cluster;
    return positionIn(api.find(api.kindOf('v1', 'ConfigMap'), 'default', sourceObjectName('changes')));
  };

  // Both the backfill and the writer are held to a share for each failover, so that every fault meets both.
  const [index, open, random, luck] = [
    new IndexSink(),
    new Set<number>(),
    new Random(SEED),
    new Random(`${SEED} sink`),
  ];
  const { counts } = index;
  let [share, overlapping, isOver] = [0, 0, false];
  const isAhead = () => (position()?.backfill?.rows ?? 0) > share * existing;
  let isSlow = false;
  using _ = setInterval(() => {
    isSlow = isAhead();
  }, 100);
  sink.onEvent = (data, id) => {
    const ids = idsOf(data);
    overlapping += Number(ids.some((one) => open.has(one)));
    index.apply(id, data);
    if (!(isSlow && data.op === 'r') && !luck.chance(0.01)) return undefined;
    for (const one of ids) open.add(one);
    return pause(isSlow && data.op === 'r' ? 100 : luck.below(20)).then(() =>
      ids.map((one) => open.delete(one)),
    );
  };
  let source = start();
  const writer = (async () => {
    for (let stamp = 1; !isOver && stamp < LONG_SECONDS * 100; stamp += 1)
      await (counts.changes < share * existing
        ? scene.sql('USE app', writeToItems(random, stamp, existing, ROWS_IN_WRITE)).catch(() => pause(300))
        : pause(100));
  })();
  try {
    let duringBackfill = 0;
    for (let round = 1; round <= failovers; round += 1) {
      const reaches = (part: number) =>
        eventually(
          'the changes go on',
          600,
          async () => counts.changes >= ((round - 1 + part) * existing) / failovers,
        );
      share = round / failovers;
      await reaches(0.2);
      await source[Symbol.asyncDispose]();
      source = start();
      await reaches(0.6);
      duringBackfill += Number(!position()?.backfill?.isDone);
      await bringBack(scene, await failOver(scene));
      console.error(`… failover ${round} of ${failovers}: ${JSON.stringify(counts)}`);
    }
    await eventually('all changes are written', 600, async () => counts.changes >= existing);
    isOver = true;
    await writer;
    const executed = await executedOn(scene.primary);
    await eventually('all events have arrived', LONG_SECONDS, async () => {
      const { done = '', backfill } = position() ?? {};
      return backfill?.isDone === true && contains(parseGtidSet(done), executed);
    });
    const wrongRows = index.differences(await scene.sql('SELECT id, stamp, note FROM app.items')).length;
    return { failovers, kills: failovers, duringBackfill, wrongRows, overlapping, ...counts };
  } finally {
    isOver = true;
    await source[Symbol.asyncDispose]();
    service.close();
  }
}
