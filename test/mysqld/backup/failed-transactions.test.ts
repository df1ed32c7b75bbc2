/**
 * Tests restores of logs that MySQL cannot apply as it has written them. Each test goes on from the log of
 * those before it.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { parseTerminationMessage } from '../../../src/backup/status/termination-message.ts';
import { verifyJob } from '../../../src/controller/features/backup/desired-cronjobs.ts';
import { serveStore } from '../../../src/dev/fakes/store/index.ts';
import { newTimeline } from '../../../src/mysql/group/timeline-marker-gtids.ts';
import { EMPTY, formatGtidSet, subtract } from '../../../src/mysql/gtid.ts';
import { aMysql } from '../../support/settings.ts';
import { Bucket, type Requested } from '../support/bucket.ts';
import { executedOn } from '../support/content.ts';
import { signal, writable } from '../support/defaults.ts';
import { ACCESS, answers, Machine, membersOf } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { runJob } from '../support/job.ts';
import { FAMILY, JOINED_DELETES, joinedDelete, PARENT } from '../support/joined-deletes.ts';
import type { Pod } from '../support/pod.ts';

const skip = noMysqld || without('clone', '8.0.17');
const noSqlLayerKeys = without('foreign keys in the SQL layer', '9.6.0');

/** Makes the replay notice its first error sooner. */
const QUICK = { LOOK: '0.2' };

/** Returns the sorted rows of each table of the tests, by its name. */
async function rowsOn(pod: Pod): Promise<Record<string, string[]>> {
  const tables = await pod.sql(
    `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS name FROM information_schema.TABLES
      WHERE TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', 'mysql_operator')`,
  );
  const rows: Record<string, string[]> = {};
  for (const { name } of tables)
    rows[String(name)] = (await pod.sql(`SELECT * FROM ${name}`)).map((row) => JSON.stringify(row)).sort();
  return rows;
}

/** A standalone server with a backup, which allows tables without a primary key. */
class Source {
  readonly machine: Machine;
  readonly bucket: Bucket;
  readonly pod: Pod;

  constructor(machine: Machine, bucket: Bucket, pod: Pod) {
    this.machine = machine;
    this.bucket = bucket;
    this.pod = pod;
  }

  static async start(stack: AsyncDisposableStack, isNative: boolean): Promise<Source> {
    const machine = stack.use(await Machine.create());
    const pod = await machine.prepared(0);
    await pod.configure(noSqlLayerKeys ? {} : { innodb_native_foreign_keys: isNative ? 'ON' : 'OFF' });
    pod.start();
    await answers(pod);
    const expected = formatGtidSet(await executedOn(pod));
    const history = newTimeline(new Date(), EMPTY, 'the first one');
    await membersOf(pod).bootstrap(pod.member, ACCESS, { expected, history, standalone: true }, signal);
    await writable(pod);
    const source = new Source(machine, stack.use(new Bucket(await serveStore(), machine)), pod);
    for (const [name, tables] of JOINED_DELETES) await source.create(name, tables);
    await source.bucket.backUp(pod);
    return source;
  }

  async create(database: string, tables: readonly string[]): Promise<void> {
    await this.pod.sql(`CREATE DATABASE ${database}`, `USE ${database}`, ...tables);
  }

  /** Runs the statements as one transaction, and returns its GTID. */
  async commit(database: string, ...statements: string[]): Promise<string> {
    const earlier = await executedOn(this.pod);
    await this.pod.sql(`USE ${database}`, 'BEGIN', ...statements, 'COMMIT');
    return formatGtidSet(subtract(await executedOn(this.pod), earlier));
  }

  /** Runs a restore on this volume or a new one. A failed restore has no rows. */
  async restore(request: Requested, volume?: Pod) {
    await this.bucket.archive(this.pod);
    const pod = volume ?? (await this.bucket.volume());
    const said = await runJob(pod, this.bucket.job(request), this.bucket.fake.env, QUICK).catch(
      (error: Error) => error.message,
    );
    const outcome = parseTerminationMessage(said);
    if (outcome && 'failed' in outcome) {
      assert.ok(!existsSync(pod.data));
      return { pod, message: outcome.failed.message, rows: undefined };
    }
    assert.ok(outcome && 'restored' in outcome, `${said}\n${pod.log}`);
    pod.start();
    await answers(pod);
    const rows = await rowsOn(pod);
    await this.machine.remove([pod]);
    return { pod, message: outcome.restored.message, rows };
  }

