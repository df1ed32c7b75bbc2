/**
 * Runs sources against one standalone server: backfills, earlier starts, concurrent delivery and several
 * pods.
 */
import assert from 'node:assert/strict';
import type { ServerResponse } from 'node:http';
import { after, before, describe, test } from 'node:test';
import { positionIn } from '../../../src/api/source-record.ts';
import { formatGtidSet } from '../../../src/mysql/gtid.ts';
import { eventually } from '../../support/eventually.ts';
import { UUID } from '../../support/undo-tables.ts';
import { executedOn } from '../support/content.ts';
import { select } from '../support/defaults.ts';
import type { Machine } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';
import { sourceOnNewDatabase, standaloneForSources } from '../support/source/own-database.ts';
import { checksumTables, noToolkit } from '../support/source/toolkit.ts';

const upTo = (count: number) => Array.from({ length: count }, (_, at) => at);

describe('a source', { skip: noMysqld || without('sources', '8.0.20') }, () => {
  let machine: Machine;
  let primary: Pod;
  before(async () => {
    ({ machine, primary } = await standaloneForSources());
  });
  after(() => machine?.[Symbol.asyncDispose]());

  const aSource = (...statements: string[]) => sourceOnNewDatabase(primary, ...statements);

  test('sends changes while it may not read the rows, backfills once after the grant, and names what it cannot send', async () => {
    await using source = await aSource(
      "INSERT INTO t VALUES (1, 'old')",
      'CREATE TABLE keyless (n INT)',
      'CREATE TABLE coded (a VARCHAR(9) NOT NULL, b INT NOT NULL, hidden INT INVISIBLE DEFAULT 7, z INT(5) ZEROFILL AS (b * 2), UNIQUE KEY (b, a))',
      "INSERT INTO coded (a, b) VALUES ('x', 3)",
    );
    const { name, receiver } = source;
    await source.stream({ backfill: { id: 'first', tables: [`${name}.*`, `${name}.typo`], isChosen: true } });
    await source.backfillReports('NotPermitted');
    await source.insert(2);
    assert.deepEqual(await source.sent(), [2]);
    await source.sql(`GRANT SELECT ON ${name}.* TO event_source`);
    const executed = await executedOn(primary);
    assert.equal(
      await source.backfillReports('Incomplete'),
      `The backfill first has sent 3 rows, but ${name}.keyless has no primary key; ${name}.typo matches no table of the source.`,
    );
    assert.deepEqual(await executedOn(primary), executed);
    const [, { type, data } = assert.fail()] = receiver.accepted;
    assert.deepEqual(
      [type, data.op, data.before, JSON.stringify([data.after, data.key]), data.source.backfill],
      [
        'com.example.mysql.row.read',
        'r',
        null,
        '[{"a":"x","b":3,"hidden":7,"z":6},{"b":3,"a":"x"}]',
        'first',
      ],
    );
    await source.stream();
    await source.insert(3);
    assert.deepEqual(await source.sent(), [2, undefined, 1, 2, 3]);
  });

  test('backfills past locked rows and very large ones, and goes on after a kill where it has stopped', async () => {
    await using source = await aSource();
    await source.insert(...upTo(400));
    await source.sql(`UPDATE t SET v = REPEAT('x', 5000000) WHERE id IN (2, 3)`);
    const locker = await primary.connect();
    for (const statement of ['BEGIN', `UPDATE ${source.name}.t SET v = 'uncommitted'`])
      await locker.query(statement);
    source.receiver.answer = ({ data }) => (data.key.id === 300 ? 400 : 200);
    await source.backfill('big');
    await source.reports('EventRejected');
    const saved = positionIn(source.record)?.backfill?.rows ?? 0;
    assert.ok(saved > 3 && saved <= 300, `${saved}`);
    await source.stop(true);
    await source.skip('EventRejected');
    await source.backfillReports('Complete');
    locker.destroy();
    assert.deepEqual(await source.sent(), [
      ...upTo(300),
      ...upTo(400).filter((id) => id >= saved && id !== 300),
    ]);
    assert.doesNotMatch(`${source.receiver.requests}`, /uncommitted/);
  });

  test('sends a row with the values of its place among the changes, also those that it leaves out', async () => {
    await using source = await aSource("INSERT INTO t VALUES (1, 'a'), (2, 'a'), (3, 'a')");
    await source.stream({ excludeOperations: ['update', 'ddl'] });
    await source.stop();
    // The first range is selected before the source has read these.
    await source.sql(
      ...["UPDATE t SET v = 'b'", 'DELETE FROM t WHERE id = 2', "INSERT INTO t VALUES (2, 'c')"],
      ...[
        "SET binlog_row_image = 'MINIMAL'",
        "UPDATE t SET v = 'd' WHERE id = 1",
        'DELETE FROM t WHERE id = 3',
      ],
    );
    await source.backfill('late');
    await source.backfillReports('Complete');
    assert.deepEqual(
      source.receiver.accepted.map(({ data }) => `${data.op} ${data.key.id} ${data.after?.v}`),
      ['d 2 undefined', 'c 2 c', 'd 3 undefined', 'r 1 d', 'r 2 c'],
    );
  });

  test('holds a range back while a transaction with a GTID is running, and then sends its new values', async () => {
    await using source = await aSource("INSERT INTO t VALUES (1, 'old'), (2, 'old')");
    await source.stream();
    const writer = await primary.connect();
    await writer.query(`SET gtid_next = '${UUID}:1'`);
    for (const statement of [
      'BEGIN',
      `UPDATE ${source.name}.t SET v = 'new' WHERE id = 1`,
      `DELETE FROM ${source.name}.t WHERE id = 2`,
    ])
      await writer.query(statement);
    await source.backfill('held');
    const asking =
      "SELECT 1 FROM performance_schema.events_statements_current WHERE SQL_TEXT = 'SELECT @@global.gtid_owned'";
    await eventually('the range is selected', 30, async () => (await primary.sql(asking)).length > 0);
    await writer.query('COMMIT').finally(() => writer.destroy());
    await source.backfillReports('Complete');
    assert.deepEqual(
      source.receiver.accepted.map(({ data }) => `${data.op} ${data.key.id} ${data.after?.v}`),
      ['u 1 new', 'd 2 undefined', 'r 1 new'],
    );
  });

  test('reads a table again if a row moves behind its cursor without a whole event', async () => {
    await using source = await aSource();
    await source.insert(...upTo(200));
    source.receiver.answer = ({ data }, response) => {
      if (data.key.id !== 0 || source.receiver.attempts.length > 1) return 200;
      const moved = source.sql("SET binlog_row_image = 'MINIMAL'", 'UPDATE t SET id = -1 WHERE id = 199');
      return void moved.then(() => response.writeHead(200).end());
    };
    await source.backfill('moved');
    await source.backfillReports('Complete');
    assert.ok(source.receiver.accepted.some(({ data }) => data.op === 'r' && data.key.id === -1));
  });

  test('gets past two refused rows of one range, a key with an invalid date, and a move in the index by which it splits', async () => {
    await using source = await aSource(
      'INSERT INTO t (id) VALUES (1), (2), (3)',
      "SET sql_mode = 'ALLOW_INVALID_DATES'",
      "CREATE TABLE days (id DATE PRIMARY KEY) SELECT '2026-02-30' AS id",
      "CREATE TABLE ranked (kind ENUM('a'), id INT, place INT NOT NULL UNIQUE, PRIMARY KEY (kind, id))",
      `INSERT INTO ranked VALUES ${upTo(100).map((at) => `('a', ${100 + at}, ${at})`)}`,
    );
    let move: Promise<unknown> | undefined;
    source.receiver.answer = (event, response) => {
      const { id } = event.data.key;
      if (id !== 100) return id === 1 || id === 2 ? 400 : 200;
      source.receiver.accepted.push(event);
      move ??= source.sql('UPDATE ranked SET place = -1 WHERE id = 199');
      return void move.then(() => response.writeHead(200).end());
    };
    await source.backfill('odd', { excludeOperations: ['update'] });
    await source.skip('EventRejected');
    await source.skip('EventRejected');
    await source.backfillReports('Complete');
    assert.deepEqual(
      new Set(await source.sent()),
      new Set(['2026-02-30', ...upTo(100).map((at) => 100 + at), 3]),
    );
  });

  test('starts at the oldest log, at a time or after a GTID set, and stops rather than start later', async () => {
    await using source = await aSource();
    await source.insert(1);
    const file = (await primary.sql('FLUSH BINARY LOGS', 'SHOW BINARY LOGS')).at(-1)?.Log_name;
    await eventually(
      'the log is purged',
      30,
      async () => (await primary.sql(`PURGE BINARY LOGS TO '${file}'`, 'SHOW BINARY LOGS')).length === 1,
    );
    await source.insert(2);
    const afterGtids = formatGtidSet(await executedOn(primary));
    await source.insert(3);
    const [{ time } = {}] = await primary.sql(
      "SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%T.%fZ') AS time",
    );
    await source.insert(4);
    const startsAt = async (startAt: object) => {
      await source.stop();
      source.createRecord();
      source.receiver.accepted.length = 0;
      await source.restart({ startAt });
    };
    for (const [startAt, ids] of [
      [{ oldest: true }, [2, 3, 4]],
      [{ afterGtids }, [3, 4]],
      [{ time }, [4]],
    ] as const) {
      await startsAt(startAt);
      assert.deepEqual(await source.sent(), ids);
    }
    await startsAt({ time: '2999-01-01T00:00:00Z' });
    assert.match((await source.reports('Connecting')).message, /spec.startAt.time is in the future/);
    await startsAt({ time: '2020-01-01T00:00:00Z' });
    assert.match(
      await source.skip('LogPurged'),
      /run: kubectl patch .* '\{"spec":\{"backfill":\{"id":"\w+","tables":null\}\}\}'\n/,
    );
    assert.deepEqual(await source.sent(), [2, 3, 4]);
  });

  test('goes on with other rows while one fails, saves no position beyond it, and offers to give it up', async () => {
    await using source = await aSource();
    const { receiver } = source;
    const held: ServerResponse[] = [];
    receiver.answer = ({ data }, response) => {
      if (data.key.id === 1 && data.op === 'c') return 503;
      return data.key.id >= 10 ? void held.push(response) : 200;
    };
    await source.stream({ concurrency: 4 });
    await source.caughtUp();
    const start = positionIn(source.record)?.done;
    await source.insert(1);
    const { message } = await source.reports('SinkFailing');
    assert.match(message, /answers 503\. The event is \S+\/1, with \d+ bytes/);
    await source.sql("UPDATE t SET v = 'later'", 'INSERT INTO t (id) VALUES (2), (10), (11), (12), (13)');
    await eventually('three requests are open', 30, async () => held.length === 3);
    await source.reports('SinkFailing');
    assert.deepEqual(
      [receiver.accepted.map(({ data }) => data.key.id), positionIn(source.record)?.done],
      [[2], start],
    );
    receiver.answer = ({ data }) => (data.key.id === 1 && data.op === 'c' ? 503 : 200);
    for (const response of held) response.writeHead(200).end();
    await source.skip('SinkFailing');
    await source.caughtUp();
    const distinct = receiver.distinct.map(({ data }) => `${data.op}${data.key.id}`);
    assert.deepEqual(distinct.sort(), ['c10', 'c11', 'c12', 'c13', 'c2', 'u1']);
    const partitions = new Set(receiver.distinct.map(({ partitionkey }) => partitionkey));
    assert.equal(partitions.size, 6);
  });

  test("keeps the order of a row's events across DDL that it does not send", async () => {
    await using source = await aSource("INSERT INTO t VALUES (1, '')");
    const { receiver } = source;
    await source.stream({ concurrency: 64, excludeOperations: ['ddl'] });
    await source.stop();
    // The ALTER changes the key's JSON from a number to a string.
    await source.sql("UPDATE t SET v = 'old'", 'ALTER TABLE t MODIFY id BIGINT', "UPDATE t SET v = 'new'");
    receiver.answer = ({ data }) => (data.after.v === 'old' ? 503 : 200);
    await source.restart();
    await source.reports('SinkFailing');
    receiver.answer = () => 200;
    await source.caughtUp();
    assert.deepEqual(
      receiver.accepted.map(({ data }) => data.after.v),
      ['old', 'new'],
    );
  });

  test('stops if the Mysql has lost a transaction that it has sent beyond its position', async () => {
    await using source = await aSource();
    source.receiver.answer = ({ data }) => (data.key.id === 1 ? 503 : 200);
    await source.stream({ concurrency: 2 });
    await source.insert(1);
    await source.insert(2);
    await eventually('the later row is sent', 30, async () => source.receiver.accepted.length > 0);
    await source.stop();
    const position = positionIn(source.record) ?? assert.fail();
    source.createRecord({
      position: JSON.stringify({ ...position, ahead: { ...position.ahead, committedAt: 1 } }),
    });
    source.receiver.answer = () => 200;
    await source.restart();
    assert.match((await source.reports('MysqlRestored')).message, /has used its GTID again/);
  });

  test('backfills other rows to a slow sink while one fails, and lets go of the log only when it cannot go on', async () => {
    await using source = await aSource();
    const { receiver } = source;
    const taken = new Set<number>();
    receiver.answer = ({ data }, response) => {
      if (data.key?.id === 0) return 503;
      taken.add(data.key?.id);
      return void setTimeout(() => response.writeHead(200).end(), 20);
    };
    await source.insert(...upTo(400));
    await source.backfill('slow', { concurrency: 4 });
    await source.reports('SinkFailing');
    await eventually('the other rows are sent', 20, async () => taken.size === 399);
    await source.insert(400);
    await eventually('a later change is sent', 20, async () => taken.has(400));
    assert.equal(positionIn(source.record)?.backfill?.rows ?? 0, 0);
    await source.sql('ALTER TABLE t ADD n INT');
    const dumps =
      "SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_COMMAND LIKE 'Binlog Dump%'";
    await eventually('no dump is open', 30, async () => (await select(primary, dumps)) === 0);
    receiver.answer = () => 200;
    await source.backfillReports('Complete');
  });

  test('needs one decision for all statements of pt-table-checksum, and names their table', {
    skip: noToolkit,
  }, async () => {
    await using source = await aSource('CREATE TABLE u (id INT PRIMARY KEY)');
    await source.stream();
    await checksumTables(primary, source.name);
    await source.insert(1);
    assert.match(
      await source.skip('NotDecodable'),
      /its write to percona.checksums was logged as a statement/,
    );
    assert.deepEqual(await source.sent(), [1]);
    await source.stream({ skip: 'other' });
    await checksumTables(primary, source.name);
    await source.sql("SET binlog_format = 'STATEMENT'", 'INSERT INTO u VALUES (2)');
    await source.reports('NotDecodable', ({ message }) => message.includes(`write to ${source.name}.u was`));
  });

  test('has one active pod of several, which stops sending before another takes its lease', async () => {
    await using source = await aSource();
    await source.stream({ takesTurns: true });
    void source.startPod();
    await source.insert(1);
    assert.deepEqual(await source.sent(), [1]);
    assert.match(source.record?.data?.lease ?? '', /^pod-1 /);
    source.cutOff.add('pod-1');
    await source.reports('Streaming');
    assert.match(source.log.join('\n'), /stands by, because the lease could not be renewed.*Streaming/s);
    source.cutOff.clear();
    await source.insert(2);
    assert.deepEqual(await source.sent(), [1, 2]);
    await source.stop();
    assert.equal(source.record?.data?.lease, '');
  });
});
