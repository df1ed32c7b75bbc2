/**
 * Checks that upgrading or rolling back the operator restarts no database unless the user asks for a change.
 * It switches between earlier releases, this checkout, and a simulated next version with a different pod
 * template.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../../../src/api/kubernetes-object.ts';
import { conditionOf, type MysqlSpec } from '../../../src/api/mysql.ts';
import { isReady } from '../../../src/api/pod-readiness.ts';
import { issueTlsCertificate } from '../../../src/controller/certificate-issuer.ts';
import { serverConnectionsOf } from '../../../src/controller/features/pooler/desired-pod.ts';
import { reconcile } from '../../../src/controller/reconcile.ts';
import type { JsonObject } from '../../../src/dev/fakes/kubernetes/index.ts';
import { Copy } from '../../simulation/mutants/mutate.ts';
import { checkOut, FIRST_RELEASE_OF, RELEASED } from '../../support/release.ts';
import { doubtOf } from '../../support/resync-reason.ts';
import { aConvergedStage, aStage, REF, type Stage, signal } from '../../support/stage.ts';
import { deleteObject, editObject } from '../../support/user-actions.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const copy = new Copy(ROOT);
copy.remove({
  name: 'next',
  against: '',
  file: 'src/controller/desired/shutdown-time.ts',
  find: 'const MIN_GRACE_SECONDS = 120;',
  replace: 'const MIN_GRACE_SECONDS = 121;',
  killers: [],
});
const reconcileIn = async (root: string): Promise<typeof reconcile> =>
  (await import(join(root, 'src/controller/reconcile.ts'))).reconcile;
const next = await reconcileIn(copy.folder);
async function reconcileOf(release: string): Promise<typeof reconcile> {
  const released = await reconcileIn(checkOut(release));
  return (ref, ports, abort) => {
    // Older releases read notifyUrl under the name nudgeUrl.
    const settings = { ...ports.settings, nudgeUrl: ports.settings.notifyUrl };
    return released(ref, { ...ports, settings }, abort);
  };
}
after(() => copy[Symbol.dispose]());

const upgraded = (stage: Stage): Promise<string> => convergedBy(next, stage);

async function convergedBy(operator: typeof reconcile, stage: Stage): Promise<string> {
  for (let reconciles = 0; reconciles < 300; reconciles += 1) {
    const result = await operator(REF, stage.ports, signal());
    stage.cluster.settle();
    if (!result.again && result.writes === 0) return result.state;
    stage.advance(500);
  }
  throw new Error('it does not settle');
}

const podsOf = (stage: Stage) =>
  [0, 1, 2, 3, 4].flatMap((ordinal) => stage.live('Pod', `db-${ordinal}`) ?? []);
const uidsOf = (stage: Stage): string[] => podsOf(stage).map(({ metadata }) => metadata.uid);
const imagesOf = (stage: Stage) => new Set(podsOf(stage).map(({ spec }) => spec.containers[0].image));
const editSet = (stage: Stage, template: JsonObject) =>
  editObject(stage.cluster, 'apps/v1', 'StatefulSet', REF, { spec: { template } });
const editImage = (stage: Stage, image: string) => {
  const [container] = stage.live('StatefulSet').spec.template.spec.containers;
  editSet(stage, { spec: { containers: [{ ...container, image }] } });
  stage.cluster.settle();
};
const restart = (stage: Stage) => {
  const annotations = { 'kubectl.kubernetes.io/restartedAt': stage.ports.clock().toISOString() };
  editSet(stage, { metadata: { annotations } });
  stage.cluster.settle();
};
/**
 * Advances the clock by two minutes. Returns the resync's reason to request a reconcile of the Mysql, or
 * undefined if it has none.
 */
function doubt(stage: Stage): string | undefined {
  stage.advance(120_000);
  return doubtOf(stage);
}

const store = { bucket: 'backups', credentialsSecret: 's3' };
/**
 * The Mysqls that exist before the operator upgrade. Each has its expected state, followed by the specs that
 * are applied in turn under the earlier release.
 */
const RELEASED_MYSQLS: Readonly<Record<string, readonly [string, ...Partial<MysqlSpec>[]]>> = {
  group: ['Healthy', { config: { max_connections: '200' }, metrics: {} }],
  'group with users and backups': ['Healthy', { users: [{ name: 'app' }], backup: { store } }],
  'read-only group': ['ReadOnly', {}, { readOnly: true }],
  'standalone member': ['Healthy', { size: 1 }],
  'grown member': ['Healthy', { size: 1 }, { size: 3 }],
  'hibernated group': ['Hibernated', {}, { size: 0 }],
  'sleeping group': ['Asleep', { sleep: { afterIdle: '1m' } }],
};

