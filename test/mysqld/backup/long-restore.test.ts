/** Tests restores that take long: they go on while they make progress, and are ended when they hang. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { serveStore } from '../../../src/dev/fakes/store/index.ts';
import { Session } from '../../../src/mysql/sql/session.ts';
import { eventually } from '../../support/eventually.ts';
import { Bucket } from '../support/bucket.ts';
import { Machine } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { runJob } from '../support/job.ts';
import { standaloneSource } from '../support/standalone-source.ts';

const STALL_SECONDS = 8;

describe('a long restore', { skip: noMysqld || without('clone', '8.0.17'), concurrency: 2 }, () => {
  const stack = new AsyncDisposableStack();
  let bucket: Bucket;

  before(async () => {
    const machine = stack.use(await Machine.create());
    bucket = stack.use(new Bucket(await serveStore(), machine));
    const source = await standaloneSource(machine);
    await source.sql(...['t', 'gate'].map((table) => `CREATE TABLE app.${table} (id INT PRIMARY KEY)`));
    await bucket.backUp(source);
    // These transactions are independent of each other, and more than the applier has workers.
    const insert = (id: number): string => `INSERT INTO app.${id === 50 ? 'gate' : 't'} VALUES (${id})`;
    await source.sql(...Array.from({ length: 100 }, (_, id) => insert(id)));
    await bucket.archive(source);
    await machine.remove([source]);
  });
  after(() => stack.disposeAsync());

  /** Runs a restore whose applier executes this statement before its first transaction. */
  async function restoreAfter(statement: string): Promise<string> {
    const pod = await bucket.volume();
    pod.settings = ['replica', 'slave'].map((word) => `loose_init_${word} = "${statement}"`);
    return runJob(pod, bucket.job({}), bucket.fake.env, { STALL_SECONDS: `${STALL_SECONDS}` });
  }

  test('a replay that works for longer than STALL_SECONDS without a commit is not ended', async () => {
    const began = performance.now();
    const isEarly = `SYSDATE() < NOW() + INTERVAL ${2 * STALL_SECONDS} SECOND`;
    const work = `DO BENCHMARK(100000, IF(${isEarly}, BENCHMARK(100000, SHA2(RAND(), 256)), 0))`;
    assert.match(await restoreAfter(work), /Restored backup/);
    assert.ok(performance.now() - began > 2_000 * STALL_SECONDS);
  });

  test('a replay that waits for ever is ended, and says so', async () => {
    await assert.rejects(restoreAfter('DO SLEEP(600)'), /mysqld failed on copy: it made no progress for 8 s/);
  });

  test('a replay whose workers all wait for a lock is ended, although their coordinator spins', {
    skip: without('parallel replay', '8.0.27'),
  }, async () => {
    const pod = await bucket.volume();
    await bucket.fetch(pod, bucket.job({}));
    pod.settings = [`init_replica = "DO BENCHMARK(1200, IF(IS_FREE_LOCK('test'), SLEEP(0.05), 0))"`];
    pod.start('adopt.sh', { STALL_SECONDS: `${STALL_SECONDS}` });
    await eventually('the replay begins', 120, async () => pod.log.includes('replaying'));
    const socketPath = join(pod.folder, 'run/mysqld.sock');
    using server = await Session.open({
      socketPath,
      user: 'mysql',
      timeout: 60_000,
      multipleStatements: true,
    });
    await server.query("LOCK TABLES app.gate READ; DO GET_LOCK('test', 0)");
    await eventually('the Job ends', 4 * STALL_SECONDS, async () => !pod.running);
    await assert.rejects(pod.finished(), /it made no progress for 8 s/);
  });
});
