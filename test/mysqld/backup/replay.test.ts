/** Tests which server settings a binlog replay needs, and which of its errors it may skip. */
import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { verifyJob } from '../../../src/controller/features/backup/desired-cronjobs.ts';
import { serveStore } from '../../../src/dev/fakes/store/index.ts';
import { newTimeline } from '../../../src/mysql/group/timeline-marker-gtids.ts';
import { EMPTY, formatGtidSet } from '../../../src/mysql/gtid.ts';
import { aMysql } from '../../support/settings.ts';
import { Bucket } from '../support/bucket.ts';
import { executedOn } from '../support/content.ts';
import { signal, writable } from '../support/defaults.ts';
import { ACCESS, answers, Machine, membersOf } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { runJob } from '../support/job.ts';
import type { Pod } from '../support/pod.ts';

const SETTINGS = {
  block_encryption_mode: 'aes-256-ecb',
  default_week_format: 3,
  div_precision_increment: 12,
  innodb_default_row_format: 'compact',
  innodb_ft_enable_stopword: 'OFF',
  innodb_ft_server_stopword_table: 'app/not_in_the_backup',
};
const COLUMNS = [
  'MODIFY at DATETIME',
  'ADD added DATETIME DEFAULT CURRENT_TIMESTAMP',
  'ADD part DECIMAL(40, 25) AS (1 / id) STORED',
  'ADD week INT AS (WEEK(at)) STORED',
  "ADD secret CHAR(32) AS (HEX(AES_ENCRYPT(words, 'key'))) STORED",
  'ADD FULLTEXT (words)',
];
/**
 * Local times in summer and winter, on both sides of a daylight saving change, and in a year with other
 * rules.
 */
const TIMES = [
  '2026-07-01 12:00',
  '2026-01-01 12:00',
  '2026-03-29 01:59:59',
  '2026-03-29 03:00',
  '1975-07-01 12:00',
];

const valuesOn = async (pod: Pod) => ({
  rows: await pod.sql('SELECT * FROM app.t ORDER BY id'),
  found: await pod.sql(
    "SELECT id FROM app.t WHERE MATCH (words) AGAINST ('the' IN BOOLEAN MODE) ORDER BY id",
  ),
  tables: await pod.sql(
    "SELECT TABLE_NAME, ENGINE, ROW_FORMAT FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'app' ORDER BY 1",
  ),
});

