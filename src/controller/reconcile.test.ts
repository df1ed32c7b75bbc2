import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aConvergedStage, aStage, isWrite, REF, type Stage, signal } from '../../test/support/stage.ts';
import { deleteObject } from '../../test/support/user-actions.ts';
import { API_VERSION, LABEL } from '../api/object-names-labels-and-ports.ts';
import type { MemberReport, Members } from '../mysql/members-interface.ts';
import { groupName } from './desired/credentials-secret.ts';
import { reconcile } from './reconcile.ts';

describe('a new Mysql', () => {
  test('a new Mysql becomes a Healthy cluster with all its objects, and later reconciles write nothing', async () => {
    await using stage = await aConvergedStage();
    assert.deepEqual(stage.objects(), [
      'ConfigMap db-config',
      'PersistentVolumeClaim data-db-0',
      'PersistentVolumeClaim data-db-1',
      'PersistentVolumeClaim data-db-2',
      'Pod db-0',
      'Pod db-1',
      'Pod db-2',
      'PodDisruptionBudget db',
      'Secret db-certificate',
      'Secret db-credentials',
      'Service db',
      'Service db-nodes',
      'Service db-read',
      'StatefulSet db',
    ]);
    const { resourceVersion } = stage.live('Mysql').metadata;
    for (let hour = 0; hour < 5; hour += 1) {
      stage.advance(3_600_000);
      const result = await stage.reconcile();
      assert.deepEqual([result.state, result.writes, result.again], ['Healthy', 0, false]);
    }
    assert.equal(stage.requests.length, 5 * 9);
    assert.equal(stage.live('Mysql').metadata.resourceVersion, resourceVersion);
  });

  for (const size of [1, 2, 5]) {
    test(`a new Mysql of size ${size} gets all its members, with db-0 as the primary`, async () => {
      await using stage = await aConvergedStage({ size });
      assert.equal(stage.live('Mysql').status.nodes.length, size);
      assert.equal(stage.live('Pod', 'db-0').metadata.labels[LABEL.role], 'primary');
    });
  }

  test('a Mysql whose podTemplate has empty values, as Helm charts write them, converges and causes no further writes', async () => {
    const podTemplate = {
      nodeSelector: {},
      imagePullSecrets: [{ name: '' }],
      topologySpreadConstraints: [],
      tolerations: [{ key: 'db', operator: 'Exists', effect: '' }],
      affinity: { nodeAffinity: {}, podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [] } },
    };
    await using stage = await aConvergedStage({ podTemplate });
    await stage.reconcile();
    assert.ok(!stage.requests.some(isWrite));
  });

  test('a new Mysql on MySQL 5.7 becomes a cluster of three members', async () => {
    await using stage = await aConvergedStage({ image: 'mysql:5.7' });
    assert.equal(stage.live('Mysql').status.nodes.length, 3);
  });

  test('a new Mysql records its bootstrap member in the status before any member is told to start a group', async () => {
    await using stage = await aStage();
    stage.apply();
    for (let reconciles = 0; reconciles < 20 && !stage.live('Mysql').status?.bootstrap; reconciles += 1) {
      assert.ok((await stage.reconcile()).again);
      stage.advance(500);
    }
    assert.equal(stage.live('Mysql').status.bootstrap.member, 'db-0');
    assert.ok([0, 1, 2].every((ordinal) => stage.server(ordinal).state === 'OFFLINE'));
    await stage.reconcile();
    assert.equal(stage.server(0).role, 'PRIMARY');
  });

  test('a new Mysql starts no group while its bootstrap member cannot be recorded in the status', async () => {
    await using stage = await aStage();
    stage.apply();
    stage.intercept = ({ path }) => (path.endsWith('/status') ? { status: 503 } : undefined);
    for (let reconciles = 0; reconciles < 10; reconciles += 1) {
      const result = await stage.reconcile();
      assert.equal(result.failure?.name, 'Retryable');
      stage.advance(500);
    }
    assert.ok([0, 1, 2].every((ordinal) => stage.server(ordinal).state === 'OFFLINE'));
  });
});

