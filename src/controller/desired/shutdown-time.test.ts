import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster, NOW } from '../../../test/support/cluster.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { podTrouble } from '../facts/pod-trouble.ts';
import { podTemplate } from './pod-template.ts';
import { rolloutGracePeriodOf } from './shutdown-time.ts';

const podOf = (spec: Partial<MysqlSpec>) => podTemplate(aCluster(spec).observed().mysql, 'operator:1');
const withMemory = (memory: string) => ({ resources: { limits: { memory } } });

test("a pod's grace period grows with its memory limit, unless the user sets it", () => {
  const specs = [
    {},
    withMemory('2Gi'),
    withMemory('64Gi'),
    { podTemplate: { terminationGracePeriodSeconds: 900 } },
  ];
  assert.deepEqual(
    specs.map((spec) => podOf(spec).spec?.terminationGracePeriodSeconds),
    [120, 120, 2_048, 900],
  );
});

test('a rolling update gives a pod an hour, but one with a foreign container only the time for its memory', () => {
  const sidecar = { podTemplate: { containers: [{ name: 'proxy', image: 'proxy' }] } };
  const older = podOf({ ...withMemory('64Gi'), ...sidecar });
  const pods = [podOf({ metrics: {} }), podOf(withMemory('256Gi')), podOf(sidecar)];
  const ofOlderRelease = { spec: { containers: [], ...older.spec, terminationGracePeriodSeconds: 120 } };
  assert.deepEqual([...pods, ofOlderRelease].map(rolloutGracePeriodOf), [3_600, 8_192, 120, 2_048]);
});

test('a pod that hangs in an init container does not delay its replacement by an hour', () => {
  const pod = podOf({ podTemplate: { initContainers: [{ name: 'wait', image: 'busybox' }] } });
  assert.deepEqual(
    ['Pending', 'Running'].map((phase) => rolloutGracePeriodOf({ ...pod, status: { phase } })),
    [120, 3_600],
  );
});

test('the advice for a lost node does not wait for the end of a long grace period', () => {
  const after = (seconds: number) => {
    const deletionTimestamp = new Date(NOW.getTime() + 1_000 * (3_600 - seconds)).toISOString();
    return podTrouble({ metadata: { deletionTimestamp, deletionGracePeriodSeconds: 3_600 } }, NOW)?.why ?? '';
  };
  assert.equal(after(149), 'is being deleted');
  assert.match(after(150), /may still be writing its buffer pool to disk: if <node> is powered off/);
  assert.match(after(3_630), /does not end: if <node> is powered off/);
});
