/**
 * Checks that point-in-time recovery restores exactly the right rows while clients write and primaries die.
 */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { Random, SEED } from '../../support/random.ts';
import { missing, notApplicable } from '../../support/requires.ts';
import { spreadOf } from '../../support/spread.ts';
import { archiverStatusOf } from '../support/archive.ts';
import { type E2eTest, e2eTest } from '../support/e2e.ts';
import { kubectl, pollCluster } from '../support/kubectl.ts';
import { primaryOf, signal } from '../support/members.ts';
import { NAMESPACE, suite } from '../support/names.ts';
import { s3In } from '../support/s3.ts';
import { realMysql } from '../support/samples.ts';
import { workloadOn } from '../support/workload.ts';
import { type Row, writersOn } from './writers.ts';

/** Each round kills the primary at a random time, and restores to a random time. */
const ROUNDS = Number(process.env.ROUNDS ?? 1);
const random = new Random(SEED);
const skip = suite().s3Image ? undefined : missing('--s3-image');

describe('the archive', { concurrency: 1 }, () => {
  e2eTest(
    'archive: point-in-time recovery to a random moment restores exactly the rows of that moment, across a killed primary',
    async (at) => {
      const store = await s3In(at);
      await at.apply(realMysql('busy', { backup: { store } }));
      await at.until('busy', 'Healthy', 240);
      const application = await workloadOn(at, 'busy');
      await application.sql('CREATE TABLE app.moments (id INT PRIMARY KEY)');
      await pollCluster('the first backup is made at once', 240, async () => {
        const { status } = await at.get('mysql', 'busy');
        return status.backup?.lastSuccessfulBackup;
      });
      const writers = await writersOn(at, 'client-busy', 'busy');
      const lag = lagOf(at, 'busy');
      console.log('round  killed after  brought back      rows then  missing  too many  Healthy after');
      for (let round = 1; round <= ROUNDS; round += 1) {
        const begun = Date.now();
        await pause(1_000 + random.fraction() * 15_000);
        const killed = Date.now();
        await signal(at, await primaryOf(at, 'busy'), 'KILL');
        await pause(5_000 + random.fraction() * 15_000);
        // The target time is in microseconds.
        const moment = Math.round((begun + random.fraction() * (Date.now() - begun)) * 1_000);
        await pollCluster('the archive has gone past that moment', 180, async () => {
          const last = (await archiverStatusOf(at, 'busy'))?.last ?? '';
          return Date.parse(last) * 1_000 > moment + 1_000_000;
        });
        const name = `back-${round}`;
        const restoring = Date.now();
        const found = await rowsAt(at, name, { store, name: 'busy', targetTime: timeOf(moment) });
        const { acknowledged, missing, tooMany } = compare(await writers.rows(), found, moment);
        const seconds = (milliseconds: number) => `${(milliseconds / 1_000).toFixed(1)} s`;
        console.log(
          [
            `${round}`.padStart(5),
            seconds(killed - begun).padStart(12),
            seconds(moment / 1_000 - begun).padStart(12),
            `${acknowledged}`.padStart(13),
            `${missing.length}`.padStart(7),
            `${tooMany.length}`.padStart(8),
            seconds(Date.now() - restoring).padStart(13),
          ].join('  '),
        );
        assert.deepEqual([missing, tooMany], [[], []], `round ${round}, ${timeOf(moment)}`);
        await at.until('busy', 'Healthy', 240);
      }
      await writers.stop();
      const { median, p95, most } = spreadOf(await lag.stop());
      console.log(
        `recovery point: p50 ${median.toFixed(0)} s, p95 ${p95.toFixed(0)} s, max ${most.toFixed(0)} s`,
      );
      await pollCluster('the archive function has no pod while nobody writes', 240, async () => {
        const pods = await kubectl('get', 'pods', '-n', NAMESPACE, '-l', ARCHIVE_PODS, '-o', 'name');
        return pods.trim() === '';
      });
    },
    { minutes: 10 + 4 * ROUNDS, skip },
  );

  e2eTest(
    'new-backup: the operator takes an extra backup after a MySQL upgrade, and when the binlog since the last backup outgrows the data; a restore then has the latest data',
    async (at) => {
      const backup = { store: await s3In(at), onLogGrowth: { minInterval: '1m' } };
      const next = (what: string, before?: { name: string }) =>
        pollCluster(what, 300, async () => {
          const good = (await at.get('mysql', 'shop')).status?.backup?.lastSuccessfulBackup;
          return good?.name !== before?.name && good;
        });
      await at.apply(realMysql('shop', { size: 1, backup }));
      const first = await next('the first backup');
      const application = await workloadOn(at, 'shop');
      const spec = { size: 1, backup, image: suite().nextMysqlImage };
      await at.apply(realMysql('shop', spec));
      const reason = '--for=jsonpath={.status.conditions[?(@.type=="Protected")].reason}';
      await at.kubectl('wait', 'mysql/shop', `${reason}=VersionChanged`, '--timeout=180s');
      const changed = Date.now();
      const upgraded = await next('a backup after the upgrade', first);
      console.log(`a backup of ${upgraded.version} after ${Math.round((Date.now() - changed) / 1_000)} s`);
      assert.notEqual(upgraded.version, first.version);

      const updates = Math.ceil(upgraded.dataBytes / 4e6);
      await application.sql(
        'CREATE TABLE app.big (id INT PRIMARY KEY, n INT, v LONGBLOB); INSERT INTO app.big VALUES (1, 0, NULL)',
      );
      await application.sql('UPDATE app.big SET n = n + 1, v = REPEAT(n % 10, 4000000);'.repeat(updates));
      // Keep writing, because once onLogGrowth.minInterval has passed, only a new write wakes the operator to
      // start the backup.
      await application.start();
      await next('a backup after the log has outgrown the data', upgraded);
      await application.stop();
      await at.apply(realMysql('again', { ...spec, restore: { name: 'shop' } }));
      await at.until('again', 'Healthy', 300);
      assert.equal(Number(await (await workloadOn(at, 'again')).sql('SELECT n FROM app.big')), updates);
    },
    {
      minutes: 15,
      skip:
        skip ??
        (suite().nextMysqlImage === suite().mysqlImage
          ? notApplicable('there is no newer image')
          : suite().nextMysqlImage
            ? undefined
            : missing('--next-mysql-image')),
    },
  );

  e2eTest(
    'dropped: a restore with beforeGtid recovers a table as it was just before it was dropped',
    async (at) => {
      const store = await s3In(at);
      await at.apply(realMysql('shop', { size: 1, backup: { store } }));
      await at.until('shop', 'Healthy', 240);
      const application = await workloadOn(at, 'shop');
      await pollCluster('the first backup is made at once', 240, async () => {
        const { status } = await at.get('mysql', 'shop');
        return status.backup?.lastSuccessfulBackup;
      });
      await application.sql('CREATE TABLE app.orders (id INT PRIMARY KEY)');
      await application.sql('INSERT INTO app.orders VALUES (1), (2)');
      const before = await application.sql('SELECT @@global.gtid_executed');
      await application.sql('DROP TABLE app.orders');
      const beforeGtid = (
        await application.sql(`SELECT GTID_SUBTRACT(@@global.gtid_executed, '${oneLine(before)}')`)
      ).trim();
      await pollCluster('the archive has it', 180, async () => {
        const gtids = (await archiverStatusOf(at, 'shop'))?.gtids ?? '';
        return (await application.sql(`SELECT GTID_SUBSET('${beforeGtid}', '${gtids}')`)).trim() === '1';
      });
      await at.apply(realMysql('again', { size: 1, restore: { store, name: 'shop', beforeGtid } }));
      await at.until('again', 'Healthy', 300);
      const again = await workloadOn(at, 'again');
      assert.equal((await again.sql('SELECT GROUP_CONCAT(id) FROM app.orders')).trim(), '1,2');
    },
    { minutes: 15, skip },
  );
});

