import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until, write } from '../../../test/support/protected.ts';
import { aSource, PREPARED } from '../../../test/support/sources.ts';
import { aConvergedStage, isWrite, type Stage, signal } from '../../../test/support/stage.ts';
import { UUID } from '../../../test/support/undo-tables.ts';
import { deleteObject } from '../../../test/support/user-actions.ts';
import { ANNOTATION, API_VERSION, LABEL, refKey } from '../../api/object-names-labels-and-ports.ts';
import type { JsonObject } from '../../dev/fakes/kubernetes/index.ts';
import { formatGtidSet } from '../../mysql/gtid.ts';
import { resync } from '../resync/resync.ts';
import { reconcileSource } from './reconcile.ts';

const SOURCE = { namespace: 'default', name: 'orders' };
const OBJECT = { namespace: 'default', name: 'orders.mysqlsource' };
const USER = { manager: 'kubectl' };

// biome-ignore lint/suspicious/noExplicitAny: of any kind
const live = ({ cluster: { api } }: Stage, apiVersion: string, kind: string, name = OBJECT.name): any =>
  api.find(api.kindOf(apiVersion, kind), 'default', name);
const statusOf = (stage: Stage) => live(stage, API_VERSION, 'MysqlSource', 'orders').status;
const replicasOf = (stage: Stage) => live(stage, 'apps/v1', 'Deployment')?.spec.replicas;
const podOf = ({ cluster: { api } }: Stage) =>
  api
    .list(api.kindOf('v1', 'Pod'), 'default')
    .find(({ metadata }) => (metadata as { name: string }).name.startsWith(OBJECT.name)) as
    | { metadata: { name: string } }
    | undefined;

/** Reconciles the source until it writes nothing, and returns its Ready condition. */
async function converge(stage: Stage): Promise<{ status: string; reason: string; message: string }> {
  for (let round = 0; round < 5; round += 1) {
    const { writes } = await reconcileSource(SOURCE, stage.ports, signal());
    stage.cluster.settle();
    if (writes === 0)
      return statusOf(stage).conditions.find(({ type }: { type: string }) => type === 'Ready');
  }
  return assert.fail('the source does not converge');
}

/** Writes the ConfigMap as the source's pod does, after it has read all of the primary's log. */
function report(stage: Stage, reason = 'Streaming', backfill?: object): void {
  const { api } = stage.cluster;
  const done = formatGtidSet(stage.server(0).volume.executed);
  const data = {
    position: JSON.stringify({ mysqlUid: 'uid', timeline: 'timeline', done }),
    report: JSON.stringify({
      pod: podOf(stage)?.metadata.name,
      backfill,
      reason,
      message: 'As the pod says.',
      lagSeconds: 10,
      warnings: ['A warning.'],
    }),
  };
  api.patch(api.kindOf('v1', 'ConfigMap'), 'default', OBJECT.name, 'merge', { data }, { manager: 'pod' });
}

async function streaming(spec: object = {}): Promise<Stage> {
  const stage = await aConvergedStage({ size: 1, ...PREPARED, ...spec });
  stage.cluster.applyAll([aSource()]);
  assert.equal((await converge(stage)).reason, 'Starting');
  report(stage);
  assert.equal((await converge(stage)).reason, 'Streaming');
  return stage;
}

async function resyncedSources(stage: Stage): Promise<string[]> {
  const posted: string[] = [];
  // The hourly reconcile falls into exactly one run of each hour, so it is missing from one of two.
  for (const minute of ['00', '30']) {
    const options = { period: 30, concurrency: 1, all: false, onUndelivered: () => assert.fail() };
    const clock = () => new Date(`2030-01-01T00:${minute}:00Z`);
    await resync(
      { ...options, clock, cluster: stage.ports.cluster, post: async (ref) => void posted.push(refKey(ref)) },
      signal(),
    );
  }
  return posted.filter((key) => key.endsWith('.mysqlsource')).slice(1);
}

