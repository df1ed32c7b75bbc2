/**
 * Tests the soak tool, which applies random changes to many Mysqls over a long time. A run must complete, and
 * must detect the faults that it is meant to detect.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EmbeddedCluster } from '../../src/dev/fakes/embedded-cluster.ts';
import { Auditor } from '../simulation/soak/auditor.ts';
import { slopeOf } from '../simulation/soak/slope.ts';
import { type SoakOptions, soak } from '../simulation/soak/soak.ts';
import { applyMysql, deleteObject } from '../support/user-actions.ts';

const options: SoakOptions = {
  minutes: 0.1,
  mysqls: 6,
  seed: 1,
  timeout: 60,
  rest: 1,
  progress: () => undefined,
};

test('a short soak test on six simulated Mysqls ends with all of them converged and no violation', {
  timeout: 180_000,
}, async () => {
  const report = await soak({ ...options, minutes: 0.3, leastTurns: 6 });
  const { missed, violations, handles } = report;
  assert.deepEqual({ missed, violations }, { missed: [], violations: [] });
  assert.ok(report.turns > 5);
  assert.equal(report.convergence?.count, report.turns);
  assert.ok((handles.end['file descriptors'] ?? 0) > 0);
});

test('when the reconciler is killed during a soak test, the report names the kill and the Mysql that never reaches its desired state', {
  timeout: 180_000,
}, async () => {
  const onMade: SoakOptions['onMade'] = (process, cluster) => {
    process.kill();
    // Resize a Mysql, which needs the killed operator. The soak's own random changes depend on timing, and
    // might all succeed without it.
    applyMysql(cluster, { namespace: 'soak-0', name: 'm-0' }, { size: 5, image: 'mysql:8.4' });
  };
  const report = await soak({ ...options, mysqls: 3, timeout: 3, onMade });
  assert.equal(report.ok, false);
  assert.ok(report.missed.some((line) => /the function's process ended with SIGKILL/.test(line)));
  assert.match(
    report.missed.join('\n'),
    /^soak-0\/m-0 after "the end", 3 s: its state is about an earlier spec/m,
  );
});

test("the soak test's invariant checker reports an unrequested deletion of a volume claim, and why a Mysql has not converged", () => {
  const cluster = new EmbeddedCluster();
  cluster.installCrd();
  const auditor = new Auditor(cluster);
  const ref = { namespace: 'default', name: 'm' };
  assert.equal(auditor.unrest(ref), 'it is not there');
  applyMysql(cluster, ref, { size: 1, image: 'mysql:8.4' });
  assert.match(auditor.unrest(ref), /^its state is about an earlier spec/);
  const { api } = cluster;
  const claims = api.kindOf('v1', 'PersistentVolumeClaim');
  api.create(claims, 'default', {
    metadata: { name: 'data-m-0' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  assert.deepEqual(auditor.violations, []);
  api.delete(claims, 'default', 'data-m-0', {});
  assert.deepEqual(auditor.violations, ['default: the volume claim data-m-0 was deleted']);
});

test('a Mysql has not converged while one of its pods terminates, although all members are still ONLINE', {
  timeout: 180_000,
}, async () => {
  const ref = { namespace: 'soak-0', name: 'm-0' };
  const found: string[] = [];
  const onMade: SoakOptions['onMade'] = (_, cluster) => {
    const auditor = new Auditor(cluster);
    found.push(auditor.unrest(ref));
    deleteObject(cluster, 'v1', 'Pod', { ...ref, name: 'm-0-1' });
    found.push(auditor.unrest(ref));
  };
  const { missed } = await soak({ ...options, minutes: 0, mysqls: 1, onMade });
  assert.deepEqual({ found, missed }, { found: ['', 'm-0-1 is terminating'], missed: [] });
});

test('slopeOf returns the slope of a line through the points, and NaN for a single point', () => {
  assert.equal(
    slopeOf([
      [0, 1],
      [1, 3],
      [2, 5],
    ]),
    2,
  );
  assert.equal(slopeOf([[0, 1]]), Number.NaN);
});
