/**
 * Tests the routine life of a cluster on real servers: scaling, configuration changes and users' mistakes.
 */

import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { missing, notApplicable } from '../../support/requires.ts';
import { type E2eTest, e2eTest } from '../support/e2e.ts';
import { pollCluster } from '../support/kubectl.ts';
import { assertSameRows, local, podsOf, primaryOf, restarts, signal } from '../support/members.ts';
import { suite } from '../support/names.ts';
import { resyncNow } from '../support/operator.ts';
import { realMysql } from '../support/samples.ts';
import { type Outcome, workloadOn } from '../support/workload.ts';

const PODS = podsOf('m', 3);

/**
 * Asserts that the operator logged a planned switchover. The pause that clients see is measured by
 * bench:cluster, not here.
 */
function assertPlanned(at: E2eTest, { longestGap }: Outcome, step: RegExp): void {
  console.log(`writes were at most ${longestGap.toFixed(2)} s apart`);
  assert.match(
    at
      .reconciles()
      .map(({ msg }) => msg)
      .join('\n'),
    step,
  );
}

describe('life', { concurrency: 1 }, () => {
  for (const size of [1, 2, 5]) {
    e2eTest(
      `create-${size}: a new Mysql with spec.size ${size} becomes Healthy without a container restart`,
      async (at) => {
        await at.apply(realMysql('m', { size }));
        const mysql = await at.until('m', 'Healthy', 300);
        assert.deepEqual(mysql.status?.nodes, podsOf('m', size));
        assert.equal(await restarts(at), 0);
      },
    );
  }

  e2eTest(
    'errant: a member with an errant transaction is reported and kept out of the group, and the rebuild annotation restores it',
    async (at) => {
      await at.apply(realMysql('m'));
      await at.until('m', 'Healthy', 240);
      const application = await workloadOn(at, 'm');
      await application.sql('INSERT INTO app.rows_ VALUES (1)');
      const victim = PODS.find((pod) => pod !== 'm-0') ?? '';
      await local(
        at,
        victim,
        'STOP GROUP_REPLICATION; SET GLOBAL super_read_only = OFF; CREATE DATABASE strayed; SET GLOBAL super_read_only = ON',
      );
      const held = await at.until('m', 'Errant', 120, new RegExp(`${victim} holds`));
      assert.ok(!held.status?.nodes?.includes(victim));
      await at.kubectl('annotate', 'mysql', 'm', `mysql.example.com/rebuild=${victim}`);
      await at.until('m', 'Healthy', 240);
      assert.equal((await local(at, victim, "SHOW DATABASES LIKE 'strayed'")).trim(), '');
      const { metadata } = await at.get('mysql', 'm');
      assert.equal(metadata.annotations?.['mysql.example.com/rebuild'], undefined);
      await assertSameRows(at, PODS);
      assert.equal(await restarts(at), 0);
    },
  );

  e2eTest(
    'scale-and-switch: a cluster grows from 1 to 3 under load, switches over to m-2, and shrinks to 1 again',
    async (at) => {
      await at.apply(realMysql('m', { size: 1 }));
      await at.until('m', 'Healthy', 240);
      const application = await workloadOn(at, 'm');
      await application.start();
      await at.kubectl('scale', 'mysql', 'm', '--replicas=3');
      await at.until('m', 'Healthy', 240);
      await at.kubectl('patch', 'mysql', 'm', '--type=merge', '-p', '{"spec":{"primary":2}}');
      await pollCluster('m-2 is the primary', 120, async () => (await primaryOf(at, 'm')) === 'm-2');
      const outcome = await application.stop();
      assert.deepEqual(outcome.lost, []);
      assertPlanned(at, outcome, /Making m-2 the primary/);
      await assertSameRows(at, PODS);
      await at.kubectl('patch', 'mysql', 'm', '--type=merge', '-p', '{"spec":{"primary":null,"size":1}}');
      await at.until('m', 'Healthy', 240);
      assert.equal(await primaryOf(at, 'm'), 'm-0');
      assert.ok(Number(await local(at, 'm-0', 'SELECT COUNT(*) FROM app.rows_')) >= outcome.acknowledged);
    },
  );

  e2eTest(
    'clone: a new member gets its data by CLONE when the other members have purged the binary logs that it would need',
    async (at) => {
      await at.apply(realMysql('m', { size: 1 }));
      await at.until('m', 'Healthy', 240);
      const application = await workloadOn(at, 'm');
      await application.sql('INSERT INTO app.rows_ VALUES (1)');
      await application.sql('FLUSH BINARY LOGS');
      const newest = (await application.sql('SHOW BINARY LOGS')).trim().split('\n').at(-1)?.split('\t')[0];
      await application.sql(`PURGE BINARY LOGS TO '${newest}'`);
      await at.kubectl('scale', 'mysql', 'm', '--replicas=3');
      await at.until('m', 'Healthy', 300);
      for (const pod of ['m-1', 'm-2']) {
        const state = 'SELECT state FROM performance_schema.clone_status';
        assert.equal((await local(at, pod, state)).trim(), 'Completed');
      }
      await assertSameRows(at, PODS);
      assert.equal(await restarts(at), 0);
    },
  );

  e2eTest(
    'image: a change of spec.image replaces the member pods one at a time, the primary last',
    async (at) => {
      await at.apply(realMysql('m'));
      await at.until('m', 'Healthy', 240);
      const primary = await primaryOf(at, 'm');
      const application = await workloadOn(at, 'm');
      await application.start();
      await at.apply(realMysql('m', { image: suite().nextMysqlImage }));
      let fewest = PODS.length;
      const order: string[] = [];
      await pollCluster('all members run it', 400, async () => {
        const pods = await at.list('pod', 'app=mysql');
        const ready = pods.filter(({ status }) =>
          status.conditions?.some(
            (one: { type: string; status: string }) => one.type === 'Ready' && one.status === 'True',
          ),
        );
        fewest = Math.min(fewest, ready.length);
        const rolled = pods.filter(({ spec }) => spec.containers[0].image === suite().nextMysqlImage);
        for (const { metadata } of rolled) if (!order.includes(metadata.name)) order.push(metadata.name);
        return rolled.length === PODS.length;
      });
      await at.until('m', 'Healthy', 240);
      const outcome = await application.stop();
      assert.deepEqual(outcome.lost, []);
      assert.ok(fewest >= PODS.length - 1, `${fewest} of ${PODS.length} were ready at a time`);
      assert.equal(order.at(-1), primary);
      assertPlanned(at, outcome, /Only the primary|cannot hand over to a newer version/);
      await assertSameRows(at, PODS);
    },
    {
      skip:
        suite().nextMysqlImage === suite().mysqlImage
          ? notApplicable('this is the newest image')
          : suite().nextMysqlImage
            ? undefined
            : missing('--next-mysql-image'),
    },
  );

  e2eTest(
    'config: a dynamic variable in spec.config is applied without a restart, and a static variable by a rolling update that ends with a switchover',
    async (at) => {
      await at.apply(realMysql('m'));
      await at.until('m', 'Healthy', 240);
      const application = await workloadOn(at, 'm');
      await application.start();
      const uids = () => at.kubectl('get', 'pods', ...PODS, '-o', 'jsonpath={.items[*].metadata.uid}');
      const first = await uids();
      await at.apply(realMysql('m', { config: { max_conections: 77 } }));
      await at.until('m', 'Invalid', 180, /unknown variable max_conections/);
      await at.apply(realMysql('m', { config: { max_connections: 77 } }));
      await at.until('m', 'Healthy', 180);
      for (const pod of PODS) assert.equal((await local(at, pod, 'SELECT @@max_connections')).trim(), '77');
      assert.deepEqual(await uids(), first);
      await at.apply(realMysql('m', { config: { back_log: 33 } }));
      await pollCluster('all members have it', 300, async () => {
        const all = await Promise.all(PODS.map((pod) => local(at, pod, 'SELECT @@back_log')));
        return all.every((text) => text.trim() === '33');
      });
      await at.until('m', 'Healthy', 240);
      const outcome = await application.stop();
      assert.deepEqual(outcome.lost, []);
      assertPlanned(at, outcome, /Only the primary/);
      await at.apply(realMysql('m', { config: { group_replication_bootstrap_group: 'ON' } }));
      await at.until('m', 'Invalid', 60, /group_replication_bootstrap_group/);
    },
  );

  e2eTest('hibernate: a cluster that goes to size 0 and back has the same data', async (at) => {
    await at.apply(realMysql('m'));
    await at.until('m', 'Healthy', 240);
    const application = await workloadOn(at, 'm');
    await application.sql('INSERT INTO app.rows_ VALUES (7)');
    await at.kubectl('scale', 'mysql', 'm', '--replicas=0');
    await at.until('m', 'Hibernated', 240);
    assert.equal((await at.list('pod', 'app=mysql')).length, 0);
    await at.kubectl('scale', 'mysql', 'm', '--replicas=3');
    await at.until('m', 'Healthy', 300);
    assert.equal((await application.sql('SELECT id FROM app.rows_')).trim(), '7');
  });

  e2eTest(
    'frozen-hibernation: a cluster whose secondaries are both frozen still hibernates within the termination grace period',
    async (at) => {
      await at.apply(realMysql('m'));
      await at.until('m', 'Healthy', 240);
      const application = await workloadOn(at, 'm');
      await application.sql('INSERT INTO app.rows_ VALUES (7)');
      const primary = await primaryOf(at, 'm');
      const { spec } = await at.get('pod', primary);
      await Promise.all(PODS.filter((pod) => pod !== primary).map((pod) => signal(at, pod, 'STOP')));
      await pollCluster('it has no primary', 90, async () => !(await at.get('mysql', 'm')).status.primary);
      await at.kubectl('scale', 'mysql', 'm', '--replicas=0');
      await at.until('m', 'Hibernated', spec.terminationGracePeriodSeconds);
      await at.kubectl('scale', 'mysql', 'm', '--replicas=3');
      await at.until('m', 'Healthy', 300);
      const ids = await pollCluster('the Service answers', 30, () =>
        application.sql('SELECT id FROM app.rows_'),
      );
      assert.equal(ids.trim(), '7');
    },
  );

  e2eTest(
    'recreate: a Mysql that is deleted and then created again under the same name reuses its retained volumes, and has the old data and password',
    async (at) => {
      await at.apply(realMysql('m'));
      await at.until('m', 'Healthy', 240);
      const application = await workloadOn(at, 'm');
      await application.sql('INSERT INTO app.rows_ VALUES (8)');
      await at.kubectl('delete', 'mysql', 'm');
      await pollCluster(
        'its pods are gone',
        180,
        async () => (await at.list('pod', 'app=mysql')).length === 0,
      );
      await at.apply(realMysql('m'));
      await at.until('m', 'Healthy', 300);
      assert.equal((await application.sql('SELECT id FROM app.rows_')).trim(), '8');
    },
  );

  e2eTest(
    'passwords: a password that is edited in the Secret takes effect, whatever characters it holds',
    async (at) => {
      await at.apply(realMysql('m', { size: 1 }));
      await at.until('m', 'Healthy', 240);
      for (const password of [`it's "quoted" \\ and $HOME`, 'päßwörd / `id` ; --']) {
        const data = {
          'root-password': password,
          'operator-password': password,
          'replication-password': password,
        };
        await at.kubectl(
          'patch',
          'secret',
          'm-credentials',
          '--type=merge',
          '-p',
          JSON.stringify({ stringData: data }),
        );
        await pollCluster('the new password works', 180, async () => {
          const reported = await at.kubectl(
            'exec',
            'm-0',
            '-c',
            'mysqld',
            '--',
            'bash',
            '-c',
            'MYSQL_PWD=$1 mysql --no-defaults -h127.0.0.1 -uroot -NBe "SELECT 1"',
            'bash',
            password,
          );
          return reported.trim() === '1';
        });
        await resyncNow();
        await at.until('m', 'Healthy', 60);
      }
    },
  );

  e2eTest(
    'secret: when the credentials Secret of a running Mysql is deleted, the operator recreates it, and reports LockedOut instead of an outage until the new passwords work',
    async (at) => {
      await at.apply(realMysql('m'));
      await at.until('m', 'Healthy', 240);
      const primary = await primaryOf(at, 'm');
      await at.kubectl('delete', 'secret', 'm-credentials');
      // Annotate the Mysql to trigger a reconcile, because the resync reconciles a healthy, unchanged Mysql
      // only once an hour.
      await at.kubectl('annotate', 'mysql', 'm', 'look=now');
      const { status } = await at.until('m', 'LockedOut', 60);
      assert.equal(status?.primary, primary);
      await at.until('m', 'Healthy', 240);
      assert.equal(await primaryOf(at, 'm'), primary);
      const warnings = '--field-selector=type=Warning,involvedObject.kind=Mysql';
      const reported = await at.kubectl('get', 'events', warnings, '-o', 'jsonpath={.items[*].reason}');
      assert.doesNotMatch(reported, /FullOutage|QuorumLost/);
      assert.equal(await restarts(at), 0);
    },
  );

  e2eTest('restart: a member whose server is killed comes back by itself', async (at) => {
    await at.apply(realMysql('m'));
    await at.until('m', 'Healthy', 240);
    const secondary = PODS.find((pod) => pod !== 'm-0') ?? '';
    await signal(at, secondary, 'KILL');
    await pollCluster(
      'it left',
      60,
      async () => !(await at.get('mysql', 'm')).status.nodes.includes(secondary),
    );
    await at.until('m', 'Healthy', 120);
    assert.equal(await restarts(at), 0);
  });
});
