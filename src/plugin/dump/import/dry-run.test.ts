/**
 * Tests what an import adapts and refuses before it writes. test/mysqld/plugin/dumps-exact.test.ts covers the
 * trial run on a real server.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { dumpFixture } from '../../../../test/support/plugin.ts';
import { DumpReader } from '../parse/classify-statements.ts';
import { ImportMessages } from './collect-messages.ts';
import { DryRun } from './dry-run.ts';
import { KeysAddedAfterRows } from './find-keys-added-after-rows.ts';
import { SplitPlanner } from './plan-splits.ts';
import { serverTables } from './read-server-tables.ts';
import { Rewriter } from './rewrite.ts';
import { TrialRun } from './validate-on-server.ts';

const SERVER = {
  accounts: ['root@localhost'],
  collations: [
    ['', 'utf8mb4_bin'],
    ['shop', 'latin1_bin'],
  ],
  tables: ['shop.old'],
  functions: [],
  constraints: [{ database: 'shop', table: 'old', name: 'taken', type: 'CHECK' }],
  keywords: new Set<string>(),
  plugins: ['ngram'],
  tablespaces: [],
  hasKeyring: false,
  longest: 10_000,
  transactionLimitBytes: Infinity,
} as const;

const fixture = (name: string): string => readFileSync(dumpFixture(name), 'latin1');
const dumped = (sql: string): string => `-- MySQL dump 10\n${sql};\n-- Dump completed\n`;

/** Does the dry run of an import against a fake server that accepts every statement. */
async function checked(dump: string, database = 'shop') {
  const statements = () => new DumpReader(database).statements([Buffer.from(dump, 'latin1')]);
  const keys = new KeysAddedAfterRows();
  const notes = new ImportMessages();
  const obstacles = new ImportMessages();
  for await (const statement of statements()) keys.see(statement);
  const variables = new Map<string, string>();
  const parsed: string[] = [];
  const executed: string[] = [];
  async function errorOf(sql: string): Promise<undefined> {
    const [, name, hex = ''] = /^SET @(\w+) = x'(.*)'$/.exec(sql) ?? [];
    const text = variables.get(/\w+$/.exec(sql)?.[0] ?? '') ?? '';
    if (name) variables.set(name, Buffer.from(hex, 'hex').toString('latin1').replace(/\s+/g, ' '));
    else if (sql.startsWith('PREPARE import_parse')) parsed.push(text.trim());
    else if (!sql.startsWith('PREPARE'))
      executed.push((sql.startsWith('EXECUTE') ? text : sql).replace(/mysql\.import_\w+/, 'scratch'));
  }
  const rewriter = new Rewriter({ ...SERVER, database: undefined, users: [] }, keys, notes);
  const planner = new SplitPlanner(
    SERVER,
    serverTables(async () => []),
    obstacles,
  );
  await new DryRun(SERVER, rewriter, new TrialRun({ errorOf, rows: async () => [] }), obstacles, planner).run(
    statements(),
  );
  return { keys, parsed, executed, notes: notes.lines().join('\n'), obstacles: obstacles.lines() };
}

test('`kubectl mysql import` adapts MariaDB-specific syntax to MySQL, and notes each adaptation', async () => {
  const { parsed, notes, obstacles } = await checked(fixture('mariadb-adapted'));
  assert.deepEqual(obstacles, []);
  for (const [sql, note] of [
    ['CONSTRAINT `counted_CONSTRAINT_1` CHECK (`n` > 0)', /line 83: renamed the constraint CONSTRAINT_1/],
    ['DEFAULT NULL , CHECK (`m` > `n`)', /moved a CHECK/],
    ['KEY `n` (`n`) INVISIBLE', /IGNORED index/],
    ['KEY (`id`)) ENGINE=InnoDB', /AUTO_INCREMENT column `id`: new rows are numbered through the table/],
    ["`t` text DEFAULT (0), `b` blob DEFAULT (X'00ff'), `d` text DEFAULT (-1.50)", /in parentheses/],
    [
      "DEFAULT (concat(ucase(left(hex(`id` * 2748),3)),')')), `at` datetime(6) DEFAULT (current_timestamp(3))",
      /in parentheses/,
    ],
    ['(u char(36), ip varchar(45)) RETURNS char(36)', /uuid to char\(36\), which takes any text/],
    ['(OUT uuid char(36)) BEGIN DECLARE a, b char(36) DEFAULT uuid()', /uuid/],
    ['TABLE w (n INT) ENGINE=InnoDB', /changed ENGINE=MyISAM to InnoDB in a procedure/],
    ['ENGINE=MEMORY; CREATE TEMPORARY TABLE x ENGINE=InnoDB SELECT 1 AS engine', /ENGINE=Aria/],
    ["d (n INT) ENGINE=MyISAM'", /left ENGINE=MyISAM in a string/],
  ] as const) {
    assert.ok(
      parsed.some((one) => one.includes(sql)),
      sql,
    );
    assert.match(notes, note);
  }
  assert.doesNotMatch(parsed.join(), /PAGE_COMPRESS|KEY_BLOCK_SIZE|TIME_ROUND/);
});

