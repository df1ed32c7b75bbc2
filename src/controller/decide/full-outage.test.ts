import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  aCluster,
  type ClusterBuilder,
  gtids,
  MARKER,
  NOW,
  ownGtids,
  secondsAgo,
  settings,
  steps,
  TIMELINE,
  uuidOf,
} from '../../../test/support/cluster.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { timeOf, wasBegunBy } from '../../mysql/group/timeline-marker-gtids.ts';
import { parseGtidSet } from '../../mysql/gtid.ts';
import { type Facts, factsOf } from '../facts/facts.ts';
import { statusOf } from '../report/status.ts';
import { decide } from './decide.ts';

const CHOICE = { member: 'db-0', executed: '', at: '2026-01-02T03:04:00Z' };

const allAt = (executed: string) => aCluster().offline(0, executed).offline(1, executed).offline(2, executed);

describe('a new cluster', () => {
  test('a new cluster waits for every member to respond before one is chosen to bootstrap the group', () => {
    const { decision } = aCluster().silent(2).decide();
    assert.equal(decision.state, 'NotBootstrapped');
    assert.match(decision.message, /Still missing: db-2 does not answer/);
    assert.doesNotMatch(decision.message, /accept-data-loss/);
    assert.equal(decision.bootstrap, undefined);
    assert.equal(decision.transitional, true);
  });

  test('a new cluster records which member will bootstrap the group before any member gets a command', () => {
    const { decision } = aCluster().decide();
    assert.equal(decision.state, 'NotBootstrapped');
    const { history: timeline = '', ...choice } = decision.bootstrap ?? {};
    assert.deepEqual(choice, {
      member: 'db-0',
      executed: '',
      at: '2026-01-02T03:04:05Z',
    });
    assert.equal(timeOf(timeline), NOW.getTime());
    assert.deepEqual(decision.actions, []);
  });
});

describe('the member that was chosen to start the group', () => {
  test('after a full outage, the member named in status.bootstrap is told to bootstrap if no other has more transactions, and status.bootstrap stays unchanged', () => {
    const { decision } = allAt(gtids('1-5')).bootstrapped(1, gtids('1-5')).decide();
    assert.equal(decision.state, 'FullOutage');
    assert.deepEqual(steps(decision), [`bootstrap db-1 at ${gtids('1-5')}`]);
    assert.equal(decision.bootstrap, undefined);
  });

  /** Builds a cluster whose only member has failed five times to bootstrap the group. */
  const refused = (secondsAgo: number) =>
    aCluster({ size: 1 })
      .bootstrapped(0, gtids('1-5'))
      .offline(0, gtids('1-5'), { refused: { times: 5, secondsAgo }, trouble: 'requires another setting.' });

  test('a bootstrap that keeps failing is retried on the same member with backoff, and the status message gives the cause', () => {
    const { decision } = refused(1).decide();
    assert.match(
      decision.message,
      /^The group cannot be bootstrapped: db-0 requires another setting\. Retrying/,
    );
    assert.deepEqual([steps(decision), decision.transitional], [[], false]);
    assert.deepEqual(steps(refused(300).decide().decision), [`bootstrap db-0 at ${gtids('1-5')}`]);
    // The chosen member's last bootstrap may still be running unseen, so a bootstrap on another member could
    // create a second group.
    const another = refused(1).replicas(2).offline(1, gtids('1-5')).decide().decision;
    assert.deepEqual([another.bootstrap, steps(another)], [undefined, []]);
  });

  test('the pod of a member that fails to bootstrap is replaced if the pod is outdated', () => {
    const corrected = refused(1).pod(0, { outdated: true }).decide().decision;
    assert.deepEqual(steps(corrected), ['delete Pod/db-0']);
  });

  test('when the GTID set of the member chosen to bootstrap has changed, status.bootstrap is updated before that member gets the command', () => {
    const { decision } = allAt(gtids('1-6')).bootstrapped(0, gtids('1-5')).decide();
    assert.deepEqual(steps(decision), []);
    assert.equal(decision.bootstrap?.executed, gtids('1-6'));
  });

  test('the member recorded for the bootstrap is replaced by a member that has more transactions', () => {
    const cluster = allAt(gtids('1-5')).offline(2, gtids('1-6')).bootstrapped(0, gtids('1-5'));
    const { decision } = cluster.decide();
    assert.deepEqual(steps(decision), []);
    assert.equal(decision.bootstrap?.member, 'db-2');
  });
});

