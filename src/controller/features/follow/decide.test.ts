import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, gtids, settings } from '../../../../test/support/cluster.ts';
import { conditionOf, type MysqlSpec, type MysqlStatus } from '../../../api/mysql.ts';
import { ANNOTATION } from '../../../api/object-names-labels-and-ports.ts';
import {
  abbreviateDifferences,
  type Comparison,
  comparison,
  IDLE,
} from '../../../mysql/agent-protocol/promotion-comparison-codec.ts';
import { followerGroupName, promotionGtidUuid } from '../../../mysql/group/follower-group-uuids.ts';
import type { SuccessfulReport } from '../../../mysql/members-interface.ts';
import { decide } from '../../decide/decide.ts';
import { factsOf } from '../../facts/facts.ts';
import { kubernetesEventsOf } from '../../report/kubernetes-events.ts';
import { statusOf } from '../../report/status.ts';
import { followOf } from './facts.ts';

const follow = { host: 'old', credentialsSecret: 'old' };
const GROUP = followerGroupName('mysql-uid');
const PROMOTED = `${gtids('1-10')},${promotionGtidUuid(GROUP)}:1`;
const aFollower = (spec: Partial<MysqlSpec> = {}, executed?: string) =>
  aCluster({ follow, ...spec })
    .online(0, executed)
    .bootstrapped();

/**
 * Returns the decision for a follower with read-only members. `line` is the replication channel's state as
 * the primary's agent reports it.
 */
function judged(cluster: ReturnType<typeof aCluster>, line: string, more: Partial<SuccessfulReport> = {}) {
  const observed = cluster.observed();
  const reports = observed.reports.map((report) =>
    report.answered
      ? { ...report, fenced: true, superReadOnly: true, agent: { follow: line }, ...more }
      : report,
  );
  const facts = factsOf({ ...observed, reports });
  const decision = decide(facts, settings);
  const status = statusOf(facts, decision, []);
  const holds = (type: string) => conditionOf(status, type)?.status === 'True';
  return { ...decision, facts, status, holds, events: kubernetesEventsOf(facts, decision, status) };
}