test('the dry run of `kubectl mysql import` names each MariaDB feature that MySQL lacks, with its line in the dump', async () => {
  const { obstacles } = await checked(fixture('mariadb-refused'));
  assert.deepEqual(
    obstacles.map((line) => line.split(/[:,] /, 2).join(': ')),
    [
      'line 23: MySQL has no sequences',
      'line 116: MySQL has no system-versioned tables',
      'line 186: a table with ENGINE=MRG_MyISAM has no rows of its own and cannot become InnoDB',
      'line 220: MySQL has no periods',
      'line 421: MySQL lacks the sql_mode SIMULTANEOUS_ASSIGNMENT',
      'line 439: MySQL lacks the sql_mode ORACLE',
      'line 440: MySQL has no packages',
      'line 467: this view reads adapted.pair',
    ],
  );
});

describe('the server is given nothing to run but settings and a temporary table', () => {
  for (const name of ['mysql-5.7', 'mariadb', 'phpmyadmin', 'mariadb-adapted'])
    test(`the dry run of importing the ${name} dump executes only SET statements and DDL on a temporary table`, async () => {
      const { executed, obstacles } = await checked(fixture(name));
      assert.deepEqual(obstacles, []);
      assert.ok(executed.some((sql) => sql.startsWith('CREATE')));
      for (const sql of executed)
        assert.match(
          sql,
          /^(SET|(CREATE TEMPORARY|ALTER) TABLE scratch|DROP TEMPORARY TABLE IF EXISTS scratch$)/,
        );
    });

  test("the dry run of `kubectl mysql import` does not execute a dump's calls of stored functions, its SET gtid_next or the query of a CREATE TABLE … SELECT", async () => {
    const { executed } =
      await checked(`SET @a = wipe(), @b = shop.concat(1), gtid_next = 'x:1', @c = CONCAT(1, 2);
      CREATE TABLE t (a INT) SELECT wipe(); CREATE TABLE u (a INT) AS VALUES ROW(wipe()); DROP TABLE old;`);
    assert.deepEqual(
      executed.map((sql) => sql.replace(/ +/g, ' ')),
      [
        'SET @c = CONCAT(1, 2)',
        'CREATE TEMPORARY TABLE scratch (a INT) COLLATE latin1_bin',
        'DROP TEMPORARY TABLE IF EXISTS scratch',
      ],
    );
  });

  test("the dry run of `kubectl mysql import` does not have the server parse statements while the dump's sql_mode is unknown", async () => {
    const { parsed } = await checked(
      "SELECT 'ANSI' INTO @m; SET sql_mode = @m; DO 1; SET sql_mode = ''; DO 2;",
    );
    assert.deepEqual(
      parsed.filter((sql) => sql.startsWith('DO')),
      ['DO 2'],
    );
  });
});

describe('dumps that the dry run refuses', () => {
  for (const [dump, why] of [
    ['CREATE TABLE old (a INT);', /the table shop.old exists/],
    ['CREATE DATABASE shop;', /the database shop exists/],
    ['DELETE FROM old; INSERT INTO old VALUES (ROW_COUNT());', /ROW_COUNT\(\) would be wrong/],
    ['SELECT FOUND_ROWS() INTO @n; SET @m = @N + 1; UPDATE old SET a = @m;', /FOUND_ROWS/],
    ['USE gone;', /the database gone/],
    ['INSERT INTO gone VALUES (1);', /rows for shop.gone/],
    [`INSERT INTO old VALUES ('${'x'.repeat(10_000)}');`, /max_allowed_packet/],
    ["CREATE TABLE t (a INT) `ENCRYPTED`='YES';", /encrypted by MariaDB/],
    [dumped("CREATE TABLE t (a INT) ENCRYPTION='Y'"), /no keyring/],
    [dumped('CREATE TABLE t (a INT) /*!50100 TABLESPACE `big` */'), /no tablespace big/],
    [dumped("CREATE USER a IDENTIFIED WITH 'mysql_native_password' AS '*0'"), /mysql_native_password/],
    [dumped('CREATE VIEW v AS select `f`(`old`.`a`) from `old`'), /calls shop.f.*--routines/],
  ] as const)
    test(`the dry run of \`kubectl mysql import\` refuses a dump that cannot be imported, with a reason that matches ${why}`, async () =>
      assert.match((await checked(dump)).obstacles.join(), why));

  test('the dry run of `kubectl mysql import` asks for --database when the dump names no database', async () =>
    assert.match((await checked('CREATE TABLE t (a INT);', '')).obstacles.join(), /--database/));
});

