/**
 * Tests full-text searches after a restore, a crash and a clone, with the whole operator running. Each test
 * continues from the previous one.
 */
import assert from 'node:assert/strict';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { conditionOf } from '../../../src/api/mysql.ts';
import { quoteName } from '../../../src/mysql/sql/quote.ts';
import { eventually } from '../../support/eventually.ts';
import { temporaryFolder } from '../../support/folder.ts';
import { exits } from '../../support/plugin.ts';
import { connectAs } from '../support/pod.ts';
import { noSite, Site } from '../support/site.ts';

const store = { bucket: 'backups', credentialsSecret: 's3' };
/** Uses the smallest full-text cache, so that InnoDB soon flushes it to disk. */
const config = { innodb_ft_cache_size: '1600000', innodb_ft_min_token_size: '2' };
const ODD = `${quoteName('shöp-1')}.${quoteName("it's `\\\nx")}`;
const TABLES = ['app.posts', ODD, 'own.t'];
const INNODB_NAMES = ['app/posts', 'sh@1ip@002d1/it@0027s@0020@0060@005c@000ax', 'own/t'];
const QUIET = /^(?!.*full-text)/;

const SCHEMA = [
  'CREATE DATABASE app',
  'CREATE DATABASE `shöp-1`',
  `CREATE TABLE app.posts (id INT PRIMARY KEY, body TEXT, title TEXT, at TIMESTAMP DEFAULT '2026-07-01 12:00', size INT AS (LENGTH(body)) STORED,
    FULLTEXT words (body) COMMENT 'it''s \\\\', FULLTEXT letters (body, title) WITH PARSER ngram)`,
  // Rebuilding this table in another time zone would change its generated column `hour`.
  'CREATE DATABASE zoned',
  'CREATE TABLE zoned.t (id INT PRIMARY KEY, body TEXT, at TIMESTAMP, hour INT AS (HOUR(at)) STORED, FULLTEXT (body))',
  "SET time_zone = '+05:00'",
  "INSERT INTO zoned.t (id, at) VALUES (1, '2026-07-01 12:00')",
  `CREATE TABLE ${ODD} (id INT PRIMARY KEY, body TEXT, FULLTEXT (body))`,
  'CREATE DATABASE archive',
  'CREATE TABLE archive.t (id INT PRIMARY KEY, body TEXT, FULLTEXT (body))',
  'ALTER DATABASE archive READ ONLY = 1',
  'CREATE DATABASE own',
  'CREATE TABLE own.stopwords (value VARCHAR(30) PRIMARY KEY)',
  "INSERT INTO own.stopwords VALUES ('banana')",
  "SET innodb_ft_user_stopword_table = 'own/stopwords'",
  'CREATE TABLE own.t (id INT PRIMARY KEY, body TEXT, FULLTEXT (body))',
];
/** Leaves a prepared transaction in the backup, whose lock must not make the restore wait for ever. */
const PREPARE_XA = [
  'CREATE TABLE app.locked (id INT PRIMARY KEY, body TEXT, FULLTEXT (body))',
  "XA START 'x'",
  "INSERT INTO app.locked VALUES (1, 'apple')",
  "XA END 'x'",
  "XA PREPARE 'x'",
];
const UNDO_XA = ["XA ROLLBACK 'x'", 'DROP TABLE app.locked'];
/**
 * A text with enough words to make InnoDB flush the full-text cache. They are all in one row, so that InnoDB
 * flushes once. Many rows can leave the cache so full that the next commit, however small, is flushed too.
 */
const MANY_WORDS = Array.from({ length: 3_000 }, (_, index) => 1_000 + index).join(' ');
const insert = (table: string, id: number) =>
  `INSERT INTO ${table} (id, body) VALUES (${id}, 'about red apple banana ox')`;

