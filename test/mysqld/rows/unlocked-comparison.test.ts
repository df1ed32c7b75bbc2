/** Tests the comparison without row locks, and the survey of writes, on a plain source and its replica. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Cursor, compareNextRange } from '../../../src/mysql/checksum/compare-unlocked.ts';
import { prepareSession, queryGtidExecuted } from '../../../src/mysql/checksum/prepare-session.ts';
import { surveyWrites } from '../../../src/mysql/checksum/survey-writes.ts';
import type { Queryable } from '../../../src/mysql/sql/queryable.ts';
import { Session } from '../../../src/mysql/sql/session.ts';
import { eventually } from '../../support/eventually.ts';
import { INSTALLED, noMysqld, without } from '../support/installation.ts';
import { Outside } from '../support/outside.ts';

const numbers = (rows: number): string =>
  `(WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rows}) SELECT i FROM n) AS numbers`;

describe('the standing comparison', {
  skip: noMysqld || without('current names of statements', '8.0.26'),
}, () => {
  const stack = new AsyncDisposableStack();
  let source: Outside;
  let replica: Outside;
  let original: Session;
  let copy: Session;
  let writer: Session;
  /** A session on the replica whose writes stay there. */
  let unlogged: Session;

  async function open({ port }: Outside): Promise<Session> {
    const db = stack.use(
      await Session.open({ host: '127.0.0.1', port, user: 'root', password: '', timeout: 60_000 }),
    );
    await prepareSession(db);
    return db;
  }
  const servers = (db: Queryable = copy) => ({
    original: { name: 'source', db: original },
    copies: [{ name: 'replica', db }],
  });
  async function write(statements: string): Promise<void> {
    await writer.results(statements);
    await unlogged.results(`DO WAIT_FOR_EXECUTED_GTID_SET('${await queryGtidExecuted(writer)}', 60)`);
  }
  /** Compares a whole table. Returns 'equal', the doubt, or the differing column, which is '' for a row. */
  async function compare(name: string, db?: Queryable): Promise<string> {
    const pacing = { pace: async () => undefined, sleep: (pause: number) => sleep(pause / 20) };
    let cursor: Cursor | undefined;
    for (let left = 1_000; left > 0; left -= 1) {
      const { differing, doubt, next } = await compareNextRange(
        servers(db),
        { schema: 'd', name },
        cursor,
        pacing,
      );
      if (differing.size > 0) return [...differing.values()].join();
      if (doubt || !next) return doubt ?? 'equal';
      cursor = next;
    }
    return assert.fail('the table has no end');
  }
  /** Returns a session on the replica that runs `hook` around each checksum query. */
  const aroundChecksums = (hook: (read: () => Promise<unknown>) => Promise<void>): Queryable => ({
    async query(sql, timeout) {
      if (!sql.includes('COUNT(*), IFNULL(SUM(')) return copy.query(sql, timeout);
      // The source may be reading at the same time. Let it finish, so that the hook's writes come later.
      await original.query('DO 0');
      let rows: Awaited<ReturnType<Queryable['query']>> = [];
      await hook(async () => {
        rows = await copy.query(sql, timeout);
      });
      return rows;
    },
  });

  before(async () => {
    source = stack.use(await Outside.create(INSTALLED, 'performance_schema_max_table_handles=1024'));
    replica = stack.use(await Outside.create(INSTALLED));
    for (const server of [source, replica])
      await server.sql('SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 0');
    await replica.sql(
      'SET GLOBAL server_id = 2',
      'DROP USER mover',
      `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${source.port}, SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1`,
      'START REPLICA',
    );
    [original, copy, writer, unlogged] = [
      await open(source),
      await open(replica),
      await open(source),
      await open(replica),
    ];
    // The members of a group have the same GTIDs, so give the source those of the replica's setup.
    const uuid = (await copy.value('SELECT @@server_uuid')) ?? assert.fail();
    const ofReplica = (await queryGtidExecuted(copy)).split(',').find((one) => one.startsWith(uuid));
    if (ofReplica) await writer.results(`SET GLOBAL gtid_purged = '+${ofReplica}'`);
    await write('CREATE DATABASE d; USE d; SET cte_max_recursion_depth = 100000');
    await unlogged.results('SET sql_log_bin = 0; USE d');
  });
  after(() => stack.disposeAsync());

  const KEYS = {
    'a number': ['id INT PRIMARY KEY', 'i'],
    'a text': ['id VARCHAR(20) PRIMARY KEY', "CONCAT('k', i)"],
    'a key that cannot split the table': ['id TEXT, PRIMARY KEY (id(9))', "CONCAT('k', i)"],
  };
  for (const [at, [key, [definition, value]]] of Object.entries(KEYS).entries())
    test(`a wrong value is found with its column, and a missing or an extra row without one, by ${key}`, async () => {
      await write(
        `CREATE TABLE k${at} (${definition}, n INT, v INT); INSERT INTO k${at} SELECT ${value}, i, 0 FROM ${numbers(2_500)}`,
      );
      assert.equal(await compare(`k${at}`), 'equal');
      await unlogged.results(`UPDATE k${at} SET v = 1 WHERE n = 2222`);
      assert.equal(await compare(`k${at}`), 'v');
      await unlogged.results(`UPDATE k${at} SET v = 0; INSERT INTO k${at} VALUES ('99999', 0, 0)`);
      assert.equal(await compare(`k${at}`), '');
      await unlogged.results(`DELETE FROM k${at} WHERE n <= 1`);
      assert.equal(await compare(`k${at}`), '');
    });

  test('a difference is proven while a transaction holds locks on all rows of the table', async () => {
    await write(
      `CREATE TABLE locked (id INT PRIMARY KEY, v INT); INSERT INTO locked SELECT i, 0 FROM ${numbers(300)}`,
    );
    await unlogged.results('UPDATE locked SET v = 1 WHERE id = 7');
    await writer.results('BEGIN; UPDATE locked SET v = 5');
    assert.equal(await compare('locked').finally(() => writer.results('ROLLBACK')), 'v');
  });

  test('a value that changes and changes back around all but one reading of the replica is no difference', async () => {
    await write('CREATE TABLE flag (id INT PRIMARY KEY, v INT); INSERT INTO flag VALUES (1, 0)');
    let readings = 0;
    const unlucky = aroundChecksums(async (read) => {
      readings += 1;
      if (readings === 20) return void (await read());
      await write('UPDATE flag SET v = 1');
      await read();
      await write('UPDATE flag SET v = 0');
    });
    assert.equal(await compare('flag', unlucky), 'equal');
    assert.equal(readings, 20);
  });

  test('a row that changes during each reading is undecided, and does not hide a wrong row beside it', async () => {
    await write('CREATE TABLE hot (id INT PRIMARY KEY, v INT); INSERT INTO hot VALUES (1, 0), (2, 0)');
    const busy = aroundChecksums(async (read) => {
      await write('UPDATE hot SET v = v + 1 WHERE id = 1');
      await read();
      await write('UPDATE hot SET v = v + 1 WHERE id = 1');
    });
    assert.equal(await compare('hot', busy), 'a row in it changes too often');
    await unlogged.results('UPDATE hot SET v = 9 WHERE id = 2');
    assert.equal(await compare('hot', busy), 'v');
  });

  test('flags that toggle and a queue that fills and empties never give a false difference', async () => {
    await write(
      `CREATE TABLE busy (id INT PRIMARY KEY, v INT); INSERT INTO busy SELECT i, 0 FROM ${numbers(40)}`,
    );
    let isDone = false;
    const writers = [
      'UPDATE d.busy SET v = 1 - v WHERE id < 4',
      'INSERT INTO d.busy VALUES (50, 0); DELETE FROM d.busy WHERE id = 50',
    ].map(async (statements) => {
      const [db, copied] = [await open(source), await open(replica)];
      for (let left = 20_000; left > 0 && !isDone; left -= 1) {
        await db.results(statements);
        // Let the replica lag, but only by a few transactions.
        if (left % 3 === 0)
          await copied.results(`DO WAIT_FOR_EXECUTED_GTID_SET('${await queryGtidExecuted(db)}', 60)`);
      }
    });
    const results = new Set<string>();
    try {
      for (let left = 30; left > 0; left -= 1) results.add(await compare('busy'));
    } finally {
      isDone = true;
      await Promise.all(writers);
    }
    assert.deepEqual(results.difference(new Set(['a row in it changes too often'])), new Set(['equal']));
  });

  for (const [place, row] of [
    ['end', '2, 0'],
    ['middle', '1, 0'],
  ])
    test(`inserts at the ${place} of a table that outrun the comparison neither stall it nor hide a wrong row`, async () => {
      await write(`CREATE TABLE ${place}s (tenant INT, v INT, id INT AUTO_INCREMENT, PRIMARY KEY (tenant, id), KEY (id));
        INSERT INTO ${place}s (tenant, v) SELECT 1 + i % 2, 0 FROM ${numbers(40)}`);
      let readings = 0;
      const outrun = aroundChecksums(async (read) => {
        assert.ok(++readings < 1_000, 'the comparison chases the inserts');
        await write(`INSERT INTO ${place}s (tenant, v) SELECT ${row} FROM ${numbers(8)}`);
        await read();
      });
      assert.match(await compare(`${place}s`, outrun), place === 'end' ? /^equal$/ : /^equal$|too often/);
      await unlogged.results(`UPDATE ${place}s SET v = 1 WHERE tenant = 2 AND id = 39`);
      readings = 0;
      assert.equal(await compare(`${place}s`, outrun), 'v');
    });

  test('a table whose tablespace is discarded on all servers is equal', async () => {
    await write('CREATE TABLE moved (id INT PRIMARY KEY); ALTER TABLE moved DISCARD TABLESPACE');
    assert.equal(await compare('moved'), 'equal');
  });

  test('a range that takes too long to read is split', async () => {
    await write(
      `CREATE TABLE slow (id INT PRIMARY KEY, v INT); INSERT INTO slow SELECT i, 0 FROM ${numbers(100)}`,
    );
    await unlogged.results('UPDATE slow SET v = 1 WHERE id = 77');
    let isFirst = true;
    const slowOnce = aroundChecksums(async (read) => {
      if (!isFirst) return void (await read());
      isFirst = false;
      await unlogged.results('SELECT /*+ MAX_EXECUTION_TIME(1) */ * FROM slow WHERE SLEEP(1)');
    });
    assert.equal(await compare('slow', slowOnce), 'v');
  });

  /** Returns the tables whose entries in the survey `work` changes. */
  async function changedBy(work: () => Promise<unknown>): Promise<string[]> {
    const survey = async () =>
      new Map(
        [...(await surveyWrites(servers())).tables.values()].map((one) => [
          one.name,
          `${one.definition} ${one.writes}`,
        ]),
      );
    const earlier = await eventually('no DDL is recent', 30, async () => {
      const entries = await survey();
      return ![...entries.values()].some((entry) => entry.includes('+')) && entries;
    });
    await work();
    return [...(await survey())]
      .filter(([name, entry]) => earlier.get(name) !== entry)
      .map(([name]) => name)
      .sort();
  }

  test('the survey shows writes, DDL, exchanged partitions and cascading keys, and no reads', async () => {
    await write(`CREATE TABLE p (id INT PRIMARY KEY); CREATE TABLE \`ü.x\` (id INT PRIMARY KEY);
      CREATE TABLE c (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES p (id) ON DELETE SET NULL);
      CREATE TABLE parts (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 1`);
    assert.deepEqual((await surveyWrites(servers())).cascades, [['`d`.`p`', '`d`.`c`']]);
    assert.deepEqual(await changedBy(() => compare('k0')), []);
    assert.deepEqual(await changedBy(() => write('INSERT INTO `ü.x` VALUES (1)')), ['ü.x']);
    assert.deepEqual(
      await changedBy(() => write('ALTER TABLE parts EXCHANGE PARTITION p0 WITH TABLE `ü.x`')),
      ['parts', 'ü.x'],
    );
    assert.deepEqual(await changedBy(() => write('ALTER TABLE p ADD v INT DEFAULT 3')), ['p', 'parts']);
  });

  test('the survey shows the commit of a transaction that wrote before the previous survey', async () => {
    await writer.results('BEGIN; INSERT INTO p (id) VALUES (1)');
    assert.deepEqual(await changedBy(() => writer.results('COMMIT')), ['p']);
  });

  test('the survey shows a prepared XA transaction until its commit', async () => {
    await write("XA START 'x'; INSERT INTO p (id) VALUES (9); XA END 'x'; XA PREPARE 'x'");
    assert.notEqual((await surveyWrites(servers())).prepared, '');
    await write("XA COMMIT 'x'");
    assert.equal((await surveyWrites(servers())).prepared, '');
  });

  for (const tablespace of ['innodb_file_per_table', 'innodb_system'])
    test(`the survey shows a swap of two tables of the same second in ${tablespace}`, async () => {
      const columns = `(id INT PRIMARY KEY) TABLESPACE ${tablespace}`;
      await write(`SET timestamp = 1700000000; CREATE TABLE a ${columns}; CREATE TABLE b ${columns};
        SET timestamp = DEFAULT`);
      const times = await original.query(
        "SELECT DISTINCT CREATE_TIME FROM information_schema.TABLES WHERE TABLE_NAME IN ('a', 'b')",
      );
      assert.equal(times.length, 1);
      for (const swap of [
        'RENAME TABLE a TO spare, b TO a, spare TO b',
        'ALTER TABLE a RENAME spare; ALTER TABLE b RENAME a; ALTER TABLE spare RENAME b',
      ])
        assert.deepEqual(await changedBy(() => write(`REPLACE a VALUES (1); ${swap}`)), ['a', 'b', 'parts']);
      await write('DROP TABLE a, b');
    });

  test('the survey shows all tables as written while table handles run out, and no longer', async () => {
    const lost = "SHOW GLOBAL STATUS LIKE 'Performance_schema_table_handles_lost'";
    const aliases = Array.from({ length: 2_000 }, (_, at) => `p AS p${at} READ`).join();
    const overflow = () => writer.results(`LOCK TABLES ${aliases}; UNLOCK TABLES`);
    assert.ok((await changedBy(overflow)).includes('hot'));
    assert.notEqual((await original.query(lost))[0]?.[1], '0');
    await writer.results('FLUSH LOCAL TABLES');
    assert.deepEqual(await changedBy(() => write('INSERT INTO p (id) VALUES (3)')), ['p']);
  });

  test('if a server does not count writes, each transaction makes all tables look written', async () => {
    await unlogged.results(
      "UPDATE performance_schema.setup_instruments SET ENABLED = 'NO' WHERE NAME = 'wait/io/table/sql/handler'",
    );
    assert.deepEqual(await changedBy(async () => undefined), []);
    assert.ok((await changedBy(() => write('INSERT INTO p (id) VALUES (2)'))).includes('hot'));
  });
});