for (const [what, spec] of Object.entries({
  'a bare Mysql': {},
  'a Mysql with users and another spelling of the option': {
    users: [{ name: 'app' }],
    config: { 'binlog-row-metadata': 'minimal' },
  },
  'a Mysql whose user for sources lacks a privilege': {
    users: [{ name: 'app' }, { name: 'event_source' }],
    config: { max_connections: 200 },
  },
}))
  test(`the command in a source's status prepares ${what}`, async () => {
    await using stage = await aConvergedStage({ size: 1, ...spec });
    const { api } = stage.cluster;
    stage.cluster.applyAll([aSource()]);
    const { reason, message } = await converge(stage);
    assert.deepEqual([reason, replicasOf(stage)], ['MysqlNotPrepared', undefined]);
    const patch =
      /run: kubectl patch -n default mysql db --type json -p '(.*)'$/.exec(message)?.[1] ??
      assert.fail(message);
    api.patch(api.kindOf(API_VERSION, 'Mysql'), 'default', 'db', 'json', JSON.parse(patch), USER);
    assert.deepEqual((await stage.converged()).sources, [SOURCE]);
    assert.notEqual(stage.live('Mysql').status.binding?.name, 'db-event-source');
    assert.deepEqual([(await converge(stage)).reason, replicasOf(stage)], ['Starting', 1]);
  });

test('a source is Ready only by the report of a pod that runs its present spec, and then neither it nor the resync does anything', async () => {
  await using stage = await streaming();
  const { sinkUri, lagSeconds, warnings, ceAttributes } = statusOf(stage);
  assert.deepEqual(
    [sinkUri, lagSeconds, warnings, ceAttributes.length],
    ['http://sink.test/', 10, ['A warning.'], 6],
  );
  stage.requests.length = 0;
  await converge(stage);
  assert.deepEqual([stage.requests.filter(isWrite), await resyncedSources(stage)], [[], []]);

  stage.cluster.applyAll([aSource({ tables: ['app.other'] })]);
  assert.deepEqual(await resyncedSources(stage), [refKey(OBJECT)]);
  assert.equal((await reconcileSource(SOURCE, stage.ports, signal())).state, 'Starting');
  stage.cluster.settle();
  assert.equal((await converge(stage)).reason, 'Starting');
  report(stage, 'EventRejected');
  const { status, reason } = await converge(stage);
  assert.deepEqual([status, reason], ['False', 'EventRejected']);
});

test("a source's pod gets only its own password, no private key, and rights to its own ConfigMap alone", async () => {
  await using stage = await streaming({ podTemplate: { serviceAccountName: 'backups' } });
  const { serviceAccountName, volumes } = live(stage, 'apps/v1', 'Deployment').spec.template.spec;
  assert.deepEqual(
    volumes.map(({ secret }: { secret: { secretName: string; items: { key: string }[] } }) => [
      secret.secretName,
      ...secret.items.map(({ key }) => key),
    ]),
    [
      ['db-certificate', 'tls.crt', 'earlier'],
      ['db-event-source', 'password'],
    ],
  );
  assert.equal(serviceAccountName, OBJECT.name);
  assert.deepEqual(live(stage, 'rbac.authorization.k8s.io/v1', 'Role').rules, [
    { apiGroups: [''], resources: ['configmaps'], resourceNames: [OBJECT.name], verbs: ['get', 'patch'] },
  ]);
});

test('a source that had begun gets its deleted ConfigMap back as lost, so that its pod does not begin anew', async () => {
  await using stage = await streaming();
  deleteObject(stage.cluster, 'v1', 'ConfigMap', OBJECT);
  await converge(stage);
  assert.deepEqual(live(stage, 'v1', 'ConfigMap').data, { position: 'lost' });
});

test("the annotation for a skip reaches the source's pod, and the resync notices it", async () => {
  await using stage = await streaming();
  const { api } = stage.cluster;
  api.patch(
    api.kindOf(API_VERSION, 'MysqlSource'),
    'default',
    'orders',
    'merge',
    { metadata: { annotations: { [ANNOTATION.skip]: '$(abc)' } } },
    USER,
  );
  assert.deepEqual(await resyncedSources(stage), [refKey(OBJECT)]);
  await converge(stage);
  const [{ value }] = live(stage, 'apps/v1', 'Deployment').spec.template.spec.containers[0].env;
  assert.deepEqual([JSON.parse(value).skip, value.includes('$')], ['$(abc)', false]);
});

