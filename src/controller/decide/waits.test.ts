import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aCluster, gtids, settings } from '../../../test/support/cluster.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { traitsOf } from '../../api/state-traits.ts';
import { WAITS } from '../../api/state-wait-descriptions.ts';
import type { SuccessfulReport } from '../../mysql/members-interface.ts';
import { factsOf } from '../facts/facts.ts';
import { describeJoinProgress } from '../facts/join-progress.ts';
import { decide } from './decide.ts';

function messageWhen(
  cluster: ReturnType<typeof aCluster>,
  name: string,
  says: Partial<SuccessfulReport>,
): string {
  const observed = cluster.observed();
  const reports = observed.reports.map((one) =>
    one.answered && one.name === name ? { ...one, ...says } : one,
  );
  return decide(factsOf({ ...observed, reports }), settings).message;
}
const joining = (says: Partial<SuccessfulReport>): string =>
  messageWhen(
    aCluster().inView('v', [0, 1, 2], { primary: 0, executed: gtids('1-50000'), sees: { 2: 'RECOVERING' } }),
    'db-2',
    says,
  );
const SESSION = { id: 7, user: 'app', seconds: 70, isOwn: false, blocksReadOnly: false };

test('every Mysql state that should be temporary has a time limit, or a status message that names what the user should act on', () => {
  for (const [state, wait] of Object.entries(WAITS))
    assert.equal(Boolean(wait?.bound || wait?.names), !traitsOf(state)?.mayLast, state);
});

test('the status message shows the progress of a clone or a distributed recovery in coarse steps', () => {
  for (const clonedPercent of [35, 39])
    assert.match(joining({ cloning: true, clonedPercent }), /db-2 is RECOVERING \(35 % cloned\)\./);
  for (const done of ['1-11000', '1-20000'])
    assert.match(joining({ executed: gtids(done) }), /\(at least 30000 transactions to apply\)/);
  assert.match(joining({ executed: gtids('1-49500') }), /db-2 is RECOVERING\./);
});

test('the status message suggests kubectl logs for a server that has been starting for over a minute', () => {
  const state = { running: { startedAt: new Date(0).toISOString() } };
  const server = { name: 'mysqld', image: '', imageID: '', ready: false, restartCount: 0, state };
  const report = { answered: false, name: 'db-0', why: '', busy: 'restarting' } as const;
  const after = (seconds: number) =>
    describeJoinProgress(
      report,
      { status: { containerStatuses: [server] } },
      { missing: 0, catchUp: undefined },
      new Date(seconds * 1_000),
    );
  assert.equal(after(20), undefined);
  assert.match(after(70) ?? '', /kubectl logs db-0 -c mysqld/);
});

test('the status message names the session that holds a global read lock', () =>
  assert.match(
    messageWhen(aCluster().online(), 'db-0', {
      agent: { blocker: 'GlobalReadLock' },
      activities: [{ ...SESSION, kind: 'lock' }],
    }),
    /locks: 7 of app\./,
  ));

test('while spec.initSql runs, the status message names a long-running statement', () =>
  assert.match(
    messageWhen(aCluster({ initSql: { configMap: 'schema' } }).online(), 'db-0', {
      agent: { init_sql: 'running a.sql' },
      activities: [{ ...SESSION, kind: 'statement', statement: 'INSERT' }],
    }),
    /a\.sql .*INSERT of app \(session 7, 1 min\)/,
  ));

const withoutGroup = () => aCluster().bootstrapped().offline(0).offline(1).offline(2);

test('the status message shows the progress of a clone that holds up a bootstrap', () =>
  assert.match(
    messageWhen(withoutGroup(), 'db-2', { cloning: true, clonedPercent: 35, trouble: '' }),
    /^Waiting for db-2: .*\(35 % cloned\)\./,
  ));

test('after a server has been starting for ten minutes of an outage, the status gives advice, and accept-data-loss unblocks recovery', () => {
  const withoutQuorum = () =>
    withoutGroup().inView('v', [0], { primary: 0, sees: { 1: 'UNREACHABLE', 2: 'UNREACHABLE' } });
  for (const [state, cluster] of Object.entries({ FullOutage: withoutGroup, QuorumLost: withoutQuorum })) {
    const after = (seconds: number) => cluster().busy(2, 'restarting').unavailable(86_400, seconds);
    assert.doesNotMatch(after(590).decide().decision.message, /accept/);
    const { decision } = after(610).decide();
    assert.equal(decision.state, state);
    assert.match(decision.message, /logs and Events of db-2\..*delete the pod.*#accept-the-loss-of-members/);
    assert.doesNotMatch(decision.message, /accept-data-loss/);
    const accepted = after(610).annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' });
    assert.match(accepted.decide().decision.message, /has every transaction|stopping the group/);
  }
});
