import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import type { PodSpec } from 'kubernetes-types/core/v1.d.ts';
import { condition } from '../../test/support/protected.ts';
import { doubtOf } from '../../test/support/resync-reason.ts';
import { aMysql, someSettings } from '../../test/support/settings.ts';
import { aStage, isWrite, REF, type Stage, signal } from '../../test/support/stage.ts';
import { applyMysql, editObject } from '../../test/support/user-actions.ts';
import type { MysqlSpec } from '../api/mysql.ts';
import { serverConnectionsOfPod } from '../api/pooler-sizing.ts';
import { textIn } from '../api/secret-keys-and-values.ts';
import type { PoolerLogin } from '../mysql/accounts/log-in-through-pooler.ts';
import { details } from '../plugin/status.ts';
import { settingsFrom } from '../pooler/settings-from-env.ts';
import { issueTlsCertificate } from './certificate-issuer.ts';
import { poolerDeployment } from './features/pooler/desired.ts';
import { nodeFlagsWithin, poolerResources } from './features/pooler/desired-cpu-and-memory.ts';
import { reconcile } from './reconcile.ts';

const APP = { size: 1, databases: [{ name: 'shop' }], users: [{ name: 'app', owner: ['shop'] }] };

async function change(stage: Stage, spec: Partial<MysqlSpec>) {
  stage.apply({ ...APP, ...spec });
  await stage.converged();
}
async function pooled(spec: Partial<MysqlSpec> = { pooler: {} }) {
  const stage = await aStage();
  Object.assign(stage.ports, { issue: issueTlsCertificate });
  await change(stage, spec);
  return stage;
}
const verdict = (stage: Stage) => {
  const { status, reason, message } = condition(stage, 'PoolerReady') ?? {};
  return `${status} ${reason}: ${message}`;
};
const podsOf = (stage: Stage) => stage.objects().filter((one) => one.startsWith('Pod db-pooler-'));
const certificateOf = (stage: Stage) =>
  new X509Certificate(textIn(stage.live('Secret', 'db-certificate'), 'tls.crt'));
const answers = (stage: Stage, login: () => PoolerLogin) =>
  Object.assign(stage.ports, { pooler: async () => login() });