for (const release of [
  FIRST_RELEASE_OF.modes,
  FIRST_RELEASE_OF.tenants,
  FIRST_RELEASE_OF.consent,
  FIRST_RELEASE_OF.drops,
  FIRST_RELEASE_OF.sources,
  RELEASED,
])
  describe(`an upgrade from ${release}`, async () => {
    const released = await reconcileOf(release);
    for (const [what, [state, ...specs]] of Object.entries(RELEASED_MYSQLS))
      test(`an operator upgrade and rollback keep the state, pods and passwords of a ${what}`, async () => {
        await using stage = await aStage();
        Object.assign(stage.ports, { ownImage: async () => 'operator:1' });
        stage.cluster.applyYaml(
          '{ apiVersion: v1, kind: Secret, metadata: { name: s3 }, stringData: { AWS_ACCESS_KEY_ID: a, AWS_SECRET_ACCESS_KEY: b } }',
        );
        for (const spec of specs) {
          stage.apply(spec);
          await convergedBy(released, stage);
        }
        stage.advance(60_000);
        assert.equal(await convergedBy(released, stage), state);
        const untouched = () => [uidsOf(stage), stage.live('Secret', 'db-credentials').data];
        const before = untouched();
        assert.equal((await stage.converged()).state, state);
        assert.deepEqual(untouched(), before);
        assert.equal(await convergedBy(released, stage), state);
        assert.deepEqual(untouched(), before);
      });
  });

test('rolling back to an operator version that does not know status.resync removes that field, and upgrading again restores it', async () => {
  const released = await reconcileOf(FIRST_RELEASE_OF.consent);
  await using stage = await aConvergedStage();
  await convergedBy(released, stage);
  assert.equal(stage.live('Mysql').status.resync, undefined);
  stage.apply({ size: 5 });
  await convergedBy(released, stage);
  assert.equal(doubt(stage), undefined);
  Object.assign(stage.ports, { ownImage: async () => 'operator:2' });
  await stage.converged();
  assert.equal(stage.live('Mysql').status.resync.expected.memberPods, '5');
  assert.equal(doubt(stage), undefined);
});

test('an operator upgrade replaces a MySQL Router pooler with the built-in pooler by a rolling update, a rollback reverses that, and both keep members and Secrets', async () => {
  const released = await reconcileOf(FIRST_RELEASE_OF.tenants);
  await using stage = await aStage();
  Object.assign(stage.ports, { issue: issueTlsCertificate });
  const image = 'mirror.test/router:9.7';
  stage.apply({ users: [{ name: 'app' }], pooler: { image }, networkPolicy: {} });
  await convergedBy(released, stage);
  const untouched = () => [
    uidsOf(stage),
    ...['db-certificate', 'db-app'].map((name) => stage.live('Secret', name).data),
    ...(['Service', 'PodDisruptionBudget'] as const).map((kind) => stage.live(kind, 'db-pooler').spec),
    stage.live('Deployment', 'db-pooler').metadata.uid,
  ];
  const template = () => stage.live('Deployment', 'db-pooler').spec.template;
  const pods = (): Live<Pod>[] =>
    stage
      .objects()
      .flatMap((one) =>
        one.startsWith('Pod db-pooler-') ? stage.live('Pod', one.slice('Pod '.length)) : [],
      );
  const containers = () => pods().map(({ spec }) => spec?.containers.map(({ name }) => name).join());
  /** Runs an operator until the rollout ends, and checks that two pooler pods are ready throughout. */
  const rollOut = async (operator: typeof reconcile): Promise<void> => {
    for (let rounds = 0; rounds < 40; rounds += 1) {
      await operator(REF, stage.ports, signal());
      stage.advance(500);
      assert.ok(pods().filter((pod) => isReady(pod) && !pod.metadata.deletionTimestamp).length >= 2);
    }
    assert.equal(await convergedBy(operator, stage), 'Healthy');
    assert.equal(conditionOf(stage.live('Mysql').status, 'PoolerReady')?.reason, 'Serving');
  };
  const [before, ofRouter] = [untouched(), template()];
  assert.deepEqual(containers(), ['router,limiter', 'router,limiter']);
  assert.deepEqual(pods().map(serverConnectionsOf), [30, 30]);

  await rollOut(reconcile);
  assert.deepEqual([containers(), untouched()], [['pooler', 'pooler'], before]);
  assert.deepEqual(pods().map(serverConnectionsOf), [30, 30]);
  assert.deepEqual(template().metadata.labels, ofRouter.metadata.labels);
  assert.doesNotMatch(JSON.stringify(template()), /router|limiter|downwardAPI|preStop|com\/certificate/);

  await rollOut(released);
  assert.deepEqual(
    [containers(), untouched(), template()],
    [['router,limiter', 'router,limiter'], before, ofRouter],
  );
});

