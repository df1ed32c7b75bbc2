/**
 * Tests two promises of CHANGELOG.md: an operator upgrade restarts no database, and the new operator can read
 * the backups that the previous release has stored.
 */
import assert from 'node:assert/strict';
import { missing } from '../../support/requires.ts';
import { archiverStatusOf } from '../support/archive.ts';
import { type E2eTest, e2eTest } from '../support/e2e.ts';
import { pollCluster } from '../support/kubectl.ts';
import { inMember, podsOf, primaryOf, signal } from '../support/members.ts';
import { suite } from '../support/names.ts';
import { install } from '../support/operator.ts';
import { s3In } from '../support/s3.ts';
import { realMysql } from '../support/samples.ts';
import {
  allSettled,
  hasMemberRouting,
  installReleased,
  members,
  secretsOf,
  statusFields,
} from './takeover.ts';

const USERS = { databases: [{ name: 'orders' }], users: [{ name: 'app', owner: ['orders'] }] };
const AS_APPLICATION = `printf %s "$3" >/tmp/ca.crt
MYSQL_PWD=$2 timeout 10 mysql --no-defaults --default-character-set=utf8mb4 -h "$1" -u app --ssl-mode=VERIFY_IDENTITY --ssl-ca=/tmp/ca.crt -NBe "$4" orders`;

/**
 * Returns a function that runs SQL with the current values of the user's Secret, verifying the certificate.
 */
async function applicationOf(at: E2eTest, name: string) {
  const { data } = await at.get('secret', `${name}-app`);
  const login = [data.host, data.password, data['ca.crt']].map((value) => atob(value));
  const sql = async (text: string) =>
    (await inMember(at, `${name}-0`, AS_APPLICATION, ...login, text)).trim();
  await pollCluster('the application gets in', 60, () => sql('SELECT 1'));
  return sql;
}

e2eTest(
  'an operator upgrade restarts no member, and point-in-time recovery then works from a backup that the previous operator version took',
  async (at) => {
    await installReleased();
    const bucket = { store: await s3In(at), encryptionSecret: 'keys' };
    await at.kubectl('create', 'secret', 'generic', 'keys', '--from-literal=key=a key of the test');
    await at.apply(realMysql('shop', { ...USERS, backup: bucket }));
    await at.until('shop', 'Healthy', 300);
    await at.kubectl('wait', '--for=condition=Protected', 'mysql/shop', '--timeout=280s');
    const sql = await applicationOf(at, 'shop');
    const archived = async () => {
      const executed = await sql("SELECT REPLACE(@@global.gtid_executed, '\\n', '')");
      await pollCluster('the archive has everything', 180, async () => {
        const { gtids } = (await archiverStatusOf(at, 'shop')) ?? {};
        return (await sql(`SELECT GTID_SUBSET('${executed}', '${gtids}')`)) === '1';
      });
    };
    await sql('CREATE TABLE `заказы` (id INT PRIMARY KEY); INSERT INTO `заказы` VALUES (1), (2)');
    await archived();

    const isRouted = await hasMemberRouting(at, 'shop');
    const untouched = async () => ({
      pods: (await members(at)).filter((pod) => pod.startsWith('shop-')),
      // Compare process ids too, because mysqld can restart within its container.
      servers: await Promise.all(
        podsOf('shop', 3).map((pod) => inMember(at, pod, 'cat /var/run/mysqld/mysqld.pid')),
      ),
      secrets: await secretsOf(at, 'shop'),
      backup: (await at.get('mysql', 'shop')).status.backup.lastSuccessfulBackup.name,
    });
    const [before, fields] = [await untouched(), await statusFields(at)];
    await install(suite().overlay);
    await allSettled(at, ['shop']);
    await sql('INSERT INTO `заказы` VALUES (3)');
    const targetTime = await sql("SELECT DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%H:%i:%s.%fZ')");
    await sql('DELETE FROM `заказы`');
    await archived();

    // The upgraded archiver must find no gap in the binlog segments that the previous operator version
    // uploaded.
    const checked = await pollCluster('the archiver has checked the bucket', 120, async () => {
      const { checked } = (await archiverStatusOf(at, 'shop')) ?? {};
      return checked?.segments || checked?.hasGap ? checked : undefined;
    });
    assert.deepEqual([checked.backup, checked.hasGap], [before.backup, undefined]);

    // Restore across the upgrade: the previous operator version stored the backup and rows 1 and 2, and the
    // new one archived row 3.
    await at.apply(
      realMysql('back', { ...USERS, size: 1, restore: { ...bucket, name: 'shop', targetTime } }),
    );
    await at.until('back', 'Healthy', 300);
    const restored = await applicationOf(at, 'back');
    assert.equal(await restored('SELECT GROUP_CONCAT(id ORDER BY id) FROM `заказы`'), '1,2,3');

    // Read the status before the pods, because statusFields waits until the agents have been replaced.
    const now = await statusFields(at);
    assert.deepEqual(await untouched(), before);
    assert.deepEqual(
      fields.filter((field) => !now.includes(field)),
      [],
    );

    // Test a failover while the MySQL pods date from before the operator upgrade and their ConfigMap from
    // after it.
    const { routing } = (await at.get('mysql', 'shop')).status;
    if (isRouted) assert.equal(routing.mode, 'Member');
    else assert.match(routing.message, /started by an earlier operator/);
    const primary = await primaryOf(at, 'shop');
    await signal(at, primary, 'KILL');
    await pollCluster('another primary', 60, async () => (await primaryOf(at, 'shop')) !== primary);
    await pollCluster('the application writes again', 60, () => sql('REPLACE INTO `заказы` VALUES (4)'));
    await at.until('shop', 'Healthy', 180);
  },
  { minutes: 20, skip: suite().s3Image ? undefined : missing('--s3-image') },
);
