/** Tests real servers with the operator installed as users install it. MySQL faults have their own suite. */
import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { type E2eTest, e2eTest } from '../support/e2e.ts';
import { pollCluster } from '../support/kubectl.ts';
import { inMember } from '../support/members.ts';
import { atZero, resyncNow } from '../support/operator.ts';
import { realMysql } from '../support/samples.ts';

/** Runs a statement through a Service, as an application does, with the mysql client in a member's pod. */
const sql = (at: E2eTest, name: string, statement: string, service = name): Promise<string> => {
  const client = `MYSQL_PWD=$(</etc/mysql-credentials/root-password) mysql --no-defaults -h ${service} -uroot -NBe "$1"`;
  return inMember(at, `${name}-0`, client, statement);
};

/** Waits until a Service accepts a login, because kube-proxy may learn of a new pod just after `Healthy`. */
const untilRouted = (at: E2eTest, name: string, service = name) =>
  pollCluster(`a login through ${service}`, 10, () => sql(at, name, 'SELECT 1', service).then(() => true));

const rolesOf = async (at: E2eTest, name: string) => {
  const pods = await at.list('pod', `mysql.example.com/cluster=${name}`);
  return Object.fromEntries(
    pods.map(({ metadata }) => [metadata.name, metadata.labels['mysql.example.com/role']]),
  );
};

const restarts = async (at: E2eTest): Promise<number[]> =>
  (await at.list('pod')).map(({ status }) => status.containerStatuses?.[0]?.restartCount ?? 0);

describe('a cluster of real servers', { concurrency: 1 }, () => {
  e2eTest(
    'a cluster of real servers keeps its rows across a failover, scaling up and down, and hibernation',
    async (at) => {
      await at.apply(realMysql('m'));
      await at.until('m', 'Healthy', 240);
      assert.deepEqual(await restarts(at), [0, 0, 0]);
      await untilRouted(at, 'm');
      await sql(
        at,
        'm',
        'CREATE DATABASE d; CREATE TABLE d.t (id INT PRIMARY KEY); INSERT INTO d.t VALUES (1)',
      );

      // Delete the primary's pod only when the reconciler has scaled to zero.
      await atZero();
      const before = (await at.get('mysql', 'm')).status.primary;
      await at.kubectl('delete', 'pod', before, '--wait=false');
      const primary = await pollCluster('another primary', 60, async () => {
        const now = (await at.get('mysql', 'm')).status.primary;
        return now !== before && now;
      });
      await pollCluster('writes go on', 30, () =>
        sql(at, 'm', 'INSERT IGNORE INTO d.t VALUES (2)').then(() => true),
      );
      await at.until('m', 'Healthy', 180);
      const roles = await rolesOf(at, 'm');
      assert.deepEqual(
        Object.entries(roles).filter(([, role]) => role === 'primary'),
        [[primary, 'primary']],
      );

      await at.kubectl('scale', 'mysql', 'm', '--replicas=4');
      await at.until('m', 'Healthy', 180);
      assert.equal((await at.get('mysql', 'm')).status.nodes.length, 4);
      await at.kubectl('scale', 'mysql', 'm', '--replicas=1');
      await at.until('m', 'Healthy', 240);
      assert.deepEqual((await at.get('mysql', 'm')).status.nodes, ['m-0']);
      await untilRouted(at, 'm', 'm-read');
      assert.equal((await sql(at, 'm', 'SELECT COUNT(*) FROM d.t', 'm-read')).trim(), '2');

      await at.kubectl('scale', 'mysql', 'm', '--replicas=0');
      await at.until('m', 'Hibernated', 120);
      await pollCluster('no pod', 120, async () => (await at.list('pod')).length === 0);
      await at.kubectl('scale', 'mysql', 'm', '--replicas=1');
      await at.until('m', 'Healthy', 180);
      await untilRouted(at, 'm');
      assert.equal((await sql(at, 'm', 'SELECT COUNT(*) FROM d.t')).trim(), '2');
    },
    { minutes: 20 },
  );

  e2eTest(
    'an image that cannot be pulled takes down only one member, and the cluster heals when the old image is restored',
    async (at) => {
      await at.apply(realMysql('m'));
      const { spec } = await at.until('m', 'Healthy', 240);
      const image = (to: string) =>
        at.kubectl('patch', 'mysql', 'm', '--type=merge', '-p', JSON.stringify({ spec: { image: to } }));
      await image('dev.local/absent:1');
      await pollCluster('the state names the image', 120, async () => {
        await resyncNow();
        return at.until('m', 'WaitingForPods', 5, /ErrImage|ImagePull/);
      });
      const ready = async () =>
        (await at.list('pod')).filter(({ status }) =>
          status.conditions.some(
            ({ type, status }: { type: string; status: string }) => type === 'Ready' && status === 'True',
          ),
        );
      assert.equal((await ready()).length, 2);
      await sql(at, 'm', 'CREATE DATABASE while_disturbed');
      await image(spec.image);
      await at.until('m', 'Healthy', 240);
      // The kubelet probes every second, so a pod becomes ready shortly after its member is ONLINE.
      await pollCluster('all are ready', 30, async () => (await ready()).length === 3);
    },
    { minutes: 15 },
  );

  e2eTest(
    'a Mysql that is deleted and created again over its volumes keeps its data and its passwords',
    async (at) => {
      const wanted = realMysql('kept', { size: 1 });
      await at.apply(wanted);
      await at.until('kept', 'Healthy', 180);
      await untilRouted(at, 'kept');
      await sql(at, 'kept', 'CREATE DATABASE kept');
      const secret = (await at.get('secret', 'kept-credentials')).data;
      await at.kubectl('delete', 'mysql', 'kept', '--timeout=30s');
      await pollCluster('no pod', 180, async () => (await at.list('pod')).length === 0);
      assert.equal((await at.list('pvc')).length, 1);
      await at.apply(wanted);
      await at.until('kept', 'Healthy', 180);
      assert.deepEqual((await at.get('secret', 'kept-credentials')).data, secret);
      await untilRouted(at, 'kept');
      assert.match(await sql(at, 'kept', 'SHOW DATABASES'), /^kept$/m);
    },
  );
});