describe('a full-text search', { skip: noSite }, () => {
  const stack = new AsyncDisposableStack();
  let site: Site;
  let definitions: unknown;

  /**
   * Counts, for each table, the matches of an ordinary word, a default stopword, a custom stopword and a
   * short word.
   */
  async function found(name: string, port?: number): Promise<unknown[][]> {
    const counts = (table: string) =>
      ['apple', 'about', 'banana', 'ox'].map(
        (word) =>
          `(SELECT COUNT(*) FROM ${table} WHERE MATCH (body) AGAINST ('${word}' IN BOOLEAN MODE)) AS ${word}`,
      );
    const rows = await site.sql(
      name,
      [TABLES.map((table) => `SELECT ${counts(table)}`).join(' UNION ALL ')],
      port,
    );
    return rows.map(Object.values);
  }
  const each = (rows: number) => [
    [rows, 0, rows, rows],
    [rows, 0, rows, rows],
    [rows, rows, 0, rows],
  ];
  const definitionsOf = (name: string) =>
    Promise.all(
      [
        ...[...TABLES, 'archive.t'].map((table) => `SHOW CREATE TABLE ${table}`),
        'SELECT hour FROM zoned.t',
      ].map((query) => site.sql(name, [query])),
    );

  /** Commits a row only after later rows have been flushed to the full-text index on disk. */
  async function commitLate(): Promise<void> {
    const password = await site.secret('db-credentials', 'root-password');
    const late = await connectAs('root', password, await site.port('db'));
    for (const statement of ['BEGIN', ...TABLES.map((table) => insert(table, 1))])
      await late.query(statement);
    for (const table of TABLES)
      await site.sql('db', [
        insert(table, 2),
        `INSERT INTO ${table} (id, body) WITH RECURSIVE n (i) AS (SELECT 3 UNION ALL SELECT i + 1 FROM n WHERE i < 900)
          SELECT i, IF(i = 900, '${MANY_WORDS}', '') FROM n`,
      ]);
    for (const name of INNODB_NAMES)
      await eventually('the index is on the disk', 60, async () => {
        const synced = await site.sql('db', [
          `SET GLOBAL innodb_ft_aux_table = '${name}'`,
          "SELECT 1 FROM information_schema.INNODB_FT_CONFIG WHERE `KEY` = 'synced_doc_id' AND VALUE > 2",
        ]);
        return synced.length > 0;
      });
    await late.query('COMMIT');
    late.destroy();
    // Delete the last rows, because after a crash new rows reuse their full-text document IDs.
    await site.sql(
      'db',
      TABLES.map((table) => `DELETE FROM ${table} WHERE id > 800`),
    );
  }

  before(async () => {
    const buckets = stack.use(temporaryFolder()).path;
    await mkdir(join(buckets, store.bucket));
    site = stack.use(await Site.create('--buckets', buckets));
    await site.setSecret('s3', { AWS_ACCESS_KEY_ID: 'me', AWS_SECRET_ACCESS_KEY: 'secret' });
    await site.apply('db', { size: 1, config });
    await site.until('db', 'Healthy');
    await site.sql('db', SCHEMA);
    await commitLate();
    definitions = await definitionsOf('db');
    assert.deepEqual(await found('db'), each(2));
    await site.sql('db', PREPARE_XA);
    await site.patch('db', { backup: { store } });
    await eventually(
      'there is a backup',
      180,
      async () => conditionOf((await site.mysql('db')).status, 'Protected')?.status === 'True',
    );
    await site.sql('db', UNDO_XA);
  });
  after(() => stack.disposeAsync());

  /**
   * Asserts that searches find all rows, including new ones, and that the table definitions are unchanged.
   */
  async function assertRepaired(name: string): Promise<void> {
    assert.deepEqual(await found(name), each(2));
    await site.sql(
      name,
      TABLES.flatMap((table) => [insert(table, 1_001), insert(table, 1_002), insert(table, 1_003)]),
    );
    assert.deepEqual(await found(name), each(5));
    assert.deepEqual(await definitionsOf(name), definitions);
  }

  async function rebuildArchive(name: string): Promise<void> {
    await site.sql(name, ['ALTER DATABASE archive READ ONLY = 0']);
    await exits(0, site.plugin('rebuild-full-text', name, '--database', 'archive'), /indexes of 1 table\./);
  }

  test('a full-text search misses a row after a crash, and the status names the affected tables until they are rebuilt', async () => {
    await site.until('db', 'Healthy', QUIET);
    process.kill(await site.pidAt('db', await site.port('db')), 'SIGKILL');
    await site.until(
      'db',
      'Healthy',
      /on db-0 may miss rows of `shöp-1`\.`it's ``\\\?x`, app\.posts, archive\.t, own\.t, zoned\.t\. .*rebuild-full-text db/,
    );
    assert.deepEqual(await found('db'), each(1));
    await exits(0, site.plugin('rebuild-full-text', 'db', '--database', 'app'), /indexes of 1 table\./);
    await exits(
      1,
      site.plugin('rebuild-full-text', 'db'),
      /archive\.t was not rebuilt: .*READ ONLY = 0.*own\.t was not rebuilt: .*stopwords of its own.*zoned\.t was not rebuilt: .*time zone.*of 2 tables, and left 3/s,
    );
    await site.until('db', 'Healthy', /may miss rows of archive\.t, own\.t, zoned\.t\./);
    await rebuildArchive('db');
    await site.sql('db', [
      "SET time_zone = '+05:00', innodb_ft_user_stopword_table = 'own/stopwords'",
      'OPTIMIZE TABLE zoned.t, own.t',
    ]);
    await site.until('db', 'Healthy', QUIET);
    await assertRepaired('db');
  });

  test('rebuild-full-text refuses a table that an open transaction uses, without running an ALTER that would block others', async () => {
    const alters = () => site.sql('db', ["SHOW GLOBAL STATUS LIKE 'Com_alter_table'"]);
    const password = await site.secret('db-credentials', 'root-password');
    const reader = await connectAs('root', password, await site.port('db'));
    try {
      for (const statement of ['BEGIN', 'SELECT id FROM app.posts LIMIT 1']) await reader.query(statement);
      const earlier = await alters();
      await exits(
        1,
        site.plugin('rebuild-full-text', 'db', '--database', 'app'),
        /another session holds a lock/,
      );
      assert.deepEqual(await alters(), earlier);
    } finally {
      reader.destroy();
    }
  });

  test('rebuild-full-text reports a table with a discarded tablespace as not rebuilt, and does not crash the server', async () => {
    await site.sql('db', ['ALTER TABLE own.t DISCARD TABLESPACE']);
    await exits(1, site.plugin('rebuild-full-text', 'db', '--database', 'own'), /not rebuilt: ERROR 1814/);
  });

  test('a restore rebuilds full-text indexes without recomputing generated columns, and the status names the tables that it could not rebuild', async () => {
    const backup = (await site.mysql('db')).status?.backup?.lastSuccessfulBackup?.name ?? assert.fail();
    await site.apply('copy', { size: 1, config, restore: { name: 'db', store, backup } });
    await site.remove('db');
    await site.until('copy', 'Healthy', /./, 180);
    await assertRepaired('copy');
    await site.until('copy', 'Healthy', /could not rebuild app\.locked \(error 1205/);
    await site.sql('copy', UNDO_XA);
    await site.until(
      'copy',
      'Healthy',
      /rows of archive\.t\. The restore could not rebuild archive\.t \(error 3989: .*read only mode\)/,
    );
    assert.doesNotMatch(
      await site.kubectl(['get', 'pods', '-o', 'jsonpath={.items[*].status.phase}']),
      /Failed/,
    );
    assert.deepEqual(await site.sql('copy', ["SHOW PROCEDURE STATUS WHERE Db = 'mysql'"]), []);
    await rebuildArchive('copy');
    await site.until('copy', 'Healthy', QUIET);
    await site.sql('copy', ['DROP DATABASE zoned', 'DROP DATABASE archive']);
  });

  test("after a scale-up, the status warns that only the cloned member's full-text indexes may miss rows, and rebuild-full-text skips an index with custom stopwords", async () => {
    await site.patch('copy', { size: 2 });
    await site.until('copy', 'Healthy', /on copy-1 may miss rows of `shöp-1`.*app\.posts/, 180);
    await exits(
      1,
      site.plugin('rebuild-full-text', 'copy'),
      /stopwords of its own.*indexes of 2 tables, and left 1/s,
    );
    await site.until('copy', 'Healthy', /on copy-1 may miss rows of own\.t\./);
    for (const port of await site.members('copy')) assert.deepEqual(await found('copy', port), each(5));
  });
});
