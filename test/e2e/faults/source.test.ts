/** Runs a MysqlSource on a real cluster, from a Mysql that sleeps to a Knative Service that is at zero. */
import assert from 'node:assert/strict';
import { e2eTest } from '../support/e2e.ts';
import { functionOf, KNATIVE_SERVICE } from '../support/guide-function.ts';
import { pollCluster } from '../support/kubectl.ts';
import { inMember, local } from '../support/members.ts';
import { realMysql } from '../support/samples.ts';

e2eTest(
  'source: a write wakes a sleeping Mysql, whose source then wakes a Knative Service with the row, and all three go back to zero',
  async (at) => {
    await at.apply(
      realMysql('shop', {
        size: 1,
        sleep: { afterIdle: '1m' },
        networkPolicy: { clients: [{ podSelector: { matchLabels: { run: 'client' } } }] },
      }),
      {
        apiVersion: 'example.com/v1alpha1',
        kind: 'MysqlSource',
        metadata: { name: 'orders' },
        spec: {
          mysql: { name: 'shop' },
          tables: ['app.orders'],
          sink: { ref: { ...KNATIVE_SERVICE, name: 'send-receipt' } },
        },
      },
    );
    const reports = (reason: string, seconds: number) =>
      pollCluster(`the source is ${reason}`, seconds, async () => {
        const { status } = await at.get('mysqlsource', 'orders');
        return status.conditions?.find(
          (one: { type: string; reason: string }) => one.type === 'Ready' && one.reason === reason,
        );
      });
    const pods = async () => (await at.list('pod')).map(({ metadata }) => String(metadata.name));
    const { message } = await reports('MysqlNotPrepared', 60);
    await at.until('shop', 'Healthy', 240);
    await local(
      at,
      'shop-0',
      'CREATE DATABASE app; CREATE TABLE app.orders (id INT PRIMARY KEY, email TEXT)',
    );
    const started = () => inMember(at, 'shop-0', 'cat /var/run/mysqld/*.pid');
    const before = [(await at.get('pod', 'shop-0')).metadata.uid, await started()];
    await at.kubectl(
      'patch',
      'mysql',
      'shop',
      '--type',
      'json',
      '-p',
      /-p '(.*)'$/.exec(message)?.[1] ?? assert.fail(message),
    );
    await reports('SinkNotFound', 60);
    await at.apply(functionOf('sources.md', 'send-receipt'));
    await reports('Streaming', 240);
    assert.deepEqual([(await at.get('pod', 'shop-0')).metadata.uid, await started()], before);
    assert.match(
      await at.kubectl('get', 'sources'),
      /orders +shop +http:\/\/send-receipt\.\S+ +True +Streaming +0 /,
    );

    const asPod = (...args: string[]) =>
      at.kubectl(`--as=system:serviceaccount:${at.namespace}:orders.mysqlsource`, 'get', ...args);
    assert.match(await asPod('configmap', 'orders.mysqlsource'), /orders/);
    for (const args of ['configmap shop-config', 'secret shop-credentials', 'mysql shop', 'pods'])
      await assert.rejects(asPod(...args.split(' ')), /Forbidden/, args);

    const onlyDoorbell = () =>
      pollCluster('only the doorbell runs', 420, async () => /^shop-doorbell-[^,]+$/.test(`${await pods()}`));
    await onlyDoorbell();
    assert.equal((await reports('Asleep', 30)).status, 'True');
    const password = Buffer.from(
      (await at.get('secret', 'shop-credentials')).data['root-password'],
      'base64',
    );
    const insert = "INSERT INTO app.orders VALUES (7, 'ann@example.com')";
    const { image: mysqlImage } = (await at.get('mysql', 'shop')).spec;
    await at.kubectl(
      'run',
      'client',
      '--restart=Never',
      `--image=${mysqlImage}`,
      '--image-pull-policy=IfNotPresent',
      `--env=MYSQL_PWD=${password}`,
      '--command',
      '--',
      'mysql',
      '-h',
      'shop',
      '-u',
      'root',
      '-e',
      insert,
    );
    await pollCluster('the function has the row', 180, async () =>
      (
        await at.kubectl('logs', '-l', 'serving.knative.dev/service=send-receipt', '-c', 'user-container')
      ).includes('order 7 to ann@example.com'),
    );
    await at.kubectl('delete', 'pod', 'client');
    await onlyDoorbell();

    await at.kubectl('delete', 'mysqlsource', 'orders');
    await pollCluster(
      'its objects are gone',
      60,
      async () =>
        (await at.list('deployment,configmap,serviceaccount,role,rolebinding', 'mysql.example.com/source'))
          .length === 0,
    );
  },
  { minutes: 20 },
);
