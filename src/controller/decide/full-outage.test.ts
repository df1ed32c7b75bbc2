import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  aCluster,
  type ClusterBuilder,
  gtids,
  HISTORY,
  MARK,
  NOW,
  ownGtids,
  secondsAgo,
  settings,
  steps,
} from '../../../test/support/cluster.ts';
import { ANNOTATION } from '../../api/names.ts';
import { timeOf } from '../../mysql/history.ts';
import { factsOf } from '../facts/facts.ts';
import { statusOf } from '../report/status.ts';
import { decide } from './decide.ts';

const CHOICE = { member: 'db-0', executed: '', at: '2026-01-02T03:04:00Z' };

const allAt = (executed: string) => aCluster().offline(0, executed).offline(1, executed).offline(2, executed);

describe('a new cluster', () => {
  test('waits for every member before it chooses one to start the group', () => {
    const { verdict } = aCluster().silent(2).decide();
    assert.equal(verdict.state, 'NotBootstrapped');
    assert.match(verdict.message, /Still missing: db-2 does not answer/);
    assert.doesNotMatch(verdict.message, /accept-data-loss/);
    assert.equal(verdict.bootstrap, undefined);
    assert.equal(verdict.transitional, true);
  });

  test('records its choice before any member gets an order', () => {
    const { verdict } = aCluster().decide();
    assert.equal(verdict.state, 'NotBootstrapped');
    const { history = '', ...choice } = verdict.bootstrap ?? {};
    assert.deepEqual(choice, {
      member: 'db-0',
      executed: '',
      at: '2026-01-02T03:04:05Z',
    });
    assert.equal(timeOf(history), NOW.getTime());
    assert.deepEqual(verdict.actions, []);
  });
});

describe('the member that was chosen to start the group', () => {
  test('is told to start it when the choice still holds, and is not recorded again', () => {
    const { verdict } = allAt(gtids('1-5')).bootstrapped(1, gtids('1-5')).decide();
    assert.equal(verdict.state, 'FullOutage');
    assert.deepEqual(steps(verdict), [`bootstrap db-1 at ${gtids('1-5')}`]);
    assert.equal(verdict.bootstrap, undefined);
  });

  /** The only member could not start the group five times. */
  const refused = (secondsAgo: number) =>
    aCluster({ size: 1 })
      .bootstrapped(0, gtids('1-5'))
      .offline(0, gtids('1-5'), { refused: { times: 5, secondsAgo }, trouble: 'requires another setting.' });

  test('tries ever later when it fails each time; the message says why', () => {
    const { verdict } = refused(1).decide();
    assert.match(
      verdict.message,
      /^The group cannot be bootstrapped: db-0 requires another setting\. Retrying/,
    );
    assert.deepEqual([steps(verdict), verdict.transitional], [[], false]);
    assert.deepEqual(steps(refused(300).decide().verdict), [`bootstrap db-0 at ${gtids('1-5')}`]);
    // Its last start may still be under way, unseen. A start by another member would make a second group.
    const another = refused(1).replicas(2).offline(1, gtids('1-5')).decide().verdict;
    assert.deepEqual([another.bootstrap, steps(another)], [undefined, []]);
  });

  test('is replaced when it fails and its pod does not have the newest settings', () => {
    const corrected = refused(1).pod(0, { outdated: true }).decide().verdict;
    assert.deepEqual(steps(corrected), ['delete Pod/db-0']);
  });

  test('is recorded anew when its transactions have changed since', () => {
    const { verdict } = allAt(gtids('1-6')).bootstrapped(0, gtids('1-5')).decide();
    assert.deepEqual(steps(verdict), []);
    assert.equal(verdict.bootstrap?.executed, gtids('1-6'));
  });

  test('gives way to a member that has more transactions', () => {
    const cluster = allAt(gtids('1-5')).offline(2, gtids('1-6')).bootstrapped(0, gtids('1-5'));
    const { verdict } = cluster.decide();
    assert.deepEqual(steps(verdict), []);
    assert.equal(verdict.bootstrap?.member, 'db-2');
  });
});

