/**
 * Follows the guide to a search index and the advice of a source's warnings, and compares the index with the
 * table. With SEARCH_URL, it uses that OpenSearch or Elasticsearch in place of the stand-in.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, before, describe, test } from 'node:test';
import { parse } from 'yaml';
import { reportIn } from '../../../src/api/source-record.ts';
import { eventually } from '../../support/eventually.ts';
import { searchServer } from '../../support/search-index.ts';
import { restart } from '../support/defaults.ts';
import { Machine } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';
import { blocksOf, editMysql, IndexGuide, startFunction } from '../support/source/index-guide.ts';

const ORDERS = 'CREATE TABLE orders (id INT PRIMARY KEY, customer_id INT, title VARCHAR(20))';
const THREE_ORDERS =
  "INSERT INTO orders VALUES (1, 1, '2026-01-01'), (2, 2, '2026-01-02'), (3, 3, '2026-01-03')";
const SWAP = [
  'CREATE TABLE fresh LIKE orders',
  "INSERT INTO fresh VALUES (1, 1, 'new'), (4, 4, 'new')",
  'RENAME TABLE orders TO former, fresh TO orders',
];
const WITH_CASCADES = [
  'CREATE TABLE customers (id INT PRIMARY KEY)',
  'INSERT INTO customers VALUES (1), (2), (3), (4)',
  `CREATE TABLE orders (id INT, customer_id INT, title TEXT, PRIMARY KEY (customer_id, id),
    FOREIGN KEY (customer_id) REFERENCES customers (id) ON DELETE CASCADE ON UPDATE CASCADE)`,
  "INSERT INTO orders SELECT a.id, b.id, 'title' FROM customers a, customers b",
];
const CASCADES = ['DELETE FROM customers WHERE id = 2', 'UPDATE customers SET id = 30 WHERE id = 3'];
const ALL_COLUMNS = { includeColumns: [] };

async function listening(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns rows as sorted text, with binary values in Base64, as events have them. */
const linesOf = (rows: readonly object[]): string[] =>
  rows
    .map((row) =>
      Object.entries(row).map(([name, one]) => [name, Buffer.isBuffer(one) ? one.toString('base64') : one]),
    )
    .map((row) => JSON.stringify(row, (_, one) => (typeof one === 'number' ? `${one}` : one)))
    .sort();

