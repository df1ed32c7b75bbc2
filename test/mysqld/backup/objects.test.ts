/**
 * Sends database objects with arbitrary names through backup, binlog archiving and restore. As in the
 * official image, no process has LANG.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serveStore } from '../../../src/dev/fakes/store/index.ts';
import { formatGtidSet } from '../../../src/mysql/gtid.ts';
import { eventually } from '../../support/eventually.ts';
import fc from '../../support/property.ts';
import { Bucket } from '../support/bucket.ts';
import { executedOn } from '../support/content.ts';
import { ACCESS, answers, Machine, membersOf } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { databases, id, objectsOn } from '../support/objects.ts';
import type { Pod } from '../support/pod.ts';

const { signal } = new AbortController();
const skip = noMysqld || without('clone', '8.0.17');

/** A name that MySQL encodes as 250 bytes in a file name. */
const LONGEST_NAME = '注'.repeat(50);
const table = (name: string, options = ''): readonly string[] => [
  `CREATE TABLE restored.${id(name)} (n INT PRIMARY KEY) ${options}`,
  `INSERT INTO restored.${id(name)} VALUES (1)`,
];
/** Returns statements for edge cases that the random generator would rarely produce. */
const edges = (tag: string): readonly string[] => [
  'CREATE DATABASE IF NOT EXISTS restored',
  ...['a\nb', 'a\r\nb', 'a\\\nb', '..', 'x'.repeat(63), LONGEST_NAME].flatMap((name) => table(name + tag)),
  `CREATE DATABASE ${LONGEST_NAME}${tag}`,
  `CREATE TABLE ${LONGEST_NAME}${tag}.${LONGEST_NAME} (n INT PRIMARY KEY)`,
  `INSERT INTO ${LONGEST_NAME}${tag}.${LONGEST_NAME} VALUES (1)`,
  `CREATE TABLESPACE ${tag} ADD DATAFILE 'relay-${tag}.ibd'`,
  ...table(`general ${tag}`, `TABLESPACE ${tag}`),
  // From 9.6 on, the replay of this view needs the component classic_hashing.
  `CREATE VIEW restored.hash_${tag} AS SELECT MD5('a') AS hash`,
  `CREATE TRIGGER restored.hash_${tag} BEFORE INSERT ON restored.${id(`general ${tag}`)} FOR EACH ROW SET NEW.n = LENGTH(MD5('a'))`,
  `INSERT INTO restored.${id(`general ${tag}`)} VALUES (2)`,
  ...table(`discarded ${tag}`),
  `ALTER TABLE restored.${id(`discarded ${tag}`)} ADD words TEXT, ADD FULLTEXT (words)`,
  `ALTER TABLE restored.${id(`discarded ${tag}`)} DISCARD TABLESPACE`,
];

async function serve(pod: Pod): Promise<void> {
  pod.start();
  await answers(pod);
  const expected = formatGtidSet(await executedOn(pod));
  await membersOf(pod).bootstrap(pod.member, ACCESS, { expected }, signal);
  await eventually('it takes writes, and has enabled the events', 60, async () => {
    const [{ waits } = assert.fail()] = await pod.sql(
      "SELECT @@super_read_only + COUNT(*) AS waits FROM information_schema.EVENTS WHERE STATUS <> 'ENABLED'",
    );
    return Number(waits) === 0;
  });
}

test('database objects created before and after a backup are restored with their definitions and rows', {
  skip,
}, async () => {
  const some = (tags: string) => fc.tuple(...[...tags].map(databases));
  const roundTrip = fc.property(some('abcd'), some('efgh'), async (before, after) => {
    await using machine = await Machine.create();
    await using bucket = new Bucket(await serveStore(), machine);
    const source = await bucket.volume();
    await serve(source);
    const run = async (statements: readonly string[]) => {
      await source
        .sql(...statements)
        .catch((error) => assert.fail(`${error.message}: ${JSON.stringify(error.sql)}`));
    };
    await run([...before.flatMap(({ create }) => create), ...edges('a')]);
    await bucket.archive(source);
    assert.match(await bucket.backUp(source), /"warning":"tables with a discarded tablespace \(1\)/);
    await run([...edges('b'), ...after.flatMap(({ create }) => create)]);
    await run([...before, ...after].flatMap(({ change }) => change));
    await eventually('the agent has recorded the events', 60, async () => {
      const recorded = await source.sql('SELECT 1 FROM mysql_operator.enabled_events');
      return recorded.length === before.length + after.length;
    });
    await bucket.archive(source);
    // MySQL stores grants on routines as Latin-1, and loses those on other names when it reloads them. Reload
    // them on the source too, so that the two servers are comparable.
    await source.sql('FLUSH LOCAL PRIVILEGES');
    const wanted = await objectsOn(source);
    assert.ok(Object.keys(wanted).length > 100);
    await machine.remove([source]);

    const { pod } = await bucket.restore({});
    await serve(pod);
    const restored = await objectsOn(pod);
    for (const name of Object.keys({ ...wanted, ...restored }))
      assert.deepEqual({ [name]: restored[name] }, { [name]: wanted[name] });
  });
  // Do not shrink a failing case: a run takes too long, and the assertion already names the object.
  await fc.assert(roundTrip, { numRuns: 1, endOnFailure: true, plugins: [fc.unbiased()] });
});
