/** Tests real applications on a group of three, with the recipes of docs/user/applications.md. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { parse } from 'yaml';
import { noMysqld, without } from '../mysqld/support/installation.ts';
import { eventuallyPasses } from '../support/eventually.ts';
import { DATABASES, testApplications } from './applications.ts';
import { sql } from './database.ts';
import { liquibase, runLiquibase } from './liquibase.ts';
import { blockWith } from './page.ts';
import { Sample } from './sample.ts';

describe('on three members', { skip: noMysqld }, () => {
  const sample = new Sample();
  const owner = (...statements: string[]): Promise<unknown[]> => sql(sample.database('shop'), ...statements);
  before(async () => {
    await sample.addConfigMap('changelog', { 'changelog.sql': blockWith('CREATE TABLE DATABASECHANGELOG') });
    // List the database `liquibase` first, because spec.initSql runs in the first declared database, and
    // creates Liquibase's table here.
    const names = new Set(['liquibase', ...DATABASES, 'unprepared', 'shop']);
    await sample.create(3, [...names], parse(blockWith('initSql:')).spec);
  });
  after(() => sample.end());

  testApplications(sample, 'failover');

  test('on a group, Liquibase fails with error 3098 until the documented ALTER TABLE gives DATABASECHANGELOG a primary key', {
    skip: liquibase.skip,
  }, async () => {
    const database = sample.database('unprepared');
    await assert.rejects(runLiquibase(database, 'update'), /\(3098\)/);
    await sql(database, blockWith('ALTER TABLE DATABASECHANGELOG'));
    await runLiquibase(database, 'mark-next-changeset-ran');
    await liquibase.resume(database);
  });

  test('on a group, a join table rejects inserts until the documented ALTER TABLE gives it a primary key', async () => {
    const insert = 'INSERT INTO authors_books VALUES (1, 2), (1, 2)';
    await owner('CREATE TABLE authors_books (author_id BIGINT NOT NULL, book_id BIGINT NOT NULL)');
    await assert.rejects(owner(insert), { errno: 3098 });
    const rows = await owner(blockWith('ALTER TABLE authors_books'), insert, 'SELECT * FROM authors_books');
    assert.deepEqual(rows, Array(2).fill({ author_id: 1, book_id: 2 }));
  });

  test('a new group accepts an UPDATE of a table to which a table without a primary key refers', async () => {
    await owner('CREATE TABLE parent (id INT PRIMARY KEY, seen INT)', 'INSERT INTO parent VALUES (1, 0)');
    await owner('CREATE TABLE child (id INT NOT NULL, FOREIGN KEY (id) REFERENCES parent (id))');
    assert.deepEqual(await owner('UPDATE parent SET seen = 1', 'SELECT seen FROM parent'), [{ seen: 1 }]);
  });

  test('a group accepts inserts into a table with only a NOT NULL unique key, and into a temporary table without a key', async () => {
    await owner('CREATE TABLE isbn (code INT NOT NULL UNIQUE)', 'INSERT INTO isbn VALUES (1)');
    await owner('CREATE TEMPORARY TABLE scratch (code INT)', 'INSERT INTO scratch VALUES (1)');
  });

  test('on a group, a MEMORY table accepts inserts only if it is temporary', async () => {
    const table = 'TABLE hits (id INT PRIMARY KEY) ENGINE = MEMORY';
    await owner(`CREATE TEMPORARY ${table}`, 'INSERT INTO hits VALUES (1)');
    await assert.rejects(owner(`CREATE ${table}`, 'INSERT INTO hits VALUES (1)'), { errno: 3098 });
    await owner('DROP TABLE hits');
  });

  test('after a failover of a group that real applications use, the old primary rejoins and all three members apply every write', () =>
    sample.replicated(3));

  describe('with invisible primary keys', { skip: without('invisible primary keys', '8.0.30') }, () => {
    before(async () => {
      await sample.change(parse(blockWith('sql_generate_invisible_primary_key')).spec);
      await eventuallyPasses('the primary has the setting', 400, async () => {
        assert.deepEqual(await owner('SELECT @@sql_generate_invisible_primary_key AS isOn'), [{ isOn: 1 }]);
      });
      await sample.healthy();
      await owner('CREATE TABLE shelf (book INT NOT NULL)', 'INSERT INTO shelf VALUES (1)');
    });

    test('with generated invisible primary keys, a table without a key accepts rows, and so does its CREATE TABLE AS SELECT copy', async () => {
      const rows = await owner('CREATE TABLE copied AS SELECT * FROM shelf', 'SELECT * FROM copied');
      assert.deepEqual(rows, [{ book: 1 }]);
    });

    for (const [statement, errno] of [
      ['ALTER TABLE shelf ADD PRIMARY KEY (book)', 1068],
      ['ALTER TABLE shelf ADD id INT AUTO_INCREMENT PRIMARY KEY', 1075],
      ['ALTER TABLE shelf DROP PRIMARY KEY', 1235],
      ['CREATE TABLE parted (book INT) PARTITION BY HASH (book) PARTITIONS 2', 1235],
      ['SET SESSION sql_generate_invisible_primary_key = OFF', 1227],
    ] as const)
      test(`on a group with sql_generate_invisible_primary_key on, ${statement} fails with error ${errno}`, () =>
        assert.rejects(owner(statement), { errno }));

    test('the documented ALTER TABLE replaces a generated invisible primary key with a real one', async () => {
      await owner(blockWith('ALTER TABLE shelf'));
      await assert.rejects(owner('INSERT INTO shelf VALUES (1)'), { errno: 1062 });
      await sample.replicated(3);
    });
  });
});