test('a Mysql sleeps only after its source has read everything, and the source stops and starts with it', async () => {
  await using stage = await streaming({ sleep: { afterIdle: '1m' } });
  stage.cluster.clients.connect({ namespace: 'default', name: 'db' }, 'event_source');
  write(stage);
  stage.advance(60_000);
  assert.deepEqual(
    [(await stage.converged()).state, stage.live('Mysql').status.sleep.keptAwakeBy],
    ['Healthy', ['the MysqlSource orders has not delivered everything']],
  );
  report(stage);
  assert.equal((await stage.converged()).state, 'Asleep');
  assert.deepEqual(await resyncedSources(stage), [refKey(OBJECT)]);
  const { status, reason } = await converge(stage);
  assert.deepEqual(
    [status, reason, podOf(stage), await resyncedSources(stage)],
    ['True', 'Asleep', undefined, []],
  );
  stage.cluster.clients.connect({ namespace: 'default', name: 'db' }, 'app');
  await until(stage, () => stage.live('Mysql').status.sleep.phase === 'Waking');
  assert.deepEqual([(await converge(stage)).status, replicasOf(stage)], ['True', 1]);
});

test('a backfill keeps the Mysql awake until it is complete or needs the grant, for which its condition has the command', async () => {
  await using stage = await streaming({ sleep: { afterIdle: '1m' } });
  const { api } = stage.cluster;
  const backfilled = async (reason: string, id = 'second') => {
    report(stage, 'Streaming', { id, reason, message: 'As the pod says.' });
    await converge(stage);
    return statusOf(stage).conditions.find(({ type }: { type: string }) => type === 'Backfilled');
  };
  stage.cluster.applyAll([aSource({ backfill: { id: 'second' } })]);
  await converge(stage);
  assert.equal((await backfilled('Complete')).status, 'True');
  assert.equal((await backfilled('Complete', 'first')).reason, 'Running');
  stage.advance(60_000);
  assert.equal((await stage.converged()).state, 'Healthy');
  const patch = /-p '(.*)'$/.exec((await backfilled('NotPermitted')).message)?.[1] ?? assert.fail();
  assert.equal((await stage.converged()).state, 'Asleep');
  api.patch(api.kindOf(API_VERSION, 'Mysql'), 'default', 'db', 'json', JSON.parse(patch), USER);
  assert.deepEqual(stage.live('Mysql').spec.users[0].grants.at(-1), {
    level: 'app.*',
    privileges: ['SELECT'],
  });
  stage.cluster.applyAll([aSource({ backfill: { id: 'third' } })]);
  await converge(stage);
  assert.match(
    statusOf(stage).conditions.at(-1).message,
    /third has not begun. It goes on only while the Mysql runs/,
  );
});

test('a source gets the headers of a Secret only if that is marked for it', async () => {
  await using stage = await streaming();
  const secret = (labels: object) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'token', labels: { ...labels } },
  });
  stage.cluster.applyAll([
    secret({}),
    aSource({ sink: { uri: 'https://sink.test', headersFrom: { name: 'token' } } }),
  ]);
  assert.match(
    (await converge(stage)).message,
    /not marked for sinks.*kubectl label -n default secret token/,
  );
  assert.equal(replicasOf(stage), 0);
  stage.cluster.applyAll([secret({ [LABEL.sinkHeaders]: 'true' })]);
  await converge(stage);
  const { volumes, containers } = live(stage, 'apps/v1', 'Deployment').spec.template.spec;
  assert.deepEqual(
    [volumes.at(-1).secret.secretName, containers[0].volumeMounts.at(-1).mountPath],
    ['token', '/etc/sink-headers'],
  );
});

test('a source that has stopped lets its Mysql sleep, and still shows why it has stopped', async () => {
  await using stage = await streaming({ sleep: { afterIdle: '1m' } });
  report(stage, 'LogPurged');
  await converge(stage);
  write(stage);
  stage.advance(60_000);
  assert.equal((await stage.converged()).state, 'Asleep');
  assert.deepEqual([(await converge(stage)).reason, replicasOf(stage)], ['LogPurged', 0]);
});

test('a source whose position is deleted while its Mysql sleeps says so', async () => {
  await using stage = await streaming({ sleep: { afterIdle: '1m' } });
  stage.advance(60_000);
  assert.equal((await stage.converged()).state, 'Asleep');
  const { api } = stage.cluster;
  api.delete(api.kindOf('v1', 'ConfigMap'), 'default', OBJECT.name);
  assert.equal((await converge(stage)).reason, 'PositionLost');
});