describe('a timeline', () => {
  const marked = `${gtids('1-5')},${MARKER}`;
  const begins = (cluster: ClusterBuilder) => cluster.decide().decision.bootstrap?.history;

  test('the UUID of the GTID that a bootstrap commits to mark a new history of the data identifies the bootstrapping server only if the database was empty', () => {
    const beginners = (cluster: ClusterBuilder) =>
      [0, 1, 2].filter((one) =>
        wasBegunBy(parseGtidSet(`${gtids('1-9')},${begins(cluster)}:1`), uuidOf(one)),
      );
    assert.deepEqual(beginners(aCluster()), [0]);
    assert.deepEqual(beginners(allAt(gtids('1-5'))), []);
  });

  test("a bootstrap after an outage commits a new marker GTID, which shows that the data's history has branched, only when accept-data-loss is set", () => {
    assert.equal(begins(allAt(marked)), undefined);
    const accepting = () => allAt(marked).annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' });
    assert.ok((begins(accepting()) ?? '') > TIMELINE);
    // With accept-data-loss, the bootstrap gets a new marker GTID even if nothing was written since the last
    // one.
    assert.ok((begins(accepting().bootstrapped(0, marked, '')) ?? '') > TIMELINE);
  });

  test("a bootstrap commits a new marker GTID, which shows that the data's history has branched, when the binlog archive has transactions that no member has", () => {
    const archived = (executed: string, timeline = TIMELINE) =>
      begins(
        allAt(marked)
          .spec({ backup: { store: { bucket: 'backups' } } })
          .archived({
            history: timeline,
            gtids: `${gtids(executed)},${MARKER}`,
            since: '',
            last: '',
            at: '',
          }),
      );
    assert.equal(archived('1-4'), undefined);
    assert.equal(archived('1-5'), undefined);
    assert.ok((archived('1-6') ?? '') > TIMELINE);
    // Transactions that were archived before the data's history last branched do not count as newly lost.
    assert.equal(archived('1-6', '019b7cb1-1100-7aaa-8aaa-aaaaaaaaaaaa'), undefined);
  });

  test("a bootstrap commits a marker GTID, whose UUID identifies the data's history, when the members' GTID set has no such marker yet", () => {
    assert.ok(begins(allAt(gtids('1-5'))));
  });

  test("a bootstrap that is interrupted and retried reuses the UUID that it first chose for the marker GTID that identifies the data's history", () => {
    const chosen = () => aCluster().bootstrapped();
    const command = (cluster: ClusterBuilder) =>
      cluster.decide().decision.actions.find((one) => one.do === 'bootstrap');
    assert.deepEqual(command(chosen())?.data, { expected: '', history: TIMELINE });
    // The member has committed the marker GTID that identifies the data's history, but the group is not
    // running yet.
    const { decision } = chosen().offline(0, MARKER).decide();
    assert.deepEqual([decision.state, decision.bootstrap?.history], ['NotBootstrapped', TIMELINE]);
    const accepted = allAt(gtids('1-5'))
      .bootstrapped(1, gtids('1-5'))
      .offline(1, marked)
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' });
    assert.equal(begins(accepted), TIMELINE);
  });

  test('a bootstrap after an outage first logs in as at most 32 users, and the first bootstrap as none', () => {
    const users = Array.from({ length: 40 }, (_, index) => ({ name: `u${index}`, password: 'p' }));
    function loginsOf(cluster: ClusterBuilder) {
      const facts = { ...cluster.decide().facts, users: { wanted: { users } } } as unknown as Facts;
      const command = decide(facts, settings).actions.find((one) => one.do === 'bootstrap') ?? assert.fail();
      return command.data.logins;
    }
    assert.deepEqual(loginsOf(allAt(gtids('1-5')).bootstrapped(1, gtids('1-5'))), users.slice(0, 32));
    assert.equal(loginsOf(aCluster().bootstrapped()), undefined);
  });

  test("once the group runs, status.bootstrap drops the UUID of the marker GTID that identifies the data's history, so that no later bootstrap reuses it", () => {
    const running = aCluster()
      .online(0, marked)
      .status({ bootstrap: { ...CHOICE, history: TIMELINE } })
      .decide();
    assert.deepEqual(statusOf(running.facts, running.decision, []).bootstrap, CHOICE);
  });

  test('a member whose only GTID is the marker of an earlier bootstrap counts as empty, and does not keep another member from bootstrapping', () => {
    const left = aCluster({ size: 2 }).offline(0, MARKER).offline(1, gtids('1-5'));
    assert.equal(left.decide().decision.bootstrap?.member, 'db-1');
  });
});