  async verify(): Promise<string> {
    await this.bucket.archive(this.pod);
    const { fake } = this.bucket;
    const backup = { store: { bucket: 'backups', endpoint: fake.url, credentialsSecret: 's3' } };
    const { spec } = verifyJob(aMysql({ backup }), backup, 'operator:1');
    return runJob(await this.bucket.volume(), spec?.jobTemplate.spec, fake.env, QUICK);
  }

  /** Asserts that a restore has the source's rows, and resolves with its log. */
  async exactRestore(): Promise<string> {
    const { message, rows, pod } = await this.restore({});
    assert.deepEqual(rows, await rowsOn(this.pod), `${message}\n${pod.log}`);
    assert.doesNotMatch(message, /differ|Passed|Left out/);
    return pod.log;
  }

  async assertPastJoinedDeletes(): Promise<void> {
    for (const [name, , statements] of JOINED_DELETES) await this.pod.sql(`USE ${name}`, ...statements);
    assert.match(await this.exactRestore(), /with its deletes rewritten/);
  }

  /** Asserts that a restore fails at this transaction, and resolves with the message. */
  async assertStop(gtid: string, request: Requested, volume?: Pod): Promise<string> {
    const { message, pod } = await this.restore(request, volume);
    assert.ok(message.startsWith(`transaction ${gtid}, committed at 20`), `${message}\n${pod.log}`);
    if (!volume) await this.machine.remove([pod]);
    return message;
  }
}

const advised = (field: string, message: string): string =>
  new RegExp(`set spec\\.restore\\.${field} to ([\\w:,-]+)`).exec(message)?.[1] ?? assert.fail(message);