describe('a replay', { skip: noMysqld || without('clone', '8.0.17') }, () => {
  const stack = new AsyncDisposableStack();
  let bucket: Bucket;
  let source: Pod;

  before(async () => {
    const machine = stack.use(await Machine.create());
    bucket = stack.use(new Bucket(await serveStore(), machine));
    source = await machine.prepared(0);
    source.variables = { TZ: 'Europe/Berlin' };
    await source.configure(SETTINGS);
    source.start();
    await answers(source);
    const expected = formatGtidSet(await executedOn(source));
    const timeline = newTimeline(new Date(), EMPTY, 'the first one');
    // Run standalone, because Group Replication refuses writes to a MEMORY table.
    await membersOf(source).bootstrap(
      source.member,
      ACCESS,
      { expected, history: timeline, standalone: true },
      signal,
    );
    await writable(source);
    await source.sql(
      'CREATE DATABASE app',
      'CREATE TABLE app.t (id INT PRIMARY KEY, at TIMESTAMP NULL, words TEXT)',
      'CREATE TABLE app.`ca``che` (id INT PRIMARY KEY, hits INT) ENGINE = MEMORY',
      'INSERT INTO app.`ca``che` VALUES (1, 0)',
      'CREATE TABLE app.counter (id INT PRIMARY KEY, hits INT)',
      'INSERT INTO app.counter VALUES (1, 0)',
      `CREATE PROCEDURE app.hit(times INT) WHILE times > 0 DO
        UPDATE app.\`ca\`\`che\` SET hits = hits + 1; UPDATE app.counter SET hits = hits + 1; SET times = times - 1; END WHILE`,
      'SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 0',
    );
    await bucket.backUp(source);
  });
  after(() => stack.disposeAsync());

  async function restored(): Promise<Pod> {
    await bucket.archive(source);
    const { pod } = await bucket.restore({});
    pod.start();
    await answers(pod);
    return pod;
  }

  test('a binlog replay produces the original values in a Mysql with another time zone and other settings', async () => {
    await source.sql(
      ...TIMES.map((time, index) => `INSERT INTO app.t VALUES (${index + 3}, '${time}', 'the fox')`),
      ...COLUMNS.map((change) => `ALTER TABLE app.t ${change}`),
      'CREATE TABLE app.later (id INT PRIMARY KEY)',
    );
    const pod = await restored();
    assert.deepEqual(await valuesOn(pod), await valuesOn(source));
    await pod.kill();
  });

  test('a binlog replay uses the time zone and settings of the restoring Mysql when the backup records none', async () => {
    const pod = await bucket.volume();
    await pod.configure(SETTINGS);
    pod.variables = { TZ: 'Europe/Berlin' };
    await bucket.fetch(pod, bucket.job({}));
    await rm(join(pod.folder, 'volume/job/settings'), { recursive: true });
    await pod.finish('adopt.sh');
    pod.start();
    await answers(pod);
    assert.deepEqual(await valuesOn(pod), await valuesOn(source));
    await pod.kill();
  });

  test("a restore's binlog replay skips a MEMORY table's changes in bulk, but applies those to an InnoDB table that later takes its name", async () => {
    await source.sql(
      'CALL app.hit(200)',
      'CREATE TABLE app.between (id INT PRIMARY KEY)',
      'CALL app.hit(200)',
      'RENAME TABLE app.`ca``che` TO app.moved',
      'CREATE TABLE app.`ca``che` (id INT PRIMARY KEY)',
      'INSERT INTO app.`ca``che` VALUES (7)',
      'UPDATE app.moved SET hits = 0',
    );
    const pod = await restored();
    assert.deepEqual(
      await pod.sql('SELECT id, hits FROM app.`ca``che` JOIN (SELECT hits FROM app.counter) c'),
      [{ id: 7, hits: 400 }],
    );
    assert.ok((pod.log.match(/without the rows/g)?.length ?? Infinity) <= 3, pod.log);
    await pod.kill();
  });

  test('a binlog replay continues when a skipped change to a MEMORY table is the last of its binlog segment', async () => {
    // Use many segments, because the server's replication threads race at the end of each.
    for (let segment = 0; segment < 10; segment += 1) {
      await source.sql(
        'UPDATE app.counter SET hits = hits + 1',
        `CREATE TABLE app.last${segment} (id INT PRIMARY KEY)`,
        `INSERT INTO app.last${segment} VALUES (1)`,
        'UPDATE app.moved SET hits = hits + 1',
      );
      if (segment < 9) await bucket.archive(source);
    }
    const pod = await restored();
    assert.deepEqual(await pod.sql('SELECT hits FROM app.counter'), [{ hits: 410 }]);
    await pod.kill();
  });

  test('a binlog replay that skips MEMORY tables still fails at a missing InnoDB row, in a restore and in a verification', async () => {
    await source.sql(
      'SET sql_log_bin = 0',
      'INSERT INTO app.counter VALUES (2, 0)',
      'SET sql_log_bin = 1',
      'UPDATE app.counter SET hits = 1 WHERE id = 2',
    );
    await bucket.archive(source);
    const missing = /the log cannot be replayed: .* app\.counter; Can't find record/;
    await assert.rejects(bucket.restore({}), missing);
    const backup = { store: { bucket: 'backups', endpoint: bucket.fake.url, credentialsSecret: 's3' } };
    const { spec } = verifyJob(aMysql({ backup }), backup, 'operator:1');
    await assert.rejects(runJob(await bucket.volume(), spec?.jobTemplate.spec, bucket.fake.env), missing);
  });
});
