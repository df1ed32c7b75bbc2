import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, steps } from '../../../test/support/cluster.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { revisionRecordOn } from '../../api/up-to-date-statefulset-revisions.ts';
import { withDigest } from '../desired/detect-object-drift.ts';
import type { LiveOwnedObjects } from '../desired/owned-objects-table.ts';
import { statefulSet } from '../desired/statefulset.ts';

const outdated = (...ordinals: readonly number[]) => {
  const cluster = aCluster().online();
  for (const ordinal of ordinals) cluster.pod(ordinal, { outdated: true });
  return cluster;
};

/**
 * The StatefulSet as it is after an upgrade of the operator that has changed the template of pods with these
 * revisions.
 */
function upgraded(
  mysql: Mysql,
  live: NonNullable<LiveOwnedObjects['statefulSet']>,
  alike: readonly string[],
) {
  const note = JSON.stringify({ ...revisionRecordOn(live), alike });
  const noted = { ...live, metadata: { ...live.metadata, annotations: { [ANNOTATION.revisions]: note } } };
  const { annotations = {} } = withDigest(
    statefulSet(mysql, { replicas: 3 }, noted, 'operator:1') ?? assert.fail(),
  ).metadata;
  return { ...live, metadata: { ...live.metadata, annotations } };
}