const ARCHIVE_PODS = 'serving.knative.dev/service=mysql-operator-archive';
const oneLine = (text: string): string => text.replaceAll(/\\n|\s/g, '');

/** Formats microseconds since 1970 as an RFC 3339 time, keeping the full precision. */
const timeOf = (microseconds: number): string =>
  `${new Date(Math.floor(microseconds / 1_000_000) * 1_000).toISOString().slice(0, 19)}.${`${microseconds % 1_000_000}`.padStart(6, '0')}Z`;

/** Samples the age in seconds of the newest archived commit every two seconds, until it is stopped. */
function lagOf(at: E2eTest, name: string) {
  const seen: number[] = [];
  let isOver = false;
  const following = (async () => {
    while (!isOver) {
      const last = Date.parse((await archiverStatusOf(at, name))?.last ?? '');
      if (last) seen.push((Date.now() - last) / 1_000);
      await pause(2_000);
    }
  })();
  return {
    stop: async () => {
      isOver = true;
      await following;
      return seen;
    },
  };
}

/** Restores into a temporary Mysql, and returns the ids of its rows. */
async function rowsAt(at: E2eTest, name: string, restore: object): Promise<ReadonlySet<number>> {
  await at.apply(realMysql(name, { size: 1, storage: { size: '1Gi', whenDeleted: 'Delete' }, restore }));
  await at.until(name, 'Healthy', 300);
  const restored = await workloadOn(at, name);
  const ids = await restored.sql('SELECT id FROM app.moments');
  await at.kubectl('delete', `mysql/${name}`, `pod/client-${name}`, '--wait=false');
  return new Set(ids.split('\n').filter(Boolean).map(Number));
}

function compare(rows: readonly Row[], found: ReadonlySet<number>, moment: number) {
  const then = rows.filter(({ acknowledged = Number.POSITIVE_INFINITY }) => acknowledged <= moment);
  return {
    acknowledged: then.length,
    /** The rows that were acknowledged by the target time, but are not in the restore. */
    missing: then.filter(({ id }) => !found.has(id)),
    /** The rows that were sent after the target time, but are in the restore. */
    tooMany: rows.filter(({ id, sent }) => sent > moment && found.has(id)),
  };
}
