/** Measures one sender's latency, rate and memory against a standalone server. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Pod } from '../../mysqld/support/pod.ts';
import { eventually } from '../../support/eventually.ts';
import type { Sender } from './senders.ts';
import type { BenchSink } from './sink.ts';

const ROWS_IN_TRANSACTION = 10;
const LATENCY_ROUNDS = 200;
const LARGE_ROW_BYTES = 10_000;
const LONG_SECONDS = 1_800;

export const ORDERS_TABLE = `CREATE TABLE app.orders (id INT AUTO_INCREMENT PRIMARY KEY, customer BIGINT, total DECIMAL(10, 2),
  placed DATETIME(3), state ENUM('open', 'paid'), note TEXT)`;

const insert = (rows: number, noteBytes = 100): string =>
  `INSERT INTO app.orders WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rows})
    SELECT NULL, i, i / 7, NOW(3), 'open', REPEAT(HEX(RANDOM_BYTES(50)), ${noteBytes / 100}) FROM n`;

export async function measureSpeed(
  server: Pod,
  sink: BenchSink,
  sender: Sender,
  rows: number,
  megabytes: number,
) {
  const db = await server.connect();
  await db.query('SET cte_max_recursion_depth = 10000000');
  sink.count = 0;
  await eventually('the sender runs', 120, async () => (await db.query(insert(1))) && sink.count > 0);
  await pause(3_000);

  /**
   * The sink holds its first answer until everything is written, so that the writer takes no CPU from the
   * sender.
   */
  const rateOf = async (count: number, write: () => Promise<unknown>): Promise<number> => {
    const [written, last] = [Promise.withResolvers<void>(), Promise.withResolvers<number>()];
    sink.count = 0;
    sink.onEvent = () => {
      if (sink.count === count) last.resolve(performance.now());
      return sink.count === 1 ? written.promise : undefined;
    };
    await write();
    const began = performance.now();
    written.resolve();
    const ended = await Promise.race([last.promise, pause(LONG_SECONDS * 1_000, Number.NaN, { ref: false })]);
    return count / ((ended - began) / 1_000);
  };
  const writeBacklog = async () => {
    for (let done = 0; done < rows; done += ROWS_IN_TRANSACTION) await db.query(insert(ROWS_IN_TRANSACTION));
  };
  // The first round lets the compilers of both runtimes warm up.
  await rateOf(rows, writeBacklog);
  const eventsPerSecond = await rateOf(rows, writeBacklog);

  const latencies: number[] = [];
  for (let round = 0; round < LATENCY_ROUNDS; round += 1, await pause(10)) {
    const arrived = Promise.withResolvers<number>();
    sink.onEvent = () => void arrived.resolve(performance.now());
    await db.query('BEGIN');
    await db.query(insert(1));
    const began = performance.now();
    await db.query('COMMIT');
    latencies.push((await arrived.promise) - began);
  }
  const { peakMiB } = sender;

  const largeRows = (megabytes * 1e6) / LARGE_ROW_BYTES;
  await rateOf(largeRows, () => db.query(insert(largeRows, LARGE_ROW_BYTES)));
  db.destroy();
  const medianMs = latencies.sort((a, b) => a - b)[LATENCY_ROUNDS / 2];
  return { eventsPerSecond, medianMs, peakMiB, peakAfterLargeMiB: sender.peakMiB };
}