describe('a history', () => {
  const marked = `${gtids('1-5')},${MARK}`;
  const begins = (cluster: ClusterBuilder) => cluster.decide().verdict.bootstrap?.history;

  test('goes on after an outage, unless a loss was accepted', () => {
    assert.equal(begins(allAt(marked)), undefined);
    const accepting = () => allAt(marked).annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' });
    assert.ok((begins(accepting()) ?? '') > HISTORY);
    // also when nothing was written since the last choice
    assert.ok((begins(accepting().bootstrapped(0, marked, '')) ?? '') > HISTORY);
  });

  test('begins when the volumes went back: no member has what is archived', () => {
    const archived = (executed: string, history = HISTORY) =>
      begins(
        allAt(marked)
          .spec({ backup: { store: { bucket: 'backups' } } })
          .archived({ history, gtids: `${gtids(executed)},${MARK}`, since: '', last: '', at: '' }),
      );
    assert.equal(archived('1-4'), undefined);
    assert.equal(archived('1-5'), undefined);
    assert.ok((archived('1-6') ?? '') > HISTORY);
    // what was lost by then belongs to an earlier history
    assert.equal(archived('1-6', '019b7cb1-1100-7aaa-8aaa-aaaaaaaaaaaa'), undefined);
  });

  test('begins with data that have no mark', () => {
    assert.ok(begins(allAt(gtids('1-5'))));
  });

  test('is chosen once, wherever the start of the group is cut short', () => {
    const chosen = () => aCluster().bootstrapped();
    const order = (cluster: ClusterBuilder) =>
      cluster.decide().verdict.actions.find((one) => one.do === 'bootstrap');
    assert.deepEqual(order(chosen())?.data, { expected: '', history: HISTORY });
    // the member has committed the mark, and the group does not run yet
    const { verdict } = chosen().offline(0, MARK).decide();
    assert.deepEqual([verdict.state, verdict.bootstrap?.history], ['NotBootstrapped', HISTORY]);
    const accepted = allAt(gtids('1-5'))
      .bootstrapped(1, gtids('1-5'))
      .offline(1, marked)
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' });
    assert.equal(begins(accepted), HISTORY);
  });

  test('has begun once there is a group: the next loss begins another one', () => {
    const running = aCluster()
      .online(0, marked)
      .status({ bootstrap: { ...CHOICE, history: HISTORY } })
      .decide();
    assert.deepEqual(statusOf(running.facts, running.verdict, []).bootstrap, CHOICE);
  });

  test('keeps nobody from starting the group: a member with a mark alone holds no data', () => {
    const left = aCluster({ size: 2 }).offline(0, MARK).offline(1, gtids('1-5'));
    assert.equal(left.decide().verdict.bootstrap?.member, 'db-1');
  });
});

describe('the choice of the member that starts the group', () => {
  test('counts received transactions too, not only executed ones', () => {
    // The member that has executed most need not have everything.
    const cluster = allAt(gtids('1-8')).offline(0, gtids('1-10'));
    const { verdict } = cluster.offline(1, gtids('1-8'), { received: gtids('9-11') }).decide();
    assert.equal(verdict.state, 'FullOutage');
    assert.equal(verdict.bootstrap?.member, 'db-1');
    assert.equal(verdict.bootstrap?.executed, gtids('1-8'));
  });

  test('prefers the recorded member among equals, then the lowest ordinal', () => {
    assert.equal(allAt(gtids('1-5')).decide().verdict.bootstrap?.member, 'db-0');
    assert.equal(allAt(gtids('1-5')).bootstrapped(2).decide().verdict.bootstrap?.member, 'db-2');
  });

  test('waits for a silent member and names it', () => {
    const { verdict } = allAt(gtids('1-5')).bootstrapped(0, gtids('1-5')).silent(2).decide();
    assert.equal(verdict.state, 'FullOutage');
    assert.match(verdict.message, /Still missing: db-2 does not answer in time\.$/);
    assert.equal(verdict.transitional, true);
    assert.deepEqual(verdict.actions, []);
    assert.equal(verdict.bootstrap, undefined);
  });
});

