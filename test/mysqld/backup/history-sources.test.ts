/**
 * Tests `backup history` on the binary logs of a real group, and on their encrypted segments in the bucket.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { History, HistoryQuery } from '../../../src/api/history.ts';
import { searchHistory } from '../../../src/backup/history/command.ts';
import { parseQuery } from '../../../src/backup/history/query.ts';
import { readSettings } from '../../../src/backup/job/settings.ts';
import { BinlogCatalogue } from '../../../src/backup/repository/binlog-catalogue.ts';
import { storeFrom } from '../../../src/backup/store/from-env.ts';
import { serveStore } from '../../../src/dev/fakes/store/index.ts';
import { eventually } from '../../support/eventually.ts';
import { Bucket } from '../support/bucket.ts';
import { writable } from '../support/defaults.ts';
import { ACCESS, Machine, membersOf, stateOf } from '../support/group.ts';
import { noMysqld } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';

const { signal } = new AbortController();
const CLUSTER = { namespace: 'shop', name: 'db' };
const tablesIn = ({ transactions }: History) => transactions.map(({ changes }) => changes[0]?.table).join('');
const whysIn = ({ gaps }: History) => gaps.map(({ why }) => why).join('\n');

async function purge(pod: Pod, filesToKeep: number): Promise<void> {
  await eventually('no reader keeps the files from being purged', 30, async () => {
    const files = await pod.sql('SHOW BINARY LOGS');
    await pod.sql(`PURGE BINARY LOGS TO '${files.at(-filesToKeep)?.Log_name}'`);
    return files.length === filesToKeep;
  });
}

test("a search with kubectl mysql history finds transactions both in the members' binary logs and in the binlog archive in the bucket", {
  skip: noMysqld,
}, async (t) => {
  await using machine = await Machine.create();
  await using bucket = new Bucket(await serveStore(), machine);
  const [primary, secondary] = await Promise.all([machine.started(0), machine.started(1)]);
  const members = membersOf(primary, secondary);
  await members.bootstrap(primary.member, ACCESS, { expected: '' }, signal);
  await writable(primary);
  const { folder } = await bucket.volume();
  const store = storeFrom(bucket.fake.env);
  const search = (query: Partial<HistoryQuery>, pods: readonly Pod[], hasBucket: boolean) =>
    searchHistory(parseQuery(JSON.stringify({ limit: 50, kinds: ['insert'], ...query })), {
      settings: readSettings({
        CLUSTER_NAMESPACE: CLUSTER.namespace,
        CLUSTER_NAME: CLUSTER.name,
        DONORS: pods.map(({ port }) => `127.0.0.1:${port}`).join(),
        CREDENTIALS: join(primary.folder, 'credentials'),
        TRUST: join(primary.folder, 'tls'),
        BACKUP_KEYS: join(folder, 'keys'),
      }),
      store: hasBucket ? store : undefined,
      clock: () => new Date(),
      say: () => undefined,
      signal,
    });
  const write = (table: string) => [
    `CREATE TABLE app.${table} (id INT PRIMARY KEY)`,
    `INSERT INTO app.${table} VALUES (1)`,
  ];
  const FLUSH = 'FLUSH BINARY LOGS';
  await bucket.archive(primary);
  await primary.sql('CREATE DATABASE app', ...write('a'), FLUSH, FLUSH, ...write('b'));
  await bucket.archive(primary, 2);
  await primary.sql(...write('c'), FLUSH, ...write('d'));
  await bucket.archive(primary);
  await primary.sql(FLUSH, ...write('e'));
  const whole = await search({}, [primary], false);

  await t.test(
    'a history search of one member returns its transactions within the requested limit and period',
    async () => {
      assert.deepEqual([tablesIn(whole), whole.gaps, whole.notes], ['edcba', [], undefined]);
      assert.equal(tablesIn(await search({ limit: 3 }, [primary], false)), 'edc');
      const [, until = '', , since = ''] = whole.transactions.map(({ time }) => time);
      assert.equal(tablesIn(await search({ since, until }, [primary], false)), 'dcb');
    },
  );

  await members.join(secondary.member, ACCESS, [primary.member], signal);
  await eventually('both are ONLINE', 60, async () => (await stateOf(secondary)) === 'ONLINE');
  const both = [secondary, primary];

  await t.test(
    'a history search reads from another member the binary logs that one member has purged',
    async () => {
      await secondary.sql(FLUSH);
      await purge(secondary, 1);
      const found = await search({}, both, false);
      assert.deepEqual([found.transactions, found.gaps], [whole.transactions, []]);
    },
  );

  await t.test(
    'a history search reads from the bucket what all members have purged, and reports a gap if there is no bucket',
    async () => {
      await purge(primary, 2);
      const joined = await search({}, both, true);
      assert.deepEqual([joined.transactions, joined.notes], [whole.transactions, undefined]);
      assert.equal(joined.covered.at(-1)?.source, 'bucket');
      assert.deepEqual(
        joined.gaps.filter(({ from }) => from),
        [],
      );
      const purged = await search({}, both, false);
      assert.equal(tablesIn(purged), 'ed');
      assert.match(whysIn(purged), /no member has served older logs/);
    },
  );

  await t.test('a history search finds the newest transactions even if a secondary lags', async () => {
    const blocker = await secondary.connect();
    try {
      await blocker.query('LOCK TABLES app.a READ');
      await primary.sql('INSERT INTO app.a VALUES (2)');
      assert.equal(tablesIn(await search({}, both, true)), 'aedcba');
      assert.match(whysIn(await search({}, [secondary], true)), /no primary has answered/);
    } finally {
      await blocker.end();
    }
  });

  await t.test('a history search reads the bucket if no member answers', async () => {
    const found = await search({}, [await machine.pod(2)], true);
    assert.deepEqual(found.transactions, whole.transactions.slice(1));
    assert.match(found.notes?.join() ?? '', /no member has answered/);
    assert.equal(found.gaps[0]?.from, found.transactions[0]?.time);
  });

  await t.test(
    'a history search marks GTIDs as ambiguous if the bucket and a member disagree on a commit time',
    async () => {
      const log = new BinlogCatalogue(store, CLUSTER);
      const [timeline = ''] = await log.timelines(signal);
      const newest = await log.newest(timeline, new Date(), signal);
      assert.ok(newest?.end);
      await log.complete({ ...newest, end: { ...newest.end, committedAt: newest.first } }, signal);
      const found = await search({}, both, true);
      assert.equal(tablesIn(found), 'aedcba');
      assert.ok(found.transactions.every(({ isAmbiguous, isAbandoned }) => isAmbiguous && !isAbandoned));
    },
  );

  await t.test(
    'a history search for a table finds the delete that has cascaded into it from another database',
    async () => {
      await primary.sql(
        'CREATE DATABASE crm',
        'CREATE TABLE crm.users (id INT PRIMARY KEY)',
        'CREATE TABLE app.orders (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES crm.users (id) ON DELETE CASCADE)',
        'CREATE TABLE app.items (id INT PRIMARY KEY, o INT, FOREIGN KEY (o) REFERENCES app.orders (id) ON DELETE SET NULL)',
        'INSERT INTO crm.users VALUES (1)',
        'DELETE FROM crm.users',
      );
      const found = await search({ database: 'app', tables: ['items'], kinds: ['update'] }, [primary], false);
      assert.equal(tablesIn(found), 'users');
      assert.match(found.notes?.join() ?? '', /deletes of app\.orders, deletes of crm\.users$/);
    },
  );

  await t.test(
    'a history search that finds nothing says which of its tables or database do not exist',
    async () => {
      const unknownIn = async (query: Partial<HistoryQuery>) =>
        (await search(query, [primary], false)).notes?.map((note) => note.replace(/ exists now.*/, ''));
      assert.deepEqual(await unknownIn({ database: 'APP', tables: ['Items', 'users', "it's"] }), [
        'no table APP.users',
        "no table APP.`it's`",
      ]);
      assert.deepEqual(await unknownIn({ database: 'ap', tables: ['items'] }), ['no database ap']);
    },
  );
});
