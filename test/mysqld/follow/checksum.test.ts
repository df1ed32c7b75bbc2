/**
 * Tests the checksum module on two plain servers: a source, which runs the previous MySQL series if that is
 * installed, and its replica.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { comparisonVerdictOf } from '../../../src/agent/adapters/unlogged/compare-member-data.ts';
import { catchUp } from '../../../src/mysql/checksum/compare-range.ts';
import { compareServers } from '../../../src/mysql/checksum/compare-tables.ts';
import { prepareSession, queryGtidExecuted } from '../../../src/mysql/checksum/prepare-session.ts';
import {
  addChecksums,
  checksumOfRange,
  checksumOfTable,
  NO_ROWS,
} from '../../../src/mysql/checksum/row-checksum.ts';
import { ranges } from '../../../src/mysql/checksum/split-key-ranges.ts';
import { startSnapshot } from '../../../src/mysql/checksum/start-consistent-snapshot.ts';
import { count, parseGtidSet, subtract } from '../../../src/mysql/gtid.ts';
import { describeTable } from '../../../src/mysql/sql/catalog.ts';
import type { Queryable } from '../../../src/mysql/sql/queryable.ts';
import { quoteName } from '../../../src/mysql/sql/quote.ts';
import { Session } from '../../../src/mysql/sql/session.ts';
import fc from '../../support/property.ts';
import { DISTINCT_VALUES } from '../support/distinct-values.ts';
import { INSTALLED, noMysqld, without } from '../support/installation.ts';
import { MOVER, Outside } from '../support/outside.ts';

const TYPES = Object.entries(DISTINCT_VALUES);
const numbers = (rows: number): string =>
  `(WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rows}) SELECT i FROM n) AS numbers`;

describe('a checksum', { skip: noMysqld || without('current names of statements', '8.0.26') }, () => {
  const servers = new AsyncDisposableStack();
  const connections: Session[] = [];
  let source: Outside;
  let replica: Outside;
  let original: Queryable;
  let copy: Queryable;

  async function open({ port }: Outside, user = 'root', password = ''): Promise<Queryable> {
    const ssl = { rejectUnauthorized: false };
    const db = await Session.open({ host: '127.0.0.1', port, user, password, ssl, timeout: 60_000 });
    connections.push(db);
    await prepareSession(db);
    return db;
  }
  async function run(db: Queryable, ...statements: string[]): Promise<void> {
    for (const statement of statements) await db.query(statement, 60_000);
  }
  const pair = () => ({
    original: { name: 'source', db: original },
    copies: [{ name: 'replica', db: copy }],
  });
  const table = async (name: string, db = original) =>
    (await describeTable(db, { schema: 'd', name })) ?? assert.fail(`no table ${name}`);
  /** Compares a schema on both servers, logged in to the source with only the privileges of a migration. */
  const compare = async (schema: string, more = {}) =>
    compareServers({
      original: { name: 'source', db: await open(source, MOVER.username, MOVER.password) },
      copies: [{ name: 'replica', db: await open(replica) }],
      schema,
      load: 1,
      clock: { now: Date.now, sleep },
      ...more,
    });
  /**
   * Repeats each statement in a session of its own until `work` is done. The replica lags, but only by a few
   * transactions.
   */
  async function underWrites<Value>(
    statements: (() => string)[],
    work: () => Promise<Value>,
  ): Promise<Value> {
    const sessions = await Promise.all(statements.map(() => Promise.all([open(source), open(replica)])));
    for (const [db] of sessions) await run(db, 'SET innodb_lock_wait_timeout = DEFAULT');
    let isDone = false;
    const writers = statements.map(async (statement, at) => {
      const [db, copied] = sessions[at] ?? assert.fail();
      for (let round = 1; round < 100_000 && !isDone; round++) {
        await run(db, statement());
        await sleep(15);
        if (round % 5 === 0)
          await run(copied, `DO WAIT_FOR_EXECUTED_GTID_SET('${await queryGtidExecuted(db)}', 10)`);
      }
    });
    try {
      return await work();
    } finally {
      isDone = true;
      await Promise.all(writers);
    }
  }

  before(async () => {
    source = servers.use(await Outside.create());
    replica = servers.use(await Outside.create(INSTALLED));
    for (const server of [source, replica])
      await server.sql('SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 0');
    await replica.sql(
      'SET GLOBAL server_id = 2',
      'DROP USER mover',
      // Give the replica another time zone and sql_mode, on which a checksum must not depend.
      "SET GLOBAL time_zone = '+05:30', GLOBAL sql_mode = 'ANSI,PAD_CHAR_TO_FULL_LENGTH,NO_BACKSLASH_ESCAPES,TRADITIONAL'",
      `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${source.port}, SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1`,
      'START REPLICA',
    );
    [original, copy] = [await open(source), await open(replica)];
    await run(original, 'CREATE DATABASE d CHARSET utf8mb4', 'USE d', 'SET cte_max_recursion_depth = 100000');
  });
  after(async () => {
    for (const connection of connections) connection.close();
    await servers.disposeAsync();
  });

  test('a table checksum tells apart all sample values of each column type, and is the same on a source and on a replica that may run a newer MySQL series', async () => {
    for (const [at, [type, values]] of TYPES.entries()) {
      const all = [...values, 'NULL'];
      await run(original, `CREATE TABLE v${at} (id INT PRIMARY KEY, v ${type} NULL)`);
      const seen = new Map<string, string>();
      const own = await table(`v${at}`);
      for (const value of all) {
        await run(original, `REPLACE INTO v${at} VALUES (0, ${value})`);
        const sum = await checksumOfRange(original, own);
        assert.equal(seen.get(sum.checksum), undefined, `${type}: ${value}`);
        seen.set(sum.checksum, value);
        await catchUp(pair(), 60);
        assert.deepEqual(await checksumOfRange(copy, own), sum, `${type}: ${value}`);
      }
    }
    assert.deepEqual(await compare('d'), { equal: TYPES.length, others: [] });
  });

  test('a table checksum changes when any one value changes in a table with every column type', async () => {
    await run(
      original,
      `CREATE TABLE wide (id INT PRIMARY KEY, ${TYPES.map(([type], at) => `c${at} ${type} NULL`)})`,
    );
    const wide = await table('wide');
    const row = fc.tuple(...TYPES.map(([, values]) => fc.constantFrom('NULL', ...values)));
    const rows = fc.array(row, { minLength: 1, maxLength: 4 });
    const property = fc.property(rows, row, fc.nat(), async (rows, others, chance) => {
      const id = chance % rows.length;
      await run(
        original,
        'DELETE FROM wide',
        ...rows.map((values, at) => `INSERT INTO wide VALUES (${at}, ${values})`),
      );
      const before = await checksumOfTable(original, wide);
      for (const [column, other] of others.entries()) {
        await run(original, 'BEGIN', `UPDATE wide SET c${column} = ${other} WHERE id = ${id}`);
        const { checksum } = await checksumOfTable(original, wide);
        await run(original, 'ROLLBACK');
        assert.equal(
          checksum === before.checksum,
          other === rows[id]?.[column],
          `${TYPES[column]?.[0]}: ${other}`,
        );
      }
    });
    await fc.assert(property, { numRuns: 15, endOnFailure: true });
  });

  test('a table checksum changes when a value moves to another column or row, or when zero changes its sign', async () => {
    await run(original, 'CREATE TABLE moved (a VARCHAR(9), b VARCHAR(9), f DOUBLE)');
    const contents = [
      "('a,', 'b', 0)",
      "('a', ',b', 0)",
      "('a', NULL, 0)",
      "(NULL, 'a', 0)",
      "(NULL, 'a', -0e0)",
      "('a', 'b', 0), ('c', 'd', 0)",
      "('a', 'd', 0), ('c', 'b', 0)",
      "('a', 'b', 0), ('a', 'b', 0)",
      "('c', 'd', 0), ('c', 'd', 0)",
    ];
    const sums = new Set<string>();
    for (const rows of contents) {
      await run(original, 'DELETE FROM moved', `INSERT INTO moved VALUES ${rows}`);
      sums.add((await checksumOfTable(original, await table('moved'))).checksum);
    }
    assert.equal(sums.size, contents.length);
  });

  test('a table checksum covers a BLOB larger than max_allowed_packet, and fails on a JSON value of that size', async () => {
    await run(original, 'CREATE TABLE big (id INT PRIMARY KEY, b LONGBLOB, j JSON)');
    await run(copy, 'SET GLOBAL max_allowed_packet = 65536');
    const small = await open(replica);
    await run(copy, 'SET GLOBAL max_allowed_packet = DEFAULT');
    await run(original, "INSERT INTO big VALUES (1, REPEAT('a', 200000), '[]')");
    await catchUp(pair(), 60);
    assert.deepEqual(
      await checksumOfTable(small, await table('big')),
      await checksumOfTable(original, await table('big')),
    );
    await run(original, "UPDATE big SET j = JSON_ARRAY(REPEAT('a', 200000))");
    await catchUp(pair(), 60);
    await assert.rejects(checksumOfTable(small, await table('big')), /longer than max_allowed_packet/);
  });

  test('a table checksum covers the whole text of a long JSON value, but searches it only for the first string that looks like a time', async () => {
    await run(original, 'CREATE TABLE long_json (id INT PRIMARY KEY, j JSON)');
    const own = await table('long_json');
    const sumOf = async (padding: number, values: string[]): Promise<string> => {
      await run(
        original,
        `REPLACE INTO long_json VALUES (1, JSON_ARRAY(REPEAT('a', ${padding}), ${values}))`,
      );
      await catchUp(pair(), 60);
      const sum = await checksumOfRange(original, own);
      assert.deepEqual(await checksumOfRange(copy, own), sum);
      return sum.checksum;
    };
    const [text, time] = ["'01:02:03.000000'", "TIME '01:02:03'"];
    assert.notEqual(await sumOf(16_000, [text, time]), await sumOf(16_000, [text, text]));
    const long = await sumOf(17_000, [text, text]);
    assert.notEqual(await sumOf(17_000, [text, "'01:02:03.000001'"]), long);
    assert.notEqual(await sumOf(17_000, [time, text]), long);
    // A search for all such strings would tell these apart, and hold the metadata lock for quadratic time.
    assert.equal(await sumOf(17_000, [text, time]), long);
  });

  for (const [name, definition] of Object.entries({
    only_keys: 'PRIMARY KEY (a, b), KEY (b)',
    covered: 'v INT, PRIMARY KEY (a, b), KEY (v)',
    derived: 'v CHAR(3), PRIMARY KEY (a, b), KEY (b)',
    unique_key: 'v INT, UNIQUE KEY `the key` (a, b), KEY (b)',
  }))
    test(`a table checksum reads each row about twice, for the bounds and for the sums, even if the statistics are stale: ${name}`, async () => {
      await run(
        original,
        `CREATE TABLE ${name} (a INT NOT NULL, b INT NOT NULL, ${definition}) STATS_AUTO_RECALC = 0`,
        `INSERT INTO ${name} (a, b) SELECT i DIV 1300, i MOD 1300 FROM ${numbers(5_000)}`,
        // Reopening the table loads the statistics that were stored while it was empty.
        `FLUSH TABLES ${name}`,
      );
      await catchUp(pair(), 60);
      const own = await table(name);
      for (const db of [original, copy])
        for (const lock of [false, true]) {
          const reads = async (): Promise<number> =>
            (await db.query("SHOW SESSION STATUS LIKE 'Handler_read%'", 60_000)).reduce(
              (sum, [, value]) => sum + Number(value),
              0,
            );
          const before = await reads();
          let rows = 0;
          for await (const range of ranges(db, own, 250))
            rows += (await checksumOfRange(db, own, range, lock)).rows;
          const read = (await reads()) - before;
          assert.equal(rows, 5_000);
          // The rows of a derived table are read once more.
          assert.ok(read < 3.5 * rows, `${read} rows were read`);
        }
    });

  test('a range has the same checksum on a copy that lacks the index of its key, whatever the name of that index', async () => {
    for (const [at, index] of ['plain', 'a */ b', 'a`) é'].map(quoteName).entries()) {
      await run(
        original,
        `CREATE TABLE indexed${at} (id INT NOT NULL, UNIQUE KEY ${index} (id))`,
        `INSERT INTO indexed${at} VALUES (1), (2), (3)`,
      );
      await catchUp(pair(), 60);
      await run(await open(replica), 'SET sql_log_bin = 0', `ALTER TABLE d.indexed${at} DROP KEY ${index}`);
      const own = await table(`indexed${at}`);
      for await (const range of ranges(original, own, 1))
        assert.deepEqual(
          await checksumOfRange(copy, own, range),
          await checksumOfRange(original, own, range),
        );
    }
  });

  test('a comparison of two servers finds an ENUM or a SET member beyond U+FFFF that has become a question mark on the replica', async () => {
    await run(original, 'CREATE DATABASE members CHARSET utf8mb4');
    const unlogged = await open(replica);
    await run(unlogged, 'SET sql_log_bin = 0');
    for (const type of ['ENUM', 'SET']) {
      for (const name of [`kept_${type}`, `lost_${type}`])
        await run(
          original,
          `CREATE TABLE members.${name} (id INT PRIMARY KEY, v ${type}('😀', 'b'))`,
          `INSERT INTO members.${name} VALUES (1, 1), (2, 2), (3, NULL)`,
        );
      await catchUp(pair(), 60);
      await run(
        unlogged,
        `DROP TABLE members.lost_${type}`,
        `CREATE TABLE members.lost_${type} (id INT PRIMARY KEY, v ${type}('?', 'b'))`,
        `INSERT INTO members.lost_${type} VALUES (1, 1), (2, 2), (3, NULL)`,
      );
    }
    const { equal, others } = await compare('members');
    assert.equal(equal, 2);
    assert.partialDeepStrictEqual(others, [
      { table: { name: 'lost_ENUM' }, result: 'different', in: 'rows' },
      { table: { name: 'lost_SET' }, result: 'different', in: 'rows' },
    ]);
  });

  test("the checksum's key ranges cover each row exactly once, whatever the type of the primary key", async () => {
    const keys = TYPES.filter(([type]) => !/TEXT|BLOB|JSON|GEOMETRY/.test(type));
    for (const [at, [type, values]] of keys.entries()) {
      const order = at % 2 ? 'DESC' : 'ASC';
      await run(original, `CREATE TABLE k${at} (v ${type}, n INT, PRIMARY KEY (v ${order}, n ${order}))`);
      await run(
        original,
        `INSERT INTO k${at} VALUES ${values.flatMap((value, n) => [`(${value}, ${n})`, `(${value}, ${n + 50})`])}`,
      );
      const own = await table(`k${at}`);
      let [total, parts] = [NO_ROWS, 0];
      for await (const range of ranges(original, own, 1))
        [total, parts] = [addChecksums(total, await checksumOfRange(original, own, range)), parts + 1];
      assert.deepEqual(total, await checksumOfRange(original, own), type);
      assert.equal(parts, /^(ENUM|SET)/.test(type) ? 1 : 2 * values.length, type);
    }
  });

  for (const [charset, type, values] of [
    ['tis620', 'CHAR(6)', ["''", "x'e9'", "'a'", "x'a1'", "x'a1e8'", "x'a1e9'", "x'e0a1'", "x'a2'"]],
    ['utf8mb4', 'VARCHAR(6)', ["'a'", "_ucs2 x'0062d83dde00'", "'c'", "'d'", "'e'"]],
  ] as const)
    test(`the checksum's key ranges cover each row once even if ${charset} key values cannot serve as range bounds`, async () => {
      await run(
        original,
        `CREATE TABLE ${charset} (k ${type} CHARSET ${charset} PRIMARY KEY, n INT)`,
        `INSERT INTO ${charset} VALUES ${values.map((value, n) => `(${value}, ${n})`)}`,
      );
      const own = await table(charset);
      let total = NO_ROWS;
      for await (const range of ranges(original, own, 1))
        total = addChecksums(total, await checksumOfRange(original, own, range));
      assert.equal(total.rows, values.length);
      assert.deepEqual(total, await checksumOfRange(original, own));
    });

  test('a table checksum covers all of a CHAR value made of Unicode surrogates, also in the first row of a key range', async () => {
    await run(
      original,
      'CREATE TABLE surrogates (id INT PRIMARY KEY, c CHAR(4) CHARSET utf8mb4)',
      // Do not replicate these rows, because the binary log would truncate their values too.
      'SET sql_log_bin = OFF',
      `INSERT INTO surrogates VALUES ${[1, 2, 3].map((id) => `(${id}, _ucs2 x'd83dde00d83dde00')`)}`,
    );
    try {
      const own = await table('surrogates');
      let total = NO_ROWS;
      for await (const range of ranges(original, own, 1))
        total = addChecksums(total, await checksumOfRange(original, own, range, true));
      assert.deepEqual(await checksumOfRange(original, own), total);
      await run(original, "UPDATE surrogates SET c = _ucs2 x'd83dde00d83dde01' WHERE id = 1");
      assert.notDeepEqual(await checksumOfRange(original, own), total);
    } finally {
      await run(original, 'DELETE FROM surrogates', 'SET sql_log_bin = ON');
    }
  });

  test('a checksum taken under writes sees exactly the transactions in the GTID set of its snapshot', async () => {
    await run(original, 'CREATE TABLE counted (id INT AUTO_INCREMENT PRIMARY KEY)');
    const start = parseGtidSet(await catchUp(pair(), 60));
    const [locker, ...readers] = await Promise.all(
      [1, 2, 3].map(() => open(source, MOVER.username, MOVER.password)),
    );
    const insert = () => 'INSERT INTO d.counted VALUES ()';
    await underWrites([insert, insert], async () => {
      for (let round = 0; round < 10; round++) {
        const { executed } = await startSnapshot({ locker: locker ?? assert.fail(), readers, sleep });
        await sleep(20);
        for (const reader of readers) {
          const { rows } = await checksumOfTable(reader, await table('counted'));
          assert.equal(rows, count(subtract(parseGtidSet(executed), start)));
          await run(reader, 'COMMIT');
        }
      }
    });
  });

  test('a comparison of two servers reports a table as equal if its tablespace is discarded on both, and as unknown if it is discarded on one server or for one partition', async () => {
    await run(
      original,
      'CREATE DATABASE discarded',
      ...['everywhere', 'once'].map((name) => `CREATE TABLE discarded.${name} (id INT PRIMARY KEY)`),
      'CREATE TABLE discarded.partly (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 2',
      'ALTER TABLE discarded.everywhere DISCARD TABLESPACE',
      'ALTER TABLE discarded.partly DISCARD PARTITION p0 TABLESPACE',
    );
    await run(await open(source), 'SET sql_log_bin = 0', 'ALTER TABLE discarded.once DISCARD TABLESPACE');
    const { equal, others } = await compare('discarded');
    assert.deepEqual(
      [equal, others.map(({ table, result }) => `${table.name} ${result}`)],
      [1, ['once unknown', 'partly unknown']],
    );
    await run(original, 'DROP DATABASE discarded');
  });

  test('a checksum comparison of two servers throws an error, instead of reporting equal or different, if its session is killed at any statement', async () => {
    await run(original, 'CREATE DATABASE killed', 'CREATE TABLE killed.t (id INT PRIMARY KEY)');
    await run(await open(source), 'SET sql_log_bin = 0', 'INSERT INTO killed.t VALUES (1)');
    for (let turn = 0; turn < 50; turn++) {
      const session = await open(replica);
      let left = turn;
      const query: Queryable['query'] = (sql, timeout) =>
        session.query(left-- === 0 ? 'KILL CONNECTION_ID()' : sql, timeout);
      const found = await compare('killed', {
        copies: [{ name: 'replica', db: { query } }],
        clock: { now: Date.now, sleep: async () => undefined },
      }).catch(() => undefined);
      if (left >= 0) return assert.equal(found?.others[0]?.result, 'different');
      assert.equal(found, undefined);
    }
    assert.fail('it never ends');
  });

  test('a comparison of two servers under writes reports no false difference, and finds a single extra row', async () => {
    await run(
      original,
      'CREATE DATABASE busy',
      'CREATE TABLE busy.t (id INT PRIMARY KEY, n INT, f FLOAT, KEY (n))',
      `INSERT INTO busy.t SELECT i, 0, 19999.99 FROM ${numbers(5_000)}`,
      'CREATE TABLE busy.keyless (n INT)',
      'INSERT INTO busy.keyless VALUES (0)',
    );
    let round = 0;
    const writes = [
      () => 'UPDATE busy.t SET n = n + 1 WHERE id = 4000',
      () => `UPDATE busy.t SET n = n + 1 WHERE id = ${(round++ * 977) % 5_000}`,
      () => `INSERT INTO busy.t VALUES (${5_001 + round++}, 0, 0)`,
      () => 'UPDATE busy.keyless SET n = n + 1',
    ];
    await underWrites(writes, async () => {
      for (let again = 0; again < 3; again++)
        assert.deepEqual(await compare('busy'), { equal: 2, others: [] });
      // Add the extra row on the replica, where no replicated update can undo the difference.
      await run(copy, 'SET sql_log_bin = 0', 'INSERT INTO busy.t VALUES (-1, 0, 20000)');
      const { equal, others } = await compare('busy');
      assert.equal(equal, 1);
      assert.partialDeepStrictEqual(others, [
        { table: { name: 't' }, result: 'different', in: 'rows', servers: ['replica'] },
      ]);
    });
  });

  test('a comparison of two servers names a missing table, a table with different columns, and a locked table that it could not read', async () => {
    const odd = "n'u\\l`l à";
    await run(
      original,
      'CREATE DATABASE drift',
      ...['gone', 'altered', 'held', quoteName(odd)].map(
        (name) => `CREATE TABLE drift.${name} (id INT PRIMARY KEY)`,
      ),
      'INSERT INTO drift.held VALUES (1)',
    );
    await catchUp(pair(), 60);
    await run(
      copy,
      'SET sql_log_bin = 0',
      'DROP TABLE drift.gone',
      'ALTER TABLE drift.altered MODIFY id BIGINT',
      'DELETE FROM drift.held',
    );
    await run(original, 'BEGIN', 'SELECT * FROM drift.held FOR UPDATE');
    const { equal, others } = await compare('drift', {
      clock: { now: Date.now, sleep: async () => undefined },
    });
    await run(original, 'ROLLBACK');
    assert.equal(equal, 1);
    assert.partialDeepStrictEqual(others, [
      { table: { name: 'altered' }, result: 'different', in: 'columns' },
      { table: { name: 'gone' }, result: 'different', in: 'existence' },
      { table: { name: 'held' }, result: 'unknown', reason: 'a long transaction holds a lock on it' },
    ]);
  });

  describe('of three servers', () => {
    let third: Outside;
    let control: Queryable;
    before(async () => {
      third = servers.use(await Outside.create(INSTALLED, 'sync_binlog=0', 'server_id=3'));
      // Mark the earlier tests' transactions as applied, so that this second replica does not replicate them.
      await third.sql(
        `SET GLOBAL gtid_purged = '+${await queryGtidExecuted(original)}'`,
        `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${source.port}, SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1`,
        'START REPLICA',
      );
      control = await open(third);
      for (const db of [copy, control]) await run(db, 'SET sql_log_bin = 0');
    });

    async function create(schema: string): Promise<void> {
      await run(
        original,
        `CREATE DATABASE ${schema}`,
        `CREATE TABLE ${schema}.t (id INT PRIMARY KEY, n INT)`,
        `INSERT INTO ${schema}.t SELECT i, 0 FROM ${numbers(25_000)}`,
      );
      await catchUp({ ...pair(), copies: [...pair().copies, { name: 'third', db: control }] }, 60);
    }
    const preceded = (db: Queryable, first: (sql: string) => Promise<void>): Queryable => ({
      query: (sql, timeout) => first(sql).then(() => db.query(sql, timeout)),
    });
    /**
     * Compares a schema on three servers. `afterLock` runs once, when the first row locks are released. The
     * third server's applier starts whenever the comparison waits for it.
     */
    async function compareThree(schema: string, completesSums: boolean, afterLock?: () => Promise<void>) {
      const pending = [afterLock];
      const own = preceded(await open(source), async (sql) => {
        if (sql === 'SET wait_timeout = 86400') await pending.pop()?.();
      });
      const lagging = preceded(await open(third), async (sql) => {
        if (sql.includes('WAIT_FOR_EXECUTED')) await run(control, 'START REPLICA SQL_THREAD');
      });
      const comparison = await compare(schema, {
        original: { name: 'source', db: own },
        copies: [
          { name: 'replica', db: await open(replica) },
          { name: 'third', db: lagging },
        ],
        completesSums,
        clock: { now: Date.now, sleep: async () => undefined },
      });
      await run(control, 'START REPLICA SQL_THREAD');
      const verdict = comparisonVerdictOf(
        comparison,
        new Map(['replica', 'third'].map((name) => [name, name])),
      );
      return { ...comparison, named: verdict.different.map(({ uuid }) => uuid), unknown: verdict.unknown };
    }

    test('a checksum comparison of a source and two replicas names the replica whose rows differ, but not the one that only lags', async () => {
      await create('lagging');
      await run(copy, 'UPDATE lagging.t SET n = -1 WHERE id = 1');
      for (const completesSums of [false, true]) {
        const { named, unknown, others } = await compareThree('lagging', completesSums, async () => {
          await run(control, 'STOP REPLICA SQL_THREAD');
          await run(original, 'UPDATE lagging.t SET n = n + 1 WHERE id IN (900, 24000)');
        });
        assert.deepEqual([named, unknown], [['replica'], undefined]);
        const sums = others[0]?.result === 'different' ? others[0].sums : assert.fail();
        assert.deepEqual(sums[2], sums[0]);
        assert.equal(sums[1]?.rows, completesSums ? 25_000 : undefined);
      }
    });

    for (const [schema, change] of Object.entries({
      later_rows: 'UPDATE later_rows.t SET n = -1',
      later_columns: 'ALTER TABLE later_columns.t ADD more INT',
    }))
      test(`a comparison of three servers reports both differing replicas, even if one differs only near the end of the table: ${schema}`, async () => {
        await create(schema);
        await run(copy, change);
        await run(control, `UPDATE ${schema}.t SET n = -1 WHERE id = 24000`);
        const { named, unknown } = await compareThree(schema, false);
        assert.deepEqual([named, unknown], [['replica', 'third'], undefined]);
      });

    test('a checksum comparison of three servers that runs into a row lock reports the replica already found to differ, and the other replica as unknown', async (t) => {
      await create('partly');
      await run(copy, 'UPDATE partly.t SET n = -1 WHERE id = 1');
      await run(control, 'UPDATE partly.t SET n = -1 WHERE id = 900');
      t.after(() => run(original, 'ROLLBACK'));
      await run(original, 'BEGIN', 'SELECT * FROM partly.t WHERE id = 900 FOR UPDATE');
      for (const completesSums of [false, true]) {
        const { equal, named, unknown } = await compareThree('partly', completesSums);
        assert.deepEqual([equal, named], [0, ['replica']]);
        assert.match(unknown ?? '', /a long transaction holds a lock on it.*third/);
      }
    });
  });
});