describe('a rollout', () => {
  test('replaces secondaries first, one at a time', () => {
    const { decision } = outdated(0, 1, 2).decide();
    assert.equal(decision.state, 'RollingOut');
    assert.deepEqual(steps(decision), ['delete Pod/db-2']);
    assert.deepEqual(steps(outdated(0, 1).decide().decision), ['delete Pod/db-1']);
  });

  test('hands the primary over to a member that is up to date, if possible the preferred one', () => {
    assert.deepEqual(steps(outdated(0).decide().decision), ['setPrimary db-2 via db-0']);
    assert.deepEqual(steps(outdated(0).spec({ primary: 1 }).decide().decision), ['setPrimary db-1 via db-0']);
  });

  test('deletes the pod of the primary when its version cannot hand over', () => {
    // A primary cannot switch over to a newer version, and in MySQL 5.7 not at all. Instead it leaves the
    // group cleanly.
    const at = (...versions: readonly string[]) => {
      const cluster = outdated(0);
      for (const [ordinal, version] of versions.entries()) cluster.version(ordinal, version);
      return steps(cluster.decide().decision);
    };
    assert.deepEqual(at('8.4.3', '8.4.4', '8.4.4'), ['delete Pod/db-0']);
    assert.deepEqual(at('8.4.10', '9.7.4', '9.7.4'), ['delete Pod/db-0']);
    assert.deepEqual(at('5.7.44-log', '5.7.44-log', '5.7.44-log'), ['delete Pod/db-0']);
    assert.deepEqual(at('8.4.10', '8.4.9', '8.4.9'), ['setPrimary db-2 via db-0']);
    assert.deepEqual(at('8.4.4-log', '8.4.4', '8.4.4'), ['setPrimary db-2 via db-0']);
  });

  test('says why the primary cannot hand over', () => {
    const to = (version: string, ...newer: string[]) => {
      const cluster = outdated(0).version(0, version);
      for (const [index, one] of newer.entries()) cluster.version(index + 1, one);
      return cluster.decide().decision.message;
    };
    assert.match(to('8.4.3', '8.4.4', '8.4.4'), /db-0 is outdated and cannot hand over to a newer version: /);
    assert.match(
      to('5.7.44', '5.7.44', '5.7.44'),
      /cannot hand over on command in MySQL 5\.7\.44: replacing it/,
    );
  });

  test('replaces the old primary like any secondary after the switchover', () => {
    const cluster = aCluster().online(1).pod(0, { outdated: true });
    assert.deepEqual(steps(cluster.decide().decision), ['delete Pod/db-0']);
  });

  test('just replaces the only member of a cluster of one', () => {
    const { decision } = aCluster({ size: 1 }).online().pod(0, { outdated: true }).decide();
    assert.deepEqual(steps(decision), ['delete Pod/db-0']);
  });

  test('replaces nobody while another member is not ONLINE', () => {
    const cluster = outdated(0, 1).inView('v', [0, 1, 2], { primary: 0, sees: { 2: 'RECOVERING' } });
    assert.equal(cluster.decide().decision.state, 'Joining');
    assert.deepEqual(steps(cluster.decide().decision), []);
  });

  test('disturbs only the first member while the new image is bad', () => {
    const cluster = outdated(0, 1)
      .inView('v', [0, 1], { primary: 0 })
      .pod(2, { waiting: 'ImagePullBackOff' });
    const { decision } = cluster.decide();
    assert.equal(decision.state, 'WaitingForPods');
    assert.deepEqual(steps(decision), []);
  });

  test('leaves the pods of an earlier operator alone, until one of them cannot run', () => {
    const cluster = aCluster().online();
    const labelled = (ordinal: number) => ({
      labels: {
        ...cluster.observed().pods[ordinal]?.metadata.labels,
        'controller-revision-hash': 'earlier',
      },
    });
    for (const ordinal of [0, 1, 2]) cluster.pod(ordinal, labelled(ordinal));
    assert.equal(cluster.decide().decision.state, 'RollingOut');
    cluster.child('statefulSet', (live) => upgraded(cluster.observed().mysql, live, ['earlier']));
    const { decision } = cluster.decide();
    assert.deepEqual([decision.state, decision.actions], ['Healthy', []]);
    cluster.silent(2).pod(2, { ...labelled(2), waiting: 'ErrImagePull' });
    assert.deepEqual(steps(cluster.decide().decision), ['delete Pod/db-2']);
  });

  test('replaces an outdated pod at once when it does not serve', () => {
    // This lets a corrected image repair the cluster without manual steps.
    const cluster = aCluster()
      .inView('v', [0, 1], { primary: 0 })
      .pod(2, { waiting: 'ErrImagePull', outdated: true });
    const { decision } = cluster.decide();
    assert.equal(decision.state, 'RollingOut');
    assert.deepEqual(steps(decision), ['delete Pod/db-2']);
  });

  test('keeps a running pod that does not serve while the new revision does not serve either', () => {
    const killed = () => aCluster().inView('v', [0, 1], { primary: 0 }).silent(1).pod(1, { outdated: true });
    for (const cluster of [
      killed().pod(2, { waiting: 'ImagePullBackOff' }),
      killed().pod(2, { outdated: true, deleting: true }),
      killed().withoutPod(2),
    ]) {
      assert.deepEqual(steps(cluster.inView('v', [0], { primary: 0 }).decide().decision), []);
    }
    const alone = killed().inView('v', [0, 2], { primary: 0 });
    assert.deepEqual(steps(alone.decide().decision), ['delete Pod/db-1']);
    const both = killed().inView('v', [0], { primary: 0 }).silent(2).pod(2, { outdated: true });
    assert.deepEqual(steps(both.decide().decision), ['delete Pod/db-1']);
  });

  test('does not delete a broken pod that is up to date or already being deleted', () => {
    const broken = aCluster().inView('v', [0, 1], { primary: 0 }).pod(2, { waiting: 'ErrImagePull' });
    assert.deepEqual(steps(broken.decide().decision), []);
    assert.deepEqual(steps(broken.pod(2, { outdated: true, deleting: true }).decide().decision), []);
  });

  test('does not interrupt a member that is cloning', () => {
    const cluster = aCluster().inView('v', [0, 1], { primary: 0 }).pod(2, { outdated: true });
    assert.deepEqual(steps(cluster.offline(2, '', { cloning: true }).decide().decision), []);
  });

  test('does not touch a running pod while there is no group', () => {
    // That member may be the one with the most transactions.
    const cluster = aCluster().bootstrapped().offline(0).pod(0, { outdated: true }).silent(1);
    assert.deepEqual(steps(cluster.decide().decision), []);
  });

  test('heals a bad image or setting too when there never was a group', () => {
    const cluster = aCluster().pod(0, { outdated: true }).silent(0);
    assert.deepEqual(steps(cluster.decide().decision), ['delete Pod/db-0']);
  });

  test('waits until the StatefulSet controller has looked at the template', () => {
    const { decision } = outdated(0, 1, 2).notRolledOut().decide();
    assert.deepEqual([decision.state, steps(decision)], ['RollingOut', []]);
    assert.ok(decision.transitional);
    // No event shows when the StatefulSet controller has seen a change, so the reconciler requeues even while
    // it waits for the user.
    const stuck = aCluster().inView('v', [0, 1], { primary: 0 }).pod(2, { waiting: 'ImagePullBackOff' });
    assert.equal(stuck.decide().decision.transitional, false);
    assert.equal(stuck.notRolledOut().decide().decision.transitional, true);
  });

  test('is reported instead of Healthy until the StatefulSet has the newest spec', () => {
    const converged = aCluster().online();
    const other = converged.child('statefulSet', (set) => ({
      ...set,
      metadata: { ...set.metadata, annotations: { [ANNOTATION.applied]: 'of the spec before' } },
    }));
    assert.equal(other.decide().decision.state, 'RollingOut');
    const edited = aCluster().online();
    edited.child('statefulSet', (set) => ({ ...set, metadata: { ...set.metadata, labels: {} } }));
    assert.equal(edited.decide().decision.state, 'Healthy');
  });

  test('deletes exactly the pod that was judged', () => {
    const [action] = outdated(2).decide().decision.actions;
    assert.deepEqual(action, {
      do: 'delete',
      target: { kind: 'Pod', namespace: 'shop', name: 'db-2', uid: 'pod-2-uid', resourceVersion: '5' },
    });
  });
});
