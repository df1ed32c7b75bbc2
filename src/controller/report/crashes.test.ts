import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster, type ClusterBuilder, secondsAgo, settings } from '../../../test/support/cluster.ts';
import { decide } from '../decide/decide.ts';
import { factsOf } from '../facts/facts.ts';
import { kubernetesEventsOf } from './kubernetes-events.ts';
import { statusOf } from './status.ts';

/**
 * Reconciles once. `crashes` is the value that the agent of db-0 publishes, and `killedAt` is the second in
 * which its container was OOM-killed.
 */
function report(cluster: ClusterBuilder, crashes: string, killedAt?: number) {
  const observed = cluster.observed();
  const pods = structuredClone(observed.pods);
  if (killedAt) {
    const terminated = {
      reason: 'OOMKilled',
      exitCode: 137,
      finishedAt: new Date(killedAt * 1_000).toISOString(),
    };
    const server = { name: 'mysqld', ready: true, state: { running: {} }, lastState: { terminated } };
    Object.assign(pods[0]?.status ?? {}, { containerStatuses: [server] });
  }
  const reports = observed.reports.map((one) => (one.name === 'db-0' ? { ...one, agent: { crashes } } : one));
  const facts = factsOf({ ...observed, pods, reports });
  const decision = decide(facts, settings);
  const status = statusOf(facts, decision, []);
  cluster.status(status);
  const events = kubernetesEventsOf(facts, decision, status).filter(
    ({ reason }) => reason === 'MemberCrashed',
  );
  return { status, events };
}

/** Reconciles once, and returns `status.crashes` as text and the number of MemberCrashed Events. */
function reconcile(...args: Parameters<typeof report>) {
  const { status, events } = report(...args);
  return [status.crashes?.map((one) => Object.values(one).join(' ')).join(), events.length];
}

test('each crash of mysqld is counted once in status.crashes, and the count outlives the pod', () => {
  const cluster = aCluster().online();
  assert.deepEqual(reconcile(cluster, ''), [undefined, 0]);
  const published = '1:10:Crashed 10:20:OOMKilled';
  const twice = 'db-0 2 1970-01-01T00:00:20Z OOMKilled';
  assert.deepEqual(reconcile(cluster, published), [twice, 1]);
  for (const text of [published, '', 'nonsense']) assert.deepEqual(reconcile(cluster, text), [twice, 0]);
  assert.deepEqual(reconcile(cluster, '30:40:Crashed'), ['db-0 3 1970-01-01T00:00:40Z Crashed', 1]);
});

test('an OOM kill is counted as one crash, although both the container status and the agent report it', () => {
  const cluster = aCluster().online();
  const once = 'db-0 1 1970-01-01T00:00:05Z OOMKilled';
  assert.deepEqual(reconcile(cluster, '', 5), [once, 1]);
  assert.deepEqual(reconcile(cluster, '1:10:Crashed', 5), [once, 0]);
  assert.deepEqual(reconcile(aCluster().online(), '1:10:Crashed', 5), [once, 1]);
});

test('the Event of an OOM kill names concurrent large commits as a cause, but only in a group', () => {
  const noteOf = (cluster: ClusterBuilder, reason: string) =>
    report(cluster, `1:10:${reason}`).events[0]?.note ?? assert.fail('there is no Event');
  assert.match(
    noteOf(aCluster().online(), 'OOMKilled'),
    /OOMKilled: .*commit at the same time.*below 1\/32 of/,
  );
  assert.doesNotMatch(noteOf(aCluster().online(), 'Crashed'), /commit/);
  const standalone = aCluster({ size: 1 }).offline(0, undefined, { standalone: true });
  standalone.status({ bootstrap: { member: 'db-0', executed: '', at: secondsAgo(60), standalone: true } });
  assert.doesNotMatch(noteOf(standalone, 'OOMKilled'), /commit/);
});