describe('the way to give up a silent member', () => {
  const wayOut = /annotate with .*accept-data-loss: db-2/;
  const outage = (since: number, degraded?: number) =>
    allAt(gtids('1-5')).bootstrapped().unavailable(since, degraded).silent(2);

  test('is told once the outage has lasted; from then on the function does not look again by itself', () => {
    const { message, transitional } = outage(60).decide().verdict;
    assert.match(message, wayOut);
    assert.equal(transitional, false);
  });

  test('is not told earlier', () => {
    // This is true for a member that is stuck too: the cause may pass.
    for (const cluster of [outage(10), outage(10).pod(2, { unscheduled: 'full' })]) {
      const { message, transitional } = cluster.decide().verdict;
      assert.doesNotMatch(message, wayOut);
      assert.equal(transitional, true);
    }
  });

  test('is not told to a cluster that wakes', () => {
    // It was without writes for hours, but it lacks nothing yet.
    assert.doesNotMatch(outage(3_600, 10).decide().verdict.message, wayOut);
  });

  test('is not told while its image is pulled, however long that takes', () => {
    assert.doesNotMatch(outage(3_600).pod(2, { phase: 'Pending' }).decide().verdict.message, wayOut);
  });

  test('is not told when only its image cannot be pulled', () => {
    // With another image the member comes back with its data.
    const { message, transitional } = outage(3_600).pod(2, { waiting: 'ImagePullBackOff' }).decide().verdict;
    assert.doesNotMatch(message, wayOut);
    assert.equal(transitional, false);
    const crashing = outage(3_600).pod(2, { waiting: 'CrashLoopBackOff' });
    assert.match(crashing.decide().verdict.message, wayOut);
  });

  test('also names the members whose loss is accepted already', () => {
    // The annotation has one value, so the new one must name them all.
    const accepted = outage(60)
      .silent(1)
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-1' });
    assert.match(accepted.decide().verdict.message, /accept-data-loss: db-1,db-2/);
  });
});

describe('a full outage', () => {
  test('is not taken for a new cluster when a silent member may hold all of the data', () => {
    assert.equal(aCluster().bootstrapped().silent(0).decide().verdict.state, 'FullOutage');
  });

  test('counts its members by the live replicas, not by spec.size', () => {
    const { verdict } = allAt(gtids('1-5'))
      .spec({ size: 1 })
      .bootstrapped(0, gtids('1-5'))
      .silent(2)
      .decide();
    assert.equal(verdict.state, 'FullOutage');
    assert.deepEqual(verdict.actions, []);
  });

  test('does not wait for a member whose loss is accepted, and ignores its answer', () => {
    const accepted = { [ANNOTATION.acceptDataLoss]: 'db-2' };
    const silent = allAt(gtids('1-5')).bootstrapped(0, gtids('1-5')).silent(2).annotated(accepted).givenUp(2);
    assert.deepEqual(steps(silent.decide().verdict), [`bootstrap db-0 at ${gtids('1-5')}`]);
    const back = silent.offline(2, gtids('1-9'));
    assert.deepEqual(steps(back.decide().verdict), [`bootstrap db-0 at ${gtids('1-5')}`]);
  });

  test('does not wait for a pod stuck in its deletion once its loss is accepted, unless it answers', () => {
    const stuck = allAt(gtids('1-5')).bootstrapped(0, gtids('1-5')).pod(2, { deleting: true });
    assert.deepEqual(steps(stuck.silent(2).decide().verdict), []);
    stuck.annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' }).givenUp(2);
    assert.deepEqual(steps(stuck.decide().verdict), [`bootstrap db-0 at ${gtids('1-5')}`]);
    assert.deepEqual(steps(stuck.offline(2, gtids('1-5')).decide().verdict), []);
  });
});

describe('a running group without a record of its bootstrap', () => {
  test('gets one', () => {
    // Without a record, its next outage would be taken for a new cluster.
    const cluster = aCluster().online(1);
    const { status, ...mysql } = cluster.observed().mysql;
    const facts = factsOf({ ...cluster.observed(), mysql });
    const verdict = decide(facts, settings);
    assert.equal(verdict.state, 'Healthy');
    assert.deepEqual(statusOf(facts, verdict, []).bootstrap, {
      member: 'db-1',
      executed: gtids('1-10'),
      at: '2026-01-02T03:04:05Z',
    });
    const known = cluster.decide();
    assert.deepEqual(statusOf(known.facts, known.verdict, []).bootstrap, status?.bootstrap);
  });
});

describe('an outage in which members answer', () => {
  test('starts no group when each of them lacks transactions, and says which', () => {
    const split = aCluster({ size: 2 })
      .bootstrapped()
      .offline(0, `${gtids('1-10')},${ownGtids(0, '1')}`)
      .offline(1, gtids('1-11'));
    const { verdict } = split.decide();
    assert.equal(verdict.bootstrap, undefined);
    assert.deepEqual(verdict.actions, []);
    assert.ok(
      verdict.message.includes(`db-0 lacks ${gtids('11')}; db-1 lacks ${ownGtids(0, '1')}`),
      verdict.message,
    );
    assert.equal(verdict.transitional, false);
    const accepted = split
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-0' })
      .givenUp(0)
      .decide();
    assert.equal(accepted.verdict.bootstrap?.member, 'db-1');
  });

  test('compares those that answer when the loss of all members is accepted', () => {
    const cluster = allAt(gtids('1-5')).offline(1, gtids('1-6')).silent(2).bootstrapped();
    const { verdict } = cluster
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-0,db-1,db-2' })
      .givenUp(2)
      .decide();
    assert.equal(verdict.bootstrap?.member, 'db-1');
  });
});

