import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, gtids, secondsAgo, steps, writtenSet } from '../../../test/support/cluster.ts';
import { scalingDown } from './scaling-down.ts';

describe('a scale-up', () => {
  test('raises the replicas once every member is ONLINE', () => {
    const { decision } = aCluster({ size: 5 }).replicas(3).online().decide();
    assert.equal(decision.state, 'ScalingUp');
    assert.equal(writtenSet(decision)?.spec?.replicas, 5);
    assert.deepEqual(steps(decision), []);
  });

  test('waits while a member is still joining', () => {
    const cluster = aCluster({ size: 5 }).replicas(3).inView('v', [0, 1], { primary: 0 }).offline(2);
    assert.equal(writtenSet(cluster.decide().decision), undefined);
  });
});

describe('a scale-down', () => {
  test('moves the primary to the lowest member that stays, or to the preferred one', () => {
    const cluster = aCluster({ size: 2 }).replicas(3).online(2);
    const { decision } = cluster.decide();
    assert.equal(decision.state, 'ScalingDown');
    assert.deepEqual(steps(decision), ['setPrimary db-0 via db-2']);
    assert.deepEqual(steps(cluster.spec({ primary: 1 }).decide().decision), ['setPrimary db-1 via db-2']);
  });

  test('keeps a primary that cannot hand over until the other members have left', () => {
    // MySQL 5.7 has no command that makes another member the primary.
    const cluster = aCluster({ size: 1 }).replicas(3).online(1);
    for (const ordinal of [0, 1, 2]) cluster.version(ordinal, '5.7.44');
    assert.deepEqual(steps(cluster.decide().decision), ['leave db-2']);
    cluster.inView('v', [0, 1], { primary: 1 }).offline(2);
    for (const ordinal of [0, 1]) cluster.version(ordinal, '5.7.44');
    assert.deepEqual(steps(cluster.decide().decision), ['leave db-1']);
  });

  test('commands members out of the group one at a time, the highest first', () => {
    const first = aCluster({ size: 1 }).replicas(3).online().decide().decision;
    assert.deepEqual(steps(first), ['leave db-2']);
    assert.equal(writtenSet(first), undefined);
    const second = aCluster({ size: 1 }).replicas(3).inView('v', [0, 1], { primary: 0 }).offline(2).decide();
    assert.deepEqual(steps(second.decision), ['leave db-1']);
    assert.equal(writtenSet(second.decision), undefined);
  });

  test('lowers the replicas once the group lists none of those members; they do not join again', () => {
    const cluster = aCluster({ size: 1 }).replicas(3).inView('v', [0], { primary: 0 }).offline(1).offline(2);
    const { decision } = cluster.decide();
    assert.equal(decision.state, 'ScalingDown');
    assert.equal(writtenSet(decision)?.spec?.replicas, 1);
    assert.deepEqual(steps(decision), []);
  });

  test('waits for a member that the group still lists, even when it does not answer', () => {
    const cluster = aCluster({ size: 2 })
      .replicas(3)
      .inView('v', [0, 1], { primary: 0, sees: { 2: 'UNREACHABLE' } })
      .silent(2);
    const { decision } = cluster.decide();
    assert.equal(decision.state, 'ScalingDown');
    assert.deepEqual(steps(decision), []);
    assert.equal(writtenSet(decision), undefined);
  });

  test('names a member that works in the group but does not answer us, with the way out', () => {
    const { decision } = aCluster({ size: 2 })
      .replicas(3)
      .online()
      .silent(2, 'refuses the password')
      .decide();
    assert.equal(
      decision.message,
      'Waiting for db-2 to leave the group: db-2 refuses the password. If that stays so, delete the pod of db-2.',
    );
    const heard = aCluster({ size: 2 }).replicas(3).online().decide().decision;
    assert.equal(heard.message, 'Waiting for db-2 to leave the group.');
  });

  test('gives no command to a member that says it has left, only time to be expelled', () => {
    const { decision } = aCluster({ size: 2 }).replicas(3).online().offline(2).decide();
    assert.equal(decision.state, 'ScalingDown');
    assert.deepEqual(steps(decision), []);
    assert.equal(writtenSet(decision), undefined);
  });

  test('removes nobody without a group, whichever rule is asked first', () => {
    const { facts } = aCluster({ size: 1 }).replicas(3).offline(0).offline(1).offline(2).decide();
    assert.equal(scalingDown(facts), undefined);
  });

  test('removes at once a member that never ran', () => {
    const cluster = aCluster({ size: 3 }).replicas(5).inView('v', [0, 1, 2], { primary: 0 });
    const { decision } = cluster.pod(3, { unscheduled: 'full' }).withoutPod(4).decide();
    assert.equal(writtenSet(decision)?.spec?.replicas, 3);
  });

  test('waits while a member that stays is not ONLINE', () => {
    const cluster = aCluster({ size: 2 }).replicas(3).inView('v', [0, 2], { primary: 0 }).offline(1);
    const { decision } = cluster.decide();
    assert.equal(decision.state, 'Joining');
    assert.deepEqual(steps(decision), ['join db-1 to db-0, db-2']);
    assert.equal(writtenSet(decision), undefined);
  });
});

describe('scaling without a group', () => {
  test('adds new members at once when there never was a group, even while a pod cannot run', () => {
    const { decision } = aCluster({ size: 3 }).replicas(1).pod(0, { unscheduled: 'full' }).decide();
    assert.equal(decision.state, 'ScalingUp');
    assert.equal(writtenSet(decision)?.spec?.replicas, 3);
  });

  test('raises replicas that somebody lowered by hand, as far as there are volumes', () => {
    // Those volumes may hold the newest data. Nobody starts the group before their members are back.
    const lowered = aCluster({ size: 3 }).replicas(1).offline(0, gtids('1-5')).bootstrapped(0, gtids('1-5'));
    const { decision } = lowered.claims(2).decide();
    assert.equal(decision.state, 'ScalingUp');
    assert.equal(writtenSet(decision)?.spec?.replicas, 3);
    assert.deepEqual(steps(decision), []);
    const grown = lowered.claims(1).decide().decision;
    assert.deepEqual(steps(grown), [`bootstrap db-0 at ${gtids('1-5')}`], 'no volume, nobody to ask');
    assert.equal(writtenSet(grown), undefined);
  });

  test('removes only members without a timeline when there never was a group', () => {
    const young = aCluster({ size: 1 })
      .replicas(3)
      .pod(1, { unscheduled: 'full' })
      .pod(2, { unscheduled: 'full' });
    const { decision } = young.decide();
    assert.equal(decision.state, 'ScalingDown');
    assert.equal(writtenSet(decision)?.spec?.replicas, 1);
    assert.equal(writtenSet(young.claims(1).decide().decision)?.spec?.replicas, 1, 'no volume, no history');
    const kept = young.claims(3, secondsAgo(86_400));
    assert.equal(kept.decide().decision.state, 'WaitingForPods');
    assert.equal(writtenSet(kept.decide().decision), undefined);
  });

  test('removes nobody when there was a group', () => {
    const cluster = aCluster({ size: 1 }).replicas(3).bootstrapped().silent(2);
    assert.equal(writtenSet(cluster.decide().decision), undefined);
  });
});
