/**
 * Undoes mistakes on a real group of one. A restore takes long, so one undo reverts the mistakes of many
 * cases, each in its own database.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { ConflictRow, UndoPlan, UndoResult } from '../../../src/api/undo.ts';
import { prepareTarget } from '../../../src/mysql/copy/session-variables.ts';
import { isUndoUuid, undoUuid } from '../../../src/mysql/group/undo-gtids.ts';
import { connect } from '../../../src/mysql/sql/connect.ts';
import { NewConflicts } from '../../../src/undo/apply/check-consent.ts';
import { raiseCounter } from '../../../src/undo/apply/raise-counter.ts';
import { Primary } from '../../../src/undo/base/primary.ts';
import { commitNothing, NeedsRestore, NeedsVolume, UndoSession } from '../../../src/undo/base/session.ts';
import { readShape } from '../../../src/undo/base/table-shape.ts';
import { executedOn } from '../support/content.ts';
import { ROOT_PASSWORD } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { ACCIDENT_CASES } from '../support/undo/accident-cases.ts';
import { followAdvice, notesFor, statementsFor, statementsIn } from '../support/undo/advice.ts';
import { type Case, CASES as PLAIN_CASES } from '../support/undo/cases.ts';
import { Scene } from '../support/undo/scene.ts';

const CASES = [...PLAIN_CASES, ...ACCIDENT_CASES];

describe('undo', { skip: noMysqld || without('undo', '8.0.23') }, () => {
  let scene: Scene;
  const rootOnPrimary = () => ({
    name: 'db-0',
    host: '127.0.0.1',
    port: scene.primary.port,
    connectTimeout: 10_000,
    user: 'root',
    password: ROOT_PASSWORD,
    certificates: undefined,
  });
  const run = (index: number, statements: readonly string[] = []) => [`USE case${index}`, ...statements];
  const EXCLUDED = CASES.flatMap(({ excluded = [] }, index) =>
    excluded.map((table) => ({ database: `case${index}`, table })),
  );

  before(async () => {
    scene = await Scene.create(1);
    for (const [index, { given }] of CASES.entries())
      await scene.sql(`CREATE DATABASE case${index} COLLATE utf8mb4_unicode_ci`, ...run(index, given));
    await scene.backUp();
  });
  after(() => scene?.[Symbol.asyncDispose]());

  describe('of many mistakes at once', () => {
    let plan: UndoPlan;
    let result: UndoResult;
    let conflicts: ConflictRow[];
    const gtids: string[] = [];
    let undosWhenPlanned: string[];

    async function play(
      index: number,
      { mistake, good, afterwards, dump, meanwhile, duringLoad }: Case['history'][number],
    ): Promise<void> {
      const database = `case${index}`;
      const script = dump && (await scene.dump(database, dump));
      if (mistake) gtids.push(await scene.mistake(...run(index, mistake)));
      else await scene.sql(...run(index, good ?? meanwhile));
      if (script && duringLoad) {
        const [first, last] = [script.indexOf('DROP TABLE'), script.lastIndexOf('DROP TABLE')];
        gtids.push(await scene.load(database, script.slice(0, last)));
        await scene.sql(...run(index, duringLoad));
        // The second session needs the settings at the top of the dump too.
        gtids.push(await scene.load(database, script.slice(0, first) + script.slice(last)));
      } else if (script) gtids.push(await scene.load(database, script));
      if (afterwards) await scene.sql(afterwards(database));
    }

    before(async () => {
      for (const [index, { history }] of CASES.entries()) for (const move of history) await play(index, move);
      await using job = await scene.undo(gtids, { excluded: EXCLUDED });
      plan = await job.plan();
      undosWhenPlanned = [...(await executedOn(scene.primary)).keys()].filter(isUndoUuid);
      result = await job.confirm({ skipsConflicts: true, setsAside: true });
      conflicts = await job.conflicts();
    });

    test('undo changes nothing until its plan is confirmed, and then does what the plan says', () => {
      assert.deepEqual([undosWhenPlanned, plan.committed], [[], '']);
      assert.deepEqual([result.tables, result.keptAside], [plan.tables, plan.keptAside]);
      assert.match(plan.notes.join('\n'), /leaves out the operator's own transactions/);
      assert.match(plan.notes.join('\n'), /c.code has no value in 2 rows/);
    });

    function checkReport(
      database: string,
      { conflicts: expected = [], statements = 0, notes, kept = [] }: Case,
    ): void {
      const own = conflicts.filter((one) => one.database === database);
      assert.deepEqual(
        own.map(({ table, conflict, key }) => `${table} ${Object.values(key)} ${conflict}`).sort(),
        expected,
      );
      const counted = result.tables.flatMap((one) =>
        one.database === database && one.conflicts.duringLoad ? `${one.table}  duringLoad` : [],
      );
      assert.deepEqual(
        counted,
        expected.filter((one) => one.endsWith('duringLoad')),
      );
      const printed = statementsFor(result, database);
      assert.equal(printed.length, statements, printed.join('\n'));
      const aside = result.keptAside?.filter((one) => one.database === database) ?? [];
      assert.deepEqual(
        aside.map(({ kind, name, lastWrite }) => `${kind} ${name}${lastWrite ? ' written' : ''}`).sort(),
        kept,
      );
      const said = notesFor(result, database);
      for (const note of notes ?? []) assert.match(said.join('\n'), note);
      if (notes) assert.equal(said.length, notes.length, said.join('\n'));
    }

    async function check(index: number, one: Case): Promise<void> {
      const database = `case${index}`;
      checkReport(database, one);
      await followAdvice(
        result,
        database,
        (...statements) => scene.sql(...run(index, statements)),
        one.corrections,
      );
      const keptAs = (_: string, name: string) =>
        `${result.keptAside?.find((kept) => kept.database === database && kept.name === name)?.keptAs}`;
      for (const [query, rows] of one.checks) {
        const found = await scene.sql(...run(index, query.replace(/\{(\w+)\}/g, keptAs).split(';')));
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
          "SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_NAME REGEXP '^_undo_.{8}_[0-9]' AND TABLE_SCHEMA LIKE 'case%'",
        ),
        [],
      );
      await using again = await scene.undo(gtids, { excluded: EXCLUDED });
      const { hasWork, committed, tables } = await again.plan();
      assert.deepEqual([hasWork, committed], [false, result.committed]);
      assert.ok(!tables.some(({ conflicts }) => conflicts.duringLoad));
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
    const first = await scene.planFromLog([mistake]);
    // The client commits only once the undo has reached its row, so a read without a lock would miss it.
    const client = await scene.connect();
    for (const statement of ['BEGIN', 'UPDATE turn.t SET n = 7 WHERE id = 2']) await client.query(statement);
    const stopped = assert.rejects(first.confirm(), NewConflicts);
    await scene.waitForLockWait();
    await client.query('COMMIT').finally(() => client.destroy());
    await stopped;
    assert.equal(await rows(), '0,7');
    const { committed } = await (await scene.planFromLog([mistake])).confirm({ skipsConflicts: true });
    assert.equal(await rows(), '1,7');
    await (await scene.planFromLog([committed])).confirm();
    assert.equal(await rows(), '0,7');
  });

  test('after a load that has stopped half-way, an order for a new customer needs consent, also if it follows the plan', async () => {
    await scene.sql(
      ...['CREATE DATABASE half', 'USE half', 'CREATE TABLE orders (id INT PRIMARY KEY, customer INT)'],
      'CREATE TABLE customers (id INT AUTO_INCREMENT PRIMARY KEY, name TEXT)',
      "INSERT INTO customers VALUES (1, 'ann')",
    );
    const dump = await scene.dump('half', ['customers']);
    await scene.sql("INSERT INTO half.customers VALUES (2, 'bob')");
    const gtids = [await scene.load('half', dump)];
    const order = (id: number) =>
      scene.sql(
        "INSERT INTO half.customers (name) VALUES ('new')",
        `INSERT INTO half.orders VALUES (${id}, LAST_INSERT_ID())`,
      );
    const names = async () => `${await scene.sql('SELECT name FROM half.customers ORDER BY id')}`;
    const conflictsIn = ({ tables }: UndoResult) =>
      tables.flatMap(({ table, conflicts }) => (conflicts.duringLoad ? table : []));
    {
      await using first = await scene.undo(gtids);
      assert.deepEqual(conflictsIn(await first.plan()), []);
      await order(1);
      await assert.rejects(first.confirm({ setsAside: true }), /half.orders may have got the IDs/);
      assert.equal(await names(), 'ann,new');
    }
    await using second = await scene.undo(gtids);
    assert.deepEqual(conflictsIn(await second.plan()), ['orders']);
    await order(2);
    const result = await second.confirm({ setsAside: true, skipsConflicts: true });
    assert.deepEqual([conflictsIn(result), await names()], [['orders'], 'ann,bob']);
  });

  test('old_alter_table makes neither a session of the undo nor a replica copy a table', async () => {
    await scene.sql('CREATE DATABASE copies', 'CREATE TABLE copies.t (id INT AUTO_INCREMENT PRIMARY KEY)');
    // The table needs a row, because MySQL 9.7 rebuilds an empty table to add a column (MySQL bug 113051).
    await scene.sql('INSERT INTO copies.t VALUES (1)');
    const tableId = () =>
      scene.sql("SELECT TABLE_ID FROM information_schema.INNODB_TABLES WHERE NAME = 'copies/t'");
    const original = await tableId();
    const session = await connect(rootOnPrimary());
    try {
      const db = new UndoSession(session, 'target');
      await db.run('SET old_alter_table = ON');
      await prepareTarget(db);
      await db.run('ALTER TABLE copies.t ADD COLUMN n INT');
      assert.deepEqual(await tableId(), original);
      const shape = (await readShape(db, { schema: 'copies', name: 't' })) ?? assert.fail();
      const statement = shape.statement.replace('ENGINE=InnoDB', '$& AUTO_INCREMENT=9');
      await scene.sql(
        'SET old_alter_table = ON',
        raiseCounter(shape, { ...shape, statement }) ?? assert.fail(),
      );
      assert.deepEqual(await tableId(), original);
    } finally {
      session.close();
    }
  });

  test('undo keeps what is written to other columns after its plan, and notices a parent that is deleted then', async () => {
    await scene.sql(
      ...['CREATE DATABASE since', 'USE since', 'CREATE TABLE p (id INT PRIMARY KEY)'],
      'CREATE TABLE c (id INT PRIMARY KEY, p INT, note TEXT NOT NULL, tags JSON NOT NULL, FOREIGN KEY (p) REFERENCES p (id))',
      ...['INSERT INTO p VALUES (1), (2)', "INSERT INTO c VALUES (1, 1, 'old', '[1]')"],
    );
    const mistake = await scene.mistake('UPDATE since.c SET p = 2');
    const first = await scene.planFromLog([mistake]);
    await scene.sql('DELETE FROM since.p WHERE id = 1');
    await assert.rejects(first.confirm(), NewConflicts);
    await scene.sql('INSERT INTO since.p VALUES (1)');
    const second = await scene.planFromLog([mistake]);
    await scene.sql("UPDATE since.c SET note = 'new'");
    await second.confirm();
    assert.deepEqual(await scene.sql('SELECT p, note, CAST(tags AS CHAR) FROM since.c'), [[1, 'new', '[1]']]);
  });

  test('an undo from the log says why it needs a restore or a larger volume, before it changes anything', async () => {
    await scene.sql(
      ...[
        'CREATE DATABASE ways',
        'USE ways',
        'CREATE TABLE p (id INT PRIMARY KEY, code INT UNIQUE, note TEXT)',
      ],
      'CREATE TABLE c (id INT PRIMARY KEY, code INT, FOREIGN KEY (code) REFERENCES p (code) ON DELETE CASCADE ON UPDATE CASCADE)',
      ...[
        "INSERT INTO p VALUES (1, 1, ''), (2, 2, ''), (3, 3, '')",
        'INSERT INTO c VALUES (1, 1), (2, 2), (3, 3)',
      ],
    );
    for (const [statements, later, why] of [
      [['UPDATE p SET code = 9 WHERE id = 1'], [], /has done to ways.c through the foreign key c_ibfk_1/],
      [['DELETE FROM p WHERE id = 1'], [], /has done to ways.c through the foreign key c_ibfk_1/],
      [
        ['SET binlog_row_image = MINIMAL', "UPDATE p SET note = 'x'"],
        [],
        /only some of the values of ways.p/,
      ],
      [['UPDATE c SET id = 7 WHERE id = 2'], [], /has changed primary keys of ways.c/],
      [
        ["UPDATE p SET note = 'y'"],
        ['ALTER TABLE p ADD more INT'],
        /ALTER TABLE with ADD COLUMN in .* has changed ways.p since/,
      ],
      [
        ['DELETE FROM c WHERE code = 2'],
        ['DELETE FROM p WHERE code = 2'],
        /does not say whether it had one at the mistake/,
      ],
      [
        ['DELETE FROM p WHERE id = 3'],
        ['ALTER TABLE c DROP FOREIGN KEY c_ibfk_1'],
        /may have removed a foreign key/,
      ],
      [['TRUNCATE c'], [], /does not have what TRUNCATE TABLE/],
    ] as const) {
      const mistake = await scene.mistake('USE ways', ...statements);
      await scene.sql('USE ways', ...later);
      await assert.rejects(
        scene.planFromLog([mistake]),
        (error) => error instanceof NeedsRestore && why.test(error.message),
      );
    }
    const large = await scene.mistake(
      'SET binlog_transaction_compression = ON',
      "INSERT INTO ways.p (id, note) VALUES (9, REPEAT('x', 60000))",
    );
    const env = { UNDO_VOLUME_BYTES: String(2 ** 30 + 100_000) };
    await assert.rejects(scene.planFromLog([large], { env }), NeedsVolume);
  });

  test('an undo in parts that has begun from the log is finished from a restore, and each part has whole rows of all steps', async () => {
    await scene.sql(
      ...[
        'CREATE DATABASE parts',
        'USE parts',
        'CREATE TABLE p (id INT PRIMARY KEY, n INT, filler MEDIUMTEXT)',
      ],
      'CREATE TABLE c (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES p (id))',
      "INSERT INTO p WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20) SELECT i, i, REPEAT('x', 150000) FROM n",
      'INSERT INTO c SELECT id, id FROM p',
    );
    const checksums = () => scene.sql('CHECKSUM TABLE parts.p, parts.c');
    const original = await checksums();
    const mistakes = [await scene.mistake('UPDATE parts.p SET n = 0')];
    await scene.sql('CREATE TABLE parts.between_steps (id INT PRIMARY KEY)');
    mistakes.push(await scene.mistake('SET foreign_key_checks = OFF', 'DELETE FROM parts.p'));
    await scene.sql('INSERT INTO parts.between_steps VALUES (1)');
    mistakes.push(await scene.mistake('DELETE FROM parts.c'));
    const limit = (bytes: unknown) =>
      scene.sql(`SET GLOBAL group_replication_transaction_size_limit = ${bytes}`);
    const [[usual] = []] = await scene.sql('SELECT @@group_replication_transaction_size_limit');
    await limit(6 * 2 ** 20);
    const first = await scene.planFromLog(mistakes);
    // The highest keys come first, so this row stops the undo after its first part.
    await scene.sql("INSERT INTO parts.p VALUES (1, 0, 'in the way')");
    await assert.rejects(first.confirm({ splitsTransactions: true }), NewConflicts);
    const [[back, wrong] = []] = await scene.sql('SELECT COUNT(*), SUM(n <> id) FROM parts.p WHERE id > 1');
    assert.deepEqual([Number(back) > 1, Number(wrong)], [true, 0]);
    await scene.sql('DELETE FROM parts.p WHERE id = 1');
    await using job = await scene.undo(mistakes);
    const { tables } = await job.confirm({ splitsTransactions: true });
    await limit(usual);
    assert.deepEqual(
      tables.map(({ putBack }) => putBack),
      [20 - Number(back), 20],
    );
    assert.deepEqual(await checksums(), original);
  });

  test('undo writes nothing to a table that was altered after its plan', async () => {
    await scene.sql(
      'CREATE DATABASE altered',
      'CREATE TABLE altered.t (id INT PRIMARY KEY, a INT, b INT)',
      'INSERT INTO altered.t VALUES (1, 1, 2)',
    );
    const job = await scene.planFromLog([await scene.mistake('UPDATE altered.t SET a = 0')]);
    await scene.sql('ALTER TABLE altered.t MODIFY b INT AFTER id');
    await assert.rejects(job.confirm(), /altered.t has been altered since the plan was made/);
    assert.deepEqual(await scene.sql('SELECT a, b FROM altered.t'), [[0, 2]]);
  });

  test('undo brings a dropped table back only if no table has got its name since the plan, and its database has the same tenant', async () => {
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

  test("an undo from the log computes indexed expressions in the server's time zone", async (context) => {
    context.after(() => scene.sql('SET GLOBAL time_zone = DEFAULT'));
    await scene.sql("SET GLOBAL time_zone = 'Europe/Berlin'");
    await scene.sql(
      ...['CREATE DATABASE berlin', 'USE berlin'],
      'CREATE TABLE f (id INT PRIMARY KEY, ts TIMESTAMP, KEY k ((DATE(ts))))',
      'CREATE TABLE v (id INT PRIMARY KEY, ts TIMESTAMP, day DATE AS (DATE(ts)) NOT NULL, t TEXT AS (ts), KEY k (day), KEY (t(20)))',
      // The last two rows have the same local time, because the clocks go back between them.
      ...['f', 'v'].map(
        (name) =>
          `INSERT INTO ${name} (id, ts) VALUES (1, '2025-10-26 00:30:00'), (2, '2025-10-26 00:30:00+00:00'), (3, '2025-10-26 01:30:00+00:00')`,
      ),
    );
    const found = async () => [
      `${await scene.sql("SELECT UNIX_TIMESTAMP(ts) FROM berlin.f FORCE INDEX (k) WHERE DATE(ts) = '2025-10-26' ORDER BY id")}`,
      `${await scene.sql("SELECT UNIX_TIMESTAMP(ts) FROM berlin.v FORCE INDEX (k) WHERE day = '2025-10-26' ORDER BY id")}`,
    ];
    for (const statements of [
      ['DELETE FROM f', 'DELETE FROM v'],
      ["UPDATE f SET ts = '2020-01-01 00:30:00'", "UPDATE v SET ts = '2020-01-01 00:30:00'"],
    ]) {
      await (await scene.planFromLog([await scene.mistake('USE berlin', ...statements)])).confirm();
      assert.deepEqual(await found(), Array(2).fill('1761431400,1761438600,1761442200'));
      assert.match(`${await scene.sql('CHECK TABLE berlin.v')}`, /^berlin.v,check,status,OK$/);
    }
  });

  test("an undo from the log judges CHECK constraints in the server's time zone, and breaks no unique key there", async (context) => {
    context.after(() => scene.sql('SET GLOBAL time_zone = DEFAULT'));
    await scene.sql("SET GLOBAL time_zone = 'Asia/Shanghai'");
    await scene.sql(
      ...['CREATE DATABASE hours', 'USE hours'],
      'CREATE TABLE t (id INT PRIMARY KEY, ts TIMESTAMP, closes INT, CHECK (HOUR(ts) BETWEEN 8 AND closes))',
      "INSERT INTO t VALUES (1, '2026-01-02 09:00:00', 22), (2, '2026-01-02 20:00:00', 22)",
      'CREATE TABLE u (id INT PRIMARY KEY, ts TIMESTAMP, day DATE AS (DATE(ts)), UNIQUE (day))',
      "INSERT INTO u (id, ts) VALUES (1, '2026-01-02 03:00:00'), (2, '2026-01-05 03:00:00')",
    );
    const conflictsOf = async (mistakes: string[], later: string[]) => {
      const gtids = await scene.mistake('USE hours', ...mistakes);
      await scene.sql('USE hours', ...later);
      const undo = await scene.planFromLog([gtids]);
      await undo.confirm({ skipsConflicts: true });
      return (await undo.conflicts()).map(({ key, conflict }) => `${key.id} ${conflict}`);
    };
    // In UTC, the first row would violate the constraint, and the second would meet it.
    assert.deepEqual(
      await conflictsOf(
        ['DELETE FROM t WHERE id = 1', "UPDATE t SET ts = '2026-01-02 17:00:00'"],
        ['UPDATE t SET closes = 18'],
      ),
      ['2 check'],
    );
    assert.equal(`${await scene.sql('SELECT HOUR(ts) FROM hours.t ORDER BY id')}`, '9,17');
    // The later row has the day of the first one, but not in UTC.
    await assert.rejects(
      conflictsOf(['DELETE FROM u'], ["INSERT INTO u (id, ts) VALUES (3, '2026-01-02 12:00:00')"]),
      /Duplicate entry .* for key 'u.day'/,
    );
    assert.equal(`${await scene.sql('SELECT id FROM hours.u')}`, '3');
  });

  test('undo names all tables without a key at once, those of a dump before the restore, and its advice works', async () => {
    await scene.sql(
      ...[
        'CREATE DATABASE keyless',
        'USE keyless',
        'CREATE TABLE t (id INT PRIMARY KEY)',
        'INSERT INTO t VALUES (1)',
      ],
      ...['CREATE TABLE a (n INT)', 'CREATE TABLE b (n INT)', 'CREATE TABLE mended (n INT)'],
    );
    const dump = await scene.dump('keyless', []);
    await scene.sql('ALTER TABLE keyless.mended ADD PRIMARY KEY (n)', 'INSERT INTO keyless.t VALUES (2)');
    const gtids = [await scene.load('keyless', dump)];
    await assert.rejects(
      scene.planFromLog(gtids),
      /the new keyless.a has no primary key.* pass --restore.* pass --exclude keyless.a --exclude keyless.b --exclude keyless.mended\./,
    );
    {
      await using job = await scene.undo(gtids);
      await assert.rejects(job.plan(), /pass --exclude keyless.a --exclude keyless.b\./);
    }
    const excluded = ['a', 'b', 'mended'].map((table) => ({ database: 'keyless', table }));
    await assert.rejects(scene.planFromLog(gtids, { excluded }), NeedsRestore);
    await using job = await scene.undo(gtids, { excluded: excluded.slice(0, 2) });
    await job.confirm({ setsAside: true });
    assert.equal(`${await scene.sql('SELECT id FROM keyless.t')}`, '1,2');
    assert.match(`${await scene.sql('SHOW CREATE TABLE keyless.mended')}`, /PRIMARY KEY/);
  });

  test('undo names all tables that have been replaced or emptied since, before the restore', async () => {
    const names = ['a', 'b', 'c'];
    await scene.sql(
      ...['CREATE DATABASE several', 'USE several'],
      ...names.flatMap((name) => [
        `CREATE TABLE ${name} (id INT PRIMARY KEY)`,
        `INSERT INTO ${name} VALUES (1)`,
      ]),
    );
    const gtids = [await scene.mistake(...names.map((name) => `DELETE FROM several.${name}`))];
    await scene.sql('USE several', 'TRUNCATE a', 'RENAME TABLE b TO old', 'CREATE TABLE b LIKE old');
    await assert.rejects(
      scene.planFromLog(gtids),
      /--exclude several.a.* Also, several.b .*--exclude several.b/,
    );
    const excluded = ['a', 'b'].map((table) => ({ database: 'several', table }));
    await assert.rejects(scene.planFromLog(gtids, { excluded }), NeedsRestore);
  });

  test('undo converts times in the time zone of a later ALTER TABLE, and adds a column in that of the server', async (context) => {
    context.after(() => scene.sql('SET GLOBAL time_zone = DEFAULT'));
    await scene.sql("SET GLOBAL time_zone = '+08:00'");
    const types = { a: 'TIMESTAMP', b: 'DATETIME', emptied: 'TIMESTAMP' };
    await scene.sql(
      ...['CREATE DATABASE east', 'USE east'],
      ...Object.entries(types).flatMap(([name, type]) => [
        `CREATE TABLE ${name} (id INT PRIMARY KEY, at ${type})`,
        `INSERT INTO ${name} VALUES (1, '2026-01-02 12:00:00'), (2, '2026-01-02 12:00:00')`,
      ]),
      "CREATE TABLE f (id INT PRIMARY KEY, ts TIMESTAMP, since TIMESTAMP NOT NULL DEFAULT '2026-01-02 12:00:00', KEY k ((DATE(ts))))",
      "INSERT INTO f (id, ts) VALUES (1, '2026-01-02 03:00:00')",
    );
    const mistakes = await scene.mistake(
      ...['USE east', 'DELETE FROM a WHERE id = 1', 'DELETE FROM b WHERE id = 1', 'DELETE FROM emptied'],
      'ALTER TABLE f DROP since',
    );
    await scene.sql(
      ...['USE east', 'ALTER TABLE a MODIFY at DATETIME', 'ALTER TABLE emptied MODIFY at DATETIME'],
      ...["SET time_zone = '+02:00'", 'ALTER TABLE b MODIFY at TIMESTAMP'],
    );
    await using job = await scene.undo([mistakes]);
    await scene.sql(...(await job.confirm()).statements.flatMap(statementsIn));
    const hoursIn = async (table: string) => `${await scene.sql(`SELECT HOUR(at) FROM east.${table}`)}`;
    assert.deepEqual(await Promise.all(Object.keys(types).map(hoursIn)), ['12,12', '18,18', '12,12']);
    assert.deepEqual(
      await scene.sql(
        "INSERT INTO east.f (id, ts) VALUES (2, '2026-01-02 03:00:00')",
        "SELECT HOUR(since) FROM east.f FORCE INDEX (k) WHERE DATE(ts) = '2026-01-02'",
      ),
      [[12], [12]],
    );
  });

  test('an undo from the log keeps the text in the definitions of several tables', async () => {
    const names = ['a', 'b', 'c'];
    await scene.sql(
      ...['CREATE DATABASE texts', 'USE texts'],
      ...names.flatMap((name) => [
        `CREATE TABLE ${name} (id INT PRIMARY KEY, s VARCHAR(2) DEFAULT '未知')`,
        `INSERT INTO ${name} (id) VALUES (1)`,
      ]),
    );
    const mistakes = await scene.mistake(...names.map((name) => `DELETE FROM texts.${name}`));
    await (await scene.planFromLog([mistakes])).confirm();
    assert.deepEqual(await scene.sql('SELECT * FROM texts.c'), [[1, '未知']]);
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
    const mistake = await scene.mistake('DELETE FROM java.t');
    await assert.rejects(
      scene.planFromLog([mistake]),
      /java.t has text that is not valid in its character set.*--exclude java.t/,
    );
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
    await scene.sql(...(await scene.planFromLog([renames])).plan.statements);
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
    await assert.rejects(
      scene.planFromLog([mistake]),
      /swap.t may no longer have the same rows.*renamed to swap.old.*kubectl mysql restore/,
    );
  });

  test('each refusal that the log shows comes before the restore, and its advice lets the undo go on', async () => {
    await scene.sql(
      ...[
        'CREATE DATABASE advice',
        'USE advice',
        'CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT)',
        'INSERT INTO t VALUES (1, 1, 1)',
      ],
    );
    const refusalOf = (gtids: string) =>
      scene.planFromLog([gtids]).then(
        () => assert.fail('it has a plan'),
        (error: Error) => error.message,
      );
    const mixed = await scene.mistake(
      'UPDATE advice.t SET a = 0',
      'CREATE INDEX i ON advice.t (a)',
      'UPDATE advice.t SET b = 0',
    );
    const [, rest = ''] = /has CREATE INDEX.* pass only (.*)/.exec(await refusalOf(mixed)) ?? assert.fail();
    await (await scene.planFromLog([rest])).confirm();
    assert.deepEqual(await scene.sql('SELECT a, b FROM advice.t'), [[1, 1]]);

    const dropped = await scene.mistake('ALTER TABLE advice.t DROP b');
    await scene.sql('ALTER TABLE advice.t RENAME COLUMN a TO z', 'RENAME TABLE advice.t TO advice.u');
    const [, statements = ''] =
      /after these statements, and then rename again: (.*)/.exec(await refusalOf(dropped)) ?? assert.fail();
    await scene.sql(...statements.split(/(?<=;) /));
    assert.match(await refusalOf(dropped), /^the log does not have what ALTER TABLE/);
  });

  test('does not commit an empty transaction on a member that has become read-only, and commits it once the member is writable again', async () => {
    const uuid = undoUuid('0'.repeat(22));
    const retrying = Promise.withResolvers<string>();
    using primary = new Primary(async () => [rootOnPrimary()], retrying.resolve);
    // This opens the session while the member is still writable.
    await primary.executed();
    await scene.sql('SET GLOBAL super_read_only = ON');
    const committing = primary.once(`${uuid}:1`, commitNothing);
    try {
      await Promise.race([retrying.promise, committing]);
      assert.equal((await executedOn(scene.primary)).has(uuid), false);
    } finally {
      await scene.sql('SET GLOBAL read_only = OFF');
      await committing;
    }
    assert.equal((await executedOn(scene.primary)).has(uuid), true);
  });
});