/** `volumes` held the data when the members were last ONLINE together. The live claims are the builder's. */
const lastOn = (volumes: Readonly<Record<string, string>>) =>
  allAt(gtids('1-5')).bootstrapped(0, gtids('1-5')).status({ volumes });
const ALL = { 'db-0': 'claim-0-uid', 'db-1': 'claim-1-uid', 'db-2': 'claim-2-uid' };

describe('members whose volumes are gone', () => {
  test('hold nothing up while half of the last group is there', () => {
    // Any half of the last group has every acknowledged write.
    for (const volumes of [ALL, { ...ALL, 'db-0': 'gone' }, { 'db-0': 'gone', 'db-1': 'claim-1-uid' }])
      assert.deepEqual(steps(lastOn(volumes).decide().verdict), [`bootstrap db-0 at ${gtids('1-5')}`]);
  });

  test('may have had the last writes alone: no group starts before their loss is accepted', () => {
    const volumes = { ...ALL, 'db-0': 'gone', 'db-1': 'gone' };
    const { verdict } = lastOn(volumes).decide();
    assert.equal(verdict.state, 'FullOutage');
    assert.deepEqual([verdict.actions, verdict.bootstrap, verdict.transitional], [[], undefined, false]);
    assert.match(verdict.message, /on db-0 and db-1 alone.*accept-data-loss: db-0,db-1/);
    const accepted = lastOn(volumes).annotated({ [ANNOTATION.acceptDataLoss]: 'db-0,db-1' });
    assert.notEqual(accepted.decide().verdict.transitional, false);
  });

  test('need their loss accepted too when the rest is empty, or when they were scaled away', () => {
    const empty = () => aCluster({ size: 1 }).bootstrapped();
    assert.equal(
      empty()
        .status({ volumes: { 'db-0': 'gone' } })
        .decide().verdict.state,
      'FullOutage',
    );
    const scaled = empty()
      .claims(3)
      .status({ volumes: { 'db-2': 'claim-2-uid' } });
    assert.match(scaled.decide().verdict.message, /accept-data-loss: db-2/);
  });
});

describe('a Mysql whose data are gone from all volumes', () => {
  const lost = { 'db-0': 'gone', 'db-1': 'gone', 'db-2': 'gone' };
  const all = 'accept-data-loss: db-0,db-1,db-2';
  const emptied = (backup?: { store: { bucket: string } }) =>
    aCluster(backup ? { backup } : {})
      .bootstrapped(0, '', '')
      .status({ volumes: lost });

  test('is told to go back to its backups, and what it means to accept the loss', () => {
    const { verdict } = emptied({ store: { bucket: 'backups' } }).decide();
    assert.deepEqual([verdict.state, verdict.actions, verdict.bootstrap], ['FullOutage', [], undefined]);
    assert.match(
      verdict.message,
      /are gone.*delete the Mysql and its empty volume claims.*spec\.restore: \{\}/,
    );
    assert.match(verdict.message, new RegExp(`begin with an empty database instead, annotate with .*${all}`));
    assert.doesNotMatch(verdict.message, /the others hold/);
    assert.match(emptied().decide().verdict.message, /Without spec\.backup, there is nothing/);
  });

  test('begins with an empty database when the user wants that', () => {
    const accepted = emptied().annotated({ [ANNOTATION.acceptDataLoss]: 'db-0,db-1,db-2' });
    assert.equal(accepted.decide().verdict.bootstrap?.member, 'db-0');
  });

  test('is not told so while a volume is there whose member cannot be asked', () => {
    for (const cluster of [emptied().claims(4), emptied().silent(2).givenUp(2)]) {
      const { message } = cluster.annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' }).decide().verdict;
      assert.match(message, /To go on with what the others hold/);
    }
  });

  test('is told so, too, while the members do not answer', () => {
    const silent = emptied().silent(0).silent(1).silent(2).unavailable(60).decide().verdict;
    assert.match(silent.message, new RegExp(`no other member holds any.*an empty database.*${all}`));
  });
});

