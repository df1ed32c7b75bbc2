/** Measures one sender's latency, rates and memory against a standalone server. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Connection } from 'mysql2/promise';
import { eventually } from '../../support/eventually.ts';
import type { BenchSink } from './sink.ts';

const ROWS_IN_TRANSACTION = 10;
const LATENCY_ROUNDS = 200;
const LARGE_ROW_BYTES = 10_000;
const LONG_SECONDS = 600;

export const tableNamed = (name: string): string =>
  `CREATE TABLE app.${name} (id INT AUTO_INCREMENT PRIMARY KEY, customer BIGINT, total DECIMAL(10, 2),
  placed DATETIME(3), state ENUM('open', 'paid'), note TEXT)`;

export const insert = (rows: number, noteBytes = 100, table = 'orders'): string =>
  `INSERT INTO app.${table} WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rows})
    SELECT NULL, i, i / 7, NOW(3), 'open', REPEAT(HEX(RANDOM_BYTES(50)), ${noteBytes / 100}) FROM n`;

export class Stopwatch {
  readonly #db: Connection;
  readonly #sink: BenchSink;

  constructor(db: Connection, sink: BenchSink) {
    [this.#db, this.#sink] = [db, sink];
  }

  /** Waits until a sender that has just started delivers changes, and has nothing else to do. */
  async awaitSender(): Promise<void> {
    const sink = this.#sink;
    [sink.count, sink.onEvent] = [0, () => undefined];
    await eventually('the sender runs', 120, async () => (await this.#db.query(insert(1))) && sink.count > 0);
    await pause(3_000);
  }

  /**
   * Returns the events a second from the first one to the last. The sink holds its answers until `write` has
   * ended, so that the writer takes no CPU from the sender.
   */
  async rateOf(count: number, write: () => Promise<unknown>, answerMs = 0): Promise<number> {
    const sink = this.#sink;
    const [written, last] = [Promise.withResolvers<void>(), Promise.withResolvers<number>()];
    let [isWritten, began] = [false, 0];
    sink.count = 0;
    sink.onEvent = () => {
      if (sink.count === 1) began = performance.now();
      if (sink.count === count) last.resolve(performance.now());
      if (!isWritten) return written.promise;
      return answerMs > 0 ? pause(answerMs) : undefined;
    };
    await write();
    [isWritten, began] = [true, performance.now()];
    written.resolve();
    const ended = await Promise.race([last.promise, pause(LONG_SECONDS * 1_000, Number.NaN, { ref: false })]);
    return count / ((ended - began) / 1_000);
  }

  /** Returns the rate of a backlog of inserts in small transactions. */
  backlogRate(rows: number, answerMs = 0): Promise<number> {
    const write = async () => {
      await this.#db.query('SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 2');
      for (let done = 0; done < rows; done += ROWS_IN_TRANSACTION)
        await this.#db.query(insert(ROWS_IN_TRANSACTION));
      await this.#db.query('SET GLOBAL sync_binlog = 1, GLOBAL innodb_flush_log_at_trx_commit = 1');
    };
    return this.rateOf(rows, write, answerMs);
  }

  /** Returns the median time from sending COMMIT to the sink. */
  async medianMs(): Promise<number | undefined> {
    const latencies: number[] = [];
    for (let round = 0; round < LATENCY_ROUNDS; round += 1, await pause(10)) {
      const arrived = Promise.withResolvers<number>();
      this.#sink.onEvent = () => void arrived.resolve(performance.now());
      await this.#db.query('BEGIN');
      await this.#db.query(insert(1));
      const began = performance.now();
      await this.#db.query('COMMIT');
      latencies.push((await arrived.promise) - began);
    }
    return latencies.sort((a, b) => a - b)[LATENCY_ROUNDS / 2];
  }

  async sendLargeTransaction(megabytes: number): Promise<void> {
    const rows = (megabytes * 1e6) / LARGE_ROW_BYTES;
    await this.rateOf(rows, () => this.#db.query(insert(rows, LARGE_ROW_BYTES)));
  }
}
