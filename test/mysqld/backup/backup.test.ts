/**
 * Tests the whole backup cycle on real servers: a group is backed up to a bucket, and the backup is verified
 * and restored as another group.
 */
import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { parseTerminationMessage } from '../../../src/backup/status/termination-message.ts';
import { backupJob, verifyJob } from '../../../src/controller/features/backup/desired-cronjobs.ts';
import { restoreJob } from '../../../src/controller/features/backup/desired-restore.ts';
import { serveStore } from '../../../src/dev/fakes/store/index.ts';
import { aCluster } from '../../support/cluster.ts';
import { eventually } from '../../support/eventually.ts';
import { caughtUp, contentOf } from '../support/content.ts';
import { writable } from '../support/defaults.ts';
import { answers, Machine, membersOf, OTHER_ACCESS, stateOf } from '../support/group.ts';
import { heldLink } from '../support/held-link.ts';
import { INSTALLED, noMysqld, without } from '../support/installation.ts';
import { runJob } from '../support/job.ts';
import { operatorOf } from '../support/operator.ts';
import type { Pod } from '../support/pod.ts';

const { signal } = new AbortController();
const IMAGE = 'operator:1';

/** Statements that create every kind of InnoDB table. */
const TABLES = [
  'CREATE DATABASE app',
  'CREATE TABLE app.customers (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(99) CHARACTER SET utf8mb4, FULLTEXT (name))',
  'CREATE TABLE app.orders (id INT AUTO_INCREMENT PRIMARY KEY, customer INT, total DECIMAL(9, 2), note JSON, twice DECIMAL(9, 2) AS (total * 2) STORED, FOREIGN KEY (customer) REFERENCES app.customers (id))',
  'CREATE TABLE app.events (day DATE, id INT, v BLOB, PRIMARY KEY (day, id)) PARTITION BY RANGE (YEAR(day)) (PARTITION old VALUES LESS THAN (2025), PARTITION new VALUES LESS THAN MAXVALUE)',
  'CREATE TABLE app.packed (id INT PRIMARY KEY, v TEXT) ROW_FORMAT = COMPRESSED',
  'CREATE TABLE app.`odd/näme` (id INT PRIMARY KEY)',
  "INSERT INTO app.customers (name) VALUES ('Ünal 🦭'), ('O''Neill')",
  `INSERT INTO app.orders (customer, total, note) VALUES (1, 9.99, '{"gift": true}'), (2, 0.01, NULL)`,
  "INSERT INTO app.events VALUES ('2024-02-29', 1, RANDOM_BYTES(1000)), ('2026-12-17', 2, REPEAT(RANDOM_BYTES(1000), 60))",
  "INSERT INTO app.packed VALUES (1, REPEAT('x', 60000))",
  'INSERT INTO app.`odd/näme` VALUES (1)',
  "CREATE USER clerk IDENTIFIED BY 'clerk' REQUIRE SSL",
  'GRANT SELECT ON app.* TO clerk',
];

/** Returns the ports of the members that a Job may clone, best first. */
async function donorsOf({ folder }: Pod): Promise<readonly number[]> {
  const lines = (await readFile(join(folder, 'volume/job/donors'), 'utf8')).trimEnd().split('\n');
  return lines.map((line) => Number(line.split(':')[1]));
}

describe('a backup', { skip: noMysqld || without('clone', '8.0.17') }, () => {
  test('a backup Job clones a secondary that no other clone is using, and the backup passes verification and restores to a new cluster with the same data, accounts and GTIDs', async () => {
    await using bucket = await serveStore();
    await using old = await Machine.create(INSTALLED, OTHER_ACCESS);
    const group = [await old.started(0), await old.started(1)] as const;
    const members = membersOf(...group);
    await members.bootstrap(group[0].member, OTHER_ACCESS, { expected: '' }, signal);
    await writable(group[0]);
    await members.join(group[1].member, OTHER_ACCESS, [group[0].member], signal);
    await eventually('both are ONLINE', 60, async () => (await stateOf(group[1])) === 'ONLINE');
    await group[0].sql(...TABLES);
    await caughtUp(group[1], group[0]);
    const content = await contentOf(group[0]);

    const store = { bucket: 'backups', endpoint: bucket.url, credentialsSecret: 's3' };
    const backup = { store, encryptionSecret: 'key' };
    using secondary = await heldLink(group[1].port);
    const donors = { DONORS: [group[0], secondary].map(({ port }) => `127.0.0.1:${port}`).join(',') };
    /** Prepares a pod with an empty volume, the Mysql's Secrets and the backup encryption key. */
    const volumeOn = async (machine: Machine, ordinal: number): Promise<Pod> => {
      const pod = await machine.pod(ordinal);
      await pod.prepare();
      await mkdir(join(pod.folder, 'keys'));
      await writeFile(join(pod.folder, 'keys', 'key'), 'a key');
      return pod;
    };

    const { mysql } = aCluster({ backup }).observed();
    const { spec: nightly } = backupJob(mysql, backup, IMAGE);
    const run = nightly?.jobTemplate.spec ?? assert.fail();
    const [first, second] = [await volumeOn(old, 0), await volumeOn(old, 0)];
    const [backedUp] = await Promise.all([
      runJob(first, run, bucket.env, donors),
      (async () => {
        using _ = { [Symbol.dispose]: secondary.release };
        await secondary.untilHeld();
        assert.deepEqual(await donorsOf(first), [secondary.port, group[0].port]);
        // A second Job must skip the busy secondary, because a member serves only one clone at a time.
        const [check = assert.fail()] = run.template.spec?.initContainers ?? [];
        await runJob(second, { template: { spec: { containers: [check] } } }, bucket.env, donors);
        assert.deepEqual(await donorsOf(second), [group[0].port]);
      })(),
    ]);
    const made = parseTerminationMessage(backedUp);
    assert.ok(made && 'backup' in made);
    // These later changes must not appear in the restored backup.
    await group[0].sql('DELETE FROM app.orders', 'DROP TABLE app.packed');

    const { spec: weekly } = verifyJob(mysql, backup, IMAGE);
    const third = await volumeOn(old, 0);
    const tried = parseTerminationMessage(await runJob(third, weekly?.jobTemplate.spec, bucket.env));
    const { name, time } = made.backup;
    assert.partialDeepStrictEqual(tried, { verified: { name, time, timing: { logTransactions: 0 } } });
    for (const { folder } of [first, third]) assert.deepEqual(await readdir(join(folder, 'volume')), []);

    await old.remove(group);
    await using machine = await Machine.create();
    const pods = [await volumeOn(machine, 0), await volumeOn(machine, 1)] as const;
    const restore = { ...backup, name: mysql.metadata.name, targetTime: time };
    await runJob(
      pods[0],
      restoreJob(aCluster({ restore }).observed().mysql, restore, IMAGE).spec,
      bucket.env,
    );
    for (const pod of pods) {
      pod.start();
      await answers(pod);
    }
    assert.deepEqual(await contentOf(pods[0]), content);
    const operator = operatorOf(pods);
    operator.apply();
    await operator.until('Healthy');
    await caughtUp(pods[1], pods[0]);
    assert.deepEqual(await contentOf(pods[1]), await contentOf(pods[0]));
  });
});