describe('the choice of the member that starts the group', () => {
  test('the choice of the bootstrap member counts received transactions as well as executed ones', () => {
    // The member that has executed the most transactions may lack some that another has only received.
    const cluster = allAt(gtids('1-8')).offline(0, gtids('1-10'));
    const { decision } = cluster.offline(1, gtids('1-8'), { received: gtids('9-11') }).decide();
    assert.equal(decision.state, 'FullOutage');
    assert.equal(decision.bootstrap?.member, 'db-1');
    assert.equal(decision.bootstrap?.executed, gtids('1-8'));
  });

  test('among members with equal transactions, the one recorded in the status bootstraps, or else the one with the lowest ordinal', () => {
    assert.equal(allAt(gtids('1-5')).decide().decision.bootstrap?.member, 'db-0');
    assert.equal(allAt(gtids('1-5')).bootstrapped(2).decide().decision.bootstrap?.member, 'db-2');
  });

  test('a bootstrap after a full outage waits for an unresponsive member, and the status message names it', () => {
    const { decision } = allAt(gtids('1-5')).bootstrapped(0, gtids('1-5')).silent(2).decide();
    assert.equal(decision.state, 'FullOutage');
    assert.match(decision.message, /Still missing: db-2 does not answer in time\.$/);
    assert.equal(decision.transitional, true);
    assert.deepEqual(decision.actions, []);
    assert.equal(decision.bootstrap, undefined);
  });
});

describe('the advice to accept the loss of an unresponsive member', () => {
  const wayOut = /annotate with .*accept-data-loss: db-2/;
  const outage = (since: number, degraded?: number) =>
    allAt(gtids('1-5')).bootstrapped().unavailable(since, degraded).silent(2);

  test('once a full outage has lasted a minute, the status suggests accept-data-loss for the unresponsive member, and the reconcile is no longer requeued', () => {
    const { message, transitional } = outage(60).decide().decision;
    assert.match(message, wayOut);
    assert.equal(transitional, false);
  });

  test('the status does not suggest accept-data-loss ten seconds into an outage', () => {
    // An unschedulable pod gets no such suggestion this early either, because the cause may be temporary.
    for (const cluster of [outage(10), outage(10).pod(2, { unscheduled: 'full' })]) {
      const { message, transitional } = cluster.decide().decision;
      assert.doesNotMatch(message, wayOut);
      assert.equal(transitional, true);
    }
  });

  test('the status does not suggest accept-data-loss for a cluster that is just waking after a long stop', () => {
    // The cluster has accepted no writes for a long time, but the member has only just gone missing.
    assert.doesNotMatch(outage(3_600, 10).decide().decision.message, wayOut);
  });

  test('the status does not suggest accept-data-loss for a member whose pod is still Pending, however long the image pull takes', () => {
    assert.doesNotMatch(outage(3_600).pod(2, { phase: 'Pending' }).decide().decision.message, wayOut);
  });

  test('the status suggests accept-data-loss for a member in CrashLoopBackOff, but not for one in ImagePullBackOff', () => {
    // A member that cannot pull its image is not lost: it comes back with its data once spec.image is
    // corrected.
    const { message, transitional } = outage(3_600).pod(2, { waiting: 'ImagePullBackOff' }).decide().decision;
    assert.doesNotMatch(message, wayOut);
    assert.equal(transitional, false);
    const crashing = outage(3_600).pod(2, { waiting: 'CrashLoopBackOff' });
    assert.match(crashing.decide().decision.message, wayOut);
  });

  test('the suggested accept-data-loss annotation also names the members whose loss is already accepted', () => {
    // The annotation has a single value, so the suggested one must name all lost members.
    const accepted = outage(60)
      .silent(1)
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-1' });
    assert.match(accepted.decide().decision.message, /accept-data-loss: db-1,db-2/);
  });
});

