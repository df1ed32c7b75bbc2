import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, type ClusterBuilder } from '../../../test/support/cluster.ts';
import { requeueOf } from './requeue.ts';

const requeue = (cluster: ClusterBuilder) => cluster.decide().decision.requeue;
const joining = () => aCluster().inView('v', [0, 1], { primary: 0 }).offline(2);

describe('the requeue', () => {
  test('is not asked for by a healthy cluster', () => {
    assert.equal(requeue(aCluster().online()).when, 'never');
  });

  test('asks only the members while one of them joins', () => {
    const { when, awaitsOnlyMembers } = requeue(joining());
    assert.deepEqual([when, awaitsOnlyMembers], ['always', true]);
  });

  test('reads the API while a pod is missing', () => {
    const { when, awaitsOnlyMembers } = requeue(aCluster().inView('v', [0, 1], { primary: 0 }).withoutPod(2));
    assert.deepEqual([when, awaitsOnlyMembers], ['always', false]);
  });

  test('reads the API while a shutdown waits for its timeout', () => {
    const { facts } = aCluster().online().decide();
    const shutdown = { since: facts.at.toISOString(), generation: 1 };
    const { hasTimeout, awaitsOnlyMembers } = requeueOf(facts, {
      state: 'Hibernating',
      transitional: true,
      shutdown,
    });
    assert.deepEqual([hasTimeout, awaitsOnlyMembers], [true, false]);
  });

  test('follows the status that makes a backup due', () => {
    const { facts, decision } = aCluster().online().decide();
    const protection = { ...facts.protection, reason: 'BackupOutdated' } as const;
    assert.equal(requeueOf({ ...facts, protection }, decision).when, 'afterStatusWrite');
  });
});
