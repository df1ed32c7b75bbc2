import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aConvergedStage, aStage, REF, type Stage, signal } from '../../../test/support/stage.ts';
import {
  ANNOTATION,
  API_VERSION,
  secretName,
  selectorLabels,
} from '../../api/object-names-labels-and-ports.ts';
import { textAt } from '../../dev/fakes/kubernetes/index.ts';
import { observe } from './observe.ts';

const observeOnce = ({ ports }: Stage) => observe(REF, ports, signal());
const paths = ({ requests }: Stage) => requests.map(({ method, path }) => `${method} ${path}`);

describe('a reconcile finds nothing', () => {
  test('of a Mysql that does not exist, after one request', async () => {
    await using stage = await aStage();
    assert.equal(await observeOnce(stage), undefined);
    assert.equal(stage.requests.length, 1);
  });

  test('of a Mysql that is being deleted', async () => {
    await using stage = await aStage();
    stage.cluster.applyYaml(
      JSON.stringify({
        apiVersion: API_VERSION,
        kind: 'Mysql',
        metadata: { ...REF, finalizers: ['example.com/of-somebody'] },
        spec: { size: 3, image: 'mysql:8.4' },
      }),
    );
    assert.ok(await observeOnce(stage));
    stage.cluster.api.delete(stage.cluster.api.kindOf(API_VERSION, 'Mysql'), REF.namespace, REF.name);
    assert.equal(await observeOnce(stage), undefined);
  });
});

describe('a reconcile of a converged cluster', () => {
  test('sees all of it: children, pods, volumes, members, accounts', async () => {
    await using stage = await aConvergedStage();
    const observed = await observeOnce(stage);
    assert.deepEqual(
      Object.entries(observed?.children ?? {}).map(([child, object]) => [child, object?.metadata?.name]),
      [
        ['secret', 'db-credentials'],
        ['tls', 'db-certificate'],
        ['configMap', 'db-config'],
        ['nodesService', 'db-nodes'],
        ['primaryService', 'db'],
        ['readService', 'db-read'],
        ['disruptionBudget', 'db'],
        ['statefulSet', 'db'],
      ],
    );
    assert.deepEqual(
      observed?.pods.map((pod) => pod.metadata?.name),
      ['db-0', 'db-1', 'db-2'],
    );
    assert.deepEqual(
      observed?.claims.map((claim) => claim.metadata?.name),
      ['data-db-0', 'data-db-1', 'data-db-2'],
    );
    assert.deepEqual(
      observed?.reports.map((report) => report.answered && [report.name, report.state]),
      [
        ['db-0', 'ONLINE'],
        ['db-1', 'ONLINE'],
        ['db-2', 'ONLINE'],
      ],
    );
    assert.equal(observed?.access?.operator.password, 'password-1');
    assert.deepEqual(observed?.warnings, {});
    assert.deepEqual(observed?.at, stage.ports.clock());
  });

  test('costs nine reads; after the first one, all are sent before one is answered', async () => {
    await using stage = await aConvergedStage({}, { usesSockets: true });
    const all = Promise.withResolvers<undefined>();
    stage.intercept = () => {
      if (stage.requests.length === 1) return undefined;
      if (stage.requests.length === 9) all.resolve(undefined);
      return all.promise;
    };
    await observeOnce(stage);
    assert.equal(stage.requests.length, 9);
    assert.ok(paths(stage).every((path) => path.startsWith('GET ')));
  });
});

describe('a Mysql that changed after we read it', () => {
  const note = ({ cluster: { api } }: Stage, generation: string) =>
    api.patch(api.kindOf('apps/v1', 'StatefulSet'), REF.namespace, REF.name, 'merge', {
      metadata: { annotations: { [ANNOTATION.generation]: generation } },
    });

  test('is read again, so that we do not undo what another reconcile has applied since', async () => {
    await using stage = await aConvergedStage();
    stage.intercept = () => {
      if (stage.requests.length !== 2) return undefined;
      // The spec changes after the Mysql has been read, and before the other objects are.
      stage.apply({ size: 5 });
      note(stage, '2');
      return undefined;
    };
    const observed = await observeOnce(stage);
    assert.equal(observed?.mysql.spec.size, 5);
    assert.equal(stage.requests.length, 10);
  });

  test('is read again only once, so that an annotation written by hand holds nothing up', async () => {
    await using stage = await aConvergedStage();
    note(stage, '99');
    const observed = await observeOnce(stage);
    assert.equal(observed?.mysql.spec.size, 3);
    assert.equal(stage.requests.length, 10);
  });

  test('may be gone when it is read again', async () => {
    await using stage = await aConvergedStage();
    note(stage, '99');
    stage.intercept = ({ path }) => {
      const again = stage.requests.length > 1 && path.endsWith(`/mysqls/${REF.name}`);
      return again ? { status: 404, body: { kind: 'Status', status: 'Failure', code: 404 } } : undefined;
    };
    assert.equal(await observeOnce(stage), undefined);
  });
});

