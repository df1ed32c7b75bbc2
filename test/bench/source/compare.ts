/**
 * Measures a source and Debezium's engine in turn on one server, each with several numbers of open requests.
 */
import { serveCluster } from '../../../src/dev/fakes/serve-cluster.ts';
import { Machine } from '../../mysqld/support/group.ts';
import { prepareForSources } from '../../mysqld/support/source/rig.ts';
import { prepareDebezium, type Sender, startSource } from './senders.ts';
import { BenchSink } from './sink.ts';
import { insert, Stopwatch, tableNamed } from './speed.ts';

const SLOW = { answerMs: 20, concurrency: 64 };

export interface Sizes {
  readonly rows: number;
  readonly megabytes: number;
  readonly concurrencies: readonly number[];
}

interface Contender {
  start(concurrency: number): Sender;
  /** Has the rows of `app.existing` sent, and resolves with the sender that does that. */
  backfill(running: Sender, concurrency: number): Promise<Sender>;
}

async function measure(contender: Contender, watch: Stopwatch, { rows, megabytes, concurrencies }: Sizes) {
  const [changes, existing]: [Record<number, number>, Record<number, number>] = [{}, {}];
  let [peakMiB, medianMs, peakAfterLargeMiB] = [0, 0 as number | undefined, 0];
  for (const concurrency of concurrencies) {
    console.error(`… with ${concurrency} open`);
    await using senders = new AsyncDisposableStack();
    let sender = senders.use(contender.start(concurrency));
    await watch.awaitSender();
    // The first round lets the compilers of both runtimes warm up.
    await watch.backlogRate(rows);
    changes[concurrency] = await watch.backlogRate(rows);
    medianMs = await watch.medianMs();
    peakMiB = Math.max(peakMiB, sender.peakMiB);
    existing[concurrency] = await watch.rateOf(2 * rows, async () => {
      sender = senders.use(await contender.backfill(sender, concurrency));
    });
    peakMiB = Math.max(peakMiB, sender.peakMiB);
    if (concurrency !== concurrencies.at(-1)) continue;
    await watch.sendLargeTransaction(megabytes);
    peakAfterLargeMiB = sender.peakMiB;
  }
  return { changes, existing, medianMs, peakMiB, peakAfterLargeMiB };
}

const bestOf = (rates: Record<number, number>): number => Math.max(...Object.values(rates));

export async function compare(sizes: Sizes, debeziumFolder: string | undefined): Promise<object> {
  await using machine = await Machine.onDisk();
  machine.settings = ['innodb_buffer_pool_size=512M', 'loose_innodb_redo_log_capacity=512M'];
  const server = await machine.started(0);
  await server.sql(
    'SET GLOBAL read_only = OFF',
    'CREATE DATABASE app',
    tableNamed('orders'),
    tableNamed('existing'),
  );
  await prepareForSources(server);
  await using served = await serveCluster();
  await using sink = await BenchSink.start();
  const db = await server.connect();
  using _ = { [Symbol.dispose]: () => db.destroy() };
  await db.query('SET cte_max_recursion_depth = 10000000');
  await db.query(insert(2 * sizes.rows, 100, 'existing'));
  await db.query('GRANT SELECT ON app.* TO event_source');
  const watch = new Stopwatch(db, sink);
  const start = (changes: object, isNew = true) =>
    startSource(served, [server], server.port, sink.url, changes, isNew);

  console.error('… measuring the source');
  let toSlowSink: number;
  {
    await using _sender = start({ concurrency: SLOW.concurrency });
    await watch.awaitSender();
    toSlowSink = await watch.backlogRate(Math.ceil(sizes.rows / 30) * 10, SLOW.answerMs);
  }
  const ours: Contender = {
    start: (concurrency) => start({ concurrency }),
    // An edit of the spec replaces the pod.
    backfill: async (running, concurrency) => {
      await running[Symbol.asyncDispose]();
      return start(
        { concurrency, backfill: { id: 'bench', tables: ['app.existing'], isChosen: true } },
        false,
      );
    },
  };
  const source = { toSlowSink, ...(await measure(ours, watch, sizes)) };
  if (!debeziumFolder) return { source };
  console.error('… measuring Debezium');
  const debezium = await measure(await prepareDebezium(debeziumFolder, server, sink.url), watch, sizes);
  const ratioOf = (what: 'changes' | 'existing') => bestOf(source[what]) / bestOf(debezium[what]);
  return { source, debezium, ratios: { changes: ratioOf('changes'), existing: ratioOf('existing') } };
}
