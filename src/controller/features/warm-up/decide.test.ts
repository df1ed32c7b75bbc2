import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reconcile, three } from '../../../../test/support/agent-values.ts';
import { aCluster } from '../../../../test/support/cluster.ts';
import { LABEL } from '../../../api/object-names-labels-and-ports.ts';

const COLD = { blocker: 'none', warming: '40' };
const outdated = (cluster: ReturnType<typeof three>, ...ordinals: number[]) =>
  ordinals.reduce((all, ordinal) => all.pod(ordinal, { outdated: true }), cluster);
/** Returns the changes of the read label, such as `-db-2`. */
const readChanges = ({ actions }: ReturnType<typeof reconcile>) =>
  actions.flatMap((action) =>
    action.do === 'relabel' ? `${action.labels[LABEL.reads] ? '+' : '-'}${action.target.name}` : [],
  );

test('a secondary that loads its buffer pool gets no reads beside a warm one, and the Mysql is Healthy', () => {
  const result = reconcile(three(), { 2: COLD });
  assert.deepEqual([result.state, readChanges(result)], ['Healthy', ['-db-2']]);
  assert.match(result.message, /db-2 gets no reads until it has loaded its buffer pool \(40 %\)\./);
  assert.equal(result.status.members?.[2]?.warmUpPercent, 40);
});

test('cold secondaries serve the reads if no member is warm, and are preferred to one that lags', () => {
  assert.deepEqual(readChanges(reconcile(three(), { 0: COLD, 1: COLD, 2: COLD })), []);
  const lag = JSON.stringify({ seconds: 60, isLagging: true });
  assert.deepEqual(readChanges(reconcile(three(), { 1: { lag }, 2: COLD })), ['-db-1']);
});

test('a warm primary keeps the reads while its only secondary is cold, but does not take them from it', () => {
  const two = () => aCluster({ size: 2 }).online();
  const serving = two()
    .pod(0, { labels: { [LABEL.role]: 'primary', [LABEL.reads]: 'true' } })
    .pod(1, { labels: { [LABEL.role]: 'secondary' } });
  assert.deepEqual(readChanges(reconcile(serving, { 1: COLD })), []);
  assert.deepEqual(readChanges(reconcile(serving)), ['-db-0', '+db-1']);
  assert.deepEqual(readChanges(reconcile(two(), { 1: COLD })), []);
});

test('a rollout replaces no pod and does not switch over until the restarted member is warm', () => {
  for (const [cluster, next] of [
    [outdated(three(), 0, 1), 'delete db-1'],
    [outdated(three(), 0), 'setPrimary db-2'],
  ] as const) {
    const { state, acts, message } = reconcile(cluster, { 2: COLD });
    assert.deepEqual([state, acts], ['RollingOut', []]);
    assert.match(message, /^The rolling update waits for at most an hour until db-2 has loaded/);
    assert.deepEqual(reconcile(cluster).acts, [next]);
  }
});

test('a rollout does not wait for the member that it is about to replace, or for the primary', () => {
  assert.deepEqual(reconcile(outdated(three(), 0, 1, 2), { 0: COLD, 2: COLD }).acts, ['delete db-2']);
});

test('the switchover to spec.primary waits until that member is warm', () => {
  const { state, acts } = reconcile(three({ primary: 1 }), { 1: COLD });
  assert.deepEqual([state, acts], ['SwitchingOver', []]);
  assert.deepEqual(reconcile(three({ primary: 1 }), { 2: COLD }).acts, ['setPrimary db-1']);
});

test('the wait hides no fault of the primary', () => {
  assert.equal(
    reconcile(outdated(three(), 0, 1), { 0: { blocker: 'DiskFull' }, 2: COLD }).state,
    'NotWritable',
  );
});