describe('a pod with our labels', () => {
  test('is no member when it belongs to another StatefulSet, or has no name of a member', async () => {
    await using stage = await aConvergedStage();
    const labels = selectorLabels(REF.name);
    const { api } = stage.cluster;
    const kind = api.kindOf('v1', 'Pod');
    const owner = { ...stage.live('Pod', 'db-0').metadata.ownerReferences[0], uid: 'another' };
    for (const name of ['debug', 'db-x', 'db-2-0'])
      api.create(kind, REF.namespace, { metadata: { name, labels } });
    api.create(kind, REF.namespace, { metadata: { name: 'db-8', labels, ownerReferences: [owner] } });
    const observed = await observeOnce(stage);
    assert.equal(observed?.pods.length, 3);
  });

  test('is still a member when its StatefulSet was deleted without it', async () => {
    await using stage = await aConvergedStage();
    const { api } = stage.cluster;
    api.delete(api.kindOf('apps/v1', 'StatefulSet'), REF.namespace, REF.name, { propagation: 'Orphan' });
    const observed = await observeOnce(stage);
    assert.equal(observed?.children.statefulSet, undefined);
    assert.equal(observed?.reports.filter(({ answered }) => answered).length, 3);
  });
});

describe('a volume claim with our labels', () => {
  test('is no member’s volume when it has another name', async () => {
    await using stage = await aConvergedStage();
    const { api } = stage.cluster;
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
    for (const name of ['backup-2026', 'data-db-01', 'data-other-3']) {
      const metadata = { name, labels: selectorLabels(REF.name) };
      api.create(api.kindOf('v1', 'PersistentVolumeClaim'), REF.namespace, { metadata, spec });
    }
    const observed = await observeOnce(stage);
    assert.deepEqual(
      observed?.claims.map(({ metadata }) => metadata?.name),
      ['data-db-0', 'data-db-1', 'data-db-2'],
    );
  });
});

describe('a Service with our name', () => {
  test('is found even without our labels', async () => {
    await using stage = await aConvergedStage();
    const { api } = stage.cluster;
    const kind = api.kindOf('v1', 'Service');
    api.delete(kind, REF.namespace, 'db-read');
    api.create(kind, REF.namespace, { metadata: { name: 'db-read' }, spec: { ports: [{ port: 80 }] } });
    const observed = await observeOnce(stage);
    assert.deepEqual(observed?.children.readService?.spec?.ports?.[0]?.port, 80);
    assert.equal(stage.requests.length, 10);
  });
});

describe('a member', () => {
  test('is not asked while the Secret is incomplete', async () => {
    await using stage = await aConvergedStage();
    const { api } = stage.cluster;
    api.delete(api.kindOf('v1', 'Secret'), REF.namespace, secretName(REF.name));
    const observed = await observeOnce(stage);
    assert.equal(observed?.access, undefined);
    assert.deepEqual(
      observed?.reports.map((report) => report.answered),
      [false, false, false],
    );
  });
});

const warnings = async (stage: Stage) => Object.values((await observeOnce(stage))?.warnings ?? {});

