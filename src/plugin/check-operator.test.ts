import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CheckWarning, lastResync } from './check-operator.ts';
import { Kubectl } from './client/kubectl.ts';

const at = (time: string) => `2026-12-17T${time}:00Z`;
const said = (now: string, last?: string, schedule = '*/5 * * * *') =>
  lastResync(
    {
      metadata: { creationTimestamp: at('10:01') },
      spec: { schedule, jobTemplate: {} },
      status: last ? { lastSuccessfulTime: at(last) } : {},
    },
    new Kubectl({}),
    new Date(at(now)),
  );

test('a new installation passes until its first resync is overdue', () => {
  assert.throws(() => said('10:02'), CheckWarning);
  assert.throws(() => said('10:16'), /none has succeeded yet: kubectl get job/);
});

test('a resync that succeeded counts only until the next one is overdue', () => {
  assert.equal(said('11:14', '11:00'), at('11:00'));
  assert.throws(() => said('11:16', '11:00'), /none has succeeded since 2026-12-17T11:00/);
  assert.equal(said('11:59', '11:00', '0 * * * *'), at('11:00'));
});

test('a schedule that only Kubernetes can read does not vouch for an old resync', () => {
  assert.throws(
    () => said('23:00', '11:00', '@every 5m'),
    (error) =>
      error instanceof CheckWarning &&
      /T11:00.* unknown whether one is overdue .*"@every 5m"/.test(error.message),
  );
});