describe('a Mysql that is gone', () => {
  test('a reconcile of a Mysql that does not exist makes one API request and writes nothing', async () => {
    await using stage = await aStage();
    const result = await stage.reconcile();
    assert.deepEqual(
      [result.state, result.writes, result.again, result.uid, result.failure],
      ['Gone', 0, false, undefined, undefined],
    );
    assert.equal(stage.requests.length, 1);
  });

  /** Deletes the Mysql. The primary's pod is the last to terminate. */
  const remove = async ({ cluster, pass }: Stage) => {
    cluster.api.delete(cluster.api.kindOf(API_VERSION, 'Mysql'), REF.namespace, REF.name);
    cluster.settle();
    await pass(4_000);
  };

  test('a deleted Mysql leaves its volumes and passwords to the next Mysql of the same name', async () => {
    await using stage = await aConvergedStage();
    const { data } = stage.live('Secret', 'db-credentials');
    const { data: certificate } = stage.live('Secret', 'db-certificate');
    const groupName = 'cccccccc-cccc-4ccc-8ccc-cccccccccccc';
    assert.ok(stage.cluster.model.write(stage.server(0), groupName));
    await remove(stage);
    assert.equal((await stage.reconcile()).writes, 0);
    assert.deepEqual(stage.objects(), [
      'PersistentVolumeClaim data-db-0',
      'PersistentVolumeClaim data-db-1',
      'PersistentVolumeClaim data-db-2',
      'Secret db-certificate',
      'Secret db-credentials',
    ]);
    stage.apply();
    assert.equal((await stage.converged()).state, 'Healthy');
    assert.deepEqual(stage.live('Secret', 'db-credentials').data, data);
    assert.deepEqual(stage.live('Secret', 'db-certificate').data, certificate);
    assert.match(stage.live('Mysql').status.bootstrap.executed, new RegExp(groupName));
  });

  test('a deleted Mysql leaves no object behind when storage.whenDeleted is Delete', async () => {
    await using stage = await aConvergedStage({ storage: { whenDeleted: 'Delete' } });
    await remove(stage);
    assert.deepEqual(stage.objects(), []);
  });

  test('a deleted Mysql keeps its credentials Secret when storage.whenDeleted was changed from Delete to Retain', async () => {
    await using stage = await aConvergedStage({ storage: { whenDeleted: 'Delete' } });
    const { data } = stage.live('Secret', 'db-credentials');
    stage.apply({ storage: { whenDeleted: 'Retain' } });
    await stage.converged();
    await remove(stage);
    assert.deepEqual(stage.live('Secret', 'db-credentials').data, data);
  });

  for (const [first, last, left] of [
    ['Delete', 'Retain', 5],
    ['Retain', 'Delete', 0],
  ] as const) {
    test(`a deleted Mysql leaves ${left} objects when storage.whenDeleted changed from ${first} to ${last} during hibernation`, async () => {
      await using stage = await aConvergedStage({ storage: { whenDeleted: first } });
      stage.apply({ size: 0, storage: { whenDeleted: first } });
      assert.equal((await stage.converged()).state, 'Hibernated');
      stage.apply({ size: 0, storage: { whenDeleted: last } });
      await stage.converged();
      await remove(stage);
      assert.equal(stage.objects().length, left);
    });
  }
});

describe('an upgrade that leaves out a series', () => {
  const template = (stage: Stage) => stage.live('StatefulSet').spec.template;
  const uids = (stage: Stage) => [0, 1, 2].map((ordinal) => stage.live('Pod', `db-${ordinal}`).metadata.uid);
  const versions = (stage: Stage) => [0, 1, 2].map((ordinal) => stage.server(ordinal).version);

  test('an upgrade from MySQL 8.0 straight to 9.1 is Invalid and touches no member, but succeeds by way of 8.4 as the status advises', async () => {
    await using stage = await aConvergedStage({ image: 'mysql:8.0.36' });
    const before = [template(stage), uids(stage)];
    stage.apply({ image: 'mysql:9.1' });
    assert.equal((await stage.converged()).state, 'Invalid');
    assert.deepEqual([template(stage), uids(stage)], before);
    const { nodes, primary, conditions } = stage.live('Mysql').status;
    assert.deepEqual([nodes.length, primary], [3, 'db-0']);
    assert.match(conditions[0].message, /upgrade to 8\.4 first/);

    for (const [image, version] of [
      ['mysql:8.4', '8.4.0'],
      ['mysql:9.1', '9.1.0'],
    ] as const) {
      stage.apply({ image });
      assert.equal((await stage.converged()).state, 'Healthy');
      assert.deepEqual(versions(stage), [version, version, version]);
    }
  });

  test('when an image tag without a version hides an upgrade that skips a MySQL series, the rollout stops at the first member, and reverting the image repairs that member', async () => {
    await using stage = await aConvergedStage({ image: 'mysql:8.0.36' });
    stage.apply({ image: 'mysql:newest' });
    const { state, message } = await stage.converged();
    assert.equal(state, 'WaitingForPods');
    assert.match(message, /db-2 does not start: its volume holds data of MySQL 8\.0\.36, which/);
    assert.equal(stage.live('Mysql').status.nodes.length, 2);
    stage.apply({ image: 'mysql:8.0.36' });
    assert.equal((await stage.converged()).state, 'Healthy');
  });
});

