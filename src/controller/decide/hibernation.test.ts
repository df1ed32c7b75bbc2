import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, gtids, HISTORY, secondsAgo, writtenSet } from '../../../test/support/cluster.ts';
import { ANNOTATION } from '../../api/names.ts';

describe('a hibernated cluster', () => {
  test('notes how many members it has in the same apply that stops them', () => {
    const { verdict } = aCluster({ size: 0 }).replicas(3).online().decide();
    assert.equal(verdict.state, 'Hibernating');
    assert.equal(writtenSet(verdict)?.spec?.replicas, 0);
    assert.equal(writtenSet(verdict)?.metadata?.annotations?.[ANNOTATION.members], '3');
  });

  test('lets its last writes be archived first', () => {
    const backup = { store: { bucket: 'backups' } };
    const record = { history: HISTORY, since: secondsAgo(600), last: secondsAgo(60), at: secondsAgo(60) };
    const archived = (transactions: string) =>
      aCluster({ size: 0, backup })
        .replicas(3)
        .online()
        .archived({ ...record, gtids: gtids(transactions) })
        .decide().verdict;
    const { state, transitional, actions } = archived('1-9');
    assert.deepEqual([state, transitional, actions], ['Hibernating', true, []]);
    assert.equal(writtenSet(archived('1-10'))?.spec?.replicas, 0);
  });

  test('waits for pods that are still ending', () => {
    const { verdict } = aCluster({ size: 0 }).replicas(2).stopped().noted(2).decide();
    assert.equal(verdict.state, 'Hibernating');
    assert.match(verdict.message, /^Waiting for db-0 and db-1 to end\.$/);
    assert.equal(verdict.transitional, true);
  });

  test('says how many members it keeps, and nothing is written', () => {
    const { verdict } = aCluster({ size: 0 }).noted(3).bootstrapped().decide();
    assert.equal(verdict.state, 'Hibernated');
    assert.match(verdict.message, /3 members/);
    assert.deepEqual(verdict.actions, []);
    assert.equal(verdict.transitional, false);
  });

  test('wakes with as many members as it had, whatever spec.size asks for', () => {
    // The same apply removes the note.
    for (const size of [1, 3, 5]) {
      const { verdict } = aCluster({ size }).replicas(0).noted(3).bootstrapped().decide();
      assert.equal(verdict.state, 'WaitingForPods');
      assert.equal(writtenSet(verdict)?.spec?.replicas, 3);
      assert.equal(writtenSet(verdict)?.metadata?.annotations?.[ANNOTATION.members], undefined);
    }
  });

  test('keeps its note when somebody raises the replicas by hand', () => {
    const { verdict } = aCluster({ size: 0 }).replicas(1).noted(3).decide();
    assert.equal(writtenSet(verdict)?.metadata?.annotations?.[ANNOTATION.members], '3');
  });
});