describe('a follower', () => {
  test('a Mysql that follows a source is Ready and read-only, reports its lag, and gets no command to create users or change read-only mode', () => {
    const spec = { databases: [{ name: 'app' }] };
    const { state, message, status, holds, actions } = judged(aFollower(spec), 'running 60 - - 6140622563');
    assert.equal(state, 'Following');
    assert.match(message, /at least 60 s behind.*differ by now: a@b%c\./);
    assert.deepEqual(status.follow, { channel: 'Running', lagSeconds: 60, differingAccounts: ['a@b%c'] });
    assert.equal(conditionOf(status, 'Available')?.reason, 'ReadOnly');
    assert.ok(holds('Ready') && !holds('Degraded'));
    assert.ok(actions.every((action) => action.do === 'annotate'));
    // If a follower's primary is writable, the reconciler does not turn super_read_only back on, because the
    // agent may be in the middle of a promotion.
    const lifted = judged(aFollower(spec), 'running 0 - moving -', { superReadOnly: false });
    assert.ok(lifted.actions.every((action) => action.do === 'annotate'));
  });

  test('a Mysql that follows a source names the session that blocks its replication channel', () => {
    const agent = { follow: 'running 60 - - -', lag: '{"seconds":0,"blockedBy":"session 7 of app"}' };
    assert.match(judged(aFollower(), '', { agent }).message, /db-0 waits for session 7 of app/);
  });

  test("no member joins a follower's group while the primary's agent reports parallel replication workers, which could deadlock with a join", () => {
    const cluster = aCluster({ follow }).inView('1:2', [0, 1], { primary: 0 }).offline(2).bootstrapped();
    const joins = (agent: Record<string, string>) =>
      judged(cluster, '', { agent }).actions.some((action) => action.do === 'join');
    assert.deepEqual(
      [joins({ holds_joins: 'yes' }), joins({ holds_joins: '' }), joins({})],
      [false, true, true],
    );
  });

  for (const [line, words] of [
    ['source:2003: 30 1767323000 - -', /^old:3306 cannot be reached.*error 2003/],
    ['receiver:1045: 0 - - -', /refuses the login/],
    ['purged 0 - - -', /has purged binary logs/],
    [`applier:3161:${gtids('11')} 0 - - -`, /error 3161: \S+:11 creates a table that is not InnoDB/],
    ['applier:1062: 0 - - -', /error 1062: a transaction cannot be applied.*never skipped/],
    [
      `applier:1032:${gtids('11')} 0 - - -`,
      /\S+:11 cannot be applied.*joined DELETE.*only a new copy.*apply it again/,
    ],
    ['ahead 0 - - -', /lacks transactions/],
    ['identity 0 - - -', /own server_id or group name/],
    ['secret 0 - - -', /keys username and password/],
  ] as const) {
    test(`the replication channel state "${line.split(' ')[0]}" makes a Mysql FollowBroken, with a message that explains it`, () => {
      const { state, message, status, holds } = judged(aFollower(), line);
      assert.equal(state, 'FollowBroken');
      assert.match(message, words);
      assert.equal(status.follow?.channel, 'Broken');
      assert.ok(holds('Degraded') && holds('Available') && !holds('Ready'));
    });
  }

  test('status.follow.recovery says whether a broken replication channel recovers by itself, needs a manual fix or needs a new copy', () => {
    const lines = [
      'source:2003:',
      'source:1045:',
      'applier:3100:',
      'applier:3231:',
      'applier:3161:',
      'purged',
    ];
    assert.deepEqual(
      lines.map((line) => judged(aFollower(), `${line} 0 - - -`).status.follow?.recovery),
      ['Automatic', 'Manual', 'Manual', 'Manual', 'NewCopy', 'NewCopy'],
    );
  });

  test('a Mysql that follows a source names a new table without a primary key before its first row breaks replication', () => {
    const agent = { follow: 'running 0 - - -', incompatible_tables: '1 key:61.62' };
    assert.match(
      judged(aFollower(), '', { agent }).message,
      /correct them on the source.*: a\.b \(no primary key\)/,
    );
  });

  test('a Mysql that follows a source stays Starting until its agent reports a running replication channel', () => {
    for (const line of ['', 'starting 0 - - -', 'nonsense'])
      assert.equal(judged(aFollower(), line).state, 'Starting');
  });

  test('a Mysql that follows a source bootstraps read-only, and as a group even with one member', () => {
    const cluster = () => aCluster({ follow, size: 1 }).offline(0, gtids('1-10'));
    const { bootstrap } = judged(
      cluster()
        .claims(1)
        .status({ bootstrap: { member: 'db-9', executed: '', at: '' } }),
      '',
    );
    assert.ok(bootstrap && !bootstrap.standalone);
    const command = judged(cluster().status({ bootstrap }), '').actions.find(
      (action) => action.do === 'bootstrap',
    );
    assert.equal(command?.data.readOnly, true);
  });

  test('removing spec.follow before the promotion makes the Mysql Invalid and leaves it read-only', () => {
    const status: MysqlStatus = { follow: { channel: 'Running' }, groupName: GROUP };
    const { state, message, actions } = judged(
      aCluster().online().bootstrapped().status(status),
      'running 0 - - -',
    );
    assert.equal(state, 'Invalid');
    assert.match(message, /only after the promotion/);
    assert.ok(!actions.some((action) => action.do === 'setReadOnly'));
  });

  test('a Mysql with spec.follow is not started on the volumes of an earlier Mysql that was promoted', () => {
    const { state, message, status } = judged(aCluster({ follow, size: 1 }).offline(0, PROMOTED), '');
    assert.equal(state, 'Invalid');
    assert.match(message, /an earlier Mysql that was promoted/);
    assert.deepEqual([status.bootstrap, status.follow], [undefined, {}]);
  });

  test('a Mysql that follows a source refuses spec.config entries that skip transactions, until it is promoted', () => {
    const config = {
      'slave-skip-errors': 1062,
      replicate_ignore_db: 'logs',
      skip_replica_start: false,
      sort_buffer_size: 1,
    };
    const { message } = judged(aFollower({ config }), 'running 0 - - -');
    // The message has one error for each of the three options that would skip the source's transactions.
    assert.equal(message.match(/miss transactions: remove it[;.]/g)?.length, 3);
    assert.notEqual(judged(aFollower({ config }, PROMOTED), '').state, 'Invalid');
  });

  test('the annotation "accept-data-loss: source" is removed only after the Mysql has been promoted', () => {
    const removes = (follow: NonNullable<MysqlStatus['follow']>) =>
      judged(
        aFollower()
          .annotated({ [ANNOTATION.acceptDataLoss]: 'source' })
          .status({ follow, primary: 'db-0', nodes: ['db-0', 'db-1', 'db-2'] }),
        'source:2003: 0 - applying -',
      ).actions.some((action) => action.do === 'annotate' && ANNOTATION.acceptDataLoss in action.annotations);
    assert.equal(removes({}), false);
    assert.equal(removes({ promotedAt: '2026-01-02T03:04:00Z' }), true);
  });
});

