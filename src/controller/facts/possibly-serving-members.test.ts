import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster, type ClusterBuilder, NOW, settings } from '../../../test/support/cluster.ts';
import { conditionOf, type MysqlStatus } from '../../api/mysql.ts';
import { timestamp } from '../../api/timestamp.ts';
import { decide } from '../decide/decide.ts';
import { kubernetesEventsOf } from '../report/kubernetes-events.ts';
import { statusOf } from '../report/status.ts';
import { factsOf } from './facts.ts';

const READY = { ready: true };
const healthy = (primary = 0) => aCluster().online(primary);
const down = () => healthy().silent(0).silent(1).silent(2);
const unanswered = () => down().pod(0, READY).pod(1, READY);
const lockedOut = () => down().lockedOut(0);
const timeAt = (second: number) => new Date(NOW.getTime() + second * 1_000);

/**
 * Reconciles a sequence of cluster states, keyed by their time in seconds. Each gets the previous one's
 * status. Returns the last outcome.
 */
function after(timeline: Readonly<Record<number, ClusterBuilder>>) {
  let status: MysqlStatus = {};
  const outcomes = Object.entries(timeline).map(([second, cluster]) => {
    const facts = factsOf({ ...cluster.status(status).observed(), at: timeAt(Number(second)) });
    const decision = decide(facts, settings);
    status = statusOf(facts, decision, []);
    const events = kubernetesEventsOf(facts, decision, status);
    return { facts, decision, status, events, available: conditionOf(status, 'Available') };
  });
  return outcomes.at(-1) ?? assert.fail();
}

test('the Available condition is Unknown while members with Ready pods do not respond, and no action is taken', () => {
  const { available, decision, events } = after({ 0: healthy(), 1: unanswered() });
  assert.partialDeepStrictEqual(available, { status: 'Unknown', reason: 'NoPrimary' });
  assert.match(decision.message, /^The operator cannot tell .* reports db-0 and db-1 as Ready/);
  assert.doesNotMatch(decision.message, /No member is|NetworkPolicy/);
  assert.deepEqual(decision.actions, []);
  assert.partialDeepStrictEqual(events, [{ type: 'Warning', reason: 'FullOutage' }]);
});

for (const [when, cluster, isRepeated] of [
  ['no member responds although pods are Ready', unanswered(), true],
  ['no member of a paused Mysql responds although pods are Ready', unanswered().spec({ paused: true }), true],
  ['no member responds and no pod is Ready', down(), false],
  ['the Ready pods refuse connections', unanswered().busy(0, 'restarting').busy(1, 'restarting'), false],
  ['one member responds and says that it is OFFLINE', unanswered().offline(2), false],
] as const)
  test(`the members of an available Mysql are ${isRepeated ? '' : 'not '}queried again when ${when}`, () => {
    assert.equal(after({ 0: healthy(), 1: cluster }).decision.unsure, isRepeated);
  });

test('the Available condition is Unknown while the only responding member sees the others as ONLINE', () => {
  const { available, decision } = after({ 0: healthy().silent(0).silent(1) });
  assert.deepEqual([available?.status, decision.state], ['Unknown', 'QuorumLost']);
  assert.match(decision.message, /^The operator cannot tell .* reports db-0 and db-1 as ONLINE/);
});

for (const [when, cluster] of Object.entries({
  'no pod is Ready': down(),
  'the Ready pods refuse connections': unanswered().busy(0, 'restarting').busy(1, 'restarting'),
  'the members with Ready pods say that they are OFFLINE': unanswered().offline(0).offline(1),
  'only a member that was declared lost is Ready': down().pod(0, READY).declaredLost(0),
  'the only responding member cannot reach the others': down().inView('view:1', [2], {
    sees: { 0: 'UNREACHABLE', 1: 'UNREACHABLE' },
  }),
}))
  test(`the Available condition is False when ${when}`, () => {
    assert.equal(after({ 0: cluster }).available?.status, 'False');
  });

test("an outage counts as longer than a failover 30 s after the members first stop responding, even if their pods' readiness or their errors change in between", () => {
  for (const first of [unanswered, down])
    for (const second of [unanswered, down, lockedOut]) {
      const isLongAt = (end: number) =>
        after({ 0: healthy(), 100: first(), 120: second(), [end]: down() }).facts.isLongOutage;
      assert.deepEqual([isLongAt(129), isLongAt(131)], [false, true], `${first.name}, ${second.name}`);
    }
});

test('when unresponsive members come back with conflicting group views, the reconciler waits another 30 s before it tells them to leave the group', () => {
  const changing = () =>
    aCluster()
      .inView('view:1', [0], { primary: 0, sees: { 1: 'ONLINE' } })
      .inView('view:2', [1], { primary: 0, sees: { 0: 'ONLINE', 2: 'RECOVERING' } })
      .offline(2);
  const isStoppedAt = (second: number) =>
    after({ 0: healthy(), 10: unanswered(), 100: changing(), [second]: changing() }).decision.actions.some(
      (action) => action.do === 'leave',
    );
  assert.deepEqual([100, 129, 131].map(isStoppedAt), [false, false, true]);
});

test('neither an earlier outage nor a refused operator login counts towards the duration of a new outage', () => {
  const { available } = after({ 0: unanswered(), 50: healthy(), 60: lockedOut(), 100: unanswered() });
  assert.equal(available?.lastTransitionTime, timestamp(timeAt(100)));
});

test('a refused operator login does not turn the Available condition from Unknown to False', () => {
  assert.equal(after({ 0: unanswered(), 1: lockedOut() }).available?.status, 'Unknown');
});

test('the status does not suggest accept-data-loss for a member that has only just stopped responding, even if the Available condition has long been Unknown', () => {
  const { decision } = after({ 0: unanswered().offline(2), 100: down() });
  assert.doesNotMatch(decision.message, /accept-data-loss/);
});

test("accept-data-loss is not suggested while the unresponsive members' pods are Ready, and is suggested as soon as they are not", () => {
  const { decision } = after({ 0: unanswered(), 40: unanswered() });
  assert.doesNotMatch(decision.message, /accept-data-loss/);
  assert.equal(decision.requeue.when, 'always');
  assert.match(after({ 0: unanswered(), 40: down() }).decision.message, /accept-data-loss/);
});

test('after a time without a primary, a PrimaryChanged Event is emitted only if a different member has become the primary', () => {
  for (const gap of [unanswered, down]) {
    const notesWith = (primary: number) =>
      after({ 0: healthy(), 1: gap(), 2: gap(), 3: healthy(primary) })
        .events.filter(({ reason }) => reason === 'PrimaryChanged')
        .map(({ note }) => note);
    assert.deepEqual([notesWith(0), notesWith(1)], [[], ['db-1 is the primary; it was db-0.']]);
  }
});
