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
 * Returns the StatefulSet as it is after an operator upgrade that changed the pod template. The revisions in
 * `alike` are recorded as equivalent to the new one.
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
  test('a rollout replaces secondaries first, one at a time', () => {
    const { decision } = outdated(0, 1, 2).decide();
    assert.equal(decision.state, 'RollingOut');
    assert.deepEqual(steps(decision), ['delete Pod/db-2']);
    assert.deepEqual(steps(outdated(0, 1).decide().decision), ['delete Pod/db-1']);
  });

  test('a rollout switches the primary over to an up-to-date member, preferring the one in spec.primary', () => {
    assert.deepEqual(steps(outdated(0).decide().decision), ['setPrimary db-2 via db-0']);
    assert.deepEqual(steps(outdated(0).spec({ primary: 1 }).decide().decision), ['setPrimary db-1 via db-0']);
  });

  test("a rollout deletes the primary's pod when the MySQL versions do not allow a switchover", () => {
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

  test('during a rollout, the status message says why the MySQL versions do not allow a switchover', () => {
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

  test('a rollout replaces the old primary like any secondary after the switchover', () => {
    const cluster = aCluster().online(1).pod(0, { outdated: true });
    assert.deepEqual(steps(cluster.decide().decision), ['delete Pod/db-0']);
  });

  test("a rollout of a one-member cluster simply deletes that member's pod", () => {
    const { decision } = aCluster({ size: 1 }).online().pod(0, { outdated: true }).decide();
    assert.deepEqual(steps(decision), ['delete Pod/db-0']);
  });

  test('a rollout replaces no pod while any member is not ONLINE', () => {
    const cluster = outdated(0, 1).inView('v', [0, 1, 2], { primary: 0, sees: { 2: 'RECOVERING' } });
    assert.equal(cluster.decide().decision.state, 'Joining');
    assert.deepEqual(steps(cluster.decide().decision), []);
  });

  test('a rollout stops at the first replaced pod when the new image cannot be pulled', () => {
    const cluster = outdated(0, 1)
      .inView('v', [0, 1], { primary: 0 })
      .pod(2, { waiting: 'ImagePullBackOff' });
    const { decision } = cluster.decide();
    assert.equal(decision.state, 'WaitingForPods');
    assert.deepEqual(steps(decision), []);
  });

  test('after an operator upgrade, pods from the earlier operator version are replaced only when they cannot run', () => {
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

  test('a rollout immediately replaces an outdated pod that cannot start', () => {
    // This lets a corrected image repair the cluster without manual steps.
    const cluster = aCluster()
      .inView('v', [0, 1], { primary: 0 })
      .pod(2, { waiting: 'ErrImagePull', outdated: true });
    const { decision } = cluster.decide();
    assert.equal(decision.state, 'RollingOut');
    assert.deepEqual(steps(decision), ['delete Pod/db-2']);
  });

  test('a rollout does not delete an outdated pod whose mysqld is unresponsive until the pod that it replaced previously is back', () => {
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

  test('a rollout does not delete a broken pod that is up to date or already being deleted', () => {
    const broken = aCluster().inView('v', [0, 1], { primary: 0 }).pod(2, { waiting: 'ErrImagePull' });
    assert.deepEqual(steps(broken.decide().decision), []);
    assert.deepEqual(steps(broken.pod(2, { outdated: true, deleting: true }).decide().decision), []);
  });

  test('a rollout does not interrupt a member that is cloning', () => {
    const cluster = aCluster().inView('v', [0, 1], { primary: 0 }).pod(2, { outdated: true });
    assert.deepEqual(steps(cluster.offline(2, '', { cloning: true }).decide().decision), []);
  });

  test('a rollout does not replace a running pod during a full outage', () => {
    // The member of that pod may be the one with the most transactions.
    const cluster = aCluster().bootstrapped().offline(0).pod(0, { outdated: true }).silent(1);
    assert.deepEqual(steps(cluster.decide().decision), []);
  });

  test('a rollout replaces an outdated, unresponsive pod before the first bootstrap, so that a bad image or setting can be corrected', () => {
    const cluster = aCluster().pod(0, { outdated: true }).silent(0);
    assert.deepEqual(steps(cluster.decide().decision), ['delete Pod/db-0']);
  });

  test('a rollout waits until the StatefulSet controller has observed the new pod template', () => {
    const { decision } = outdated(0, 1, 2).notRolledOut().decide();
    assert.deepEqual([decision.state, steps(decision)], ['RollingOut', []]);
    assert.ok(decision.transitional);
    // No event shows when the StatefulSet controller has seen a change, so the reconciler requeues even while
    // it waits for the user.
    const stuck = aCluster().inView('v', [0, 1], { primary: 0 }).pod(2, { waiting: 'ImagePullBackOff' });
    assert.equal(stuck.decide().decision.transitional, false);
    assert.equal(stuck.notRolledOut().decide().decision.transitional, true);
  });

  test('a Mysql is RollingOut instead of Healthy until its StatefulSet has the newest spec', () => {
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

  test("a rollout's pod deletion names the UID and resourceVersion of the pod that was observed", () => {
    const [action] = outdated(2).decide().decision.actions;
    assert.deepEqual(action, {
      do: 'delete',
      target: { kind: 'Pod', namespace: 'shop', name: 'db-2', uid: 'pod-2-uid', resourceVersion: '5' },
      gracePeriodSeconds: 120,
    });
  });
});