describe("a log with InnoDB's own foreign keys", { skip }, () => {
  const stack = new AsyncDisposableStack();
  let source: Source;
  /** The transactions that no restore can apply, so far. */
  const skipped: string[] = [];
  const request = (): Requested => (skipped.length > 0 ? { skipGtids: skipped.join() } : {});

  before(async () => {
    source = await Source.start(stack, true);
  });
  after(() => stack.disposeAsync());

  test('a parallel replay writes to a table of CREATE TABLE … SELECT only once that exists', async () => {
    await source.create('created', PARENT);
    // Whether a worker would overtake another is chance, so give it several.
    for (let table = 0; table < 12; table += 1)
      await source.pod.sql(
        `CREATE TABLE created.t${table} (PRIMARY KEY (id)) SELECT * FROM created.p`,
        table % 2 ? "/*!80300 SET gtid_next = 'AUTOMATIC:tagged' */" : 'DO 0',
        `INSERT INTO created.t${table} VALUES (9, 9)`,
      );
    assert.doesNotMatch(await source.exactRestore(), /trying again/);
  });

  test('a restore and a verification get past joined DELETEs', async () => {
    await source.assertPastJoinedDeletes();
    assert.match(await source.verify(), /^{"verified"/);
  });

  test('a joined DELETE does not hide a child that is missing for another reason, and both ways past it work', async () => {
    await source.create('lacking', FAMILY);
    // A new backup spares the following restores the log so far.
    await source.bucket.backUp(source.pod);
    await source.pod.sql('SET sql_log_bin = 0', 'INSERT INTO lacking.c VALUES (0, 2)');
    const earlier = await rowsOn(source.pod);
    // Without the unlogged row, the restore has the rows of this moment.
    earlier['lacking.c'] = earlier['lacking.c']?.filter((row) => !row.includes('"id":0')) ?? [];
    const gtid = await source.commit('lacking', joinedDelete('2'));
    await source.create('later', PARENT);

    const volume = await source.bucket.volume();
    const message = await source.assertStop(gtid, {}, volume);
    assert.match(
      message,
      /cannot be applied to lacking\.p, lacking\.c\. .*may differ: lacking\.p, lacking\.c, lacking\.g\./,
    );
    await assert.rejects(volume.finish('adopt.sh', { ADOPT: 'finish' }), /the log cannot be replayed/);
    await assert.rejects(source.verify(), new RegExp(`${gtid}, committed at 20.* lacking.c: take a backup`));

    const stopped = await source.restore({ beforeGtid: advised('beforeGtid', message) });
    assert.deepEqual(stopped.rows, earlier);
    // The Job of an edited spec runs on the volume of the failed one.
    const without = await source.restore({ skipGtids: advised('skipGtids', message) }, volume);
    assert.deepEqual(without.rows, { ...earlier, 'later.p': (await rowsOn(source.pod))['later.p'] });
    assert.ok(
      without.message.endsWith(`These tables may differ: lacking.p, lacking.c, lacking.g. Left out ${gtid}.`),
      without.message,
    );
    skipped.push(gtid);
  });

  test('with allowMissingRows, a restore passes over the changes that need a row which was left out, and reports them', async () => {
    await source.create('passed', FAMILY);
    const left = await source.commit(
      'later',
      'INSERT INTO p VALUES (5, 5)',
      'INSERT INTO passed.c VALUES (5, 1)',
    );
    const needing = await source.commit('passed', 'UPDATE c SET p = 2 WHERE id = 5', 'UPDATE p SET v = 7');
    skipped.push(left);
    const message = await source.assertStop(needing, request());
    assert.match(message, /spec\.restore\.allowMissingRows passes over/);
    const { rows, message: report } = await source.restore({ ...request(), allowMissingRows: true });
    assert.deepEqual(rows?.['passed.p'], (await rowsOn(source.pod))['passed.p']);
    assert.ok(report.includes(`Passed over changes to passed.c in transaction ${needing}.`), report);
    assert.match(report, /may differ: .*passed\.g.*an insert may have replaced a row/);
    skipped.splice(0, skipped.length, advised('skipGtids', message));
  });

  for (const [what, tables, statements] of [
    [
      'an update that meets a duplicate key',
      ['CREATE TABLE t (pos INT UNIQUE, v INT)', 'INSERT INTO t VALUES (1, 1), (2, 2), (3, 3)'],
      ['UPDATE t SET pos = pos + 1 ORDER BY pos DESC'],
    ],
    [
      'an orphan that a trigger has inserted',
      [
        'CREATE TABLE t (id INT PRIMARY KEY)',
        `CREATE DEFINER = 'mysql'@'localhost' TRIGGER orphan AFTER INSERT ON t FOR EACH ROW BEGIN
          SET foreign_key_checks = 0; INSERT INTO c VALUES (9, 9); SET foreign_key_checks = 1; END`,
      ],
      ['INSERT INTO t VALUES (1)'],
    ],
    [
      'foreign keys whose result depends on the order of the deletes',
      [
        'CREATE TABLE t (p INT UNIQUE, FOREIGN KEY (p) REFERENCES p (id) ON DELETE SET NULL)',
        'CREATE TABLE u (t INT, FOREIGN KEY (t) REFERENCES t (p) ON DELETE CASCADE ON UPDATE CASCADE)',
        ...['t', 'u'].map((table) => `INSERT INTO ${table} VALUES (2)`),
      ],
      ['DELETE p, t FROM p LEFT JOIN t ON t.p = p.id WHERE p.id = 2'],
    ],
  ] as const)
    test(`a restore stops rather than change a row, at a joined DELETE with ${what}`, async () => {
      const database = `beside${skipped.length}`;
      await source.create(database, [...FAMILY, ...tables]);
      const gtid = await source.commit(database, joinedDelete('1'), ...statements);
      skipped.push(gtid);
      await source.assertStop(gtid, { skipGtids: skipped.slice(0, -1).join() });
    });
});

describe('a log with foreign keys in the SQL layer', { skip: skip || noSqlLayerKeys }, () => {
  const stack = new AsyncDisposableStack();
  let source: Source;

  before(async () => {
    source = await Source.start(stack, false);
  });
  after(() => stack.disposeAsync());

  test('a restore gets past joined DELETEs whose cascades are logged too', () =>
    source.assertPastJoinedDeletes());

  test('a restore stops rather than drop the update of a parent that directly follows a joined DELETE', async () => {
    await source.create('letters', [
      ...FAMILY,
      'CREATE TABLE a (k VARCHAR(9) PRIMARY KEY)',
      'CREATE TABLE b (id INT PRIMARY KEY, k VARCHAR(9), FOREIGN KEY (k) REFERENCES a (k) ON UPDATE CASCADE)',
      "INSERT INTO a VALUES ('abc')",
      "INSERT INTO b VALUES (1, 'abc')",
    ]);
    await source.commit('letters', joinedDelete('1'));
    const message = await source.assertStop(await source.commit('letters', "UPDATE a SET k = 'Abc'"), {});
    assert.doesNotMatch(message, /abc/i);
  });
});