describe('a StatefulSet that is deleted with --cascade=orphan', () => {
  test('a StatefulSet that is deleted with --cascade=orphan is recreated and adopts its pods, without an outage', async () => {
    await using stage = await aConvergedStage();
    const { api } = stage.cluster;
    const uids = () => [0, 1, 2].map((ordinal) => stage.live('Pod', `db-${ordinal}`).metadata.uid);
    const before = uids();
    api.delete(api.kindOf('apps/v1', 'StatefulSet'), REF.namespace, REF.name, { propagation: 'Orphan' });
    for (let state = ''; state !== 'Healthy';) {
      ({ state } = await stage.reconcile());
      assert.equal(stage.live('Mysql').status.primary, 'db-0', state);
      stage.cluster.settle();
    }
    assert.deepEqual(uids(), before);
  });
});

describe('a larger storage size', () => {
  test('raising spec.storage.size causes no failure while the volume claims are still unbound', async () => {
    await using stage = await aStage();
    const storage = { storageClassName: 'missing' };
    stage.apply({ storage });
    await stage.converged();
    stage.apply({ storage: { ...storage, size: '20Gi' } });
    assert.equal((await stage.converged()).failure, undefined);
    const { conditions } = stage.live('Mysql').status;
    assert.match(conditions[0].message, /unbound/);
    assert.equal(conditions[3].reason, 'AsExpected');
  });
});

describe('a service account that the spec no longer names', () => {
  test('a serviceAccountName that is removed from spec.podTemplate is removed from the StatefulSet', async () => {
    await using stage = await aConvergedStage({ podTemplate: { serviceAccountName: 'special' } });
    stage.apply({ podTemplate: {} });
    await stage.converged();
    const { spec } = stage.live('StatefulSet').spec.template;
    assert.deepEqual([spec.serviceAccountName, spec.serviceAccount], [undefined, undefined]);
  });
});

describe('a Mysql that is deleted and applied again at once', () => {
  test('a Mysql that is deleted and recreated at once gets its StatefulSet only after the old pods have terminated', async () => {
    await using stage = await aConvergedStage();
    deleteObject(stage.cluster, API_VERSION, 'Mysql', REF);
    stage.apply();
    const waiting = await stage.reconcile();
    assert.match(
      waiting.message,
      /^Waiting for the pods of the deleted Mysql of this name to end: db-0, db-1 and db-2\.$/,
    );
    assert.equal(waiting.again, true);
    assert.equal(stage.live('StatefulSet'), undefined);
    assert.equal((await stage.converged()).state, 'Healthy');
  });
});

describe('a StatefulSet that is deleted by hand', () => {
  test('deleting the StatefulSet by hand loses no data, even when storage.whenDeleted is Delete', async () => {
    await using stage = await aConvergedStage({ storage: { whenDeleted: 'Delete' } });
    assert.ok(stage.cluster.model.write(stage.server(0), 'cccccccc-cccc-4ccc-8ccc-cccccccccccc'));
    const { api } = stage.cluster;
    api.delete(api.kindOf('apps/v1', 'StatefulSet'), REF.namespace, REF.name);
    stage.cluster.settle();
    assert.equal((await stage.converged()).state, 'Healthy');
    assert.match(stage.live('Mysql').status.bootstrap.executed, /cccccccc/);
  });
});

describe('a group of one that is halted by a member that died while it joined', () => {
  test('when a joining member dies and so blocks the writes of a one-member group, the group recovers and loses no acknowledged write', async () => {
    await using stage = await aConvergedStage({ size: 2 });
    const { model } = stage.cluster;
    const write = () => model.write(stage.server(0), groupName(REF.namespace, REF.name));
    model.leave(stage.server(1));
    assert.equal(write(), true);
    model.join(stage.server(1), [stage.server(0).host]);
    model.killWhileJoining(stage.server(1));
    assert.equal(write(), false);
    await stage.pass(30_000);
    assert.equal((await stage.converged()).state, 'Healthy');
    assert.equal(write(), true);
    assert.equal(model.lostWrites(REF.namespace, REF.name), '');
    assert.deepEqual(model.violations, []);
  });
});

