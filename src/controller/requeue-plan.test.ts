import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Requeue } from './decide/decision.ts';
import { planRequeue, type RequeueInput } from './requeue-plan.ts';

const plan = (requeue: Partial<Requeue>, input: Partial<RequeueInput> = {}) =>
  planRequeue({
    decision: {
      state: 'Healthy',
      transitional: requeue.when === 'always',
      requeue: {
        when: 'never',
        hasTimeout: false,
        awaitsOnlyMembers: false,
        isClientWaiting: false,
        ...requeue,
      },
    },
    actionWrites: 0,
    statusWrites: 0,
    annotationWrites: 0,
    hasPendingTenants: false,
    wakesForTenants: false,
    usedCache: false,
    ...input,
  });
const ELECTION = { when: 'always', awaitsOnlyMembers: true } as const;

test('a converged Mysql is not requeued, and its cached objects expire', () => {
  assert.deepEqual(plan({}), { requeue: { again: false }, pollsMembers: false, cache: 'expire' });
});

test("a reconcile is requeued if it took an action, left a tenant's change unapplied or read from the object cache", () => {
  for (const input of [
    { actionWrites: 1 },
    { annotationWrites: 1 },
    { hasPendingTenants: true },
    { usedCache: true },
  ])
    assert.equal(plan({}, input).requeue.again, true, JSON.stringify(input));
});

test('a reconcile that wrote only the status is requeued only if its next step was waiting for that status to be stored', () => {
  assert.equal(plan({}, { statusWrites: 1 }).requeue.again, false);
  assert.equal(plan({ when: 'afterStatusWrite' }).requeue.again, false);
  assert.equal(plan({ when: 'afterStatusWrite' }, { statusWrites: 1 }).requeue.again, true);
});

test('during a primary election, a reconcile that changed nothing goes on to poll the MySQL servers for the result, and one that changed something does not', () => {
  assert.deepEqual(plan(ELECTION), { requeue: { again: true }, pollsMembers: true, cache: 'keep' });
  assert.equal(plan(ELECTION, { actionWrites: 1 }).pollsMembers, false);
});

test('while a MysqlDatabase has changes that are not applied yet, the reconciler drops its object cache so that the next reconcile rereads everything', () => {
  for (const input of [{ hasPendingTenants: true }, { wakesForTenants: true }])
    assert.partialDeepStrictEqual(plan(ELECTION, input), { pollsMembers: false, cache: 'drop' });
});

test('while a client waits for a sleeping Mysql to wake, the requeue is immediate if only the MySQL servers are awaited, but not if a pod has yet to start', () => {
  assert.equal(plan({ ...ELECTION, isClientWaiting: true }).requeue.isUrgent, true);
  assert.equal(plan({ when: 'always', isClientWaiting: true }).requeue.isUrgent, undefined);
});