describe('a full outage', () => {
  test('a cluster in a full outage is not mistaken for a new one when an unresponsive member may hold all of the data', () => {
    assert.equal(aCluster().bootstrapped().silent(0).decide().decision.state, 'FullOutage');
  });

  test("a bootstrap after a full outage waits for all of the StatefulSet's replicas, even if spec.size is smaller", () => {
    const { decision } = allAt(gtids('1-5'))
      .spec({ size: 1 })
      .bootstrapped(0, gtids('1-5'))
      .silent(2)
      .decide();
    assert.equal(decision.state, 'FullOutage');
    assert.deepEqual(decision.actions, []);
  });

  test("a bootstrap does not wait for a member whose loss is accepted, and ignores that member's transactions if it responds", () => {
    const accepted = { [ANNOTATION.acceptDataLoss]: 'db-2' };
    const silent = allAt(gtids('1-5'))
      .bootstrapped(0, gtids('1-5'))
      .silent(2)
      .annotated(accepted)
      .declaredLost(2);
    assert.deepEqual(steps(silent.decide().decision), [`bootstrap db-0 at ${gtids('1-5')}`]);
    const back = silent.offline(2, gtids('1-9'));
    assert.deepEqual(steps(back.decide().decision), [`bootstrap db-0 at ${gtids('1-5')}`]);
  });

  test('a bootstrap does not wait for a pod stuck in Terminating once its loss is accepted, unless its server still responds', () => {
    const stuck = allAt(gtids('1-5')).bootstrapped(0, gtids('1-5')).pod(2, { deleting: true });
    assert.deepEqual(steps(stuck.silent(2).decide().decision), []);
    stuck.annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' }).declaredLost(2);
    assert.deepEqual(steps(stuck.decide().decision), [`bootstrap db-0 at ${gtids('1-5')}`]);
    assert.deepEqual(steps(stuck.offline(2, gtids('1-5')).decide().decision), []);
  });
});

describe('a running group without a record of its bootstrap', () => {
  test('status.bootstrap is filled in from the primary when a group runs and the field is missing, and is left unchanged when it exists', () => {
    // Without a bootstrap record, the cluster would be mistaken for a new one in its next outage.
    const cluster = aCluster().online(1);
    const { status, ...mysql } = cluster.observed().mysql;
    const facts = factsOf({ ...cluster.observed(), mysql });
    const decision = decide(facts, settings);
    assert.equal(decision.state, 'Healthy');
    assert.deepEqual(statusOf(facts, decision, []).bootstrap, {
      member: 'db-1',
      executed: gtids('1-10'),
      at: '2026-01-02T03:04:05Z',
    });
    const known = cluster.decide();
    assert.deepEqual(statusOf(known.facts, known.decision, []).bootstrap, status?.bootstrap);
  });
});

describe('an outage in which members answer', () => {
  test('no group is bootstrapped when every member lacks transactions of another, and the status says what each lacks', () => {
    const split = aCluster({ size: 2 })
      .bootstrapped()
      .offline(0, `${gtids('1-10')},${ownGtids(0, '1')}`)
      .offline(1, gtids('1-11'));
    const { decision } = split.decide();
    assert.equal(decision.bootstrap, undefined);
    assert.deepEqual(decision.actions, []);
    assert.ok(
      decision.message.includes(`db-0 lacks ${gtids('11')}; db-1 lacks ${ownGtids(0, '1')}`),
      decision.message,
    );
    assert.equal(decision.transitional, false);
    const accepted = split
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-0' })
      .declaredLost(0)
      .decide();
    assert.equal(accepted.decision.bootstrap?.member, 'db-1');
  });

  test('when the loss of all members is accepted, the responding member with the most transactions bootstraps the group', () => {
    const cluster = allAt(gtids('1-5')).offline(1, gtids('1-6')).silent(2).bootstrapped();
    const { decision } = cluster
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-0,db-1,db-2' })
      .declaredLost(2)
      .decide();
    assert.equal(decision.bootstrap?.member, 'db-1');
  });
});

/**
 * Builds a full outage in which `volumes` held the data when the members were last ONLINE together. The
 * current volume claims have the UIDs in `ALL`.
 */
const lastOn = (volumes: Readonly<Record<string, string>>) =>
  allAt(gtids('1-5')).bootstrapped(0, gtids('1-5')).status({ volumes });
const ALL = { 'db-0': 'claim-0-uid', 'db-1': 'claim-1-uid', 'db-2': 'claim-2-uid' };

