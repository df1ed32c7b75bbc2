/**
 * Tests that `kubectl mysql history` reads the same transactions as mysqlbinlog from a group's binary logs,
 * after a random workload and a failover.
 */
import assert from 'node:assert/strict';
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { HistoryQuery } from '../../../src/api/history.ts';
import { microTimestamp } from '../../../src/api/timestamp.ts';
import { searchHistory } from '../../../src/backup/history/command.ts';
import { parseQuery } from '../../../src/backup/history/query.ts';
import { readSettings } from '../../../src/backup/job/settings.ts';
import { eventually } from '../../support/eventually.ts';
import { Random, SEED } from '../../support/random.ts';
import { changeText, summariesOf } from '../../support/summaries.ts';
import { caughtUp } from '../support/content.ts';
import { writable } from '../support/defaults.ts';
import { ACCESS, Machine, membersOf, stateOf } from '../support/group.ts';
import { atLeast, without } from '../support/installation.ts';
import { binlogFilesOf, noMysqlbinlog, printedTransactions } from '../support/mysqlbinlog.ts';
import type { Pod } from '../support/pod.ts';

const { signal } = new AbortController();
const TABLES = ['app.orders', 'app.注文', 'app.заказы'];
const COLUMNS = '(id INT AUTO_INCREMENT PRIMARY KEY, v LONGTEXT, j JSON)';

/** Returns statements in which each form of transaction occurs several times, with random settings. */
function workload(random: Random): string[] {
  const table = () => random.pick(TABLES);
  const insert = () =>
    `INSERT INTO ${table()} (v, j) VALUES (REPEAT('v', ${random.pick([1, 500, 200_000])}), JSON_OBJECT('n', 0, 'pad', REPEAT('p', 200)))`;
  const update = () => `UPDATE ${table()} SET j = JSON_SET(j, '$.n', ${random.below(1000)}) LIMIT 2`;
  const write = () => random.pick([insert, update, () => `DELETE FROM ${table()} LIMIT 1`])();
  const xa = (...end: string[]) => ["XA START 'x'", insert(), write(), "XA END 'x'", ...end];
  const forms = [
    () => [insert(), update(), write()],
    () => ['BEGIN', write(), write(), write(), write(), 'COMMIT'],
    () => xa("XA PREPARE 'x'", "XA COMMIT 'x'"),
    () => xa("XA PREPARE 'x'", "XA ROLLBACK 'x'"),
    () => xa("XA COMMIT 'x' ONE PHASE"),
    () => [`ALTER TABLE ${table()} COMMENT 'c'`, 'FLUSH BINARY LOGS'],
    () => [`CREATE TABLE app.copy LIKE ${table()}`, 'TRUNCATE TABLE app.copy', 'DROP TABLE app.copy'],
    () => [
      `SET gtid_next = 'bbbbbbbb-bbbb-4bbb-8bbb-bbbbbbbbbbbb:${1 + random.below(2 ** 40)}'`,
      'BEGIN',
      'COMMIT',
    ],
  ];
  const settings = () => [
    `SET gtid_next = 'AUTOMATIC${atLeast('8.3.0') ? random.pick(['', ':batch']) : ''}'`,
    `SET binlog_transaction_compression = ${random.below(2)}, binlog_rows_query_log_events = ${random.below(2)}`,
    `SET binlog_row_image = ${random.pick(['FULL', 'MINIMAL', 'NOBLOB'])}`,
    `SET binlog_row_value_options = '${random.pick(['', 'PARTIAL_JSON'])}'`,
  ];
  return Array.from({ length: 6 }, () => forms.flatMap((form) => [...settings(), ...form()])).flat();
}

