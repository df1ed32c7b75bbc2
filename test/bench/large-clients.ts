/**
 * The clients of the benchmarks for large databases. This program runs in a pod that has a user's Secret. Its
 * first argument names one of CLIENTS, and the second is that client's amount.
 */
import { randomInt } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { type Connection, createConnection, type RowDataPacket } from 'mysql2/promise';

const { uri = '', 'read-uri': readUri = '' } = process.env;
const END = Date.now() + 7_200_000;
/** The rows of 1,500 bytes that one INSERT adds. With their pages' overhead, they take about 8 MB. */
const ROWS_AT_ONCE = 4_900;
const MEGABYTES_AT_ONCE = 8;
/** A reader reconnects after this many queries, as a pool renews its connections. */
const QUERIES_PER_CONNECTION = 40;

const inParallel = (count: number, work: (index: number) => Promise<void>) =>
  Promise.all(Array.from({ length: count }, (_, index) => work(index)));

/** Runs `work` on one new connection after the other, whether it fails or not. */
async function reconnecting(to: string, work: (connection: Connection) => Promise<void>): Promise<void> {
  while (Date.now() < END) {
    const connection = await createConnection({ uri: to, connectTimeout: 1_000 }).catch(() => undefined);
    connection?.on('error', () => undefined);
    await (connection ? work(connection) : pause(100)).catch(() => pause(100));
    connection?.destroy();
  }
}

/** Fills the table `padding`. A third of each row is compressible, as in many real databases. */
async function fill(megabytes: number): Promise<void> {
  const connection = await createConnection(uri);
  await connection.query('CREATE TABLE padding (id INT PRIMARY KEY, data BLOB)');
  await connection.query('CREATE TABLE counters (id INT PRIMARY KEY, count INT, data MEDIUMBLOB)');
  await connection.query('CREATE TABLE numbers (id INT PRIMARY KEY)');
  await connection.query('INSERT INTO numbers VALUES ?', [
    Array.from({ length: ROWS_AT_ONCE }, (_, id) => [id]),
  ]);
  await connection.query("INSERT INTO counters SELECT id, 0, '' FROM numbers");
  for (let batch = 0; batch < megabytes / MEGABYTES_AT_ONCE; batch += 1)
    await connection.query(
      "INSERT INTO padding SELECT id + ?, CONCAT(RANDOM_BYTES(1000), REPEAT('x', 500)) FROM numbers",
      [batch * ROWS_AT_ONCE],
    );
  connection.destroy();
}

/** Commits this many updates of one small row each. */
async function commit(count: number): Promise<void> {
  const writers = 64;
  await inParallel(writers, async (writer) => {
    const connection = await createConnection(uri);
    for (let done = writer; done < count; done += writers)
      await connection.query('UPDATE counters SET count = count + 1 WHERE id = ?', [done % 4_096]);
    connection.destroy();
  });
}

/** Writes this many MB of binary log a second, without adding data. An update logs its value twice. */
async function log(megabytes: number): Promise<void> {
  const perSecond = 20;
  const began = Date.now();
  let done = 0;
  await reconnecting(uri, async (connection) => {
    for (; Date.now() < END; done += 1) {
      await connection.query('UPDATE counters SET data = REPEAT(RANDOM_BYTES(1000), ?) WHERE id = ?', [
        Math.round((megabytes * 1_000) / perSecond / 2),
        4_096 + (done % 4),
      ]);
      console.log(Date.now());
      await pause(Math.max(0, began + (done * 1_000) / perSecond - Date.now()));
    }
  });
}

/** Reads random rows through the read Service, and prints the time of each answer. */
async function read(readers: number): Promise<void> {
  const primary = await createConnection(uri);
  const [[table]] = await primary.query<RowDataPacket[]>('SELECT MAX(id) AS last FROM padding');
  primary.destroy();
  await inParallel(readers, () =>
    reconnecting(readUri, async (connection) => {
      for (let query = 0; query < QUERIES_PER_CONNECTION; query += 1) {
        const ids = Array.from({ length: 20 }, () => randomInt(table?.last));
        await connection.query('SELECT SUM(LENGTH(data)) FROM padding WHERE id IN (?)', [ids]);
        console.log(Date.now());
        await pause(20);
      }
    }),
  );
}

const CLIENTS = { fill, commit, log, read };
export type LargeClient = keyof typeof CLIENTS;

void CLIENTS[process.argv[2] as LargeClient](Number(process.argv[3]));