describe('a reconcile', () => {
  test('a reconcile that meets both a permanent and a retryable API error returns the retryable error', async () => {
    await using stage = await aStage();
    stage.apply();
    stage.intercept = (sent) => {
      if (isWrite(sent) && sent.path.endsWith('/configmaps/db-config')) return { status: 403 };
      if (isWrite(sent) && sent.path.endsWith('/services/db-read')) return { status: 500 };
      return undefined;
    };
    assert.equal((await stage.reconcile()).failure?.name, 'Retryable');
  });

  test('a reconcile fails as retryable and writes nothing when the pods cannot be listed', async () => {
    await using stage = await aConvergedStage();
    stage.intercept = ({ path }) => (path.endsWith('/pods') ? { status: 503 } : undefined);
    await assert.rejects(stage.reconcile(), { name: 'Retryable' });
    assert.ok(!stage.requests.some(isWrite));
  });

  test("a reconcile leaves somebody else's Service of the same name alone, reports NameConflict and creates the other objects", async () => {
    await using stage = await aStage();
    const { api } = stage.cluster;
    const foreign = api.create(api.kindOf('v1', 'Service'), REF.namespace, {
      metadata: { name: 'db' },
      spec: { ports: [{ port: 80 }] },
    });
    stage.apply();
    assert.equal((await stage.converged()).state, 'NameConflict');
    assert.deepEqual(stage.live('Service'), foreign);
    assert.ok(stage.live('Service', 'db-read'));
  });

  test('a reconcile queries the members again instead of reporting an outage when their reports contradict each other', async (t) => {
    await using stage = await aConvergedStage({ size: 2 });
    const { members } = stage.ports;
    const report = members.report.bind(members);
    let last: readonly MemberReport[] = [];
    /** Runs one reconcile in which `change` alters the members' reports. */
    const reconcileWith = async (change: (now: readonly MemberReport[]) => readonly MemberReport[]) => {
      const { mock } = t.mock.method(members, 'report', async (...args: Parameters<Members['report']>) => {
        last = await report(...args);
        return [...change(last)];
      });
      return reconcile(REF, stage.ports, signal()).finally(() => mock.restore());
    };
    await reconcileWith((now) => now);
    const [oldView] = last;
    stage.apply({ size: 3 });
    await stage.converged();
    let asked = 0;
    const { state, writes } = await reconcileWith((now) => {
      asked += 1;
      // The first reports disagree: db-0 was queried before db-2 joined, db-1 afterwards, and db-2 just
      // before its join.
      return asked === 1
        ? now.map((one, ordinal) => {
            if (ordinal === 0) return oldView ?? one;
            return ordinal === 2 && one.answered ? { ...one, state: 'OFFLINE', viewId: undefined } : one;
          })
        : now;
    });
    assert.deepEqual([state, writes, asked], ['Healthy', 0, 2]);

    /** Reconciles while each member reports another view, for the first `times` observations. */
    const reconcileWhileChanging = async (times: number, step: number) => {
      let observations = 0;
      const result = await reconcileWith((now) => {
        observations += 1;
        if (observations > times) return now;
        return now.map((one, ordinal) => ({ ...one, viewId: `1:${observations * step + ordinal}` }));
      });
      return [result.state, observations];
    };
    assert.deepEqual(await reconcileWhileChanging(3, 1), ['Healthy', 4]);
    // The observations are bounded, and end early if the views no longer change.
    assert.deepEqual(await reconcileWhileChanging(9, 1), ['QuorumLost', 5]);
    assert.deepEqual(await reconcileWhileChanging(9, 0), ['QuorumLost', 2]);
  });

  test('a reconcile queries the members only twice while one is unresponsive, even if the views of the others keep changing', async (t) => {
    await using stage = await aConvergedStage();
    const { members } = stage.ports;
    const report = members.report.bind(members);
    let observations = 0;
    t.mock.method(members, 'report', async (...args: Parameters<Members['report']>) => {
      observations += 1;
      return (await report(...args)).map((one, ordinal) =>
        ordinal === 2
          ? { answered: false, name: one.name, why: 'did not answer in time' }
          : { ...one, viewId: `1:${observations + ordinal}` },
      );
    });
    assert.deepEqual([(await stage.reconcile()).state, observations], ['QuorumLost', 2]);
  });

  for (const size of [1, 3])
    test(`a Mysql of size ${size} whose pods are Ready reports an outage only after all members miss two queries`, async (t) => {
      await using stage = await aConvergedStage({ size });
      const { members } = stage.ports;
      const report = members.report.bind(members);
      /** Runs one reconcile in which no member responds to the first `misses` queries. */
      const reconcileMissing = async (misses: number) => {
        let queries = 0;
        const { mock } = t.mock.method(members, 'report', async (...args: Parameters<Members['report']>) => {
          queries += 1;
          const reports = await report(...args);
          return queries > misses
            ? reports
            : reports.map(({ name }) => ({ answered: false, name, why: 'did not answer in time' }));
        });
        const result = await reconcile(REF, stage.ports, signal()).finally(() => mock.restore());
        return { ...result, queries };
      };
      assert.partialDeepStrictEqual(await reconcileMissing(1), { state: 'Healthy', writes: 0, queries: 2 });
      assert.partialDeepStrictEqual(await reconcileMissing(Infinity), { state: 'FullOutage', queries: 2 });
      // Once the status shows the outage, a reconcile waits for only one timeout.
      assert.partialDeepStrictEqual(await reconcileMissing(Infinity), { state: 'FullOutage', queries: 1 });
    });
});
