/**
 * Tests which statements an import sends for a dump. test/mysqld/plugin/dumps.test.ts covers real servers.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { dumpFixture } from '../../../../test/support/plugin.ts';
import fc from '../../../../test/support/property.ts';
import { DumpReader } from '../parse/classify-statements.ts';
import { ImportMessages } from './collect-messages.ts';
import { KeysAddedAfterRows } from './find-keys-added-after-rows.ts';
import { Rewriter } from './rewrite.ts';

const DESTINATION = {
  accounts: ['app@%', 'web@%', 'root@localhost'],
  users: [{ name: 'app', owner: ['shop'] }],
};

async function sent(
  dump: string,
  cuts: readonly number[] = [],
  database?: string,
): Promise<[line: number, sql: string][]> {
  const ends = [...cuts.map((cut) => cut % dump.length), dump.length].sort((a, b) => a - b);
  const chunks = ends.map((end, index) => Buffer.from(dump.slice(ends[index - 1] ?? 0, end), 'latin1'));
  const keys = new KeysAddedAfterRows();
  for await (const statement of new DumpReader('shop').statements(chunks)) keys.see(statement);
  const rewriter = new Rewriter({ ...DESTINATION, database }, keys, new ImportMessages());
  const all: [number, string][] = [];
  for await (const statement of new DumpReader('shop').statements(chunks))
    for (const sql of rewriter.rewrite(statement))
      if (!sql.includes('@import_mode')) all.push([statement.line, sql]);
  return all;
}
const rewritten = async (dump: string): Promise<string> =>
  (await sent(`${dump};`)).map(([, sql]) => sql.replace(/ +/g, ' ').trim()).join('; ');

test('`kubectl mysql import` keeps the bytes and line number of each INSERT, whatever its values contain and however the dump is chunked', async () => {
  const tempting = fc.constantFrom(
    ...[
      '\\',
      "'",
      '"',
      '`',
      ';',
      '$$',
      '\n',
      '\r\n',
      '\0',
      '/*',
      '*/',
      '/*!',
      '-- ',
      '#',
      '\xa0',
      '\xef\xbb\xbf',
    ],
    ...[
      '\nDELIMITER x\n',
      ';\nUSE mysql;\n',
      '\nSET SQL_LOG_BIN=0;',
      ' ENGINE=MyISAM',
      'COLLATE utf8mb4_uca1400_ai_ci',
      '\n-- MySQL dump 10\n',
    ],
  );
  const row = fc.record({
    value: fc.string({
      unit: fc.oneof(tempting, fc.nat(255).map(String.fromCharCode)),
      maxLength: 30,
      size: 'max',
    }),
    quote: fc.constantFrom("'", '"'),
    delimiter: fc.constantFrom(';', ';;', '$$'),
    escapes: fc.boolean(),
    gap: fc.constantFrom('', '\r\n', " -- it's;\n", "/* '\n; */", '# "\n'),
  });
  await fc.assert(
    fc.property(
      fc.array(row, { minLength: 1 }),
      fc.array(fc.nat(), { maxLength: 300, size: 'max' }),
      async (rows, cuts) => {
        let dump = '';
        const expected = rows.map(({ value, quote, delimiter, escapes, gap }) => {
          const literal = escapes ? value.replace(/['"\\]/g, '\\$&') : value.replaceAll(quote, quote + quote);
          const insert = `INSERT INTO \`t';\` ${gap}VALUES (1--1,${quote}${literal}${quote})`;
          dump += `DELIMITER ${delimiter}\nSET sql_mode='${escapes ? '' : 'NO_BACKSLASH_ESCAPES'}'${delimiter}${gap}`;
          const line = dump.split('\n').length;
          dump += `${insert}${delimiter}\n`;
          return [line, insert];
        });
        assert.deepEqual(
          (await sent(dump, cuts)).filter((_, index) => index % 2),
          expected,
        );
      },
    ),
    { numRuns: 300 },
  );
});

for (const name of ['mysql-5.7', 'mariadb', 'phpmyadmin'])
  test(`a dump import refuses the ${name} dump if it is truncated at any line`, async () => {
    const dump = readFileSync(dumpFixture(name), 'latin1');
    await sent(dump);
    for (const { index } of dump
      .slice(0, dump.search(/^(-- Dump completed|COMMIT;\n\n\/\*!40101 SET CHAR)/m))
      .matchAll(/\n/g))
      await assert.rejects(sent(dump.slice(0, index)), /truncated|no SQL statement/);
  });