describe('members whose volumes are gone', () => {
  test('after a full outage, the group is bootstrapped without accept-data-loss if at least half of its last members still have their volumes', () => {
    // Every acknowledged write reached a majority, so any half of the members includes one that has it.
    for (const volumes of [ALL, { ...ALL, 'db-0': 'gone' }, { 'db-0': 'gone', 'db-1': 'claim-1-uid' }])
      assert.deepEqual(steps(lastOn(volumes).decide().decision), [`bootstrap db-0 at ${gtids('1-5')}`]);
  });

  test("when most of the last group's volumes are gone, no group is bootstrapped until their loss is accepted", () => {
    const volumes = { ...ALL, 'db-0': 'gone', 'db-1': 'gone' };
    const { decision } = lastOn(volumes).decide();
    assert.equal(decision.state, 'FullOutage');
    assert.deepEqual([decision.actions, decision.bootstrap, decision.transitional], [[], undefined, false]);
    assert.match(decision.message, /on db-0 and db-1 alone.*accept-data-loss: db-0,db-1/);
    const accepted = lastOn(volumes).annotated({ [ANNOTATION.acceptDataLoss]: 'db-0,db-1' });
    assert.notEqual(accepted.decide().decision.transitional, false);
  });

  test('a one-member Mysql is not bootstrapped without accept-data-loss when its volume was replaced, or its data is on a member that was scaled away', () => {
    const empty = () => aCluster({ size: 1 }).bootstrapped();
    assert.equal(
      empty()
        .status({ volumes: { 'db-0': 'gone' } })
        .decide().decision.state,
      'FullOutage',
    );
    const scaled = empty()
      .claims(3)
      .status({ volumes: { 'db-2': 'claim-2-uid' } });
    assert.match(scaled.decide().decision.message, /accept-data-loss: db-2/);
  });
});

describe('a Mysql whose data are gone from all volumes', () => {
  const lost = { 'db-0': 'gone', 'db-1': 'gone', 'db-2': 'gone' };
  const all = 'accept-data-loss: db-0,db-1,db-2';
  const emptied = (backup?: { store: { bucket: string } }) =>
    aCluster(backup ? { backup } : {})
      .bootstrapped(0, '', '')
      .status({ volumes: lost });

  test('when all volumes have lost their data, the status advises a restore and warns that accept-data-loss starts an empty database', () => {
    const { decision } = emptied({ store: { bucket: 'backups' } }).decide();
    assert.deepEqual([decision.state, decision.actions, decision.bootstrap], ['FullOutage', [], undefined]);
    assert.match(
      decision.message,
      /are gone.*delete the Mysql and its empty volume claims.*spec\.restore: \{\}/,
    );
    assert.match(
      decision.message,
      new RegExp(`begin with an empty database instead, annotate with .*${all}`),
    );
    assert.doesNotMatch(decision.message, /the others hold/);
    assert.match(emptied().decide().decision.message, /Without spec\.backup, there is nothing/);
  });

  test('a Mysql that lost all its volumes bootstraps an empty database once the loss of every member is accepted', () => {
    const accepted = emptied().annotated({ [ANNOTATION.acceptDataLoss]: 'db-0,db-1,db-2' });
    assert.equal(accepted.decide().decision.bootstrap?.member, 'db-0');
  });

  test('the status does not claim that all data is gone while a volume remains whose member cannot be queried', () => {
    for (const cluster of [emptied().claims(4), emptied().silent(2).declaredLost(2)]) {
      const { message } = cluster.annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' }).decide().decision;
      assert.match(message, /To go on with what the others hold/);
    }
  });

  test('when all volumes have lost their data, the status says so even while no member responds', () => {
    const silent = emptied().silent(0).silent(1).silent(2).unavailable(60).decide().decision;
    assert.match(silent.message, new RegExp(`no other member holds any.*an empty database.*${all}`));
  });
});

