/**
 * Runs one pattern of client load on the pooler from inside a pod, and prints its result as JSON. The first
 * argument names the pattern, and the others are its parameters. The clients use mysql2's defaults, and never
 * reconnect or retry.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import knex from 'knex';
import { type Connection, createConnection, type ResultSetHeader, type RowDataPacket } from 'mysql2/promise';

const BURST_END = Date.now() + 280_000;
const END = Date.now() + 1_800_000;
const INSERT = 'INSERT INTO visits VALUES ()';
const BUSY_PAUSE_MS = 25;
const IDLE_MS = 20_000;
const CONNECTING_AT_ONCE = 10;
const PREPARED = Array.from({ length: 8 }, (_, n) => `SELECT ? + ${n} AS n, MAX(id) FROM visits`);

const errors: Record<string, number> = {};
const failed = (who: string) => (error: Error & { errno?: number; code?: string }) => {
  const what = `${who}: ${error.errno ?? error.code ?? ''} ${error.message}`;
  errors[what] = (errors[what] ?? 0) + 1;
  return undefined;
};
const times = <T>(count: number, work: (index: number) => Promise<T>) =>
  Promise.all(Array.from({ length: count }, (_, index) => work(index)));

/**
 * Connects, or records the error and returns undefined. The certificate is not verified, because the URI may
 * have a pod's IP address.
 */
const connect = (uri: string, hasTls: boolean) =>
  createConnection({
    uri,
    allowPublicKeyRetrieval: true,
    ...(hasTls && { ssl: { rejectUnauthorized: false } }),
  }).then((client) => client.on('error', failed('connection')), failed('login'));

const stopFile = (load: string) => `/tmp/stop-${load}`;
const goesOn = (load: string) => !existsSync(stopFile(load)) && Date.now() < END;

function latencies() {
  const took: number[] = [];
  return {
    async time<T>(work: () => Promise<T>): Promise<T> {
      const began = Date.now();
      const result = await work();
      took.push(Date.now() - began);
      return result;
    },
    summary() {
      took.sort((a, b) => a - b);
      return { count: took.length, medianMs: took[took.length >> 1], worstMs: took.at(-1) };
    },
  };
}

/** Inserts and commits one row, and returns its id. */
async function write(client: Connection, isPrepared: boolean, isTransaction: boolean): Promise<number> {
  const send = async <Result extends ResultSetHeader | RowDataPacket[]>(sql: string) =>
    (await (isPrepared ? client.execute<Result>(sql) : client.query<Result>(sql)))[0];
  if (isTransaction) await client.beginTransaction();
  const { insertId } = await send<ResultSetHeader>(INSERT);
  if (!isTransaction) return insertId;
  const [row] = await send<RowDataPacket[]>('SELECT id FROM visits WHERE id = LAST_INSERT_ID()');
  if (row?.id !== insertId) throw new Error('a transaction does not see its row');
  await client.commit();
  return insertId;
}

const LOADS: Record<string, (...args: string[]) => Promise<object>> = {
  /** Sends requests to the Knative Service until `count` different pods have answered. */
  async burst(url, count) {
    const pods = new Set();
    let answers = 0;
    await times(2 * Number(count), async () => {
      while (pods.size < Number(count) && Date.now() < BURST_END && Object.keys(errors).length === 0) {
        const response = await fetch(url);
        const text = await response.text();
        if (!response.ok) return failed('request')(new Error(text));
        pods.add(text);
        answers += 1;
      }
      return undefined;
    });
    return { pods: pods.size, rows: 10 * answers };
  },

  /** Connects `count` clients without TLS within 5 s. Each sends one query and stays connected. */
  async logins(uri, count) {
    const { time, summary } = latencies();
    await times(Number(count), async (index) => {
      await pause((index * 5_000) / Number(count));
      const client = await time(() => connect(uri, false));
      await client?.query('SELECT 1').catch(failed('query'));
    });
    return { logins: summary() };
  },

  /**
   * Connects `count` clients with TLS, a few at a time, and prepares their statements. Each client then
   * executes two statements, IDLE_MS apart.
   */
  async mostlyIdle(uri, count) {
    const execute = async (client: Connection, n: number, value: number) => {
      const [[row]] = await client.execute<RowDataPacket[]>(PREPARED[n] ?? '', [value]);
      if (Number(row?.n) !== value + n) throw new Error('the answer of another statement');
    };
    const began = Date.now();
    const clients: Connection[] = [];
    await times(CONNECTING_AT_ONCE, async (first) => {
      for (let index = first; index < Number(count); index += CONNECTING_AT_ONCE) {
        const client = await connect(uri, true);
        if (!client) continue;
        clients.push(client);
        for (const n of PREPARED.keys()) await execute(client, n, index).catch(failed('prepare'));
      }
    });
    const connectSeconds = (Date.now() - began) / 1_000;
    const { time, summary } = latencies();
    await Promise.all(
      clients.map(async (client, index) => {
        for (const [round, pauseMs] of [(index * IDLE_MS) / clients.length, IDLE_MS].entries()) {
          await pause(pauseMs);
          await time(() => execute(client, (index + round) % PREPARED.length, index)).catch(
            failed('execute'),
          );
        }
      }),
    );
    return { clients: clients.length, preparedEach: PREPARED.length, connectSeconds, queries: summary() };
  },

  /**
   * Writes with `count` clients until `stop` is run. Half use TLS, half use prepared statements, and a third
   * use autocommit. A client ends at its first error.
   */
  async busy(uri, count) {
    const ids: number[] = [];
    const slowestMs: Record<number, number> = {};
    await times(Number(count), async (index) => {
      const client = await connect(uri, index % 4 < 2);
      try {
        for (; client && goesOn('busy'); await pause(BUSY_PAUSE_MS)) {
          const began = Date.now();
          ids.push(await write(client, index % 2 === 0, index % 3 > 0));
          const second = Math.floor(began / 1_000);
          slowestMs[second] = Math.max(slowestMs[second] ?? 0, Date.now() - began);
        }
      } catch (error) {
        failed(`write at ${new Date().toISOString().slice(11, 19)}`)(error as Error);
        client?.destroy();
      }
    });
    return { ids, slowestMs };
  },

  /** Writes until `stop` is run, with a new connection for each write. */
  async newcomers(uri) {
    const ids: number[] = [];
    for (; goesOn('newcomers'); await pause(4 * BUSY_PAUSE_MS)) {
      const client = await connect(uri, true);
      if (!client) continue;
      await write(client, false, false).then((id) => ids.push(id), failed('write'));
      await client.end().catch(failed('end'));
    }
    return { ids };
  },

  async stop(load) {
    writeFileSync(stopFile(load), '');
    return {};
  },

  async idleKnex(uri, seconds) {
    const pool = knex({ client: 'mysql2', connection: `${uri}?allowPublicKeyRetrieval=true` });
    await times(10, () => pool.raw('SELECT 1'));
    await pause(Number(seconds) * 1_000);
    const queriedAt = Date.now();
    await pool.raw('SELECT 1').catch(failed('query'));
    return { queriedAt, queryMs: Date.now() - queriedAt };
  },
};

const [load = '', ...args] = process.argv.slice(2);
rmSync(stopFile(load), { force: true });
void LOADS[load]?.(...args).then((result) =>
  process.stdout.write(`${JSON.stringify({ ...result, errors })}\n`, () => process.exit()),
);
