/** Tests restores that take long: they go on while they make progress, and are ended when they hang. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { serveStore } from '../../../src/dev/fakes/store/index.ts';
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
    await bucket.backUp(source);
    await source.sql('CREATE TABLE app.t (id INT PRIMARY KEY)');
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
});