describe('the cause of a pod that cannot be created', () => {
  const quota = (pods: string) => ({
    metadata: { name: 'few' },
    spec: { hard: { pods } },
  });

  test('is in the newest Event of the StatefulSet, which is read only while pods are missing', async () => {
    await using stage = await aStage();
    const { api } = stage.cluster;
    api.create(api.kindOf('v1', 'ResourceQuota'), REF.namespace, quota('2'));
    stage.apply();
    await stage.reconcile();
    const observed = await observeOnce(stage);
    assert.equal(observed?.pods.length, 2);
    const { uid } = stage.live('StatefulSet').metadata;
    assert.match(observed?.warnings[uid] ?? '', /exceeded quota: few/);

    api.update(api.kindOf('v1', 'ResourceQuota'), REF.namespace, 'few', quota('9'));
    stage.cluster.settle();
    stage.requests.length = 0;
    assert.deepEqual(await warnings(stage), []);
    assert.ok(!paths(stage).some((path) => path.endsWith('/events')));
  });

  test('is no longer told once something newer has happened', async () => {
    await using stage = await aStage();
    const { api } = stage.cluster;
    api.create(api.kindOf('v1', 'ResourceQuota'), REF.namespace, quota('2'));
    stage.apply();
    await stage.reconcile();
    const set = stage.live('StatefulSet');
    stage.advance(1_000);
    api.create(api.kindOf('v1', 'Event'), REF.namespace, {
      metadata: { name: 'db.newer' },
      involvedObject: { kind: 'StatefulSet', name: 'db', namespace: 'default', uid: set.metadata.uid },
      type: 'Normal',
      reason: 'SuccessfulCreate',
      lastTimestamp: stage.ports.clock().toISOString(),
    });
    assert.deepEqual(await warnings(stage), []);
  });

  test('is not taken from an earlier StatefulSet of the same name', async () => {
    await using stage = await aStage();
    const { api } = stage.cluster;
    stage.apply();
    await stage.reconcile();
    api.create(api.kindOf('v1', 'Event'), REF.namespace, {
      metadata: { name: 'db.earlier' },
      involvedObject: { kind: 'StatefulSet', name: 'db', namespace: 'default', uid: 'earlier' },
      type: 'Warning',
      message: 'exceeded quota',
      lastTimestamp: stage.ports.clock().toISOString(),
    });
    stage.apply({ size: 5 });
    stage.intercept = ({ method, path }) =>
      method === 'GET' && path.endsWith('/pods')
        ? { status: 200, body: { kind: 'PodList', metadata: {}, items: [] } }
        : undefined;
    assert.deepEqual(await warnings(stage), []);
    assert.ok(paths(stage).some((path) => path.endsWith('/events')));
  });
});

describe('the cause of a pod that does not start on its node', () => {
  /** The pod waits for a Secret that is not there yet, for example because its name was misspelt. */
  async function aHeldUpStage(): Promise<Stage> {
    const stage = await aStage();
    stage.apply({ size: 1, credentialsSecret: 'later' });
    await stage.reconcile();
    return stage;
  }

  test('is in the newest Event of the pod, which is read once the start takes long', async () => {
    await using stage = await aHeldUpStage();
    stage.advance(9_000);
    stage.requests.length = 0;
    assert.deepEqual(await warnings(stage), []);
    assert.ok(!paths(stage).some((path) => path.endsWith('/events')));

    stage.advance(1_000);
    const { uid } = stage.live('Pod', 'db-0').metadata;
    assert.match((await observeOnce(stage))?.warnings[uid] ?? '', /secret "later" not found/);

    const { api } = stage.cluster;
    const data = { 'root-password': 'cm9vdA==' };
    api.create(api.kindOf('v1', 'Secret'), REF.namespace, { metadata: { name: 'later' }, data });
    stage.cluster.settle();
    assert.deepEqual(await warnings(stage), []);
  });

  test('is not taken from an earlier pod of the same name', async () => {
    await using stage = await aHeldUpStage();
    const { api } = stage.cluster;
    api.delete(api.kindOf('v1', 'Pod'), REF.namespace, 'db-0');
    stage.advance(0);
    for (const event of api.list(api.kindOf('v1', 'Event'), REF.namespace)) {
      if (textAt(event, 'involvedObject', 'uid') !== stage.live('Pod', 'db-0').metadata.uid) continue;
      api.delete(api.kindOf('v1', 'Event'), REF.namespace, textAt(event, 'metadata', 'name') ?? '');
    }
    stage.advance(10_000);
    assert.deepEqual(await warnings(stage), []);
  });
});