test('a dump import expects closing lines from phpMyAdmin only if its version and options write them', async () => {
  const saved = '/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;';
  const dump = (version: string, header = '') =>
    `-- phpMyAdmin SQL Dump\n-- version ${version}\n\nSET time_zone = "+00:00";${header}\nDO 1;`;
  for (const complete of [dump('3.5.5'), dump('4.0.4'), dump('3.3.7deb7', saved), dump('2.11.6', saved)])
    assert.equal((await sent(complete)).at(-1)?.[1], 'DO 1');
  for (const cut of [dump('3.4.5', saved), dump('5.2.1', saved), dump('3.3.9', 'START TRANSACTION;')])
    await assert.rejects(sent(cut), /truncated/);
});

test('a dump import refuses a dump of Sequel Ace that is cut after a trigger, and accepts the whole one', async () => {
  const cut = `/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;
    /*!40101 SET @OLD_SQL_MODE='NO_AUTO_VALUE_ON_ZERO', SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
    /*!50003 CREATE */ /*!50003 TRIGGER x BEFORE INSERT ON a FOR EACH ROW SET NEW.n = 1 */;
    /*!50003 SET SESSION SQL_MODE=@OLD_SQL_MODE */;`;
  await assert.rejects(sent(cut), /truncated/);
  await assert.rejects(sent(`${cut} DO 1;`), /truncated/);
  await sent(`${cut} /*!40101 SET SQL_MODE=@OLD_SQL_MODE */;`);
  await sent('SET @OLD_SQL_MODE=@@SQL_MODE; DO 1; SET SESSION SQL_MODE=@OLD_SQL_MODE;');
});

test('a dump import adds an index when a later ALTER TABLE makes the second column of a key AUTO_INCREMENT', async () => {
  const dump = (keys: string) =>
    rewritten(`CREATE TABLE b (g int, id int) ENGINE=MyISAM; ALTER TABLE b ${keys};
      ALTER TABLE b MODIFY id int AUTO_INCREMENT, AUTO_INCREMENT=3`);
  assert.match(await dump('ADD PRIMARY KEY (g,id)'), /AUTO_INCREMENT=3, ADD KEY \(id\)$/);
  assert.match(await dump('ADD PRIMARY KEY (g,id), ADD KEY (id)'), /AUTO_INCREMENT=3$/);
});

test('a dump import removes the foreign keys of a MyISAM table but keeps their indexes, and keeps those of an InnoDB table', async () => {
  const key = 'FOREIGN KEY (p) REFERENCES p(id) ON DELETE SET NULL';
  const table = (items: string, engine: string) =>
    `CREATE TABLE c (id int KEY, p int${items}) ENGINE=${engine}`;
  for (const [items, kept] of [
    [`, ${key}`, ', KEY (p)'],
    [`, CONSTRAINT \`to p\` ${key}`, ', KEY `to p` (p)'],
    [`, CONSTRAINT k ${key}, KEY k (p, id)`, ', KEY k (p, id)'],
    [' REFERENCES p(id) ON DELETE CASCADE', ' '],
  ] as const) {
    assert.equal(await rewritten(table(items, 'MyISAM')), table(kept, 'InnoDB'));
    assert.equal(await rewritten(table(items, 'InnoDB')), table(items, 'InnoDB'));
  }
  const altered = (first: string) => rewritten(`${table('', 'MyISAM')}; ${first} ALTER TABLE c ADD ${key}`);
  assert.match(await altered(''), /ALTER TABLE c ADD KEY \(p\)$/);
  assert.match(await altered('ALTER TABLE c ENGINE=InnoDB;'), /SET NULL$/);
});

