import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, type ClusterBuilder, MARKER, uuidOf } from '../../../test/support/cluster.ts';
import { quorateGroup } from './group-from-majority-view.ts';

const groupOf = (cluster: ClusterBuilder, preferred?: string) =>
  quorateGroup(cluster.observed().reports, preferred);

describe('a group', () => {
  test('is made of all members in one view', () => {
    const group = groupOf(aCluster().online(1));
    assert.equal(group?.viewId, 'view:1');
    assert.equal(group?.primary, uuidOf(1));
    assert.equal(group?.peers.length, 3);
  });

  test('is made of two members out of three when the third is unreachable', () => {
    const group = groupOf(
      aCluster()
        .inView('v', [0, 1], { primary: 0, sees: { 2: 'UNREACHABLE' } })
        .silent(2),
    );
    assert.equal(group?.primary, uuidOf(0));
    assert.deepEqual(
      group?.peers.map(({ state }) => state),
      ['ONLINE', 'ONLINE', 'UNREACHABLE'],
    );
  });

  test('is the one on the newer timeline, however small', () => {
    const cluster = aCluster().inView('old:2', [1, 2], { primary: 1 });
    assert.equal(groupOf(cluster.inView('new:1', [0], { primary: 0, executed: MARKER }))?.viewId, 'new:1');
  });

  test('is not half of four members', () => {
    const half = aCluster({ size: 4 }).inView('v', [0, 1], { sees: { 2: 'ONLINE', 3: 'ONLINE' } });
    assert.equal(groupOf(half.silent(2).silent(3)), undefined);
  });

  test('is no view in which half of the members are unreachable', () => {
    // Half of the view is unreachable, so it has no quorum however many members report it.
    const cluster = aCluster({ size: 4 }).inView('v', [0, 1, 2, 3], {
      sees: { 2: 'UNREACHABLE', 3: 'UNREACHABLE' },
    });
    assert.equal(groupOf(cluster), undefined);
  });

  test('does not count a member that woke with its old view', () => {
    const woken = aCluster().inView('old', [0, 1, 2], { primary: 0 }).inView('new', [1, 2], { primary: 1 });
    assert.equal(groupOf(woken)?.primary, uuidOf(1));
    assert.equal(groupOf(woken.silent(2)), undefined, 'nor does one of the two that are left');
  });

  test('does not count a member that says it is OFFLINE or in ERROR, whatever view it remembers', () => {
    const { reports } = aCluster().online().observed();
    for (const state of ['OFFLINE', 'ERROR'] as const) {
      const asIfDown = reports.map((report, index) =>
        report.answered && index > 0 ? { ...report, state } : report,
      );
      assert.equal(quorateGroup(asIfDown, undefined), undefined);
    }
  });

  test('is the larger one when two views have a majority', () => {
    // Of two equal views, the one with the recorded member counts, then the one with the lowest ordinal.
    const uneven = aCluster({ size: 5 }).inView('a', [0, 1]).inView('b', [2, 3, 4]);
    assert.equal(groupOf(uneven, 'db-0')?.viewId, 'b');
    const even = aCluster({ size: 4 }).inView('a', [0, 1]).inView('b', [2, 3]);
    assert.equal(groupOf(even, 'db-3')?.viewId, 'b');
    assert.equal(groupOf(even, 'db-9')?.viewId, 'a');
  });

  test('has the roles that most of its members report', () => {
    const { reports } = aCluster().online().observed();
    const oneDoubts = reports.map((report, index) =>
      report.answered && index === 0
        ? { ...report, peers: report.peers.map((peer) => ({ ...peer, role: undefined })) }
        : report,
    );
    assert.equal(quorateGroup(oneDoubts, undefined)?.primary, uuidOf(0));
  });

  test('has no primary while the member with that role is not ONLINE', () => {
    const cluster = aCluster()
      .inView('v', [1, 2], { primary: 0, sees: { 0: 'UNREACHABLE' } })
      .silent(0);
    assert.equal(groupOf(cluster)?.primary, undefined);
  });
});
