/** `npm run bench:undo` compares the undo of a large UPDATE with a restore of the same database. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { Misused, runScriptCli, type Values, wholeNumber } from '../../src/tools/script-cli-runner.ts';
import { answers, Machine } from '../mysqld/support/group.ts';
import { INSTALLED } from '../mysqld/support/installation.ts';
import { programOf } from '../mysqld/support/job.ts';
import type { Pod } from '../mysqld/support/pod.ts';
import { Scene } from '../mysqld/support/undo/scene.ts';
import { temporaryFolder } from '../support/folder.ts';
import { useProgramBundles } from '../support/test-bundles.ts';

const HELP = `npm run bench:undo -- [options]

A group of one member has a single table of rows with 500 bytes, on disk. One UPDATE changes evenly spread rows of it. The restore
runs from the start of its Job until its server answers, and the undo from the start of its Job to its result. Meanwhile a client
updates another row of the table every 50 ms. Prints a line of JSON for each number of rows. This needs Linux.

  --megabytes N   the size of the table (2000)
  --rows N,…      the rows that the mistake changes (100000,1000000)
  --restore       let the undo get the old rows from a restore, and not from the binary log
  --help          this text`;

const OPTIONS = {
  megabytes: { type: 'string', default: '2000' },
  rows: { type: 'string', default: '100000,1000000' },
  restore: { type: 'boolean', default: false },
} as const;

const ROWS_PER_MEGABYTE = 2_000;
const BATCH = 50_000;
const LONG_SECONDS = 3_600;
/** The settings of a Job's server under a limit of 2Gi. They replace the tiny ones that tests use. */
const JOB_OF_2_GI = ['innodb_buffer_pool_size=896M', 'loose_innodb_redo_log_capacity=100M'];

async function fill(scene: Scene, total: number): Promise<void> {
  await scene.sql(
    'SET GLOBAL innodb_redo_log_capacity = 536870912',
    'CREATE DATABASE app',
    'CREATE TABLE app.t (id INT PRIMARY KEY, n INT, filler VARCHAR(500)) CHARSET ascii',
  );
  for (let first = 0; first < total; first += BATCH) {
    console.error(`… loading row ${first} of ${total}`);
    await scene.sql(
      `SET cte_max_recursion_depth = ${BATCH}`,
      `INSERT INTO app.t WITH RECURSIVE n (i) AS (SELECT ${first} UNION ALL SELECT i + 1 FROM n WHERE i + 1 < ${Math.min(first + BATCH, total)})
        SELECT i, i, REPEAT(HEX(RANDOM_BYTES(60)), 4) FROM n`,
    );
  }
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return (performance.now() - began) / 1_000;
}

async function measure(scene: Scene, total: number, rows: number, run: 'undo' | 'undo-log'): Promise<object> {
  const isChanged = `id > 0 AND id % ${Math.floor((total - 1) / rows)} = 0`;
  // The mistake may exceed the group's limit, as it would on a larger server.
  const limit = (value: string) => `SET GLOBAL group_replication_transaction_size_limit = ${value}`;
  const mistake = await scene.mistake(
    limit('0'),
    `UPDATE app.t SET n = -1 WHERE ${isChanged} LIMIT ${rows}`,
    limit('DEFAULT'),
  );
  await scene.archive();
  console.error('… restoring');
  const restored: Pod[] = [];
  const restoreSeconds = await secondsOf(async () => {
    const { pod } = await scene.bucket.restore({ beforeGtid: mistake });
    pod.start();
    await answers(pod);
    restored.push(pod);
  });
  await scene.machine.remove(restored);

  console.error('… undoing');
  const client = await scene.connect();
  let [isOver, slowestWriteSeconds] = [false, 0];
  const writing = (async () => {
    for (let round = 0; !isOver && round < LONG_SECONDS * 20; round += 1, await pause(50))
      slowestWriteSeconds = Math.max(
        slowestWriteSeconds,
        await secondsOf(() => client.query('UPDATE app.t SET n = n + 1 WHERE id = 0')),
      );
  })();
  await using job = await scene.undo([mistake], { run });
  const planSeconds = await secondsOf(() => job.plan(LONG_SECONDS));
  const applySeconds = await secondsOf(() => job.confirm({ splitsTransactions: true }, LONG_SECONDS));
  isOver = true;
  await writing;
  client.destroy();
  assert.deepEqual(await scene.sql('SELECT COUNT(*) FROM app.t WHERE id > 0 AND n <> id'), [[0]]);
  const peak = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${programOf(job.pod)?.pid}/status`, 'utf8'))?.[1];
  const ratio = (planSeconds + applySeconds) / restoreSeconds;
  const isSplit = (await job.plan()).split !== undefined;
  return {
    rows,
    isSplit,
    restoreSeconds,
    planSeconds,
    applySeconds,
    ratio,
    slowestWriteSeconds,
    programMiB: Number(peak) / 1_024,
  };
}

async function main(values: Values<typeof OPTIONS>): Promise<void> {
  const total = wholeNumber('megabytes', values.megabytes) * ROWS_PER_MEGABYTE;
  const sizes = values.rows.split(',').map((rows) => wholeNumber('rows', rows));
  if (sizes.some((rows) => rows >= total))
    throw new Misused(`--rows must be below ${total}, or raise --megabytes`);
  console.log(`MySQL ${INSTALLED?.version}`);
  // From source, the program's memory would include the compiler that strips its types.
  using bundles = temporaryFolder();
  await useProgramBundles(bundles.path);
  const machine = await Machine.onDisk();
  machine.settings = JOB_OF_2_GI;
  await using scene = await Scene.create(1, machine);
  await fill(scene, total);
  // The archive need not hold the loading.
  await scene.sql('FLUSH BINARY LOGS', 'DO SLEEP(1)', 'PURGE BINARY LOGS BEFORE NOW()');
  for (const rows of sizes) {
    await scene.backUp();
    const figures = await measure(scene, total, rows, values.restore ? 'undo' : 'undo-log');
    console.log(
      JSON.stringify(figures, (_, value) => (typeof value === 'number' ? Number(value.toFixed(2)) : value)),
    );
  }
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