describe('changes', () => {
  for (const [from, to] of [
    ["SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'a:1,\nb:2'", 'SET @import_removed = NULL'],
    ["SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ '', a=1", 'SET @import_removed = NULL, a=1'],
    [
      '/*!32316 SET @old=@@sql_log_bin, `SQL_LOG_BIN` := 0 */',
      '/*!32316 SET @old=@@sql_log_bin, @import_removed = NULL */',
    ],
    ['SET GLOBAL a=1, b=2, SESSION c=3', 'SET @import_removed = NULL, @import_removed = NULL, SESSION c=3'],
    ["SET sql_mode='ANSI,NO_AUTO_CREATE_USER'", "SET sql_mode='ANSI'"],
    ['\xef\xbb\xbf/*!999999\\- enable the sandbox mode */\nCHANGE MASTER TO MASTER_LOG_POS=4; DO 1', 'DO 1'],
    ['mysqldump: [Warning] Using a password\nDO 1', 'DO 1'],
    ['CREATE TABLE t (a INT) engine = myisam ROW_FORMAT=FIXED', 'CREATE TABLE t (a INT) engine = InnoDB'],
    [
      "CREATE TABLE t (uuid uuid, b text DEFAULT 'a,b', KEY uuid (uuid))",
      "CREATE TABLE t (uuid char(36), b text DEFAULT ('a,b'), KEY uuid (uuid))",
    ],
    ["CREATE DEFINER='web'@'10.%' VIEW v AS SELECT 1", 'CREATE DEFINER=`web`@`%` VIEW v AS SELECT 1'],
    ['CREATE DEFINER=x@y VIEW v AS SELECT 1', 'CREATE DEFINER=`app`@`%` VIEW v AS SELECT 1'],
    ['CREATE DEFINER=x@y VIEW other.v AS SELECT 1', 'CREATE DEFINER=`root`@`%` VIEW other.v AS SELECT 1'],
    [
      'CREATE TABLE t (a INT, b INT); INSERT t VALUES (1,2); ALTER TABLE t ADD PRIMARY KEY (a,b), ADD KEY (b)',
      'CREATE TABLE t (a INT, b INT, PRIMARY KEY (a,b), KEY (b)); INSERT t VALUES (1,2)',
    ],
    [
      'USE `mysql`; DROP TABLE user; INSERT INTO user VALUES (); USE shop; DROP TABLE user',
      'USE information_schema; USE shop; DROP TABLE user',
    ],
    [
      'REPLACE INTO mysql_operator.owners VALUES (); USE `mysql_operator`; DROP TABLE owners; USE shop',
      'USE information_schema; USE shop',
    ],
    [
      '/*!40000 DROP DATABASE IF EXISTS `mysql`*/; REPLACE INTO `mysql`.`user` VALUES (); DELETE FROM mysql.db; TRUNCATE TABLE mysql.db',
      '',
    ],
    [
      "DROP USER IF EXISTS x, 'mysql_operator'@'%'; ALTER USER app IDENTIFIED BY 'x'; REVOKE ALL ON *.* FROM root; SET PASSWORD FOR `mysql`@localhost = 'x'",
      '',
    ],
    ['DROP USER mysql_metrics@localhost; DROP USER mysql_replication', ''],
    ['DROP USER mysql_pooler; GRANT EXECUTE ON PROCEDURE `mysql_operator`.`pooler_probe_1` TO `app`@`%`', ''],
  ] as const)
    test(`a dump import rewrites or drops statements in ${JSON.stringify(from)}`, async () =>
      assert.equal(await rewritten(from), to));
});

describe('keeps', () => {
  for (const dump of [
    "CREATE TABLE `ENGINE=MyISAM` (a CHAR(20) DEFAULT 'ENGINE=MyISAM') COMMENT 'COLLATE utf8mb4_uca1400_ai_ci'",
    'CREATE TABLE t (transactional INT CHECK (transactional = 1 OR (1)), b DATETIME(3) DEFAULT current_timestamp(3))',
    'CREATE TABLE t AS SELECT * FROM cars WHERE engine = memory AND transactional = 1',
    "SET @sql_log_bin = 0, @a = 'sql_log_bin=0,NO_AUTO_CREATE_USER'",
    'CREATE DEFINER=`root`@`localhost` VIEW v AS SELECT * FROM mysql.user',
    "CREATE USER x@y IDENTIFIED BY 'root'; GRANT ALL ON shop.* TO app; CREATE DEFINER=x@y VIEW v AS SELECT 1",
    'CREATE TABLE t (a INT); INSERT t VALUES (1),(1); DELETE FROM t LIMIT 1; ALTER TABLE t ADD PRIMARY KEY (a)',
    "SET @m=@@sql_mode; SET sql_mode='NO_BACKSLASH_ESCAPES'; DO '\\'; SET sql_mode=@m; DO '\\''",
  ])
    test(`a dump import sends this SQL unchanged: ${dump}`, async () =>
      assert.equal(await rewritten(dump), dump));
});

describe('refuses', () => {
  for (const [dump, why] of [
    ['DO 1;\nINSERT INTO t VALUES\n(1)', /line 2: the file ends inside/],
    ['/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE */; DO 1;', /truncated/],
    ['-- MySQL dump 10\nDO 1;\n-- MySQL dump 10\n-- Dump completed', /line 3: .*truncated/],
    ['DO 1; -- a\rDO 2;\r', /CR alone/],
    ['/*!40101 SET NAMES gbk */;', /gbk/],
    ['DROP DATABASE live;', /database live, not to shop/],
    ['USE live;', /database live, not to shop/],
    ['CREATE TABLE t (a INT) ENGINE=MRG_MyISAM;', /no rows of its own/],
  ] as const)
    test(`a dump import into the database shop refuses the dump ${JSON.stringify(dump)}`, () =>
      assert.rejects(sent(dump, [], 'shop'), why));
});