describe('a member that is given up', () => {
  const accepting = () =>
    allAt(gtids('1-5'))
      .offline(0, gtids('1-6'))
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-0' });
  /** The group has since used the GTID of its last transaction for another one. */
  const back = () =>
    aCluster()
      .inView('view:1', [1, 2], { primary: 1, executed: gtids('1-9') })
      .offline(0, gtids('1-6'))
      .givenUp(0);
  const note = `set ${ANNOTATION.givenUp} of data-db-0`;

  test('is noted on its volume before the group starts, even when it is no longer a member', () => {
    for (const cluster of [accepting(), accepting().silent(0)]) {
      const { verdict } = cluster.decide();
      assert.deepEqual([steps(verdict), verdict.bootstrap], [[note], undefined]);
      assert.equal(cluster.givenUp(0).decide().verdict.bootstrap?.member, 'db-1');
    }
    const scaled = aCluster({ size: 1 }).offline(0).claims(3);
    const { verdict } = scaled.annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' }).decide();
    assert.deepEqual(steps(verdict), [`set ${ANNOTATION.givenUp} of data-db-2`]);
  });

  test('is not noted when the chosen member has all of its transactions', () => {
    assert.equal(accepting().offline(0, gtids('1-4')).decide().verdict.bootstrap?.member, 'db-1');
  });

  test('stays out when it comes back, although the group seems to have all of its transactions', () => {
    const { verdict } = back().decide();
    assert.equal(verdict.state, 'Errant');
    assert.match(verdict.message, /db-0 was declared lost.*rebuild: db-0/);
    assert.deepEqual(steps(verdict), []);
  });

  test('loses its note after it was cloned, or when it is empty', () => {
    // An empty member has a new volume.
    const removal = [`remove ${ANNOTATION.givenUp} of data-db-0`];
    const cloned = (seconds: number) =>
      steps(
        back()
          .offline(0, gtids('1-6'), { clonedAt: Date.parse(secondsAgo(seconds)) })
          .decide().verdict,
      );
    assert.deepEqual([cloned(5), cloned(90)], [removal, []]);
    assert.deepEqual(steps(back().offline(0, '').decide().verdict), removal);
  });

  test('does not count in the next outage', () => {
    const outage = allAt(gtids('1-5')).offline(0, gtids('1-6')).givenUp(0);
    assert.equal(outage.decide().verdict.bootstrap?.member, 'db-1');
  });

  test('starts the group after all when no other member holds anything', () => {
    const left = aCluster()
      .offline(0, '')
      .offline(1, '')
      .offline(2, gtids('1-5'))
      .givenUp(2)
      .bootstrapped()
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-0,db-1' });
    assert.equal(left.decide().verdict.bootstrap?.member, 'db-2');
  });
});

describe('a member that lost its data to a clone that did not end', () => {
  const half = { halfCloned: true };

  test('is never chosen, whatever its GTID sets say, and holds nobody up', () => {
    const { verdict } = allAt(gtids('1-5')).offline(0, gtids('1-9'), half).decide();
    assert.equal(verdict.bootstrap?.member, 'db-1');
  });

  test('does not start the group even when it is the only one left', () => {
    const left = aCluster({ size: 2 })
      .bootstrapped()
      .silent(0)
      .offline(1, gtids('1-9'), half)
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-0,db-1' });
    const { verdict } = left.decide();
    assert.deepEqual([verdict.actions, verdict.bootstrap, verdict.transitional], [[], undefined, false]);
    assert.match(verdict.message, /erased the data of db-1.*data-db-0 may hold the only copy/);
  });

  test('counts like a member whose volume is gone', () => {
    const emptied = lastOn({ 'db-0': 'claim-0-uid' }).offline(0, gtids('1-9'), half);
    assert.match(emptied.decide().verdict.message, /on db-0 alone, whose data is gone/);
  });
});

describe('the start of the group', () => {
  test('waits for a member whose GTID set cannot be read', () => {
    const { verdict } = allAt(gtids('1-5')).offline(1, 'nonsense').decide();
    assert.equal(verdict.bootstrap, undefined);
    assert.match(verdict.message, /db-1 gives an answer that cannot be read/);
  });

  test('waits while a clone runs or a pod is being deleted', () => {
    const record = gtids('1-5');
    const cloning = allAt(record).bootstrapped(0, record).offline(1, record, { cloning: true });
    const deleting = allAt(record).bootstrapped(0, record).pod(0, { deleting: true });
    for (const cluster of [cloning, deleting]) {
      const { verdict } = cluster.decide();
      assert.equal(verdict.state, 'FullOutage');
      assert.deepEqual(verdict.actions, []);
      assert.equal(verdict.transitional, true);
    }
  });
});
