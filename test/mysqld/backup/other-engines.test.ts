/**
 * Tests backups of tables whose engines CLONE does not copy, beside another team's InnoDB rows. The second
 * test continues from the first.
 */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { serveStore } from '../../../src/dev/fakes/store/index.ts';
import { newTimeline } from '../../../src/mysql/group/timeline-marker-gtids.ts';
import { EMPTY, formatGtidSet } from '../../../src/mysql/gtid.ts';
import { quoteName } from '../../../src/mysql/sql/quote.ts';
import { Bucket, type Requested } from '../support/bucket.ts';
import { executedOn } from '../support/content.ts';
import { signal, writable } from '../support/defaults.ts';
import { ACCESS, answers, Machine, membersOf } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';

const AWKWARD = '`; 注\r\n\\\n\\G';
const TABLES = Object.entries({
  export: 'CSV',
  [`x${AWKWARD}`]: 'CSV',
  later: 'CSV',
  [`m${AWKWARD}`]: 'MEMORY',
}).map(([name, engine]) => ({ table: quoteName(name), engine }));
/** Turns on binlog compression, so that the replay has to filter and resume among compressed transactions. */
const COMPRESS = '/*!80020 SET binlog_transaction_compression = ON */';
const COUNT = 'UPDATE neighbour.counter SET n = n + 1';

describe('tables of other engines', { skip: noMysqld || without('clone', '8.0.17') }, () => {
  const stack = new AsyncDisposableStack();
  let bucket: Bucket;
  let source: Pod;

  before(async () => {
    const machine = stack.use(await Machine.create());
    bucket = stack.use(new Bucket(await serveStore(), machine));
    source = await machine.started(0);
    const expected = formatGtidSet(await executedOn(source));
    const history = newTimeline(new Date(), EMPTY, 'the first one');
    // Run standalone, because Group Replication refuses writes to tables that are not InnoDB.
    await membersOf(source).bootstrap(source.member, ACCESS, { expected, history, standalone: true }, signal);
    await writable(source);
    await source.sql(
      ...['team', 'neighbour', 'unused'].map((name) => `CREATE DATABASE ${name}`),
      'CREATE TABLE neighbour.counter (n INT PRIMARY KEY)',
      'INSERT INTO neighbour.counter VALUES (0)',
      'USE team',
      ...TABLES.flatMap(({ table, engine }) => [
        `CREATE TABLE ${table} (n INT NOT NULL) ENGINE = ${engine}`,
        `INSERT INTO ${table} VALUES (1)`,
      ]),
      'CREATE TABLE `mer-ged` (n INT) ENGINE = MERGE',
    );
  });
  after(() => stack.disposeAsync());

  async function restored(request: Requested) {
    await bucket.archive(source);
    const { pod, message } = await bucket.restore(request);
    pod.start();
    await answers(pod);
    const rows = await pod.sql(
      'SELECT * FROM mysql.slow_log, mysql.general_log',
      'SELECT n FROM neighbour.counter UNION ALL SELECT n FROM team.export',
    );
    await pod.kill();
    return { message, numbers: rows.map(({ n }) => n) };
  }

  test("a backup and a restore both succeed despite CSV, MEMORY and MERGE tables, and both report that they lack those tables' rows", async () => {
    assert.match(await bucket.backUp(source), /"tablesLeftOut":3.*lack the rows of team\.export \(CSV\)/);
    await source.sql(
      COMPRESS,
      'USE team',
      ...TABLES.flatMap(({ table }) => [
        `INSERT INTO ${table} VALUES (1000)`,
        `UPDATE ${table} SET n = 2`,
        COUNT,
        // The restore's binlog replay must not leave the value 1000 in the table, or this ALTER to TINYINT
        // would fail there.
        `ALTER TABLE ${table} MODIFY n TINYINT NOT NULL`,
      ]),
      'ALTER TABLE `mer-ged` ADD m INT',
      'DROP TABLE `mer-ged`',
      'CREATE TABLE unused.t (n INT PRIMARY KEY)',
    );
    const { message, numbers } = await restored({});
    assert.deepEqual(numbers, [4]);
    assert.match(message, /lacks the rows of tables that are not InnoDB \(3\)/);
    assert.match(message, /the replay emptied all such tables/);
  });

  test('with allowMissingRows, a restore replays past the conversion of a CSV table to InnoDB and reports the missing rows', async () => {
    await source.sql(
      COMPRESS,
      'ALTER TABLE team.export ENGINE = InnoDB',
      'DELETE FROM team.export',
      'INSERT INTO team.export VALUES (7)',
      COUNT,
    );
    const { message, numbers } = await restored({ allowMissingRows: true });
    assert.deepEqual(numbers, [5, 7]);
    assert.match(message, /Rows are missing: .*team\.export/);
    assert.match(message, /Passed over changes to team\.export, .* in \d+ transactions/);
  });
});
