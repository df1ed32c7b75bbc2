/**
 * Tests the initial copy (the seed) of a live migration, from the previous MySQL series to the tested one.
 * SEED=N draws other tables and values.
 */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { escape as literal } from 'mysql2';
import { compareVersions } from '../../../src/mysql/dialect-for-version.ts';
import { verifyRange } from '../../../src/seed/copy/verify-range.ts';
import { eventuallyPasses } from '../../support/eventually.ts';
import fc from '../../support/property.ts';
import { Random, SEED } from '../../support/random.ts';
import { aTarget, copy, definitionsOn, dropDatabases, rootOn, rowsOn } from '../support/copy.ts';
import { columnTypes, tablesOf } from '../support/copy-values.ts';
import { noMysqld } from '../support/installation.ts';
import { databases } from '../support/objects.ts';
import { MOVER, Outside } from '../support/outside.ts';

const numbers = (count: number): string =>
  `JSON_TABLE(CONCAT('[', REPEAT('0,', ${count - 1}), '0]'), '$[*]' COLUMNS (n FOR ORDINALITY)) AS numbers`;

describe('the copy of a seed', { skip: noMysqld }, () => {
  let source: Outside;
  let target: Outside;
  const onSource = (...statements: string[]) =>
    source.sql(
      'USE app',
      "SET sql_mode = 'ALLOW_INVALID_DATES,NO_AUTO_VALUE_ON_ZERO', time_zone = '+00:00'",
      ...statements,
    );

  async function assertEqual(): Promise<void> {
    for (const read of [rowsOn, definitionsOn]) {
      const [ours, theirs] = await Promise.all([read(target), read(source)]);
      assert.deepEqual(Object.keys(ours).sort(), Object.keys(theirs).sort());
      for (const name of Object.keys(theirs))
        assert.deepEqual({ [name]: ours[name] }, { [name]: theirs[name] });
    }
  }

  async function assertExactCopy(): Promise<string[]> {
    const said: string[] = [];
    const { inexact } = await copy(source, target, { say: (line) => said.push(line) }).catch(
      (cause: unknown) => assert.fail(`${cause}\n${said.slice(-5).join('\n')}`),
    );
    await assertEqual();
    assert.deepEqual(inexact, []);
    return said;
  }

  /** Runs a copy, and calls `act` once after a key range has been loaded and before it is verified. */
  function copyAnd(act: () => unknown, silence?: number) {
    let acted: unknown;
    return copy(source, target, {
      silence,
      async prove(...range) {
        acted ??= act();
        await acted;
        return verifyRange(...range);
      },
    });
  }

  before(async () => {
    // Both servers inherit this time zone.
    process.env.TZ = 'CET-1CEST,M3.5.0,M10.5.0/3';
    const quick = [
      'event_scheduler=OFF',
      'innodb_flush_log_at_trx_commit=0',
      'sync_binlog=0',
      'log_bin_trust_function_creators=ON',
    ];
    [source, target] = await Promise.all([Outside.create(undefined, ...quick), aTarget()]);
    await source.sql("SET GLOBAL sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH'");
  });
  after(() => Promise.all([source?.[Symbol.asyncDispose](), target?.[Symbol.asyncDispose]()]));
  beforeEach(async () => {
    await Promise.all([dropDatabases(source), dropDatabases(target)]);
    await source.sql('CREATE DATABASE app CHARACTER SET utf8mb4');
  });

  test("a migration's initial copy preserves every column type, character set and edge value", async () => {
    const charsets = await source.sql(
      "SELECT CHARACTER_SET_NAME AS name FROM information_schema.CHARACTER_SETS WHERE CHARACTER_SET_NAME <> 'binary' ORDER BY 1",
    );
    const types = columnTypes(
      charsets.map(({ name }) => `${name}`),
      compareVersions(source.version, '9.0.0') >= 0,
    );
    await onSource(...tablesOf(types, new Random(SEED)));
    await assertExactCopy();
  });

  test("a migration's initial copy preserves values that are larger than a protocol packet", async () => {
    await onSource(
      'CREATE TABLE large (id INT PRIMARY KEY, b LONGBLOB, j JSON)',
      // The second row fills a protocol packet exactly, so an empty packet follows it.
      `INSERT INTO large VALUES (1, REPEAT(x'5c0aff', 6000000), JSON_ARRAY(REPEAT('é', 100000), 0.9999999999999999e0)),
        (2, REPEAT(x'fe', 16777215 - 7), NULL), (3, '', NULL)`,
    );
    await assertExactCopy();
  });

  test("a migration's initial copy preserves database objects with unusual names", async () => {
    const samples = await fc.sample(databases('d'), { numRuns: 2, seed: SEED });
    for (const [at, { create }] of samples.entries())
      await onSource(
        ...create
          .filter((sql) => !/^(GRANT|CREATE (USER|ROLE))/.test(sql))
          .map((sql) => sql.replace(/^(CREATE DATABASE|USE) `d/, `$1 \`${at}`)),
      );
    await assertExactCopy();
  });

  test("a migration's initial copy preserves table definitions, also where it builds the indexes after loading the rows", async () => {
    await onSource(
      'CREATE TABLESPACE `sha``red`',
      'CREATE TABLE parent (a INT, b INT, u INT NOT NULL, PRIMARY KEY (a, b), UNIQUE KEY (u), KEY (b)) TABLESPACE `sha``red`',
      `INSERT INTO parent SELECT n DIV 7, n, n FROM ${numbers(25_000)}`,
      '/*!80400 SET restrict_fk_on_non_standard_key = OFF */',
      `CREATE TABLE child (id INT AUTO_INCREMENT PRIMARY KEY, a INT, u INT, s VARCHAR(20), p POINT NOT NULL SRID 0, j JSON, v INT AS (a + 1), h INT INVISIBLE,
        KEY \`z,\n  KEY\` (s(5) DESC) COMMENT 'it''s\\n\\\\' INVISIBLE, SPATIAL KEY (p), KEY (v), UNIQUE KEY (s),
        FOREIGN KEY (a) REFERENCES parent (a) ON DELETE CASCADE, FOREIGN KEY (u) REFERENCES parent (u) ON UPDATE RESTRICT, CHECK (a >= 0)) AUTO_INCREMENT = 90000`,
      `INSERT INTO child (id, a, u, s, p, j, h) SELECT n - 1, n DIV 7, n, n, POINT(n, n), JSON_ARRAY(n), n FROM ${numbers(25_000)}`,
      'CREATE TABLE counted (g INT, id INT AUTO_INCREMENT, PRIMARY KEY (g, id), KEY (id)) PARTITION BY HASH (g) PARTITIONS 3',
      `INSERT INTO counted (g) SELECT n % 5 FROM ${numbers(21_000)}`,
      `CREATE TABLE defaults (a VARBINARY(5) DEFAULT x'ff0027', b VARCHAR(5) CHARSET cp1251 DEFAULT x'98', c VARCHAR(4) DEFAULT '😀', d DATE DEFAULT '0000-00-00',
        e TEXT DEFAULT ('é😀'), f FLOAT DEFAULT 1234567, t TIMESTAMP DEFAULT '2021-10-31 01:30:00', s VARCHAR(9) AS (CONCAT(c, _latin1 x'e9')) STORED)`,
      'CREATE TABLE functional (id INT PRIMARY KEY, j JSON, KEY ((id * 2)), KEY ((CAST(j AS UNSIGNED ARRAY))), KEY (id DESC))',
      `INSERT INTO functional SELECT n, JSON_ARRAY(n) FROM ${numbers(21_000)}`,
      'CREATE TABLE computed (one INT AS (1) STORED)',
      'INSERT INTO computed VALUES (), ()',
      'SET sql_generate_invisible_primary_key = ON',
      'CREATE TABLE keyless (n INT)',
      'INSERT INTO keyless VALUES (1), (1), (2)',
      'DELETE FROM keyless LIMIT 1',
      'ANALYZE TABLE parent, child, counted, functional',
    );
    const said = await assertExactCopy();
    const isPostponed = (table: string) => said.includes(`building the indexes of app.${table}`);
    assert.deepEqual(['parent', 'child', 'counted'].filter(isPostponed), ['parent', 'child']);
    for (const { Msg_text } of await target.sql('CHECK TABLE app.child, app.parent, app.functional'))
      assert.equal(Msg_text, 'OK');
    await Promise.all(
      [source, target].map((server) =>
        server.sql("SET sql_mode = ''", 'INSERT INTO app.defaults () VALUES ()'),
      ),
    );
    assert.deepEqual(await rowsOn(target), await rowsOn(source));
  });

  test("a migration's initial copy preserves views, routines, triggers and events with their settings and definers, and fires no trigger", async () => {
    await onSource(
      'CREATE TABLE `té` (`cé` VARCHAR(9))',
      "INSERT INTO `té` VALUES ('a')",
      "CREATE USER 'a@é'@'%'",
      "GRANT ALL ON app.* TO 'a@é'@'%'",
      "CREATE DEFINER = 'a@é'@'%' FUNCTION single() RETURNS INT DETERMINISTIC RETURN 1",
      "CREATE DEFINER = 'a@é'@'%' VIEW c AS SELECT single() AS n",
      'CREATE VIEW b AS SELECT * FROM c',
      'CREATE ALGORITHM = TEMPTABLE SQL SECURITY INVOKER VIEW a AS SELECT * FROM b',
      "CREATE TRIGGER a BEFORE INSERT ON `té` FOR EACH ROW SET NEW.`cé` = 'fired'",
      "CREATE TRIGGER b BEFORE INSERT ON `té` FOR EACH ROW PRECEDES a SET NEW.`cé` = 'first'",
      "SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES', time_zone = '+05:30', timestamp = 1600000000",
      `CREATE PROCEDURE "p"() BEGIN /* ; */ SELECT '\\', "cé" FROM "té"; END`,
      'CREATE EVENT overdue ON SCHEDULE AT NOW() + INTERVAL 1 DAY DO DELETE FROM "té"',
      'CREATE EVENT resting ON SCHEDULE EVERY 1 DAY DISABLE DO DO 0',
      'ALTER DATABASE app COLLATE utf8mb4_bin',
      // The driver follows this setting, and sends the next statements in latin1.
      "SET sql_mode = '', character_set_client = latin1, collation_connection = latin1_german1_ci",
      "CREATE VIEW `vé` AS SELECT `cé`, 'é' AS `aé` FROM `té`",
      "CREATE DEFINER = 'a@é'@'%' FUNCTION `fé`(`pé` ENUM('é')) RETURNS ENUM('éé') DETERMINISTIC COMMENT 'ü' RETURN CONCAT('é', `pé`)",
      "CREATE TRIGGER `gé` BEFORE UPDATE ON `té` FOR EACH ROW SET NEW.`cé` = 'é'",
      "CREATE EVENT `eé` ON SCHEDULE EVERY 1 DAY COMMENT 'é' DO SELECT 'é'",
    );
    await copy(source, target);
    // Create the definer's account only now, as a migration does. CREATE USER would fail if the copy had
    // created that account temporarily and not dropped it.
    await target.sql("CREATE USER 'a@é'@'%'", "GRANT ALL ON app.* TO 'a@é'@'%'");
    await assertEqual();
  });

  test("a migration's initial copy warns of exactly those columns whose values SQL cannot transfer unchanged", async () => {
    await onSource(
      `CREATE TABLE j (id INT PRIMARY KEY, price JSON, day JSON, opaque JSON, plain JSON, shown TEXT AS (price) STORED, twice INT AS (id * 2) STORED,
        used ENUM('a', '😀'), unused ENUM('a', '😀'))`,
      `INSERT INTO j (id, price, day, opaque, plain, used, unused)
        VALUES (1, JSON_OBJECT('p', 19.90), JSON_ARRAY(CURDATE()), JSON_ARRAY(x'ff'), '[19.90, "2021-01-01"]', 2, 1)`,
    );
    const { inexact, warnings } = await copy(source, target);
    assert.deepEqual(
      inexact.map(({ column }) => column),
      ['price', 'day', 'opaque', 'shown', 'used'],
    );
    assert.match(`${warnings}`, /they differ in app\.j\.price, app\.j\.day, /);
  });

  test("a migration's initial copy fails and names the column when a JSON value is not valid UTF-8", async () => {
    await onSource(
      'CREATE TABLE t (id INT PRIMARY KEY, good JSON, bad JSON, s TEXT)',
      "INSERT INTO t VALUES (1, '1', NULL, _ucs2 x'0061d83dde00')",
      'UPDATE t SET bad = JSON_ARRAY(s), s = NULL',
    );
    await assert.rejects(
      copy(source, target),
      /copying app\.t has failed at a JSON value in bad: correct it/,
    );
  });

  test("a migration's initial copy fails on a column default that MySQL cannot print, and suggests an ALTER TABLE that fixes it", async () => {
    await onSource("CREATE TABLE t (id INT PRIMARY KEY, mood ENUM('a', '😀') DEFAULT '😀')");
    const { message } = await copy(source, target).then(
      () => assert.fail('it is copied'),
      (error: Error) => error,
    );
    await onSource(
      /Run (ALTER .*`mood` DROP DEFAULT) on the source/.exec(message)?.[1] ?? assert.fail(message),
    );
    await dropDatabases(target);
    await copy(source, target);
  });

  test("a migration's initial copy fails when a copied value differs from the source, and names the column but not the value", async () => {
    await onSource(
      'CREATE TABLE t (id INT PRIMARY KEY, s TEXT, j JSON)',
      "INSERT INTO t VALUES (1, 'secret', '1')",
    );
    const copying = copy(source, target, {
      async prove(servers, ...range) {
        await servers.target.query("UPDATE app.t SET s = 'Secret'", 10_000);
        return verifyRange(servers, ...range);
      },
    });
    await assert.rejects(copying, {
      name: 'CopyFailed',
      message: 'the copy of app.t differs from the source in s',
    });
  });

  test("a migration's initial copy lets its sessions idle for days, and expects no work of the target while the source runs a long query", async () => {
    await onSource('CREATE TABLE t (id INT PRIMARY KEY)', 'INSERT INTO t VALUES (1)');
    let isExpected: boolean | undefined;
    await copy(source, target, {
      expectProgress(value) {
        isExpected = value;
      },
      async prove(servers, ...range) {
        for (const session of [servers.source, servers.target])
          assert.deepEqual(await session.query('SELECT @@wait_timeout', 10_000), [['31536000']]);
        await eventuallyPasses('the target should work', 30, async () => assert.equal(isExpected, true));
        await servers.source.query('DO SLEEP(2.5)', 60_000);
        assert.equal(isExpected, false);
        return verifyRange(servers, ...range);
      },
    });
    assert.notEqual(isExpected, undefined);
  });

  test("a migration's initial copy detects a difference from the source in the last digit of a DOUBLE", async () => {
    await onSource('CREATE TABLE t (d DOUBLE)', 'INSERT INTO t VALUES (-1.2345678901234567e-100)');
    const copying = copy(source, target, {
      async prove(servers, ...range) {
        await servers.target.query('UPDATE app.t SET d = -1.234567890123457e-100', 10_000);
        return verifyRange(servers, ...range);
      },
    });
    await assert.rejects(copying, /differs from the source in d$/);
  });

  test("a migration's initial copy under writes matches its GTID set, so replication continues from it, also for a FLOAT primary key", async () => {
    await onSource(
      // The source may itself be a Mysql, whose operator writes to this database.
      'CREATE DATABASE mysql_operator CHARACTER SET utf8mb4',
      'CREATE TABLE mysql_operator.notes (id INT PRIMARY KEY)',
      'CREATE TABLE places (lat FLOAT PRIMARY KEY, n INT)',
      'INSERT INTO places VALUES (51.507351, 0)',
      'CREATE TABLE log (id INT AUTO_INCREMENT PRIMARY KEY, words TEXT, FULLTEXT (words))',
      `INSERT INTO log SELECT n, CONCAT('one two ', n) FROM ${numbers(25_000)}`,
    );
    const writer = await rootOn(source);
    let isCopying = true;
    const writing = (async () => {
      for (let write = 0; isCopying && write < 100_000; write += 1) {
        await writer.query('UPDATE app.places SET n = n + 1');
        await writer.query('INSERT INTO app.log () VALUES ()');
        // Limit the rate of writes, because the target has to apply them all.
        await pause(5);
      }
    })();
    const { executed } = await copyAnd(() => onSource('UPDATE places SET n = n + 1')).finally(() => {
      isCopying = false;
      return writing.finally(() => writer.destroy());
    });
    await target.sql(
      `SET GLOBAL gtid_purged = '${executed}'`,
      `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${source.port}, SOURCE_AUTO_POSITION = 1, SOURCE_SSL = 1`,
      `START REPLICA USER = '${MOVER.username}' PASSWORD = ${literal(MOVER.password)}`,
    );
    try {
      const [{ all } = {}] = await source.sql('SELECT @@gtid_executed AS `all`');
      assert.deepEqual(await target.sql(`SELECT WAIT_FOR_EXECUTED_GTID_SET('${all}', 60) AS late`), [
        { late: 0 },
      ]);
    } finally {
      await target.sql('STOP REPLICA');
    }
    await assertEqual();
    const phrase = `SELECT COUNT(*) AS found FROM app.log WHERE MATCH (words) AGAINST ('"one two"' IN BOOLEAN MODE)`;
    assert.deepEqual(await target.sql(phrase), [{ found: 25_000 }]);
  });

  for (const ddl of [
    'CREATE TABLE c (id INT)',
    'ALTER TABLE b ADD n INT',
    'RENAME TABLE b TO x, c0 TO b, x TO c0',
  ])
    test(`a migration's initial copy fails if ${ddl} runs on the source meanwhile`, async () => {
      await onSource(
        ...['b', 'c0'].map((name) => `CREATE TABLE ${name} (id INT PRIMARY KEY)`),
        'CREATE TABLE a (id INT PRIMARY KEY)',
      );
      let running: Promise<unknown> | undefined;
      // Do not await the DDL, which may have to wait for a key range that is being read.
      const copying = copyAnd(async () => {
        running = onSource(ddl);
        await eventuallyPasses('the DDL has begun', 30, async () => {
          const waiting = source.sql(
            "SELECT 1 FROM information_schema.PROCESSLIST WHERE STATE LIKE '%metadata lock'",
          );
          assert.notDeepEqual(await Promise.race([running?.then(() => 'done'), waiting]), []);
        });
      });
      await assert.rejects(copying, /during the copy.*: run no DDL/);
      await running;
    });

  test("a migration's initial copy fails if a table is created just before its snapshot and dropped afterwards", async () => {
    await onSource('CREATE TABLE a (id INT PRIMARY KEY)');
    // An open transaction delays the copy's snapshot.
    const writer = await rootOn(source);
    await writer.query('BEGIN');
    await writer.query('INSERT INTO app.a VALUES (1)');
    const copying = copy(source, target, {
      say(line) {
        // The DDL also commits the open transaction.
        if (line.includes('not locked yet'))
          void writer.query('CREATE TABLE IF NOT EXISTS app.brief (id INT)');
      },
      async prove(...range) {
        await onSource('DROP TABLE brief');
        return verifyRange(...range);
      },
    });
    await assert.rejects(
      copying.finally(() => writer.destroy()),
      /during the copy: run no DDL/,
    );
  });

  test("a migration's initial copy needs no more than three connections to the source", async () => {
    await onSource('CREATE TABLE t (id INT PRIMARY KEY)', 'INSERT INTO t VALUES (1)');
    await eventuallyPasses('earlier copies have left', 30, async () =>
      assert.deepEqual(
        await source.sql("SELECT 1 FROM information_schema.PROCESSLIST WHERE USER = 'mover'"),
        [],
      ),
    );
    await onSource('ALTER USER mover WITH MAX_USER_CONNECTIONS 3');
    const said = await assertExactCopy().finally(() =>
      onSource('ALTER USER mover WITH MAX_USER_CONNECTIONS 0'),
    );
    assert.match(`${said}`, /copying 1 instead of 3 ranges at once/);
  });

  test("a migration's initial copy fails when the source stops answering", async () => {
    await onSource('CREATE TABLE t (id INT PRIMARY KEY)');
    const pid = source.pid ?? assert.fail();
    try {
      await assert.rejects(
        copyAnd(async () => process.kill(pid, 'SIGSTOP'), 2_000),
        { message: /^the source has vanished/, targetLost: false },
      );
    } finally {
      process.kill(pid, 'SIGCONT');
    }
  });

  test("a migration's initial copy stops when its abort signal fires", async () => {
    await onSource('CREATE TABLE t (id INT PRIMARY KEY)');
    const stop = new AbortController();
    const say = (line: string) => line.startsWith('copying') && stop.abort(new Error('enough'));
    await assert.rejects(copy(source, target, { say, signal: stop.signal }), /enough/);
  });
});