describe('a promotion', () => {
  const asked = (executed?: string) => aFollower({ follow: { ...follow, promote: true } }, executed);
  const published = (changes: Partial<Comparison>, awaited = 'writable') => ({
    agent: { follow: `running 0 - ${awaited} -`, comparison: comparison.write({ ...IDLE, ...changes }) },
  });
  const table = { kind: 'table', name: 'app.t', detail: 'its rows differ' } as const;
  const held = published({
    state: 'different',
    percent: 100,
    id: 'ab12',
    differences: abbreviateDifferences([table], 3),
    unknown: abbreviateDifferences([{ ...table, name: 'app.u' }]),
  });
  const accepting = { [ANNOTATION.acceptDifferences]: 'ab12' };

  test('a promotion asks the user to make the source read-only only after the data has been compared and found equal', () => {
    const says = (changes: Partial<Comparison>, awaited?: string) =>
      judged(asked(), '', published(changes, awaited)).message;
    assert.equal(says({}), 'Starting the comparison with old.');
    assert.match(says({ state: 'comparing', percent: 30 }), /30 %\. Leave it writable/);
    assert.match(says({ state: 'comparing' }, '-'), /accept-differences: not-compared/);
    assert.match(says({ state: 'equal', validUntil: new Date(0) }), /to become read-only.*valid until 1970/);
  });

  test('a promotion that is held up by differences from the source lists them, suggests accept-differences and emits one warning', () => {
    const { state, message, transitional, status, events } = judged(asked(), '', held);
    assert.deepEqual([state, transitional], ['Promoting', false]);
    assert.match(message, /accept-differences: ab12.*table app\.t and 2 more.*Not compared: table app\.u\.$/);
    assert.deepEqual(status.follow?.comparison?.differences, [table]);
    assert.equal(events.find(({ reason }) => reason === 'PromotionHeld')?.type, 'Warning');
    assert.deepEqual(judged(asked().status(status), '', held).events, []);
    assert.equal(judged(asked().annotated(accepting), '', held).transitional, true);
  });

  test("a follower's status drops the result of comparing its data with the source when the primary reports none or the promotion is called off", () => {
    const { status } = judged(asked(), '', published({ state: 'equal' }));
    assert.deepEqual(judged(asked().status(status), '').status.follow?.comparison, { state: 'Pending' });
    assert.equal(judged(aFollower().status(status), '', held).status.follow?.comparison, undefined);
  });

  test('when a follower\'s promotion is cancelled, the status says "Calling off the promotion" until the agent has stopped comparing the data with the source', () => {
    const says = (state: Comparison['state']) => judged(aFollower(), '', published({ state }, '-'));
    for (const state of ['comparing', 'different', 'equal', 'accepted'] as const)
      assert.equal(says(state).message, 'Calling off the promotion.');
    assert.equal(says('idle').state, 'Following');
  });

  test("when a follower's source is itself a replica, the status during the promotion advises letting the source catch up before running STOP REPLICA on it", () =>
    assert.match(
      judged(asked(), '', published({ state: 'equal' }, 'replica')).message,
      /wait until old has applied everything.*STOP REPLICA.*taken over.*RESET REPLICA/,
    ));

  test('the status says which transactions a forced promotion discards, both when it suggests one and while one runs', () => {
    const forced = () => aFollower().annotated({ [ANNOTATION.acceptDataLoss]: 'source' });
    for (const follower of [aFollower, forced]) {
      const says = (trouble: string) => judged(follower(), `${trouble} 0 - - -`).message;
      for (const trouble of ['applier:3100', 'source:2003']) {
        assert.match(says(`${trouble}:${gtids('11')}`), /discards \S+:11 and all that was received after it/);
        assert.doesNotMatch(says(`${trouble}:${gtids('11')}`), /Applying/);
      }
      assert.match(says('applier:13121:'), /discards all that was received and is not applied/);
      // An agent of an earlier release reports only the source's error, and not the applier's.
      assert.match(says('source:2003:'), /discards any received transaction that fails/);
    }
  });

  test('when a follower is promoted while its agent is too old to compare the data with the source, the status warns of that and advises a rollout restart', () => {
    const { message, status } = judged(asked(), 'running 0 - - -');
    assert.match(message, /Nothing is compared.*rollout restart.*not-compared/);
    assert.equal(status.follow?.comparison?.state, 'Unsupported');
    const skipping = asked().annotated({ [ANNOTATION.acceptDifferences]: 'not-compared' });
    assert.match(
      judged(skipping, 'running 0 - writable -').message,
      /to become read-only.*Nothing is compared/,
    );
  });

  test('when a follower is promoted while its agent is too old to know spec.follow.writersStoppedSeconds, the status warns that the field is ignored', () => {
    const stopped = aFollower({ follow: { ...follow, promote: true, writersStoppedSeconds: 10 } }).annotated({
      [ANNOTATION.acceptDifferences]: 'not-compared',
    });
    assert.match(
      judged(stopped, 'running 0 - writable -').message,
      /ignores writersStoppedSeconds.*rollout restart/,
    );
  });

  test('when an agent too old to compare data has promoted a follower, the status and the Promoted Event say that the data was not compared with the source', () => {
    const { status, events } = judged(asked(PROMOTED), 'running 0 - - -');
    assert.deepEqual(status.follow?.comparison, { state: 'Skipped' });
    assert.match(events.find(({ reason }) => reason === 'Promoted')?.note ?? '', /was not compared/);
    const proven = judged(asked(PROMOTED), '', published({ state: 'equal' }));
    assert.equal(proven.status.follow?.comparison, undefined);
  });

  test("during a follower's promotion, an outdated agent is replaced if it cannot compare the data with the source, but not if it has already compared it", () => {
    const replaces = (more: Partial<SuccessfulReport>) => {
      const { facts } = judged(asked(), 'running 0 - - -', more);
      const agent = {
        container: 'mysqld-agent',
        image: 'operator:1',
        isUp: true,
        isAway: false,
        failure: undefined,
      };
      const staying = facts.staying.map((member) => ({ ...member, agent }));
      const { agentProgress } = decide(
        {
          ...facts,
          staying,
          primary: staying[0],
          follow: followOf(facts.observed, staying, staying[0]),
          agentRelease: { record: undefined, image: 'operator:2' },
        },
        settings,
      );
      return agentProgress;
    };
    assert.match(replaces({}) ?? '', /Replacing the agent/);
    assert.equal(replaces(published({ state: 'equal' })), undefined);
  });

  test('after a promotion, the status records that differences were accepted, and then the accept-differences annotation is removed', () => {
    const before = judged(asked().annotated(accepting), '', held).status;
    const { status, events } = judged(asked(PROMOTED).annotated(accepting).status(before), '');
    assert.equal(status.follow?.comparison?.state, 'Accepted');
    assert.match(events.find(({ reason }) => reason === 'Promoted')?.note ?? '', /table app\.t/);
    const { actions } = judged(asked(PROMOTED).annotated(accepting).status(status), '');
    assert.ok(
      actions.some(
        (action) => action.do === 'annotate' && ANNOTATION.acceptDifferences in action.annotations,
      ),
    );
  });
});

