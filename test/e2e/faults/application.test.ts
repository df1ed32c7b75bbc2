/**
 * Runs an application that knows only its user's connection Secret. It logs in again for each query, and must
 * never be refused.
 */
import assert from 'node:assert/strict';
import { e2eTest } from '../support/e2e.ts';
import { pollCluster } from '../support/kubectl.ts';
import { inMember, local, podsOf, primaryOf, signal } from '../support/members.ts';
import { suite } from '../support/names.ts';
import { realMysql } from '../support/samples.ts';

/** A script that logs in repeatedly, and appends the result of each attempt to /tmp/logins. */
const LOG_IN = `
touch /tmp/go
while [ -e /tmp/go ]; do
  mysql --no-defaults --connect-timeout=5 -h "$host" -u "$username" -p"$password" --ssl-mode=VERIFY_IDENTITY --ssl-ca=/binding/ca.crt \\
    -NBe "INSERT INTO logins VALUES (); SELECT 'in'" "$database" 2>&1 | grep -v Warning >>/tmp/logins
  read -r -t 0.2 <> <(:)
done`;

/** A script that imitates an old client, which logs in without TLS and without the server's public key. */
const WITHOUT_TLS = `mysql --no-defaults --connect-timeout=2 -h "$1" -u app -p"$2" --ssl-mode=DISABLED -NBe "SELECT 'in'" 2>&1 | grep -v Warning`;

const application = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'application' },
  spec: {
    terminationGracePeriodSeconds: 0,
    automountServiceAccountToken: false,
    containers: [
      {
        name: 'application',
        image: suite().mysqlImage,
        command: ['sleep', '86400'],
        envFrom: [{ secretRef: { name: 'm-app' } }],
        volumeMounts: [{ name: 'binding', mountPath: '/binding' }],
      },
    ],
    volumes: [{ name: 'binding', secret: { secretName: 'm-app' } }],
  },
};

e2eTest(
  'application: no login fails while the certificate and password rotate, and a login without TLS works after a failover',
  async (at) => {
    await at.apply(
      realMysql('m', { databases: [{ name: 'orders' }], users: [{ name: 'app', owner: ['orders'] }] }),
    );
    await at.until('m', 'Healthy', 240);
    await at.apply(application);
    await at.kubectl('wait', '--for=condition=Ready', 'pod/application', '--timeout=60s');
    const inPod = (script: string, ...args: readonly string[]) =>
      at.kubectl('exec', 'application', '--', 'bash', '-c', script, 'bash', ...args);
    const logins = async () => (await inPod('cat /tmp/logins 2>/dev/null || :')).split('\n').filter(Boolean);
    await inPod(
      'mysql --no-defaults -h "$host" -u "$username" -p"$password" -e "CREATE TABLE logins (id INT AUTO_INCREMENT PRIMARY KEY)" "$database"',
    );
    await inPod('(bash -c "$1") </dev/null >/dev/null 2>&1 &', LOG_IN);
    await pollCluster('it gets in', 30, async () => (await logins()).length > 0);

    const shown = () =>
      Promise.all(
        podsOf('m', 3).map((pod) =>
          local(
            at,
            pod,
            "SELECT VALUE FROM performance_schema.tls_channel_status WHERE PROPERTY = 'Ssl_server_not_before' LIMIT 1",
          ),
        ),
      );
    const before = await shown();
    // Emptying the certificate forces a renewal: the operator signs a new one with the same CA.
    await at.kubectl(
      'patch',
      'secret',
      'm-certificate',
      '--type=json',
      '-p',
      JSON.stringify([{ op: 'replace', path: '/data/tls.crt', value: '' }]),
    );
    await at.kubectl('annotate', 'mysql', 'm', 'look=now');
    await pollCluster('all members show a new certificate', 240, async () =>
      (await shown()).every((date, at) => date !== before[at]),
    );

    const passwordOf = async () =>
      Buffer.from((await at.get('secret', 'm-app')).data.password, 'base64').toString();
    const old = await passwordOf();
    await at.kubectl('patch', 'secret', 'm-credentials', '--type=json', '-p', REMOVE('password.app'));
    await pollCluster('it has a new password', 180, async () => (await passwordOf()) !== old);
    const count = (await logins()).length;
    await pollCluster(
      'it still gets in with the old one',
      30,
      async () => (await logins()).length > count + 10,
    );
    await inPod('rm /tmp/go');
    assert.deepEqual(new Set(await logins()), new Set(['in']));

    const password = await passwordOf();
    // A member can warm its cache only with a password that its kubelet has mounted, and each pod's Secret is
    // refreshed on its own schedule.
    await pollCluster('all members have mounted the new password', 180, async () => {
      const mounted = await Promise.all(
        podsOf('m', 3).map((pod) => inMember(at, pod, 'cat /etc/mysql-credentials/password.app')),
      );
      return mounted.every((text) => text.trim() === password);
    });
    const primary = await primaryOf(at, 'm');
    const tellsOf = () => inPod(WITHOUT_TLS, 'm', password);
    await pollCluster('it gets in without TLS', 30, async () => (await tellsOf()).trim() === 'in');
    await signal(at, primary, 'KILL');
    await pollCluster('another primary', 60, async () => (await primaryOf(at, 'm')) !== primary);
    const answers: string[] = [];
    await pollCluster('it gets in without TLS at the new primary', 60, async () => {
      answers.push((await tellsOf()).trim());
      return answers.at(-1) === 'in';
    });
    // Connections may fail until the Service points at the new primary, but authentication must not.
    assert.doesNotMatch(answers.join('\n'), /caching_sha2_password/);
  },
);

const REMOVE = (key: string): string => JSON.stringify([{ op: 'remove', path: `/data/${key}` }]);