describe('the history of a group', { skip: noMysqlbinlog || without('compressed log', '8.0.20') }, () => {
  let machine: Machine;
  let survivors: readonly [Pod, Pod];
  /** The binlog files of all members, including the killed primary. */
  const files: string[] = [];

  before(async () => {
    machine = await Machine.create();
    const [first, second, third] = await Promise.all([
      machine.started(0),
      machine.started(1),
      machine.started(2),
    ]);
    survivors = [second, third];
    const members = membersOf(first, ...survivors);
    await members.bootstrap(first.member, ACCESS, { expected: '' }, signal);
    await writable(first);
    for (const pod of survivors) {
      await members.join(pod.member, ACCESS, [first.member], signal);
      await eventually('it is ONLINE', 60, async () => (await stateOf(pod)) === 'ONLINE');
    }
    await eventually('the successor is chosen', 60, () =>
      second.sql('SET GLOBAL group_replication_member_weight = 100'),
    );
    const random = new Random(SEED);
    await first.sql(
      'CREATE DATABASE app',
      ...[...TABLES, 'app.audit'].map((table) => `CREATE TABLE ${table} ${COLUMNS}`),
      // With this trigger, every insert into app.orders logs a Table_map event for app.audit, but only some
      // of them write a row to it.
      'CREATE TRIGGER app.audits AFTER INSERT ON app.orders FOR EACH ROW IF LENGTH(NEW.v) > 1 THEN INSERT INTO app.audit () VALUES (); END IF',
      ...workload(random),
    );
    files.push(...(await binlogFilesOf(first)));
    await first.kill();
    await eventually('another member takes writes', 120, () => second.sql('TRUNCATE TABLE app.audit'));
    await second.sql(...workload(random));
    const [{ gtids } = assert.fail()] = await second.sql('SELECT @@gtid_executed AS gtids');
    await third.sql(`DO WAIT_FOR_EXECUTED_GTID_SET('${gtids}', 60)`);
    for (const pod of survivors) files.push(...(await binlogFilesOf(pod)));
  });
  after(() => machine[Symbol.asyncDispose]());

  test('kubectl mysql history reads the same GTIDs, times, sizes, tables and kinds of change from each binlog file as mysqlbinlog prints', async () => {
    const summaries = (await Promise.all(files.map((file) => summariesOf(createReadStream(file))))).flat();
    assert.deepEqual(
      summaries.map(({ source, number, committedAt, bytes, changes }) => ({
        gtid: `${source}:${number}`,
        committedAt,
        bytes,
        changes: changes.map(changeText),
      })),
      await printedTransactions(files),
    );
    const writes = summaries.filter(({ changes }) => changes.length > 0);
    assert.equal(new Set(writes.map(({ origin }) => origin)).size, 2);
    assert.equal(new Set(writes.flatMap(({ changes }) => changes.map(({ kind }) => kind))).size, 5);
    assert.equal(
      writes.some(({ source }) => source.endsWith(':batch')),
      atLeast('8.3.0'),
    );
  });

  function search(query: Partial<HistoryQuery>) {
    const [primary] = survivors;
    const settings = readSettings({
      CLUSTER_NAMESPACE: 'shop',
      CLUSTER_NAME: 'db',
      DONORS: survivors.map(({ port }) => `127.0.0.1:${port}`).join(),
      CREDENTIALS: join(primary.folder, 'credentials'),
      TRUST: join(primary.folder, 'tls'),
    });
    const job = { settings, store: undefined, clock: () => new Date(), say: () => undefined, signal };
    return searchHistory(parseQuery(JSON.stringify({ limit: 1_000, ...query })), job);
  }

  test("kubectl mysql history lists the same transactions from the members' binary logs as mysqlbinlog prints, newest first", async () => {
    const [primary] = survivors;
    const { transactions, gaps } = await search({});
    const printed = await printedTransactions(await binlogFilesOf(primary));
    assert.deepEqual(
      transactions.map(({ gtid, time, changes }) => [gtid, time, changes.map(changeText)]),
      printed
        .filter(({ changes }) => changes.length > 0)
        .map(({ gtid, committedAt, changes }) => [gtid, microTimestamp(committedAt), changes])
        .reverse(),
    );
    assert.deepEqual(gaps, []);
    // Only the killed primary knew the sessions of its transactions. The others have logged their appliers'.
    assert.notEqual(transactions[0]?.session, undefined);
    assert.equal(transactions.at(-1)?.session, undefined);
  });

  test('kubectl mysql history picks a bad migration out of good traffic by its session or its column, and names the columns as they were', async () => {
    const writable = await Promise.all(
      survivors.map(async (pod) =>
        (await pod.sql('SELECT 1 WHERE NOT @@read_only')).length > 0 ? [pod] : [],
      ),
    );
    const [primary = assert.fail('no primary')] = writable.flat();
    const run = async (...statements: string[]) =>
      Number((await primary.sql(...statements, 'SELECT CONNECTION_ID() AS id'))[0]?.id);
    await run(
      'CREATE DATABASE pick',
      'CREATE TABLE pick.t (id INT PRIMARY KEY, name TEXT, price INT)',
      "INSERT INTO pick.t VALUES (1, 'a', 1), (2, 'b', 2), (3, 'c', 3)",
    );
    const migration = await run(
      'UPDATE pick.t SET price = 0 WHERE id < 3',
      'SET binlog_row_image = MINIMAL',
      'UPDATE pick.t SET price = 0 WHERE id = 3',
    );
    const client = await run("UPDATE pick.t SET name = 'x', price = price WHERE id = 1");
    const listed = async (query: Partial<HistoryQuery>) => {
      for (const pod of survivors) await caughtUp(pod, primary);
      const { transactions } = await search({ database: 'pick', kinds: ['update'], ...query });
      // The XA transactions of the other tests match every filter.
      const own = transactions.filter(({ changes }) => changes[0]?.database === 'pick');
      return own.map(({ session, changes: [change] }) => `${session} ${change?.rows} ${change?.columns}`);
    };
    const bad = [`${migration} 1 price`, `${migration} 2 price`];
    await run('ALTER TABLE pick.t ADD first INT FIRST');
    assert.deepEqual(await listed({}), [`${client} 1 name`, ...bad]);
    assert.deepEqual(await listed({ sessions: [migration] }), bad);
    assert.deepEqual(await listed({ columns: ['PRICE'] }), bad);
    // Once the positions may mean other columns, every update passes the filter.
    const until = microTimestamp(Date.now() * 1_000);
    await run('ALTER TABLE pick.t DROP first, MODIFY price INT AFTER id');
    for (const period of [{}, { until }])
      assert.deepEqual(await listed({ columns: ['price'], ...period }), [
        `${client} 1 @2`,
        `${migration} 1 @3`,
        `${migration} 2 @3`,
      ]);
  });
});