describe('dumps that the dry run accepts', () => {
  for (const dump of [
    'DROP TABLE IF EXISTS a, `old`; CREATE TABLE old (a INT);',
    'DROP DATABASE shop; CREATE DATABASE shop; CREATE TABLE old (a INT);',
    'RENAME TABLE old TO older; CREATE TABLE old (a INT); INSERT INTO older VALUES (1);',
    'CREATE DATABASE fresh; USE fresh; USE SHOP;',
    "SELECT ROW_COUNT(); INSERT INTO old VALUES (' ROW_COUNT()'); CREATE PROCEDURE p() SET @n = ROW_COUNT();",
    'DELETE FROM old; SET @n = ROW_COUNT(); SELECT @n, @id; INSERT INTO old VALUES (@id);',
    'CALL make(); INSERT INTO made VALUES (1);',
    'CREATE TABLE IF NOT EXISTS old (a INT); CREATE TEMPORARY TABLE old (a INT);',
    "CREATE TABLE t (encrypted TEXT CHECK (encrypted = 'YES'), period INT, tablespace INT);",
    dumped(
      'CREATE VIEW v AS with `c` (`a`) as (select 1) select extract(year from `a`), trim(abs(abs(1)) from `c`.`a`) from (`c` join `OLD`)',
    ),
  ])
    test(`a dump import's dry run finds no obstacle in ${JSON.stringify(dump)}`, async () =>
      assert.deepEqual((await checked(dump)).obstacles, []));
});

test('`kubectl mysql import` renames a constraint only if another table has one of that name at that point of the dump', async () => {
  const create = 'CREATE TABLE t (a INT, CONSTRAINT taken CHECK (a > 0));';
  assert.match((await checked(create)).notes, /renamed the constraint taken of t to t_taken/);
  for (const before of ['DROP TABLE old', 'ALTER TABLE old DROP CHECK taken', 'USE other'])
    assert.equal((await checked(`${before}; ${create}`)).notes, '');
});

test('`kubectl mysql import` accepts a unique key in place of a primary key only if it covers whole columns that are NOT NULL', async () => {
  for (const [columns, keyless] of [
    ['a INT NOT NULL, UNIQUE (a)', 0],
    ['a INT KEY', 0],
    ['a SERIAL', 0],
    ['a INT, CONSTRAINT pk PRIMARY KEY (a)', 0],
    ['a INT, CONSTRAINT PRIMARY KEY (a)', 0],
    ['a INT UNIQUE KEY', 1],
    ['a INT NOT NULL, b INT, UNIQUE KEY u (a, b)', 1],
    ['a TEXT NOT NULL, UNIQUE (a(9))', 1],
  ] as const) {
    const { keys } = await checked(`CREATE TABLE t (${columns}); INSERT INTO t VALUES ();`);
    assert.equal(keys.keyless.size, keyless, columns);
  }
});

test("`kubectl mysql import` replaces a value in a dump's INSERT with DEFAULT only when it is certain that the value is for a generated column", async () => {
  async function last(between: string, insert: string): Promise<string | undefined> {
    const dump = dumped(`CREATE TABLE t (h INT INVISIBLE, s TEXT, g INT AS (1)); ${between}; ${insert}`);
    const statements = await Array.fromAsync(new DumpReader('shop').statements([Buffer.from(dump)]));
    const rewriter = new Rewriter(
      { database: undefined, accounts: [], users: [] },
      new KeysAddedAfterRows(),
      new ImportMessages(),
    );
    return statements.flatMap((statement) => rewriter.rewrite(statement)).at(-1);
  }
  const insert = "INSERT INTO t VALUES ('a,\\'),(',1),\n(NULL,1)";
  assert.equal(await last('', insert), "INSERT INTO t VALUES ('a,\\'),(',DEFAULT),\n(NULL,DEFAULT)");
  assert.equal(
    await last('', 'INSERT INTO t (`g`, `h`) VALUES (1,2)'),
    'INSERT INTO t (`g`, `h`) VALUES (DEFAULT,2)',
  );
  for (const between of ['ALTER TABLE t DROP g, ADD g INT', 'RENAME TABLE t TO u, v TO t'])
    assert.equal(await last(between, insert), insert);
});
