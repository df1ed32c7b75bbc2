/** Tests restores whose pod is lost during the replay. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { cp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { serveStore } from '../../../src/dev/fakes/store/index.ts';
import { Session } from '../../../src/mysql/sql/session.ts';
import { eventually } from '../../support/eventually.ts';
import { Bucket } from '../support/bucket.ts';
import { contentOf } from '../support/content.ts';
import { answers, Machine } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { runJob } from '../support/job.ts';
import type { Pod } from '../support/pod.ts';
import { standaloneSource } from '../support/standalone-source.ts';

const SEGMENTS = 10;
/** Each row is a transaction. */
const ROWS_PER_SEGMENT = 200;
const ROWS_BEFORE_GATE = (SEGMENTS - 1) * ROWS_PER_SEGMENT;

const at = (pod: Pod, path: string): string => join(pod.folder, 'volume', path);
const downloads = (pod: Pod): number => pod.log.match(/fetching backup/g)?.length ?? 0;
const sessionOn = ({ folder }: Pod): Promise<Session> =>
  Session.open({
    socketPath: join(folder, 'run/mysqld.sock'),
    user: 'mysql',
    timeout: 60_000,
    multipleStatements: true,
  });
const rowsOn = async (server: Session): Promise<number> =>
  Number(await server.value('SELECT COUNT(*) FROM app.t'));

describe('a restore whose pod is lost', {
  skip: noMysqld || without('parallel replay', '8.0.27'),
  concurrency: 3,
}, () => {
  const stack = new AsyncDisposableStack();
  let machine: Machine;
  let bucket: Bucket;
  let source: Pod;

  before(async () => {
    machine = stack.use(await Machine.create());
    bucket = stack.use(new Bucket(await serveStore(), machine));
    source = await standaloneSource(machine);
    await source.sql(
      'CREATE TABLE app.gate (id INT PRIMARY KEY)',
      // Without a key, a transaction that is applied twice adds a row instead of failing.
      'CREATE TABLE app.t (v VARBINARY(100))',
      `CREATE PROCEDURE app.fill(n INT) WHILE n > 0 DO
        INSERT INTO app.t VALUES (RANDOM_BYTES(100)); SET n = n - 1; END WHILE`,
    );
    await bucket.backUp(source);
    for (let segment = 1; segment <= SEGMENTS; segment += 1) {
      if (segment === SEGMENTS) await source.sql('INSERT INTO app.gate VALUES (1)');
      await source.sql(`CALL app.fill(${ROWS_PER_SEGMENT})`);
      await bucket.archive(source);
    }
  });
  after(() => stack.disposeAsync());

  /**
   * Starts the Job, and returns a session on its server while the applier waits for `replayToGate`. `look` is
   * the number of seconds between the script's checks of the replay.
   */
  async function startReplay(pod: Pod, look = '0.2'): Promise<Session> {
    await bucket.fetch(pod, bucket.job({}));
    const logged = pod.log.length;
    pod.settings = [`init_replica = "DO BENCHMARK(12000, IF(IS_FREE_LOCK('test'), SLEEP(0.05), 0))"`];
    pod.start('adopt.sh', { LOOK: look });
    pod.settings = [];
    await eventually(
      'the replay begins',
      120,
      async () => pod.log.includes('replaying', logged) || assert.fail(pod.log),
    );
    return stack.use(await sessionOn(pod));
  }
  /** Lets the applier run into a lock before the last segment. */
  async function replayToGate(pod: Pod, server: Session): Promise<void> {
    await server.query("LOCK TABLES app.gate READ; DO GET_LOCK('test', 0)");
    using reader = await sessionOn(pod);
    await eventually('it is at 90%', 60, async () => (await rowsOn(reader)) === ROWS_BEFORE_GATE);
  }
  const runToEnd = (pod: Pod): Promise<string> => runJob(pod, bucket.job({}), bucket.fake.env);
  async function assertRestored(pod: Pod): Promise<void> {
    pod.start();
    await answers(pod);
    assert.deepEqual(await contentOf(pod), await contentOf(source));
    await pod.kill();
  }

  test('a restore that is evicted and then killed at 90% of its replay goes on from its copy, and gets the same rows', async (t) => {
    const pod = await bucket.volume();
    await replayToGate(pod, await startReplay(pod));
    const first = at(pod, 'job/replay/pending/relay-restore.000001');
    await eventually('the room of applied files is freed', 60, async () => !existsSync(first));
    assert.equal(await pod.stop('SIGTERM'), 143);

    const server = await startReplay(pod);
    const repeated = ROWS_BEFORE_GATE - (await rowsOn(server));
    t.diagnostic(`${repeated} of ${ROWS_BEFORE_GATE} transactions are repeated`);
    assert.ok(repeated < ROWS_BEFORE_GATE);
    await replayToGate(pod, server);
    await pod.kill();

    await runToEnd(pod);
    assert.equal(downloads(pod), 1);
    await assertRestored(pod);
  });

  test('a resumed replay repeats the commits that a power loss has taken, although the server had deleted their relay logs', async () => {
    const pod = await bucket.volume();
    const server = await startReplay(pod, '600');
    // The server is idle, so these files are its state at the last flush.
    await pod.signal('SIGSTOP');
    await cp(at(pod, 'copy'), at(pod, 'flushed'), { recursive: true });
    await pod.signal('SIGCONT');
    await replayToGate(pod, server);
    assert.ok(!existsSync(at(pod, 'job/log/relay-restore.000002')));
    await pod.kill();
    await rm(at(pod, 'copy'), { recursive: true });
    await rename(at(pod, 'flushed'), at(pod, 'copy'));

    await runToEnd(pod);
    assert.equal(downloads(pod), 1);
    await assertRestored(pod);
  });

  test('a replay is not resumed beside a table that is not crash-safe, and the attempt after a failure downloads again', async () => {
    const pod = await bucket.volume();
    const server = await startReplay(pod);
    await server.query('SET GLOBAL super_read_only = OFF; CREATE TABLE app.cache (id INT) ENGINE = MEMORY');
    await pod.kill();
    await assert.rejects(runToEnd(pod), /not InnoDB, so the restore starts again/);

    await runToEnd(pod);
    assert.equal(downloads(pod), 2);
    await assertRestored(pod);
  });

  test('a restore that is changed to copy a running server does not apply the log of its interrupted replay', async () => {
    const pod = await bucket.volume();
    await startReplay(pod);
    await pod.kill();
    const other = await standaloneSource(machine);
    await other.sql(
      'CREATE TABLE app.t (v VARBINARY(100) PRIMARY KEY)',
      "CREATE USER copier IDENTIFIED BY 'secret'",
      'GRANT BACKUP_ADMIN ON *.* TO copier',
    );
    const server = { host: '127.0.0.1', port: other.port, credentialsSecret: 'copier' };
    const said = await runJob(pod, bucket.job({ server }), { username: 'copier', password: 'secret' });
    assert.doesNotMatch(said, /Restored backup/);
    assert.equal(pod.log.match(/replaying/g)?.length, 1);
  });
});
