import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reconcile, three } from '../../../../test/support/agent-values.ts';
import { gtids, uuidOf } from '../../../../test/support/cluster.ts';
import { conditionOf } from '../../../api/mysql.ts';

/** Returns a whole group in which db-1 gets no answer from db-2. */
const suspecting = (spec = {}) =>
  three(spec).inView('view:1', [1], { primary: 0, sees: { 0: 'ONLINE', 2: 'UNREACHABLE' } });
const expelled = () => three().inView('view:2', [0, 1], { primary: 0 }).offline(2);
const cutOffFrom = (...ordinals: number[]) => ({ 2: { cut_off_from: ordinals.map(uuidOf).join(' ') } });

test('the status names two members of the group that cannot reach each other', () => {
  const { state, message, transitional } = reconcile(suspecting());
  assert.deepEqual(
    [state, message, transitional],
    [
      'NetworkDegraded',
      'db-1 and db-2 cannot reach each other: repair the network between their nodes.',
      false,
    ],
  );
});

test('a member that does not answer the operator either is not reported as a cut link', () =>
  assert.doesNotMatch(reconcile(suspecting().silent(2)).message, /reach each other/));

test('no rollout, switchover or scale-down begins beside a cut link', () => {
  for (const cluster of [
    suspecting().pod(2, { outdated: true }),
    suspecting({ primary: 1 }),
    suspecting().spec({ size: 2 }),
  ])
    assert.deepEqual(reconcile(cluster).acts, []);
});

test('a member that reaches only a part of its group joins once the link works', () => {
  const { state, message, acts } = reconcile(expelled(), cutOffFrom(0));
  assert.deepEqual([state, acts], ['NetworkDegraded', []]);
  assert.match(message, /^db-0 and db-2 cannot reach each other.* goes on without db-2\.$/);
  assert.deepEqual(reconcile(expelled()).acts, ['join db-2']);
});

test('a rollout does not replace a member that waits for a link, because the new pod would join', () =>
  assert.deepEqual(reconcile(expelled().pod(2, { outdated: true }), cutOffFrom(0)).acts, []));

test('a cut link does not hide why the primary takes no writes', () => {
  const { state, message } = reconcile(suspecting(), { 0: { blocker: 'DiskFull' } });
  assert.equal(state, 'NotWritable');
  assert.match(message, /^db-0 .* db-1 and db-2 cannot reach each other/);
});

test('a member that reaches nobody in its group keeps trying to join', () => {
  const { state, message, acts } = reconcile(expelled(), cutOffFrom(0, 1));
  assert.deepEqual([state, acts], ['Joining', ['join db-2']]);
  assert.match(message, /db-0 and db-2 cannot reach each other; db-1 and db-2 cannot reach each other/);
});

test('a condition and one Event say that writes have one copy, unless the Mysql is to have one member', () => {
  const alone = (spec = {}) => three(spec).inView('view:3', [1], { primary: 1 }).offline(0).offline(2);
  const { status, events } = reconcile(alone().status(reconcile(three()).status));
  assert.match(conditionOf(status, 'SingleCopy')?.message ?? '', /only one copy, on db-1/);
  assert.deepEqual([events, reconcile(alone().status(status)).events], [['SingleCopy'], []]);
  for (const cluster of [expelled().status(status), alone().spec({ size: 1 })])
    assert.equal(conditionOf(reconcile(cluster).status, 'SingleCopy'), undefined);
});

/** Returns a group of db-0 alone, after db-1 and db-2 have expelled each other. */
const bothExpelled = () => three().inView('view:2', [0], { primary: 0 }).offline(1).offline(2);
const ONE_CUT = { 1: { cut_off_from: uuidOf(2) }, ...cutOffFrom(1) };

test('only one end of a cut link joins, also if only one of them reports it', () => {
  for (const agents of [ONE_CUT, cutOffFrom(1)]) {
    const { acts, message } = reconcile(bothExpelled(), agents);
    assert.deepEqual(acts, ['join db-1']);
    assert.match(message, /db-1 and db-2 cannot reach each other/);
  }
  assert.deepEqual(reconcile(bothExpelled()).acts, ['join db-1', 'join db-2']);
});

test('the end of a cut link that is far behind or has failed to join lets the other one go first', () => {
  const behind = bothExpelled()
    .inView('view:2', [0], { primary: 0, executed: gtids('1-900000') })
    .offline(2, gtids('1-900000'));
  const refused = bothExpelled().offline(1, undefined, { refused: { times: 1, secondsAgo: 5 } });
  for (const cluster of [behind, refused]) assert.deepEqual(reconcile(cluster, ONE_CUT).acts, ['join db-2']);
});

test('the command to join says whether the decision knew of a cut link', () => {
  const flags = (agents = {}) =>
    reconcile(expelled(), agents).actions.flatMap((one) =>
      one.do === 'join' ? [one.member.hasCutLink] : [],
    );
  assert.deepEqual([flags(), flags(cutOffFrom(0, 1))], [[undefined], [true]]);
});

test('the state stays Joining while both ends of a cut link are already joining', () => {
  const joining = { starting: true, joining: true } as const;
  const cluster = bothExpelled().offline(1, undefined, joining).offline(2, undefined, joining);
  const { state, message, transitional } = reconcile(cluster, ONE_CUT);
  assert.deepEqual([state, transitional], ['Joining', true]);
  assert.doesNotMatch(message, /goes on without/);
});

test('a rollout replaces neither end of a cut link while both are outside the group', () => {
  const cluster = bothExpelled().pod(1, { outdated: true }).pod(2, { outdated: true });
  assert.deepEqual(reconcile(cluster, ONE_CUT).acts, ['join db-1']);
});

test('a cut link between members that have left for a scale-down does not hold it', () =>
  assert.equal(reconcile(bothExpelled().spec({ size: 1 }), ONE_CUT).state, 'ScalingDown'));

test('a member stays out while the other end of its cut link joins or recovers', () => {
  const joining = bothExpelled().offline(2, undefined, { starting: true, joining: true });
  const recovering = bothExpelled().inView('view:3', [0, 2], { primary: 0, sees: { 2: 'RECOVERING' } });
  for (const cluster of [joining, recovering]) {
    const { state, acts } = reconcile(cluster, { 1: ONE_CUT[1] });
    assert.deepEqual([state, acts.includes('join db-1')], ['Joining', false]);
  }
});

test('a member that reaches nobody does not keep another one from joining', () => {
  const agents = { 1: { cut_off_from: `${uuidOf(0)} ${uuidOf(2)}` }, ...cutOffFrom(1) };
  for (const more of [{}, { starting: true, joining: true }] as const)
    assert.ok(reconcile(bothExpelled().offline(1, undefined, more), agents).acts.includes('join db-2'));
});

test('the status names a cut link that a member has joined across, although MySQL suspects nobody', () => {
  for (const sees of [{ 2: 'RECOVERING' }, { 2: 'ONLINE' }] as const) {
    const { state, message } = reconcile(three().inView('view:3', [0, 1, 2], { primary: 0, sees }), ONE_CUT);
    assert.equal(state, 'NetworkDegraded');
    assert.match(message, /^db-1 and db-2 cannot reach each other/);
  }
});

test('the status of an outage names no cut link, because DNS may still have the addresses from before it', () =>
  assert.doesNotMatch(reconcile(bothExpelled().offline(0), ONE_CUT).message, /reach each other/));