test("adding and removing spec.pooler changes neither the members nor the existing keys of a user's connection Secret", async () => {
  await using stage = await pooled({});
  const members = () => [stage.live('Pod', 'db-0').metadata.uid, stage.live('StatefulSet').spec];
  const before = members();
  const objects = stage.objects();
  const { data } = stage.live('Secret', 'db-app');
  const poolerUri = () => textIn(stage.live('Secret', 'db-app'), 'pooler-uri');
  assert.equal(poolerUri(), '');

  await change(stage, { pooler: {} });
  assert.match(verdict(stage), /^True Serving: 2 of 2 pods serve, each with up to 30 of the primary's 151/);
  assert.match(
    details(stage.live('Mysql'), { events: [], next: '', now: new Date() }, (_, text) => text),
    /^Pooler: Serving\. 2 of 2/m,
  );
  assert.match(poolerUri(), /@db-pooler\.default\.svc:3306\/shop$/);
  assert.partialDeepStrictEqual(stage.live('Secret', 'db-app').data, data);
  assert.ok(certificateOf(stage).checkHost('db-pooler.default.svc'));
  assert.equal(certificateOf(stage).publicKey.asymmetricKeyType, 'rsa');
  assert.equal(stage.live('PodDisruptionBudget', 'db-pooler').spec.maxUnavailable, 1);
  assert.equal(stage.live('Deployment', 'db-pooler').metadata.generation, 1);
  stage.requests.length = 0;
  await stage.reconcile();
  assert.deepEqual([stage.requests.filter(isWrite), doubtOf(stage)], [[], undefined]);

  await change(stage, {});
  assert.deepEqual([members(), stage.objects()], [before, objects]);
  assert.deepEqual(
    [condition(stage, 'PoolerReady'), stage.live('Mysql').status.pooler],
    [undefined, undefined],
  );
  assert.equal(poolerUri(), textIn({ data }, 'uri'));
});

test('pooler pods are not replaced by a rolling update of the members or by a certificate renewal', async () => {
  await using stage = await pooled();
  const before = podsOf(stage);
  const { serialNumber } = certificateOf(stage);
  await change(stage, { pooler: {}, podTemplate: { annotations: { restarted: 'now' } } });
  stage.advance(61 * 86_400_000);
  await stage.converged();
  assert.notEqual(certificateOf(stage).serialNumber, serialNumber);
  assert.deepEqual(podsOf(stage), before);
});

test("pooler and member pods are annotated for Istio's native sidecars, unless their podTemplate overrides the annotation", async () => {
  const istio = 'sidecar.istio.io/nativeSidecar';
  await using stage = await pooled();
  const asked = () =>
    [stage.live('Deployment', 'db-pooler'), stage.live('StatefulSet', 'db')].map(
      ({ spec }) => spec.template.metadata.annotations[istio],
    );
  assert.deepEqual(asked(), ['true', 'true']);
  const podTemplate = { annotations: { [istio]: 'false' } };
  await change(stage, { podTemplate, pooler: { podTemplate } });
  assert.deepEqual(asked(), ['false', 'false']);
});

test("a pooler pod runs the operator's image with its settings in the environment, and mounts only its certificate and password", async () => {
  await using stage = await pooled({
    pooler: { replicas: 3, podTemplate: { terminationGracePeriodSeconds: 45 } },
  });
  const { containers, volumes } = stage.live('Deployment', 'db-pooler').spec.template.spec as PodSpec;
  assert.deepEqual(
    containers.map(({ image }) => image),
    ['operator:1'],
  );
  const env = Object.fromEntries(containers[0]?.env?.map(({ name, value }) => [name, value]) ?? []);
  const settings = settingsFrom(env);
  assert.partialDeepStrictEqual(settings, {
    mysql: 'default/db',
    primary: { host: 'db.default.svc', port: 3_306 },
    serverConnections: 20,
    pods: 3,
    graceSeconds: 45,
    notifyUrl: stage.ports.settings.notifyUrl,
  });
  const files = volumes?.flatMap(({ name, secret }) => {
    const mount = containers[0]?.volumeMounts?.find((one) => one.name === name);
    return secret?.items?.map(({ path }) => `${mount?.mountPath}/${path}`);
  });
  const pair = ['tls.crt', 'tls.key', 'ca.crt'].map((file) => `${settings.tlsFolder}/${file}`);
  assert.deepEqual(new Set(files), new Set([...pair, settings.passwordFile]));
});

test("the pooler's pod template does not depend on the server's require_secure_transport", () => {
  const templateWith = (requireSecureTransport: boolean) => {
    const status = { pooler: { maxConnections: 100, requireSecureTransport } };
    return poolerDeployment({ ...aMysql({ pooler: {} }), status }, 'operator:1', someSettings())?.spec
      ?.template;
  };
  assert.deepEqual(templateWith(true), templateWith(false) ?? assert.fail());
});

test("a pooler's memory limit that is too small for Node is raised to 128Mi without changing the pod's QoS class", () => {
  const of = (resources: object) => poolerResources({ size: 1, image: '', pooler: { resources } });
  const memory = (requests: string, limits: string) => ({
    requests: { cpu: '1', memory: requests },
    limits: { cpu: '1', memory: limits },
  });
  assert.deepEqual([memory('32Mi', '64Mi'), memory('64Mi', '64Mi'), memory('32Mi', '1Gi'), {}].map(of), [
    memory('32Mi', '128Mi'),
    memory('128Mi', '128Mi'),
    memory('32Mi', '1Gi'),
    {},
  ]);
  const heapOf = (resources: object) => /old-space-size=(\d+)/.exec(`${nodeFlagsWithin(of(resources))}`)?.[1];
  assert.deepEqual([memory('32Mi', '64Mi'), memory('32Mi', '1Gi'), {}].map(heapOf), ['64', '512', undefined]);
});

// V8 drops flags between releases, and Node refuses to start with an unknown one.
test("Node accepts the pooler's command-line flags", () => {
  const flags = nodeFlagsWithin({ limits: { memory: '512Mi' } });
  assert.equal(execFileSync(process.execPath, [...flags, '--print', '"up"'], { encoding: 'utf8' }), 'up\n');
});

test('PoolerReady is Unknown rather than False while a new Mysql has no primary yet', async () => {
  await using stage = await aStage();
  Object.assign(stage.ports, { issue: issueTlsCertificate });
  stage.apply({ ...APP, pooler: {} });
  await stage.reconcile();
  assert.equal(verdict(stage), 'Unknown NotChecked: It starts once there is a primary.');
});

test('a pooler that cannot start leaves the database Ready and Available', async () => {
  await using stage = await pooled({ pooler: { podTemplate: { nodeSelector: { no: 'node' } } } });
  assert.match(verdict(stage), /^False NoReadyPod: .*cannot be scheduled/);
  assert.deepEqual(
    ['Ready', 'Available'].map((type) => condition(stage, type)?.status),
    ['True', 'True'],
  );
  assert.match(doubtOf(stage) ?? '', /pooler/);
});

test('PoolerReady is True only if a test login through the ready pooler pods succeeds', async () => {
  await using stage = await pooled();
  for (const [login, expected] of [
    [{ is: 'refused', why: 'no TLS' }, /^False LoginFailed: .*no TLS/],
    [{ is: 'unanswered' }, /^Unknown NoAnswer: .*NetworkPolicy/],
    [{ is: 'served' }, /^True Serving/],
  ] as const) {
    answers(stage, () => login);
    await stage.reconcile();
    assert.match(verdict(stage), expected);
    assert.equal(doubtOf(stage) === undefined, login.is === 'served');
  }
});

test('the operator tries no login through the pooler while the Mysql sleeps, and a hibernated Mysql has no pooler pods', async () => {
  await using stage = await pooled({ pooler: {}, sleep: { afterIdle: '1m' } });
  answers(stage, () => {
    assert.equal(stage.live('Service').spec.selector['mysql.example.com/role'], 'primary');
    return { is: 'served' };
  });
  stage.advance(60_000);
  assert.equal((await stage.converged()).state, 'Asleep');
  assert.match(verdict(stage), /^True Serving: 2 of 2/);
  await change(stage, { pooler: {}, size: 0 });
  assert.match(verdict(stage), /^False Hibernated/);
  assert.deepEqual(podsOf(stage), []);
});

test("if the operator's test login through the pooler got no answer, PoolerReady still says so after the Mysql has fallen asleep", async () => {
  await using stage = await pooled({ pooler: {}, sleep: { afterIdle: '1m' } });
  answers(stage, () => ({ is: 'unanswered' }));
  stage.advance(60_000);
  assert.equal((await stage.converged()).state, 'Asleep');
  assert.match(verdict(stage), /^Unknown NoAnswer/);
});

test('while a pooler rollout is stuck, PoolerReady shows the connection limit of the old pods that still serve', async () => {
  await using stage = await pooled();
  await change(stage, { pooler: { maxServerConnections: 4, podTemplate: { nodeSelector: { no: 'node' } } } });
  assert.match(verdict(stage), /up to 30 of.*cannot be scheduled/);
});

test('the pooler-host key of a connection Secret follows spec.pooler even while spec.readOnly blocks changes to the users', async () => {
  await using stage = await pooled({ readOnly: true });
  const { data } = stage.live('Secret', 'db-app');
  for (const [spec, host] of [
    [{ pooler: {} }, 'db-pooler.default.svc'],
    [{}, 'db.default.svc'],
  ] as const) {
    await change(stage, { ...spec, readOnly: true, users: [{ name: 'app', owner: ['other'] }] });
    assert.equal(textIn(stage.live('Secret', 'db-app'), 'pooler-host'), host);
    assert.partialDeepStrictEqual(stage.live('Secret', 'db-app').data, data);
  }
});

test("the pooler does not take over another Mysql's Service of the same name, and no connection Secret points to that Service", async () => {
  await using stage = await pooled({});
  const other = { ...REF, name: 'db-pooler' };
  applyMysql(stage.cluster, other, { size: 1, image: 'mysql:8.4' });
  await reconcile(other, stage.ports, signal());
  const theirs = stage.live('Service', 'db-pooler');
  await change(stage, { pooler: {} });
  assert.match(verdict(stage), /^False NameConflict: Service db-pooler/);
  assert.equal(condition(stage, 'Ready')?.reason, 'Healthy');
  assert.deepEqual(stage.live('Service', 'db-pooler'), theirs);
  assert.equal(textIn(stage.live('Secret', 'db-app'), 'pooler-host'), '');
});

test("PoolerReady names the pooler's host name when the certificate in spec.tlsSecret lacks it", async () => {
  await using stage = await pooled({});
  const { data } = stage.live('Secret', 'db-certificate');
  stage.cluster.applyYaml(JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'own' } }));
  editObject(stage.cluster, 'v1', 'Secret', { ...REF, name: 'own' }, { data });
  await change(stage, { pooler: {}, tlsSecret: 'own' });
  assert.match(verdict(stage), /lacks the name db-pooler\.default\.svc/);
});

test('setting spec.pooler.image or POOLER_IMAGE has no effect: no pooler pod is replaced, and PoolerReady says that the setting is unused', async () => {
  await using stage = await pooled();
  const before = podsOf(stage);
  assert.doesNotMatch(verdict(stage), /unused/);
  await change(stage, { pooler: { image: 'router:9.7' } });
  assert.match(verdict(stage), /^True Serving: .* spec\.pooler\.image is unused\./);
  Object.assign(stage.ports, {
    settings: { ...stage.ports.settings, podDefaults: { poolerImage: 'router:9.7' } },
  });
  await change(stage, { pooler: { replicas: 2 } });
  assert.match(verdict(stage), /^True Serving: .* poolerImage \(POOLER_IMAGE\) is unused\./);
  assert.deepEqual(podsOf(stage), before);
});

test("a pooler pod's server connections are capped below the primary's max_connections, whatever maxServerConnections asks for", () => {
  const of = (pooler: object) => serverConnectionsOfPod({ size: 1, image: '', pooler }, 61);
  assert.deepEqual(
    [{}, { replicas: 1 }, { maxServerConnections: 40 }, { maxServerConnections: 500 }].map(of),
    [12, 24, 20, 24],
  );
});
