/**
 * Tests point-in-time restores with real servers, a binlog archive in a bucket, and clients that record when
 * they wrote each row.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import type { Connection } from 'mysql2/promise';
import { microTimestamp } from '../../../src/api/timestamp.ts';
import { memberBinlogReader } from '../../../src/backup/archiver/start-server.ts';
import { serveStore } from '../../../src/dev/fakes/store/index.ts';
import { filterTransactions } from '../../../src/mysql/binlog/filter-transactions.ts';
import type { Transaction } from '../../../src/mysql/binlog/gtid-event.ts';
import {
  newTimeline,
  timelineOf,
  timeOf,
  withoutMarkers,
} from '../../../src/mysql/group/timeline-marker-gtids.ts';
import { contains, EMPTY, formatGtidSet, has, parseGtidSet } from '../../../src/mysql/gtid.ts';
import { eventually } from '../../support/eventually.ts';
import { Bucket, CONFIG, type Requested } from '../support/bucket.ts';
import { clientsOf } from '../support/clients.ts';
import { executedOn } from '../support/content.ts';
import { ACCESS, answers, Machine, membersOf } from '../support/group.ts';
import { INSTALLED, MYSQLDUMP, noMysqld, noMysqldump, without } from '../support/installation.ts';
import { runJob } from '../support/job.ts';
import type { Pod } from '../support/pod.ts';

const { signal } = new AbortController();

const compress = (isOn: boolean) => `/*!80020 SET binlog_transaction_compression = ${isOn} */`;

/** Returns the transactions of a server's binary log in log order, except those in `have`. */
async function transactionsOf({ member, port }: Pod, have = EMPTY): Promise<readonly Transaction[]> {
  const found: Transaction[] = [];
  const log = memberBinlogReader(() => port)(member, ACCESS, have, Number.POSITIVE_INFINITY, signal);
  for await (const _ of filterTransactions(log.chunks(), (transaction) => found.push(transaction) > 0));
  return found;
}

/** A row, with the times at which its INSERT was sent and answered, in milliseconds since 1970. */
interface Row {
  readonly id: number;
  readonly sent: number;
  readonly answered: number;
}

describe('a restore to a moment', { skip: noMysqld || without('clone', '8.0.17') }, () => {
  let machine: Machine;
  let bucket: Bucket;
  let source: Pod;
  let transactions: readonly Transaction[];
  const rows: Row[] = [];
  /** Restore targets in the middle of the writes. The table app.gone is dropped between the last two. */
  const moments: number[] = [];

  const at = (pod: Pod, file: string): string => join(pod.folder, 'volume', file);
  async function fetched(request: Requested): Promise<Pod> {
    const pod = await bucket.volume();
    await bucket.fetch(pod, bucket.job(request));
    return pod;
  }
  /** Returns a new pod with a copy of this pod's volume. */
  async function copyOf(original: Pod): Promise<Pod> {
    const pod = await bucket.volume();
    await cp(at(original, ''), at(pod, ''), { recursive: true });
    return pod;
  }
  let latest: Promise<Pod> | undefined;
  /** Returns a volume with the backup and the whole binary log. The tests share one download. */
  async function fetchedLatest(): Promise<Pod> {
    latest ??= fetched({});
    return copyOf(await latest);
  }
  let beforeDrop: ReturnType<Bucket['restore']> | undefined;
  /** Returns a volume that is restored to the second of `moments`. The tests share one restore. */
  async function restoredBeforeDrop(): ReturnType<Bucket['restore']> {
    beforeDrop ??= bucket.restore({ targetTime: new Date(moments[1] ?? assert.fail()).toISOString() });
    const { pod, message } = await beforeDrop;
    return { pod: await copyOf(pod), message };
  }
  /**
   * Bootstraps a group on the pod and waits until it takes writes. For a new database, pass `timeline`, the
   * ID of its transaction history.
   */
  async function lead(pod: Pod, timeline?: string): Promise<void> {
    const expected = formatGtidSet(await executedOn(pod));
    await membersOf(pod).bootstrap(
      pod.member,
      ACCESS,
      { expected, ...(timeline && { history: timeline }) },
      signal,
    );
    await eventually('it takes writes', 60, async () => {
      const [state] = await pod.sql('SELECT @@super_read_only AS readonly');
      return state?.readonly === 0;
    });
  }
  async function serving(pod: Pod): Promise<Pod> {
    pod.start();
    await answers(pod);
    return pod;
  }

  before(async () => {
    machine = await Machine.create();
    bucket = new Bucket(await serveStore(), machine);
    source = await machine.prepared(0);
    await source.configure(CONFIG);
    await serving(source);
    await lead(source, newTimeline(new Date(), EMPTY, 'the first one'));
    await source.sql(
      'CREATE DATABASE app',
      'CREATE TABLE app.t (id INT PRIMARY KEY, v BLOB)',
      'CREATE TABLE app.gone (id INT PRIMARY KEY)',
      'INSERT INTO app.gone VALUES (7)',
      'CREATE TABLE app.one (v INT PRIMARY KEY)',
      'CREATE TABLE app.sum (id INT PRIMARY KEY, v INT)',
      'INSERT INTO app.sum VALUES (1, 0)',
    );
    let id = 0;
    {
      const write = async (server: Connection): Promise<void> => {
        id += 1;
        const own = id;
        await server.query(compress(own % 2 === 0));
        const sent = Date.now();
        await server.query('INSERT INTO app.t VALUES (?, RANDOM_BYTES(1000))', [own]);
        rows.push({ id: own, sent, answered: Date.now() });
      };
      // Write slowly while a Job runs, because a dozen restores have to replay these rows.
      await using writers = clientsOf(source, 8, write, 40);
      const written = async (count: number): Promise<void> => {
        const { done } = writers;
        writers.perSecond = 1_000;
        await eventually('clients write', 60, async () => writers.done > done + count);
        writers.perSecond = 40;
      };
      await written(100);
      await bucket.backUp(source);
      for (let segment = 0; segment < 3; segment += 1) {
        await written(300);
        moments.push(Date.now());
        await written(300);
        if (segment === 1) await source.sql('DROP TABLE app.gone');
        await bucket.archive(source, segment + 1);
      }
      assert.equal(writers.error, '');
    }
    await source.sql(
      compress(true),
      'CREATE TABLE app.words (id INT PRIMARY KEY, v TEXT, FULLTEXT (v))',
      "INSERT INTO app.words VALUES (1, 'my db')",
      'CREATE USER guest',
      'GRANT SELECT ON *.* TO guest',
      'REVOKE SELECT ON app.* FROM guest',
      'SET innodb_strict_mode = OFF',
      'CREATE TABLE app.odd (id INT PRIMARY KEY) ROW_FORMAT = DYNAMIC KEY_BLOCK_SIZE = 3',
    );
    for (const v of [1, 2, 3]) await source.sql(compress(true), `INSERT INTO app.one VALUES (${v})`);
    const now = Date.now() * 1_000;
    for (const ahead of [9_000_000, 0])
      await source.sql(`SET original_commit_timestamp = ${now + ahead}`, 'UPDATE app.sum SET v = v + 1');
    await bucket.archive(source);
    transactions = await transactionsOf(source);
  });
  after(async () => {
    await machine?.[Symbol.asyncDispose]();
    await bucket?.[Symbol.asyncDispose]();
  });

  /**
   * Asserts that the pod has every row that was acknowledged before `moment`, and none that was sent later.
   */
  async function assertAsOf(pod: Pod, moment: number): Promise<void> {
    const found = new Set((await pod.sql('SELECT id FROM app.t')).map(({ id }) => Number(id)));
    const missing = rows.filter(({ id, answered }) => answered < moment && !found.has(id));
    const later = rows.filter(({ id, sent }) => sent > moment && found.has(id));
    assert.deepEqual([missing, later], [[], []]);
    assert.ok(found.size > 300 && found.size < rows.length);
  }

  test('a point-in-time restore has exactly what was committed by targetTime, and starts a new transaction history (timeline)', async () => {
    const [, moment = assert.fail()] = moments;
    const { pod, message } = await restoredBeforeDrop();
    assert.match(message, /^Restored backup .* the commit of \S+Z\.$/);
    await serving(pod);
    await assertAsOf(pod, moment);
    assert.deepEqual(await pod.sql('SELECT id FROM app.gone'), [{ id: 7 }]);
    const [old, own] = [await executedOn(source), await executedOn(pod)];
    assert.notEqual(timelineOf(own), timelineOf(old));
    assert.ok(timeOf(timelineOf(own)) > moment);
    assert.ok(contains(old, withoutMarkers(own)));
    await machine.remove([pod]);
  });

  test('a point-in-time restore includes a transaction committed at targetTime, but not one committed a microsecond later', async () => {
    // This transaction inserted the second row of app.one, after the other writers had stopped.
    const second = transactions.at(-4) ?? assert.fail();
    for (const micros of [second.committedAt, second.committedAt - 1]) {
      const pod = await fetched({ targetTime: microTimestamp(micros) });
      const promised = parseGtidSet(await readFile(at(pod, 'job/promised'), 'utf8'));
      assert.equal(has(promised, second.source, second.number), micros === second.committedAt);
      assert.equal(has(promised, second.source, second.number - 1), true);
      assert.equal(has(promised, second.source, second.number + 1), false);
      await machine.remove([pod]);
    }
  });

  test('a point-in-time restore never applies a transaction without its predecessor, even if the clock was set back between them', async () => {
    // The second transaction depends on the first, but has the earlier commit time.
    const [first = assert.fail(), second = assert.fail()] = transactions.slice(-2);
    assert.ok(second.committedAt < first.committedAt);
    const { pod } = await bucket.restore({ targetTime: microTimestamp(second.committedAt) });
    await serving(pod);
    assert.deepEqual(await pod.sql('SELECT v FROM app.sum'), [{ v: 0 }]);
    await machine.remove([pod]);
  });

  test('a restore with beforeGtid set to the GTID of a DROP TABLE brings the dropped table back', {
    skip: noMysqldump,
  }, async () => {
    const logs = await source.sql('SHOW BINARY LOGS');
    const events = await Promise.all(
      logs.map(({ Log_name }) => source.sql(`SHOW BINLOG EVENTS IN '${Log_name}'`)),
    );
    const infos = events.flat().map(({ Info }) => String(Info));
    const dropped = infos.findIndex((info) => info.includes('DROP TABLE `app`.`gone`'));
    const beforeGtid = /'(.+)'/.exec(infos[dropped - 1] ?? '')?.[1] ?? assert.fail(infos[dropped - 1]);
    const { pod } = await bucket.restore({ beforeGtid });
    await serving(pod);
    assert.deepEqual(await pod.sql('SELECT id FROM app.gone'), [{ id: 7 }]);
    assert.ok(!contains(await executedOn(pod), parseGtidSet(beforeGtid)));
    // Copy the table back into the original server with mysqldump.
    const as = (of: Pod) => ['-u', 'mysql', '-S', join(of.folder, 'run/mysqld.sock')];
    const options = ['--single-transaction', '--set-gtid-purged=OFF', 'app', 'gone'];
    const { stdout } = await promisify(execFile)(MYSQLDUMP ?? '', [...as(pod), ...options]);
    const loading = promisify(execFile)(INSTALLED?.mysql ?? assert.fail(), [...as(source), 'app']);
    loading.child.stdin?.end(stdout);
    await loading;
    assert.deepEqual(await source.sql('SELECT id FROM app.gone'), [{ id: 7 }]);
    await machine.remove([pod]);
  });

  test("a restore's binlog replay gives the same results as on the members for statements that depend on settings, such as a full-text index or a partial revoke", async () => {
    const { pod } = await bucket.restore({});
    await serving(pod);
    assert.deepEqual(await pod.sql("SELECT id FROM app.words WHERE MATCH (v) AGAINST ('db')"), [{ id: 1 }]);
    const grants = await pod.sql('SHOW GRANTS FOR guest');
    assert.deepEqual(grants.flatMap(Object.values), [
      'GRANT SELECT ON *.* TO `guest`@`%`',
      'REVOKE SELECT ON `app`.* FROM `guest`@`%`',
    ]);
    assert.deepEqual(await pod.sql('SELECT * FROM app.odd'), []);
    await machine.remove([pod]);
  });

  test('a restore that fails to replay a statement reports the error without the statement, which may hold a secret', async () => {
    const pod = await fetchedLatest();
    // Make the replay fail: restore without the source's spec.config, and without recorded settings, as in a
    // backup of an earlier release.
    await pod.configure({});
    await rm(at(pod, 'job/settings'), { recursive: true });
    await assert.rejects(pod.finish('adopt.sh'), ({ message }: Error) => {
      assert.match(message, /the log cannot be replayed: .*no such grant/);
      assert.doesNotMatch(message, /REVOKE/);
      return true;
    });
    await machine.remove([pod]);
  });

  test('a point-in-time restore can be killed at any stage, and the next run of its Job completes it', async () => {
    const moment = moments.at(-1) ?? assert.fail();
    const job = bucket.job({ targetTime: new Date(moment).toISOString() });
    const pod = await bucket.volume();
    // Slow the replay down, or it would finish before the test can kill it.
    pod.settings = ['innodb_flush_log_at_trx_commit = 1', 'replica_parallel_workers = 1'];
    for (const [LOOK, isFar] of [
      ['0.001', () => pod.log.includes(' % of ')],
      ['1', () => !existsSync(at(pod, 'job/log/relay-restore.000001'))],
      ['1', () => existsSync(pod.data)],
    ] as const) {
      await bucket.fetch(pod, job);
      pod.log = '';
      pod.start('adopt.sh', { LOOK });
      await eventually('it is far enough', 120, async () => isFar());
      await pod.kill();
    }
    await runJob(pod, job, bucket.fake.env);
    await serving(pod);
    await assertAsOf(pod, moment);
    await machine.remove([pod]);
  });

  test('a restore fails with the reason when a downloaded binlog file is damaged or missing', async () => {
    const pod = await fetchedLatest();
    const files = (await readdir(at(pod, 'job/log'))).sort();
    const first = at(pod, `job/log/${files[0]}`);
    const content = await readFile(first);
    // Zero the checksum of the file's last event.
    content.subarray(-4).fill(0);
    await writeFile(first, content);
    await assert.rejects(pod.finish('adopt.sh', { LOOK: '1' }), /the log cannot be replayed: .*corruption/);
    await machine.remove([pod]);

    const other = await fetchedLatest();
    await rename(at(other, `job/log/${files.at(-1)}`), at(other, `job/log/${files[1]}`));
    for (const file of files.slice(2, -1)) await rm(at(other, `job/log/${file}`));
    await assert.rejects(
      other.finish('adopt.sh', { LOOK: '1' }),
      /these are not the promised transactions: '\S+' are missing/,
    );
    assert.equal(existsSync(other.data), false);
    await machine.remove([other]);
  });

  test('when a restore or a volume rollback has reused GTIDs for different rows, a later restore replays only the binary logs that continue its own backup', async () => {
    const rowsOf = async (pod: Pod) => (await pod.sql('SELECT v FROM app.own ORDER BY v')).map(({ v }) => v);
    const write = (pod: Pod, v: number) => pod.sql(`INSERT INTO app.own VALUES (${v})`);
    const { pod } = await restoredBeforeDrop();
    const start = async () => {
      await serving(pod);
      await lead(pod);
    };
    await start();
    await bucket.backUp(pod);
    const restored = await executedOn(pod);
    await pod.sql('CREATE TABLE app.own (v INT PRIMARY KEY)', 'INSERT INTO app.own VALUES (1)');
    const [first = assert.fail()] = await transactionsOf(pod, restored);
    assert.ok(transactions.some(({ source, number }) => source === first.source && number === first.number));

    await pod.stop();
    const snapshot = join(pod.folder, 'snapshot');
    await cp(pod.data, snapshot, { recursive: true });
    await start();
    await write(pod, 2);
    await bucket.archive(pod);
    const beforeLoss = new Date().toISOString();
    await write(pod, 3);
    await bucket.archive(pod);
    await pod.stop();
    await rm(pod.data, { recursive: true });
    await rename(snapshot, pod.data);
    await start();
    for (const v of [4, 5, 6]) await write(pod, v);
    await bucket.archive(pod);
    await bucket.backUp(pod);
    await write(pod, 7);
    await bucket.archive(pod);

    const old = microTimestamp(transactions.at(-1)?.committedAt ?? 0);
    for (const [request, expected] of [
      [{}, [1, 4, 5, 6, 7]],
      [{ targetTime: beforeLoss }, [1, 2]],
      [{ targetTime: old }, undefined],
    ] as const) {
      const { pod: copy } = await bucket.restore(request);
      await serving(copy);
      const tables = await copy.sql("SHOW TABLES FROM app LIKE 'own'");
      assert.deepEqual(tables.length > 0 ? await rowsOf(copy) : undefined, expected);
      await machine.remove([copy]);
    }
    await machine.remove([pod]);
  });
});