describe('a member that is declared lost', () => {
  const accepting = () =>
    allAt(gtids('1-5'))
      .offline(0, gtids('1-6'))
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-0' });
  /**
   * Builds a cluster to which db-0 comes back after the group has reused the GTID of db-0's last transaction.
   */
  const back = () =>
    aCluster()
      .inView('view:1', [1, 2], { primary: 1, executed: gtids('1-9') })
      .offline(0, gtids('1-6'))
      .declaredLost(0);
  const note = `set ${ANNOTATION.givenUp} of data-db-0`;

  test("accept-data-loss marks the named member's volume claim as lost before the group is bootstrapped, even if that member was scaled away", () => {
    for (const cluster of [accepting(), accepting().silent(0)]) {
      const { decision } = cluster.decide();
      assert.deepEqual([steps(decision), decision.bootstrap], [[note], undefined]);
      assert.equal(cluster.declaredLost(0).decide().decision.bootstrap?.member, 'db-1');
    }
    const scaled = aCluster({ size: 1 }).offline(0).claims(3);
    const { decision } = scaled.annotated({ [ANNOTATION.acceptDataLoss]: 'db-2' }).decide();
    assert.deepEqual(steps(decision), [`set ${ANNOTATION.givenUp} of data-db-2`]);
  });

  test("accept-data-loss does not mark a member's volume claim as lost when the bootstrap member has all of that member's transactions", () => {
    assert.equal(accepting().offline(0, gtids('1-4')).decide().decision.bootstrap?.member, 'db-1');
  });

  test('a member declared lost with accept-data-loss counts as errant when it returns, even if the group seems to have all of its GTIDs', () => {
    const { decision } = back().decide();
    assert.equal(decision.state, 'Errant');
    assert.match(decision.message, /db-0 was declared lost.*rebuild: db-0/);
    assert.deepEqual(steps(decision), []);
  });

  test('the annotation with which accept-data-loss marked a volume claim as lost is removed once the member has been cloned since, or has no data', () => {
    // A member without data has a new volume, so the mark that its old data was lost no longer applies.
    const removal = [`remove ${ANNOTATION.givenUp} of data-db-0`];
    const cloned = (seconds: number) =>
      steps(
        back()
          .offline(0, gtids('1-6'), { clonedAt: Date.parse(secondsAgo(seconds)) })
          .decide().decision,
      );
    assert.deepEqual([cloned(5), cloned(90)], [removal, []]);
    assert.deepEqual(steps(back().offline(0, '').decide().decision), removal);
  });

  test('a member declared lost with accept-data-loss is not chosen to bootstrap in the next outage, even if it has the most transactions', () => {
    const outage = allAt(gtids('1-5')).offline(0, gtids('1-6')).declaredLost(0);
    assert.equal(outage.decide().decision.bootstrap?.member, 'db-1');
  });

  test('a member declared lost with accept-data-loss still bootstraps the group when every other member is empty and their loss is accepted', () => {
    const left = aCluster()
      .offline(0, '')
      .offline(1, '')
      .offline(2, gtids('1-5'))
      .declaredLost(2)
      .bootstrapped()
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-0,db-1' });
    assert.equal(left.decide().decision.bootstrap?.member, 'db-2');
  });
});

describe('a member that lost its data to a clone that did not end', () => {
  const half = { halfCloned: true };

  test('a member whose clone was interrupted is never chosen to bootstrap, whatever its GTID set, and does not delay the bootstrap', () => {
    const { decision } = allAt(gtids('1-5')).offline(0, gtids('1-9'), half).decide();
    assert.equal(decision.bootstrap?.member, 'db-1');
  });

  test('a member whose clone was interrupted does not bootstrap the group even when it is the only member left', () => {
    const left = aCluster({ size: 2 })
      .bootstrapped()
      .silent(0)
      .offline(1, gtids('1-9'), half)
      .annotated({ [ANNOTATION.acceptDataLoss]: 'db-0,db-1' });
    const { decision } = left.decide();
    assert.deepEqual([decision.actions, decision.bootstrap, decision.transitional], [[], undefined, false]);
    assert.match(decision.message, /erased the data of db-1.*data-db-0 may hold the only copy/);
  });

  test('in a full outage, a member whose clone was interrupted counts as a member whose volume is gone', () => {
    const emptied = lastOn({ 'db-0': 'claim-0-uid' }).offline(0, gtids('1-9'), half);
    assert.match(emptied.decide().decision.message, /on db-0 alone, whose data is gone/);
  });
});

describe('the start of the group', () => {
  test('a bootstrap waits for a member whose GTID set cannot be parsed', () => {
    const { decision } = allAt(gtids('1-5')).offline(1, 'nonsense').decide();
    assert.equal(decision.bootstrap, undefined);
    assert.match(decision.message, /db-1 gives an answer that cannot be read/);
  });

  test('a bootstrap waits while a clone runs or a pod is being deleted', () => {
    const record = gtids('1-5');
    const cloning = allAt(record).bootstrapped(0, record).offline(1, record, { cloning: true });
    const deleting = allAt(record).bootstrapped(0, record).pod(0, { deleting: true });
    for (const cluster of [cloning, deleting]) {
      const { decision } = cluster.decide();
      assert.equal(decision.state, 'FullOutage');
      assert.deepEqual(decision.actions, []);
      assert.equal(decision.transitional, true);
    }
  });
});