describe('the guide to a search index', { skip: noMysqld || without('sources', '8.0.20') }, () => {
  const standIn = searchServer();
  let machine: Machine;
  let primary: Pod;
  let searchUrl: string;

  async function openForWrites(): Promise<void> {
    await primary.sql('SET GLOBAL read_only = OFF');
    await editMysql(primary);
  }

  before(async () => {
    searchUrl = process.env.SEARCH_URL || (await listening(standIn));
    machine = await Machine.create();
    primary = await machine.started(0);
    await openForWrites();
  });
  after(async () => {
    standIn.close().closeAllConnections();
    await machine?.[Symbol.asyncDispose]();
  });

  const sql = (...statements: string[]) => primary.sql('USE app', ...statements);

  async function aGuide(...statements: string[]): Promise<IndexGuide> {
    await primary.sql('DROP DATABASE IF EXISTS app', 'CREATE DATABASE app', 'USE app', ...statements);
    return IndexGuide.prepare(primary, `${searchUrl}/index-guide-test`);
  }

  async function assertEqual(guide: IndexGuide, rows: number): Promise<void> {
    const table = linesOf(await sql('SELECT * FROM orders'));
    assert.deepEqual(linesOf(await guide.documents()), table);
    assert.equal(table.length, rows);
  }

  const idsIn = async (guide: IndexGuide) => (await guide.documents()).map(({ id }) => id).sort();
  const hasNoWarning = (guide: IndexGuide) =>
    guide.source.reports('Streaming', ({ warnings }) => warnings.length === 0);

  test('gives an equal index with a key of any name, also after a wider key, TRUNCATE and DROP', async () => {
    const create = 'CREATE TABLE orders (order_id SMALLINT PRIMARY KEY, title TEXT)';
    await using guide = await aGuide(create, "INSERT INTO orders VALUES (1, 'a'), (2, 'b'), (3, 'c')");
    await guide.fill(ALL_COLUMNS);
    await assertEqual(guide, 3);
    await sql(
      'ALTER TABLE orders MODIFY order_id BIGINT',
      "UPDATE orders SET title = 'changed' WHERE order_id = 1",
      'UPDATE orders SET order_id = 20 WHERE order_id = 2',
      'DELETE FROM orders WHERE order_id = 3',
    );
    await assertEqual(guide, 2);
    await sql("INSERT INTO orders VALUES (4, 'd')", 'TRUNCATE orders', "INSERT INTO orders VALUES (5, 'e')");
    await assertEqual(guide, 1);
    await sql('DROP TABLE orders', create);
    await assertEqual(guide, 0);
  });

  test('gives each row a document of its own, whatever its composite key has', async () => {
    const texts = ['', '.', '..', 'a', 'A', 'a ', 'a,', ',a', 'a/b', 'a%2Fb', '%', '?#', '"', 'é', '😀'];
    const long = 'é'.repeat(300);
    const keys = [...texts, `${long}1`, `${long}2`].flatMap((text) => [`'${text}', ''`, `'', 'x${text}'`]);
    await using guide = await aGuide(
      `CREATE TABLE orders (a VARCHAR(310) COLLATE utf8mb4_0900_bin, b VARCHAR(310) COLLATE utf8mb4_0900_bin,
        c VARBINARY(4), n INT, PRIMARY KEY (b, c, a))`,
      `INSERT INTO orders VALUES ${keys.map((key) => `(${key}, '', 0)`)}`,
      "INSERT INTO orders VALUES ('a,', 'b', '', 0), ('a', ',b', '', 0), ('', '', x'00', 0), ('', '', x'FFFE', 0)",
    );
    await guide.fill(ALL_COLUMNS);
    await assertEqual(guide, keys.length + 4);
    await sql('UPDATE orders SET n = 1');
    await assertEqual(guide, keys.length + 4);
    await sql("UPDATE orders SET c = x'FB' WHERE c = '' AND b = ''", "DELETE FROM orders WHERE b LIKE 'x%'");
    await assertEqual(guide, keys.length / 2 + 4);
  });

  test('follows a key that changes only in what its collation ignores', async () => {
    await using guide = await aGuide(
      'CREATE TABLE orders (id VARCHAR(9) COLLATE utf8mb4_general_ci PRIMARY KEY)',
      "INSERT INTO orders VALUES (''), ('..'), ('a'), ('b'), ('e')",
    );
    await guide.fill(ALL_COLUMNS);
    await sql(...['A', 'b ', 'é'].map((id) => `UPDATE orders SET id = '${id}' WHERE id = '${id}'`));
    await assertEqual(guide, 5);
  });

  test('names the cause if the table has no key, and the advice then leads to an equal index', async () => {
    await using guide = await aGuide(ORDERS.replace(' PRIMARY KEY', ''), THREE_ORDERS);
    await guide.apply({});
    assert.match(await guide.source.backfillReports('Incomplete'), /app\.orders has no primary key/);
    await sql("INSERT INTO orders VALUES (4, 4, 'd')");
    const warning = await guide.warning(/400.*The row has no key\. Give the table a primary key/);
    assert.deepEqual(await guide.documents(), []);
    await sql('ALTER TABLE orders ADD PRIMARY KEY (id)');
    await guide.follow(warning);
    await assertEqual(guide, 4);
  });

  test('passes a refused row on with its cause, and has no document for it until it is corrected', async () => {
    await using guide = await aGuide(ORDERS, THREE_ORDERS);
    await guide.index('PUT', '/_mapping', { properties: { title: { type: 'date' } } });
    await guide.fill();
    await sql("UPDATE orders SET title = '0000-00-00' WHERE id = 2", 'DELETE FROM orders WHERE id = 3');
    await guide.warning(/dead-letter sink.*answers 400.*id\W+2.*failed to parse field \[title\]/);
    assert.deepEqual(await idsIn(guide), [1]);
    await eventually('the function logs the event', 10, async () =>
      /Not indexed: .*"after":\{"id":2,.*"0000-00-00"/.test(guide.function.log()),
    );
    await sql("UPDATE orders SET title = '2026-02-02' WHERE id = 2");
    await assertEqual(guide, 2);
  });

  test('indexes no partial row, and the advice then leads to an equal index', async () => {
    await using guide = await aGuide(ORDERS, THREE_ORDERS);
    await guide.fill();
    await sql(
      'SET binlog_row_image = MINIMAL',
      "UPDATE orders SET title = 'x' WHERE id = 1",
      'DELETE FROM orders WHERE id = 2',
    );
    const warning = await guide.warning(/binlog_row_image/);
    assert.deepEqual(await idsIn(guide), [3]);
    await guide.follow(warning);
    await assertEqual(guide, 2);
  });

  test('gives up no event while the index is closed, although that answers 400', async () => {
    await using guide = await aGuide(ORDERS, THREE_ORDERS);
    await guide.fill();
    await guide.index('POST', '/_close');
    await sql("UPDATE orders SET title = 'x' WHERE id = 1", 'DELETE FROM orders WHERE id = 2');
    assert.match((await guide.source.reports('SinkFailing')).message, /index_closed_exception/);
    await guide.index('POST', '/_open');
    await assertEqual(guide, 2);
    await hasNoWarning(guide);
  });

  test('has the event sent again if the index opens right after it has refused a put', async () => {
    await using opening = createServer(({ method }, response) =>
      response.writeHead(method === 'PUT' ? 400 : 200).end('index_closed_exception'),
    );
    using running = await startFunction(`${await listening(opening)}/orders`);
    const body = JSON.stringify({ op: 'c', key: { id: 1 }, after: { id: 1 } });
    assert.equal((await fetch(running.url, { method: 'POST', body })).status, 500);
  });

  test('has the event sent again after a 429, a 5xx, a refused login or a wrong URL', async () => {
    const key = { id: 1 };
    const [put, remove] = [
      { op: 'c', key, after: key },
      { op: 'd', key, before: key },
    ];
    async function assertRetried(url: string, cause: RegExp, ...events: object[]): Promise<void> {
      const response = await Promise.all(
        events.map((one) => fetch(url, { method: 'POST', body: JSON.stringify(one) })),
      );
      for (const one of response) assert.match(`${one.status} ${await one.text()}`, cause);
    }
    let status = 0;
    await using failing = createServer((_, response) => response.writeHead(status).end('the cause'));
    using toFailing = await startFunction(`${await listening(failing)}/orders`);
    for (status of [401, 403, 404, 429, 500, 503])
      await assertRetried(toFailing.url, new RegExp(`^500 ${status} the cause`), put, remove, { op: 't' });
    using toWrongPath = await startFunction(`${searchUrl}/wrong/path`);
    await assertRetried(toWrongPath.url, /^500 400 .*no handler/, put, remove, { op: 't' });
    using toMissing = await startFunction(`${searchUrl}/index-guide-missing`);
    await assertRetried(toMissing.url, /^500 404 .*index_not_found/, remove, { op: 't' });
  });

  test('the advice after a swap of the table leads to an equal index', async () => {
    await using guide = await aGuide(ORDERS, THREE_ORDERS);
    await guide.fill();
    await sql(...SWAP);
    await guide.follow(await guide.warning(/came by a rename/));
    assert.deepEqual(await idsIn(guide), [1, 4]);
    await assertEqual(guide, 2);
    await hasNoWarning(guide);
  });

  test('the advice after the table has moved away and was created again leads to an equal index', async () => {
    await using guide = await aGuide(ORDERS, THREE_ORDERS);
    await guide.fill();
    await sql('RENAME TABLE orders TO former', ORDERS, "INSERT INTO orders VALUES (4, 4, 'new')");
    await guide.follow(await guide.warning(/by a rename/));
    await assertEqual(guide, 1);
    await hasNoWarning(guide);
  });

  test('a backfill that was running at the swap does not end the warning, even after a restart', async () => {
    await using guide = await aGuide(ORDERS, THREE_ORDERS);
    await guide.fill();
    await sql('REVOKE SELECT ON app.* FROM event_source');
    await guide.apply({ backfill: { id: 'running' } });
    await sql(...SWAP);
    assert.doesNotMatch(await guide.warning(/came by a rename/), /kubectl/);
    await guide.source.caughtUp();
    await guide.source.stop();
    await editMysql(primary);
    await guide.fill();
    assert.deepEqual(await idsIn(guide), [1, 2, 3, 4]);
    await guide.follow(await guide.warning(/came by a rename.*kubectl/));
    await assertEqual(guide, 2);
    await hasNoWarning(guide);
  });

  test('the warning of a swap waits until the events of the former rows are delivered', async () => {
    await using guide = await aGuide(ORDERS, THREE_ORDERS);
    // With hidden columns, the source would wait at the rename anyway.
    await guide.fill(ALL_COLUMNS);
    await guide.source.stop();
    await guide.index('POST', '/_close');
    await sql("INSERT INTO orders VALUES (5, 5, 'former')", ...SWAP);
    await guide.apply({});
    await guide.source.reports('SinkFailing');
    assert.deepEqual(reportIn(guide.source.record)?.warnings, []);
    await guide.index('POST', '/_open');
    await guide.follow(await guide.warning(/came by a rename/));
    await assertEqual(guide, 2);
  });

  test('the advice about a mistyped column leads to an equal index', async () => {
    await using guide = await aGuide(ORDERS, THREE_ORDERS);
    const including = (last: string) => ({
      includeColumns: ['id', 'customer_id', last].map((one) => `app.orders.${one}`),
    });
    await guide.fill(including('titel'));
    const warning = await guide.warning(/match no column: app\.orders\.titel\. Correct them/);
    await guide.apply(including('title'));
    await guide.follow(warning);
    await assertEqual(guide, 3);
    await hasNoWarning(guide);
  });

  test('the advice about changes that still lack a column leads to an equal index', async () => {
    await using guide = await aGuide(ORDERS, THREE_ORDERS);
    await guide.fill({ includeColumns: ['app.orders.id'] });
    await guide.index('POST', '/_close');
    await sql("INSERT INTO orders VALUES (4, 4, 'waits')");
    await guide.apply(ALL_COLUMNS);
    const { warnings } = await guide.source.reports('SinkFailing');
    assert.match(`${warnings}`, /still lack what was excluded/);
    await guide.source.stop();
    await guide.index('POST', '/_open');
    await guide.follow(`${warnings}`);
    await assertEqual(guide, 4);
    await hasNoWarning(guide);
  });

  test('the advice of a stop at a purged log leads to an equal index', async () => {
    await using guide = await aGuide(ORDERS, THREE_ORDERS);
    await guide.fill();
    await guide.source.stop();
    await sql('DELETE FROM orders WHERE id = 2', 'FLUSH BINARY LOGS');
    await eventually('the log is purged', 30, async () => {
      const logs = await sql('SHOW BINARY LOGS');
      await sql(`PURGE BINARY LOGS TO '${logs.at(-1)?.Log_name}'`);
      return logs.length === 1;
    });
    await guide.apply({});
    await guide.follow((await guide.source.reports('LogPurged')).message, { waits: false });
    await guide.source.skip('LogPurged');
    await guide.source.backfillReports('Complete');
    await assertEqual(guide, 2);
  });

  test('on a new Mysql, stays in step once the cascade is replaced as the warning advises', async () => {
    await using guide = await aGuide(...WITH_CASCADES);
    await guide.fill();
    const warning = await guide.warning(/does not log cascades: app\.orders\. .*do not cascade.*trigger/);
    await sql(...CASCADES);
    assert.equal((await guide.documents()).length, 16);
    const [replace = [], changeKey = []] = blocksOf('Replace the cascade', 'sql').map((block) =>
      block.split(/;.*\n/).filter(Boolean),
    );
    await sql(...replace);
    await guide.follow(warning);
    await assertEqual(guide, 12);
    await hasNoWarning(guide);
    await assert.rejects(sql('UPDATE customers SET id = 40 WHERE id = 4'), { errno: 1451 });
    await sql('DELETE FROM customers WHERE id = 4', ...changeKey);
    await assertEqual(guide, 8);
    assert.equal((await guide.documents()).filter((one) => one.customer_id === 1001).length, 4);
  });

  // This test comes last, because it changes the server's foreign keys.
  test('stays in step with cascades once MySQL logs them', {
    skip: without('logged cascades', '9.6.0'),
  }, async () => {
    await using guide = await aGuide(...WITH_CASCADES);
    await guide.fill();
    await guide.warning(/does not log cascades/);
    await sql('DELETE FROM customers WHERE id = 1');
    await primary.configure(parse(blocksOf('Let MySQL log cascades', 'yaml').join('')).spec.config);
    await restart(primary);
    await openForWrites();
    await hasNoWarning(guide);
    await guide.refill();
    await sql(...CASCADES);
    await assertEqual(guide, 8);
  });
});
