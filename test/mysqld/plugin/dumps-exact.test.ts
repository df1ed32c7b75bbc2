/**
 * Tests on one plain server that an import fails before it writes, and that an export preserves values or
 * names those that it cannot.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { createConnection } from 'mysql2/promise';
import { eventually } from '../../support/eventually.ts';
import { dumpFixture, exits } from '../../support/plugin.ts';
import { requiresKubectl } from '../../support/requires.ts';
import { atLeast, INSTALLED, noMysqld, noMysqldump } from '../support/installation.ts';
import { Outside } from '../support/outside.ts';
import { type ServedPlugin, servePlugin } from '../support/plugin-server.ts';
import { testReplacingImports } from './replacing-imports.ts';

const withDump = { skip: noMysqldump };

describe('exact dumps', { skip: noMysqld || requiresKubectl() }, () => {
  const stack = new AsyncDisposableStack();
  let server: Outside;
  let plugin: ServedPlugin['plugin'];
  before(async () => {
    server = stack.use(
      await Outside.create(
        INSTALLED,
        'disabled_storage_engines=MyISAM',
        'sync_binlog=0',
        'innodb_flush_log_at_trx_commit=0',
      ),
    );
    ({ plugin } = await servePlugin(stack, (_, arg) =>
      arg
        .replace('/var/run/mysqld/mysqld.sock', join(server.folder, 'sock'))
        .replace('--user=mysql', '--user=root'),
    ));
  });
  after(() => stack.disposeAsync());

  const load = (database: string, input: string | Buffer) =>
    plugin(['import', 'db', '-', '--database', database], input);
  const values = async (...statements: string[]) => (await server.sql(...statements)).map(Object.values);

  async function refused(dump: string | Buffer): Promise<string> {
    const gtids = await values('SELECT @@gtid_executed');
    const { said } = await exits(1, load('refused', dump), /Nothing was imported/);
    assert.deepEqual(await values('SELECT @@gtid_executed'), gtids);
    return said;
  }

  test("kubectl mysql import into a tenant's database changes each DEFINER to that tenant's owner user, unless --keep-definers is given", async (context) => {
    await server.sql(
      'CREATE DATABASE mysql_operator',
      'CREATE TABLE mysql_operator.owners (kind TEXT, name TEXT, namespace TEXT)',
      `INSERT INTO mysql_operator.owners VALUES ('database', 'team_a', 'a'), ('user', 'former', 'a'),
        ('user', 'guest', 'a'), ('user', 'keeper', 'a'), ('user', 'another', 'b')`,
      'CREATE USER former ACCOUNT LOCK',
      'CREATE USER guest, keeper, another',
      'GRANT ALL ON `team\\_a`.* TO former, keeper, another',
      'GRANT SELECT ON `team\\_a`.* TO guest',
    );
    context.after(() => server.sql('DROP DATABASE mysql_operator', 'DROP DATABASE IF EXISTS team_a'));
    const dump = `CREATE TABLE t (id INT PRIMARY KEY, who TEXT);
      CREATE DEFINER = root@localhost FUNCTION who() RETURNS TEXT NO SQL RETURN CURRENT_USER();
      CREATE DEFINER = another TRIGGER b BEFORE INSERT ON t FOR EACH ROW SET NEW.who = CURRENT_USER();
      CREATE VIEW v AS SELECT who, who() AS called FROM t;
      INSERT INTO t (id) VALUES (1);`;
    await exits(0, load('team_a', dump), /changed the DEFINER root@localhost to keeper@%/);
    assert.deepEqual(await values('SELECT * FROM team_a.v'), [['keeper@%', 'keeper@%']]);

    const wide = 'CREATE DEFINER = root@localhost VIEW wide AS SELECT COUNT(*) FROM mysql_operator.owners;';
    await exits(1, load('team_a', wide), /no rights on mysql_operator\.owners.*Nothing was imported/s);
    await exits(0, plugin(['import', 'db', '-', '--database=team_a', '--keep-definers'], wide));
    assert.deepEqual(await values('SELECT * FROM team_a.wide'), [[5]]);
  });

  test(
    'under a global sql_select_limit, kubectl mysql export writes all rows from MySQL 8.4 on, and refuses to run on older versions',
    withDump,
    async (context) => {
      await server.sql(
        'CREATE DATABASE limited',
        'CREATE TABLE limited.t (id INT PRIMARY KEY)',
        'INSERT INTO limited.t VALUES (1), (2)',
        'SET GLOBAL sql_select_limit = 1',
      );
      context.after(() => server.sql('SET GLOBAL sql_select_limit = DEFAULT', 'DROP DATABASE limited'));
      const file = join(server.folder, 'limited.sql');
      const run = plugin(['export', 'db', file, '--database', 'limited']);
      if (atLeast('8.4.0')) {
        await exits(0, run);
        assert.match(await readFile(file, 'utf8'), /VALUES \(1\),\(2\);/);
      } else await exits(1, run, /would omit the rows beyond sql_select_limit/);
    },
  );

  test('an import adapts a MariaDB dump to MySQL, and keeps its values and constraints', async () => {
    const { said } = await exits(0, load('adapted', await readFile(dumpFixture('mariadb-adapted'))));
    if (atLeast('8.4.0')) assert.match(said, /kept the foreign key child_ibfk_1/);
    const inIt = (...statements: string[]) => values('USE adapted', ...statements);
    assert.deepEqual(await inIt('SELECT * FROM computed'), [
      [1, 2, "a,'),(b", "A,'),(B"],
      [2, 4, null, null],
    ]);
    assert.deepEqual(await inIt('SELECT g, id FROM grouped ORDER BY t'), [
      [1, 1],
      [1, 2],
      [2, 1],
    ]);
    assert.deepEqual(
      await inIt(
        'INSERT INTO defaults (id) VALUES (2)',
        'SELECT t, HEX(b), d, q, same, minus, deep FROM defaults ORDER BY id',
      ),
      [
        ['0', '00FF', '-1.50', "it's é", 1, -1, 'ABC)'],
        ['0', '00FF', '-1.50', "it's é", 2, -2, '157)'],
      ],
    );
    assert.deepEqual(await inIt('CALL work()', 'CALL more(@u)', 'SELECT LENGTH(same(@u, NULL))'), [[36]]);
    for (const [insert, errno] of [
      ['child VALUES (2, 9, 1)', 1452],
      ['child VALUES (2, 1, 0)', 3819],
      ['counted VALUES (2, 0, 1)', 3819],
      ['counted VALUES (2, 2, 1)', 3819],
    ] as const)
      await assert.rejects(inIt(`INSERT INTO ${insert}`), { errno });
  });

  test('an import lists in one message all that the server would refuse in a piped dump', async () => {
    const said = await refused(await readFile(dumpFixture('mariadb-refused')));
    for (const obstacle of [
      /line 23: MySQL has no sequences/,
      /line 93: german: .*SHOW COLLATION/,
      /line 138: links: .*error 1170.*Index a prefix/,
      /line 162: long_key: .*error 1071/,
      /line 257: random: .*curdate/,
      /line 281: short_year/,
      /line 304: wide: .*error 1118/,
      /line 376: anchored: Syntax error near 'TYPE OF/,
      /line 394: looping/,
      /line 412: ranked: .*backquotes/,
      /line 485: this view calls json_detailed/,
    ])
      assert.match(said, obstacle);
    assert.doesNotMatch(said, /\bfine:|\bswap:/);
  });

  test("kubectl mysql import's check before it writes also catches an invalid ALTER TABLE after the rows, as in phpMyAdmin dumps, and an obsolete setting", async () => {
    const said = await refused(`CREATE TABLE t (g INT NOT NULL, id INT NOT NULL); INSERT INTO t VALUES (1, 1);
      ALTER TABLE t ADD PRIMARY KEY (g);
      ALTER TABLE t MODIFY id INT NOT NULL AUTO_INCREMENT;
      SET query_cache_type = 0;`);
    assert.match(said, /2 obstacles:\nline 3: t: .*error 1075.*\nline 4: .*query_cache_type/);
  });

  describe('over existing tables', () => testReplacingImports(() => server, load));

  test('an import refuses a dump with LOAD DATA LOCAL before it writes anything', async () => {
    const said = await refused(`CREATE TABLE t (a INT PRIMARY KEY);
      LOAD DATA LOCAL INFILE 't.csv' INTO TABLE t;
      load xml concurrent local infile 't.xml' into table t;`);
    assert.match(said, /line 2: .*your own client \(2 times\)/);
  });

  test('an import lists the lines at which INSERT IGNORE left out rows', async () => {
    const { said } = await exits(
      0,
      load(
        'ignored',
        `CREATE TABLE t (a INT PRIMARY KEY CHECK (a > 0)); INSERT IGNORE INTO t VALUES (1), (-1);
        CREATE TABLE c (a INT PRIMARY KEY, FOREIGN KEY (a) REFERENCES t (a)); INSERT IGNORE INTO c VALUES (2);
        CREATE TABLE p (a INT PRIMARY KEY) PARTITION BY LIST (a) (PARTITION one VALUES IN (1)); INSERT IGNORE INTO p VALUES (2), (3);`,
      ),
    );
    assert.match(said, /line 1: .*Code 3819.*\nline 2: .*Code 1452.*\nline 3: .*Code 1526.*\(2 times\)/);
  });

  test('kubectl mysql import accepts valid statements that its trial run before the import cannot check with a temporary table or PREPARE', async () => {
    await exits(
      0,
      load(
        'script',
        `CREATE DATABASE script CHARACTER SET latin1;
        CREATE TABLE events (id SERIAL, v VARCHAR(3000), t TEXT, j JSON, KEY (v), FULLTEXT (t), KEY ((CAST(j AS UNSIGNED ARRAY))));
        CREATE TABLE child (id BIGINT UNSIGNED AUTO_INCREMENT, FOREIGN KEY (id) REFERENCES events (id)) ROW_FORMAT=COMPACT;
        CREATE TABLE parts (a INT) ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=4 PARTITION BY HASH (a) PARTITIONS 2;
        ALTER TABLE parts ADD COLUMN b INT; ALTER TABLE parts ADD KEY (b);
        SELECT 'ANSI' INTO @mode; SET sql_mode = @mode; CREATE TABLE "quoted" (a INT); SET sql_mode = DEFAULT;
        DELIMITER //
        CREATE PROCEDURE p() DELETE child FROM script.child JOIN events ON 1//
        CREATE PROCEDURE q() BEGIN DO 1; END; CREATE PROCEDURE r() DO 2; //`,
      ),
    );
  });

  describe('an export', withDump, () => {
    const rowsOf = (database: string) =>
      values(`SELECT id, HEX(ru), HEX(jp), HEX(wide), HEX(t), CONCAT(f * 1e0), CONCAT(m * 1e0), CONCAT(d), CONCAT(j), HEX(b), HEX(bits), HEX(g),
        CONCAT(at), CONCAT(y), e + 0, CONCAT(n), hidden, twice FROM ${database}.\`a b\` ORDER BY id`);
    const exported = (...options: string[]) =>
      plugin(['export', 'db', '-', '--database=odd', '--', ...options]);
    before(() =>
      server.sql(
        'CREATE DATABASE odd CHARACTER SET utf8mb4',
        'USE odd',
        "SET sql_mode = ''",
        `CREATE TABLE \`a b\` (id INT PRIMARY KEY, ru VARCHAR(300) CHARSET cp1251, jp TEXT CHARSET sjis, wide CHAR(2) CHARSET ucs2, t MEDIUMTEXT, f FLOAT,
          m FLOAT(7, 2), d DOUBLE, j JSON, b BLOB, bits BIT(9), g POINT, at TIMESTAMP(3) NULL, y YEAR, e ENUM('2', '1'), n DECIMAL(30, 9),
          twice INT AS (id * 2), hidden INT INVISIBLE DEFAULT (RAND() * 1000))`,
        `INSERT INTO \`a b\` VALUES
          (1, X'D098D0B2', X'8540835C', X'D800', 'NULL', 19999.99, 19999.99, -0e0, '{"a": "\\\\n''"}', X'005C27', 5, POINT(1, 2), '2020-01-01 01:02:03.456', 0, '1', -1.5, DEFAULT),
          (2, 'Ив', 'ソ', 'é', X'00090A0D1A22275CF09F90AC', 3.4028234e38, 99999.99, 1e308, 'null', '', 0, NULL, 0, 2155, 'none', 0, DEFAULT),
          (3, X'${Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)).toString('hex')}', '', '', REPEAT('é', 600000), 1e-45, 0, 5e-324, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, DEFAULT)`,
        'INSERT INTO `a b` (id) VALUES (4)',
        'CREATE TABLE nothing (id INT PRIMARY KEY)',
        'CREATE TABLE prices (id INT PRIMARY KEY, j JSON)',
        "INSERT INTO prices VALUES (1, JSON_OBJECT('p', 19.90)), (2, JSON_ARRAY(NOW())), (3, '[1.5]')",
      ),
    );

    test('an export preserves values exactly, whether it is loaded with kubectl mysql import or with the mysql client', async () => {
      const { stdout, said } = await exits(0, exported());
      assert.deepEqual(said.match(/Not exact.*?:/g), ['Not exact in 2 of the rows of odd.prices.j:']);
      await exits(0, load('imported', stdout));
      await server.sql('CREATE DATABASE piped');
      const login = ['--no-defaults', '-uroot', `-S${join(server.folder, 'sock')}`];
      execFileSync(INSTALLED?.mysql ?? '', [...login, 'piped'], { input: stdout });
      for (const copy of ['imported', 'piped']) assert.deepEqual(await rowsOf(copy), await rowsOf('odd'));
    });

    test('an export honours mysqldump options such as --where, --replace and --ignore-table', async () => {
      const options = [
        '-w',
        'id < 3',
        '--replace',
        '-t',
        '--skip-extended-insert',
        '--ignore-table=odd.prices',
      ];
      const { stdout, said } = await exits(0, exported(...options));
      assert.deepEqual(`${stdout}`.match(/^(CREATE|INSERT|REPLACE) \w+ `.*?`/gm), [
        'REPLACE INTO `a b`',
        'REPLACE INTO `a b`',
      ]);
      assert.match(`${stdout}`, /\(1,0xD098D0B2,.*,19999\.990234375,.*\n.*\(2,'Ив','ソ',/);
      assert.doesNotMatch(said, /Not exact/);
    });

    test('an export names the columns that become inexact when an option such as --order-by-primary makes mysqldump write the rows', async () => {
      const { said } = await exits(0, exported('--order-by-primary'), /export without --order-by-primary/);
      assert.deepEqual(said.match(/(?<=rows of odd\.a b\.)\w+/g), ['ru', 'jp', 'wide', 'f']);
    });

    test('an export names the columns with characters that the chosen character set lacks', async () => {
      const { said } = await exits(0, exported('--default-character-set=utf8'));
      assert.match(said, /in 1 of the rows of odd\.a b\.t: .*utf8 lacks/);
    });

    test('an export with --xml is recognised as complete by its closing tag', async () => {
      await exits(0, exported('--xml', '--no-data'), /Exported/);
    });

    /** Exports a database, and runs `ddl` while the rows of the table `a` are being read. */
    async function exportedDuring(database: string, type: string, ddl: string, ...options: string[]) {
      await server.sql(
        `CREATE DATABASE IF NOT EXISTS \`${database}\``,
        `USE \`${database}\``,
        `CREATE TABLE a (id INT PRIMARY KEY, v ${type})`,
        'INSERT INTO a VALUES (1, 1)',
        ...['b', 'c'].flatMap((name) => [
          `CREATE TABLE \`${name}-é\` (id INT PRIMARY KEY) ${type === 'INT' ? '' : 'PARTITION BY HASH (id) PARTITIONS 2'}`,
          `INSERT INTO \`${name}-é\` VALUES (ASCII('${name}'))`,
        ]),
      );
      const holder = await createConnection({ host: '127.0.0.1', port: server.port, user: 'root', database });
      try {
        await holder.query("DO GET_LOCK('rows', 60)");
        const where = "--where=id = 7 OR GET_LOCK('rows', 60 + id)";
        const run = plugin(['export', 'db', '-', `--database=${database}`, '--', where, ...options]);
        await eventually('the export reads', 60, async () =>
          (await server.sql('SHOW PROCESSLIST')).some(({ State }) => State === 'User lock'),
        );
        await holder.query(ddl);
        await holder.query("DO RELEASE_LOCK('rows')");
        return await run;
      } finally {
        holder.destroy();
      }
    }
    const SWAP = 'RENAME TABLE `b-é` TO z, `c-é` TO `b-é`, z TO `c-é`';

    for (const [writer, type] of Object.entries({ mysqldump: 'INT', plugin: 'FLOAT' }))
      test(`an export fails if two tables swap their names while it runs (rows written by ${writer})`, async () => {
        const run = exportedDuring(`swap-ü ${writer}`, type, SWAP);
        const { stdout } = await exits(1, run, /another table was renamed to .*`b-é` during the export/);
        // The import must notice too, because a pipe does not pass on the export's exit code.
        assert.match(await refused(stdout), /the dump is truncated/);
      });

    test('an export succeeds despite concurrent DDL on tables that it leaves out', async () => {
      const ignored = ['b', 'c'].map((name) => `--ignore-table=spared.${name}-é`);
      const { stdout } = await exits(0, exportedDuring('spared', 'INT', SWAP, ...ignored));
      assert.match(`${stdout}`, /\n-- Dump completed.*\n$/);
    });

    test('an export succeeds despite concurrent DDL on a table that it has already read', async () => {
      await server.sql('CREATE DATABASE early', 'CREATE TABLE early.`0` (id INT PRIMARY KEY) SELECT 7 AS id');
      const { stdout } = await exits(0, exportedDuring('early', 'INT', 'TRUNCATE `0`'));
      assert.match(`${stdout}`, /INSERT INTO `0` VALUES \(7\)/);
    });

    test('an export does not wait behind DDL in another database', async () => {
      await server.sql('CREATE DATABASE busy', 'CREATE TABLE busy.t (id INT PRIMARY KEY)');
      const connect = () => createConnection({ host: '127.0.0.1', port: server.port, user: 'root' });
      const [holder, waiter] = [await connect(), await connect()];
      await holder.query('BEGIN');
      await holder.query('SELECT * FROM busy.t');
      await waiter.query('SET lock_wait_timeout = 60');
      const altered = waiter.query('ALTER TABLE busy.t ADD more INT');
      const isWaiting = async () =>
        (await server.sql('SHOW PROCESSLIST')).some(({ State }) => /metadata lock/.test(`${State}`));
      try {
        await eventually('the DDL waits', 60, isWaiting);
        await exits(0, exported(), /Exported/);
        assert.ok(await isWaiting());
      } finally {
        holder.destroy();
        await altered.finally(() => waiter.destroy());
      }
    });

    test("an export refuses --compact, which omits the dump's last line, before it writes anything, except for XML", async () => {
      const { stdout } = await exits(1, exported('--compact'), /--compact omits the last line/);
      assert.equal(stdout.length, 0);
      await exits(0, exported('--compact', '--xml', '--no-data'), /Exported/);
      await exits(0, exported('--compact', '--skip-compact', '--no-data'), /Exported/);
    });

    test('an export fails on a JSON value whose text exceeds max_allowed_packet', async (t) => {
      t.after(() => server.sql('SET GLOBAL max_allowed_packet = DEFAULT'));
      await server.sql(
        "INSERT INTO odd.prices VALUES (4, JSON_ARRAY(REPEAT('\\0', 200000)))",
        'SET GLOBAL max_allowed_packet = 1048576',
      );
      await exits(
        1,
        plugin(['export', 'db', '-', '--database=odd', '--table=prices']),
        /odd\.prices\.j: .*max_allowed_packet/,
      );
    });
  });
});