describe('a promotion that was cut short', () => {
  const unfences = (more: Partial<SuccessfulReport>) =>
    judged(aFollower({}, PROMOTED), '', more).actions.some(
      (action) => action.do === 'setReadOnly' && !action.readOnly,
    );

  test("when a follower's promotion was interrupted after committing its marker transaction, the reconciler makes the primary writable and sets promotedAt", () => {
    assert.ok(unfences({}));
    assert.ok(judged(aFollower({}, PROMOTED), '').status.follow?.promotedAt);
  });

  test("when a failover interrupts a follower's promotion, the new primary is not made writable until it has applied all the transactions that it received", () => {
    assert.ok(!unfences({ received: gtids('1-20') }));
  });
});

describe('a follower whose primary has no agent', () => {
  function without(failure: string | undefined, changes: object = {}) {
    const { status: before } = judged(aFollower(), 'running 60 - - -');
    const facts = factsOf(
      aFollower()
        .status({ ...before, ...changes })
        .observed(),
    );
    const agent = { container: 'mysqld-agent', image: 'operator:2', isUp: false, isAway: true, failure };
    const primary = { ...(facts.primary ?? assert.fail()), agent };
    const report = { ...(primary.report ?? assert.fail()), fenced: true, superReadOnly: true };
    const staying = [{ ...primary, report }, ...facts.staying.slice(1)];
    const away = {
      ...facts,
      staying,
      primary: staying[0],
      follow: followOf(facts.observed, staying, primary),
    };
    const decision = decide(away, settings);
    return [decision.state, statusOf(away, decision, []).follow];
  }

  test("a Mysql stays Following while its primary's agent is being replaced", () =>
    assert.deepEqual(without(undefined), ['Following', { channel: 'Running', lagSeconds: 60 }]));

  test("while its primary's agent is being replaced, a follower is Starting instead of Following if the primary or the spec has changed since replication was last seen running", () => {
    for (const changes of [{ primary: 'db-1' }, { observedGeneration: 0 }])
      assert.equal(without(undefined, changes)[0], 'Starting');
  });

  test("status.follow drops the state of the replication channel when the primary's agent is failing", () =>
    assert.deepEqual(without('crashes'), ['AgentFailing', {}]));
});