test('a source resolves a reference in its own namespace, and has no pod while that has no address', async () => {
  await using stage = await streaming();
  let answer: JsonObject | undefined;
  stage.ports.cluster.getReferenced = async () => answer;
  const outcome = async (sink: object) => {
    stage.cluster.applyAll([aSource({ sink })]);
    const { reason, message } = await converge(stage);
    return reason === 'SinkNotFound' && replicasOf(stage) === 0 ? message : statusOf(stage).sinkUri;
  };
  const ref = { apiVersion: 'serving.knative.dev/v1', kind: 'Service', name: 'receipts' };
  assert.match(await outcome({ ref }), /^spec.sink.ref names the Service receipts .* does not exist/);
  answer = { status: {} };
  assert.match(await outcome({ ref }), /no status.address.url yet/);
  answer = { status: { address: { url: 'http://receipts.default.svc.cluster.local' } } };
  assert.equal(await outcome({ ref, uri: '/in' }), 'http://receipts.default.svc.cluster.local/in');
  assert.equal(
    await outcome({ ref: { ...ref, apiVersion: 'v1', name: 'plain' } }),
    'http://plain.default.svc.cluster.local/',
  );
  assert.equal(
    await outcome({ ref: { ...ref, apiVersion: 'v1', name: 'plain' }, CACerts: 'PEM' }),
    'https://plain.default.svc.cluster.local/',
  );
  const addresses = ['https', 'http'].map((name) => ({ name, url: `${name}://broker/default/in` }));
  answer = { status: { address: { url: 'http://broker/default/in' }, addresses } };
  assert.equal(await outcome({ ref }), 'https://broker/default/in');
  assert.equal(await outcome({ ref: { ...ref, address: 'http' } }), 'http://broker/default/in');
  assert.match(await outcome({ ref: { ...ref, address: 'typo' } }), /no entry with the name typo/);
  assert.match(await outcome({ ref: { ...ref, namespace: 'other' } }), /must be in the namespace default/);
  assert.match(
    await outcome({ uri: 'https://me:secret@sink.test' }),
    /must not have a user name or a password/,
  );
});

test('a source leaves an object of its name alone if that belongs to something else, and says so', async () => {
  await using stage = await aConvergedStage({ size: 1, ...PREPARED });
  stage.cluster.applyAll([
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: OBJECT, data: { mine: 'yes' } },
    aSource(),
  ]);
  const before = live(stage, 'v1', 'ConfigMap');
  assert.deepEqual(
    [(await converge(stage)).reason, replicasOf(stage), live(stage, 'v1', 'ConfigMap')],
    ['NameConflict', undefined, before],
  );
});

test('a Mysql without the user for sources makes no request about them, and one with it works without their CRD', async () => {
  await using stage = await aConvergedStage({ size: 1 });
  assert.deepEqual(
    stage.requests.filter(({ path }) => path.includes('mysqlsources')),
    [],
  );
  deleteObject(stage.cluster, 'apiextensions.k8s.io/v1', 'CustomResourceDefinition', {
    namespace: '',
    name: 'mysqlsources.example.com',
  });
  stage.cluster.settle();
  stage.apply({ size: 1, ...PREPARED });
  const { state, sources } = await stage.converged();
  assert.deepEqual([state, sources, await resyncedSources(stage)], ['Healthy', [], []]);
});

test('the CRD of MysqlSource refuses a spec that cannot work, and says what to write', async () => {
  await using stage = await aConvergedStage({ size: 1 });
  for (const [spec, message] of [
    [{ tables: ['orders'] }, /DATABASE.TABLE/],
    [{ tables: ['MySQL.user'] }, /belong to the server/],
    [{ excludeColumns: ['orders.card'] }, /DATABASE.TABLE.COLUMN/],
    [{ sink: { uri: 'sink.test' } }, /begins with http/],
    [{ sink: { ref: { apiVersion: 'v1', kind: 'Service', name: 'a' }, uri: 'http://b' } }, /must be a path/],
    [{ startAt: { oldest: true, time: '2026-12-17T04:00:00Z' } }, /exactly one/],
    [{ startAt: { afterGtids: 'abc:1' } }, /afterGtids/],
    [{ excludeTables: ['app.*'] }, /an excluded table is written/],
    [{ delivery: { timeout: '30s' } }, /ISO 8601/],
    [{ ceOverrides: { extensions: { type: 'mine' } } }, /standard attribute/],
  ] as const)
    assert.throws(() => stage.cluster.applyAll([aSource(spec)]), message);
  stage.cluster.applyAll([aSource({ startAt: { afterGtids: `${UUID}:1-5:tag:7,\n${UUID}:9` } })]);
  assert.throws(
    () => stage.cluster.applyAll([aSource({ startAt: { oldest: true } })]),
    /only for a new source/,
  );
});