describe('an upgrade of the operator', () => {
  test('an operator upgrade and rollback replace no pod, and leave the resync no reason to request a reconcile', async () => {
    await using stage = await aConvergedStage();
    const before = uidsOf(stage);
    for (let times = 0; times < 2; times += 1) {
      assert.equal(await upgraded(stage), 'Healthy');
      assert.equal(stage.live('StatefulSet').spec.template.spec.terminationGracePeriodSeconds, 121);
      assert.equal(doubt(stage), undefined);
      await stage.converged();
    }
    assert.deepEqual(uidsOf(stage), before);
  });

  test('when an operator upgrade changes the pod template, a member pod gets the new template only when it is recreated for another reason', async () => {
    await using stage = await aConvergedStage();
    await upgraded(stage);
    deleteObject(stage.cluster, 'v1', 'Pod', { ...REF, name: 'db-2' });
    stage.advance(1_000);
    await upgraded(stage);
    assert.deepEqual(
      podsOf(stage).map(({ spec }) => spec.terminationGracePeriodSeconds),
      [120, 120, 121],
    );
  });

  test('an operator upgrade replaces no pod while all members are starting, as after a reboot of the nodes', async () => {
    await using stage = await aConvergedStage();
    for (const name of ['db-0', 'db-1', 'db-2'])
      deleteObject(stage.cluster, 'v1', 'Pod', { ...REF, name }, 0);
    stage.advance(0);
    stage.advance(200);
    const before = uidsOf(stage);
    assert.equal(before.length, 3);
    await upgraded(stage);
    assert.deepEqual(uidsOf(stage), before);
  });

  test('an operator upgrade replaces no pod while the cluster wakes from hibernation', async () => {
    await using stage = await aConvergedStage();
    stage.apply({ size: 0 });
    await stage.converged();
    stage.apply({ size: 3 });
    for (let reconciles = 0; uidsOf(stage).length < 3; reconciles += 1) {
      assert.ok(reconciles < 20);
      await stage.reconcile();
      stage.advance(300);
    }
    const before = uidsOf(stage);
    await upgraded(stage);
    assert.deepEqual(uidsOf(stage), before);
  });

  test('an upgraded operator changes the pod template only after the StatefulSet controller has observed the previous one', async () => {
    await using stage = await aConvergedStage();
    const before = uidsOf(stage);
    const { generation } = stage.live('StatefulSet').metadata;
    stage.intercept = ({ method, path }) =>
      method === 'GET' && path.includes('/statefulsets/db')
        ? {
            status: 200,
            body: {
              ...stage.live('StatefulSet'),
              metadata: { ...stage.live('StatefulSet').metadata, generation: generation + 1 },
            },
          }
        : undefined;
    await next(REF, stage.ports, signal());
    assert.equal(stage.live('StatefulSet').spec.template.spec.terminationGracePeriodSeconds, 120);
    stage.intercept = undefined;
    await upgraded(stage);
    assert.deepEqual(uidsOf(stage), before);
  });

  test('after an operator upgrade, a new image or a requested rollout restart still replaces every pod', async () => {
    await using stage = await aConvergedStage();
    await upgraded(stage);
    const before = uidsOf(stage);
    stage.apply({ image: 'mysql:8.4.9' });
    await upgraded(stage);
    assert.deepEqual(imagesOf(stage), new Set(['mysql:8.4.9']));
    await stage.converged();
    const changed = uidsOf(stage);
    assert.ok(before.every((uid) => !changed.includes(uid)));
    restart(stage);
    assert.equal(doubt(stage), 'a pod is outdated');
    await stage.converged();
    assert.ok(uidsOf(stage).every((uid) => !changed.includes(uid)));
    assert.equal(doubt(stage), undefined);
  });

  test('an operator upgrade in the middle of a rolling update replaces each pod only once', async () => {
    for (let reconciles = 0; reconciles < 40; reconciles += 8) {
      await using stage = await aConvergedStage();
      const seen = new Set(uidsOf(stage));
      stage.apply({ image: 'mysql:8.4.9' });
      for (let round = 0; round < reconciles; round += 1) {
        await stage.reconcile();
        stage.advance(300);
        for (const uid of uidsOf(stage)) seen.add(uid);
      }
      await upgraded(stage);
      for (const uid of uidsOf(stage)) seen.add(uid);
      assert.deepEqual([reconciles, seen.size, ...imagesOf(stage)], [reconciles, 6, 'mysql:8.4.9']);
      assert.equal(doubt(stage), undefined);
    }
  });
});

describe('a pod that was made while somebody had edited the StatefulSet', () => {
  for (const [when, settle] of [
    ['', (stage: Stage) => stage.converged()],
    [', also when the operator is upgraded then', upgraded],
  ] as const)
    test(`a member pod that got another image from a hand-edited StatefulSet is replaced by one with the Mysql's spec.image${when}`, async () => {
      await using stage = await aConvergedStage();
      stage.apply({ paused: true });
      await stage.converged();
      editImage(stage, 'mysql:8.4-debug');
      deleteObject(stage.cluster, 'v1', 'Pod', { ...REF, name: 'db-2' });
      for (let seconds = 0; seconds < 60; seconds += 1) stage.advance(1_000);
      assert.ok(imagesOf(stage).has('mysql:8.4-debug'));
      stage.apply({ paused: false });
      await settle(stage);
      assert.deepEqual(imagesOf(stage), new Set(['mysql:8.4']));
    });
});
