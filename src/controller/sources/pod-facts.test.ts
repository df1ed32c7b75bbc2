import assert from 'node:assert/strict';
import { test } from 'node:test';
import { accountOf, hasLostPod } from './pod-facts.ts';

test('a source changes to an account without a dot once Linkerd has injected its proxy, and keeps that without a pod', () => {
  const pod = (name: string) => ({ spec: { initContainers: [{ name }], containers: [] } });
  const deployment = (serviceAccountName: string) => ({
    spec: { selector: {}, template: { spec: { serviceAccountName, containers: [] } } },
  });
  assert.equal(
    accountOf('orders', deployment('orders.mysqlsource'), [pod('istio-proxy')]),
    'orders.mysqlsource',
  );
  assert.equal(
    accountOf('orders', deployment('orders.mysqlsource'), [pod('linkerd-proxy')]),
    'orders-mysqlsource',
  );
  assert.equal(accountOf('orders', deployment('orders-mysqlsource'), []), 'orders-mysqlsource');
});

test('a pod counts as lost only well after the end of its grace period', () => {
  const pods = [{}, { metadata: { deletionTimestamp: '2030-01-01T00:00:00Z' } }];
  const isLostAt = (second: number) => hasLostPod(pods, new Date(`2030-01-01T00:00:${second}Z`));
  assert.deepEqual([isLostAt(10), isLostAt(20)], [false, true]);
});
