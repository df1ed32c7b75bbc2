/**
 * Undoes mistakes on a real group of one. Each undo costs a restore, so one of them reverts the mistakes of
 * many cases, each in its own database.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { ConflictRow, UndoPlan, UndoResult } from '../../../src/api/undo.ts';
import { formatGtidSet } from '../../../src/mysql/gtid.ts';
import { executedOn } from '../support/content.ts';
import { noMysqld, without } from '../support/installation.ts';
import { CASES, type Case } from '../support/undo/cases.ts';
import { Scene } from '../support/undo/scene.ts';

describe('undo', { skip: noMysqld || without('undo', '8.0.23') }, () => {
  let scene: Scene;
  const run = (index: number, statements: readonly string[] = []) => [`USE case${index}`, ...statements];
  const EXCLUDED = CASES.flatMap(({ excluded = [] }, index) =>
    excluded.map((table) => ({ database: `case${index}`, table })),
  );

  before(async () => {
    scene = await Scene.create(1);
    for (const [index, { given }] of CASES.entries())
      await scene.sql(`CREATE DATABASE case${index} COLLATE utf8mb4_unicode_ci`, ...run(index, given));
    await scene.backUp();
    // Stop the agent, because it writes to its table of enabled scheduled events in the background. The tests
    // would take those transactions for part of a mistake or of the undo.
    await scene.primary.stopAgent();
  });
  after(() => scene?.[Symbol.asyncDispose]());

  describe('of many mistakes at once', () => {
    let plan: UndoPlan;
    let result: UndoResult;
    let conflicts: ConflictRow[];
    const gtids: string[] = [];
    const executed: Record<string, string> = {};
    const note = async (moment: string) => {
      executed[moment] = formatGtidSet(await executedOn(scene.primary));
    };

    async function play(index: number, { history }: Case): Promise<void> {
      for (const { mistake, good, afterwards } of history) {
        if (mistake) gtids.push(await scene.mistake(...run(index, mistake)));
        else await scene.sql(...run(index, good));
        if (afterwards) await scene.sql(afterwards(`case${index}`));
      }
    }

    before(async () => {
      for (const [index, one] of CASES.entries()) await play(index, one);
      await note('before');
      await using job = await scene.undo(gtids, EXCLUDED);
      plan = await job.plan();
      await note('planned');
      result = await job.confirm({ skipsConflicts: true });
      conflicts = await job.conflicts();
    });

    test('undo changes nothing until its plan is confirmed, and then does what the plan says', () => {
      assert.equal(executed.planned, executed.before);
      assert.deepEqual(result.tables, plan.tables);
      assert.equal(plan.committed, '');
    });

    async function check(
      index: number,
      { checks, conflicts: expected = [], statements }: Case,
    ): Promise<void> {
      const database = `case${index}`;
      const own = conflicts.filter((one) => one.database === database);
      assert.deepEqual(
        own.map(({ table, conflict, key }) => `${table} ${Object.values(key)} ${conflict}`).sort(),
        expected,
      );
      const printed = result.statements.filter((statement) => statement.includes(`\`${database}\``));
      assert.equal(printed.length, statements ?? 0, printed.join('\n'));
      await scene.sql(...printed);
      for (const [query, rows] of checks) {
        const found = await scene.sql(...run(index, query.split(';')));
        if (rows instanceof RegExp) assert.match(found.join(' | '), rows);
        else assert.equal(found.join(' | '), rows, query);
      }
    }
    for (const [index, one] of CASES.entries()) test(`undo ${one.title}`, () => check(index, one));

    test('undo reports the old values of a row that it has skipped', () => {
      const { key, columns, before } =
        conflicts.find(({ database }) => database === 'case0') ?? assert.fail();
      assert.deepEqual([key, columns, before?.name], [{ id: '2' }, ['name'], 'bob']);
    });

    test('undo leaves no table of its own behind, and the same command again changes nothing', async () => {
      assert.deepEqual(
        await scene.sql(
          "SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_NAME LIKE '%undo\\_%' AND TABLE_SCHEMA LIKE 'case%'",
        ),
        [],
      );
      await using again = await scene.undo(gtids, EXCLUDED);
      const { hasWork, committed } = await again.plan();
      assert.deepEqual([hasWork, committed], [false, result.committed]);
    });
  });

  test('undo stops at a conflict that arises after its plan, and its own transaction can be undone in turn', async () => {
    await scene.sql(
      'CREATE DATABASE turn',
      'CREATE TABLE turn.t (id INT PRIMARY KEY, n INT)',
      'INSERT INTO turn.t VALUES (1, 1), (2, 2)',
    );
    const mistake = await scene.mistake('UPDATE turn.t SET n = 0');
    const rows = async () => `${await scene.sql('SELECT n FROM turn.t')}`;
    {
      await using job = await scene.undo([mistake]);
      await job.plan();
      // The client commits only once the undo has reached its row, so a read without a lock would miss it.
      const client = await scene.connect();
      for (const statement of ['BEGIN', 'UPDATE turn.t SET n = 7 WHERE id = 2'])
        await client.query(statement);
      await job.answer();
      await scene.waitForLockWait();
      await client.query('COMMIT').finally(() => client.destroy());
      await assert.rejects(job.line('result'), { hasConflicts: true });
      assert.equal(await rows(), '0,7');
    }
    await using job = await scene.undo([mistake]);
    const { committed } = await job.confirm({ skipsConflicts: true });
    assert.equal(await rows(), '1,7');
    await using back = await scene.undo([committed]);
    await back.confirm();
    assert.equal(await rows(), '0,7');
  });

  test('undo writes nothing to a table that was altered after its plan', async () => {
    await scene.sql(
      'CREATE DATABASE altered',
      'CREATE TABLE altered.t (id INT PRIMARY KEY, a INT, b INT)',
      'INSERT INTO altered.t VALUES (1, 1, 2)',
    );
    await using job = await scene.undo([await scene.mistake('UPDATE altered.t SET a = 0')]);
    await job.plan();
    await scene.sql('ALTER TABLE altered.t MODIFY b INT AFTER id');
    await assert.rejects(job.confirm(), /altered.t has been altered since the plan was made/);
    assert.deepEqual(await scene.sql('SELECT a, b FROM altered.t'), [[0, 2]]);
  });

  test('undo brings a dropped table back only if its name is free and its database has the same tenant', async () => {
    await scene.sql(
      'CREATE DATABASE lost',
      'CREATE TABLE lost.t (id INT PRIMARY KEY)',
      'INSERT INTO lost.t VALUES (1)',
    );
    const mistake = await scene.mistake('DROP TABLE lost.t');
    const refuses = async (meanwhile: string[], why: RegExp) => {
      await using job = await scene.undo([mistake]);
      await job.plan();
      await scene.sql(...meanwhile);
      await assert.rejects(job.confirm(), why);
    };
    await refuses(['CREATE TABLE lost.t (other INT PRIMARY KEY)'], /lost.t has been created again/);
    await scene.sql('RENAME TABLE lost.t TO lost.new');
    await refuses(
      [
        'CREATE DATABASE IF NOT EXISTS mysql_operator',
        'CREATE TABLE mysql_operator.owners (kind VARCHAR(9), name VARCHAR(64), namespace VARCHAR(64), account JSON, PRIMARY KEY (kind, name)) COLLATE ascii_general_ci',
        "INSERT INTO mysql_operator.owners VALUES ('database', 'lost', 'team', NULL)",
      ],
      /does not belong to the same tenant/,
    );
    await scene.sql('DELETE FROM mysql_operator.owners');
    await using job = await scene.undo([mistake]);
    await job.confirm();
    assert.deepEqual(await scene.sql('SELECT * FROM lost.t'), [[1]]);
  });

  test('undo refuses a row whose old values the table can no longer hold', async () => {
    await scene.sql(
      'CREATE DATABASE narrow',
      'CREATE TABLE narrow.t (id INT PRIMARY KEY, s TEXT)',
      "INSERT INTO narrow.t VALUES (1, 'long')",
    );
    const mistake = await scene.mistake('DELETE FROM narrow.t');
    await scene.sql('ALTER TABLE narrow.t MODIFY s VARCHAR(2)');
    await using job = await scene.undo([mistake]);
    await assert.rejects(job.plan(), /`s` of narrow.t has been altered since/);
  });

  test('undo refuses a row with surrogates in its text, which MySQL would cut short', async () => {
    await scene.sql(
      'CREATE DATABASE java',
      'CREATE TABLE java.t (id INT PRIMARY KEY, s VARCHAR(9))',
      "INSERT INTO java.t VALUES (1, _ucs2 x'0061d83dde00')",
    );
    await using job = await scene.undo([await scene.mistake('DELETE FROM java.t')]);
    await assert.rejects(job.plan(), /java.t has text that is not valid in its character set/);
  });

  test('undo prints the reverse of renames, which gives the tables and columns their names back', async () => {
    await scene.sql(
      'CREATE DATABASE names',
      'CREATE TABLE names.a (x INT PRIMARY KEY)',
      'CREATE TABLE names.b (y INT PRIMARY KEY)',
    );
    const renames = await scene.mistake(
      'USE names',
      'RENAME TABLE a TO c, b TO a, c TO b',
      'ALTER TABLE a RENAME COLUMN y TO z, RENAME TO d',
    );
    await using job = await scene.undo([renames]);
    await scene.sql(...(await job.plan()).statements);
    const columns =
      "SELECT TABLE_NAME, COLUMN_NAME FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = 'names' ORDER BY 1";
    assert.equal(`${await scene.sql(columns)}`, 'a,x,b,y');
  });

  test('undo refuses row changes to a table that has since been replaced, and names the restore', async () => {
    await scene.sql(
      'CREATE DATABASE swap',
      'CREATE TABLE swap.t (id INT PRIMARY KEY)',
      'INSERT INTO swap.t VALUES (1)',
    );
    const mistake = await scene.mistake('DELETE FROM swap.t');
    await scene.sql('USE swap', 'CREATE TABLE u LIKE t', 'RENAME TABLE t TO old, u TO t');
    await using job = await scene.undo([mistake]);
    await assert.rejects(
      job.plan(),
      /swap.t may no longer have the same rows.*RENAME TABLE.*kubectl mysql restore/,
    );
  });
});
