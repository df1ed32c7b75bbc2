/**
 * Checks the behaviour of MySQL servers that the reconciler relies on through the `Members` interface. The
 * same tests run on the simulation of Group Replication and on real servers started by the pod scripts, so
 * that the simulation cannot promise more than MySQL does.
 */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Retryable } from '../../src/errors.ts';
import type { PlannedChange } from '../../src/mysql/activity/session-grace-period.ts';
import { newTimeline, timelineOf } from '../../src/mysql/group/timeline-marker-gtids.ts';
import { contains, EMPTY, parseGtidSet } from '../../src/mysql/gtid.ts';
import type {
  Member,
  MemberReport,
  SuccessfulReport,
  WantedUsers,
} from '../../src/mysql/members-interface.ts';
import { GROUP_NAME, type Group } from './group.ts';
import { GroupReuse } from './group-reuse.ts';

const { signal } = new AbortController();

/**
 * Registers the contract tests. `makeGroup` takes the number of members that a test needs, if not all three.
 * `lacks` returns a skip reason if the servers are too old for a feature, and otherwise false.
 */
export function membersKeepTheContract(
  makeGroup: (size?: number) => Promise<Group>,
  lacks: (ability: string, since: string) => string | false = () => false,
): void {
  // Tests that can use the same group are adjacent, so that it does not run idle in between.
  const reuse = new GroupReuse();
  after(() => reuse.clear());
  const fresh = async (size?: number) => reuse.lend(await makeGroup(size));

  /** Returns a working group of `size` members, whose first member is the primary. */
  async function formed(size: 1 | 3): Promise<Group> {
    await using onFailure = new AsyncDisposableStack();
    const kept = await reuse.take(size);
    const group = onFailure.use(kept ?? (await makeGroup(size)));
    if (!kept) await (size === 1 ? bootstrap(group) : three(group));
    const all = await primaryFirst(group, size);
    onFailure.move();
    return reuse.lend({ ...group, all });
  }

  test('a server that never was in a group is OFFLINE, is empty and takes no writes', async () => {
    await using group = await makeGroup(1);
    const [a] = group.all;
    const {
      uuid,
      version,
      trouble: _,
      agent: __,
      settings: ___,
      clientSettings,
      fenced,
      ...rest
    } = await answer(group, a);
    assert.ok(
      clientSettings && clientSettings.maxConnections >= 40 && !clientSettings.requireSecureTransport,
    );
    assert.ok(!fenced);
    assert.match(uuid, /^[0-9a-f-]{36}$/);
    assert.match(version, /^\d+\.\d+\.\d+/);
    assert.deepEqual(rest, {
      answered: true,
      name: a.name,
      state: 'OFFLINE',
      role: undefined,
      viewId: undefined,
      peers: [],
      executed: '',
      received: '',
      superReadOnly: true,
      cloning: false,
      halfCloned: false,
      clonedAt: undefined,
      refused: undefined,
      users: undefined,
    });
    assert.equal(await group.write(a), false);
  });

  test('bootstrap starts a writable group of one member, and repeating the command changes nothing', async () => {
    await using group = await fresh(1);
    const [a] = group.all;
    await bootstrap(group);
    assert.equal(await group.write(a), true);
    const self = await answer(group, a);
    assert.deepEqual(shape(self), ['ONLINE', 'PRIMARY', 'writable']);
    assert.deepEqual(self.peers, [{ uuid: self.uuid, host: a.host, state: 'ONLINE', role: 'PRIMARY' }]);
    assert.ok(self.viewId);
    assert.match(self.executed, new RegExp(`^${GROUP_NAME}:1`));
    // A reconcile with stale information may repeat the bootstrap, which must succeed and do nothing.
    await group.members.bootstrap(a, group.access, { expected: '' }, signal);
    assert.equal((await answer(group, a)).viewId, self.viewId);
    reuse.keep(group, 1);
  });

  test("setReadOnly('untilRestart') turns a primary's super_read_only on without marking it as permanently read-only, and setReadOnly(false) allows writes again", async () => {
    await using group = await formed(1);
    const [a] = group.all;
    await group.members.setReadOnly(a, group.access, 'untilRestart', signal);
    const { fenced, superReadOnly } = await answer(group, a);
    assert.deepEqual([fenced ?? false, superReadOnly, await group.write(a)], [false, true, false]);
    await group.members.setReadOnly(a, group.access, false, signal);
    assert.equal(await group.write(a), true);
    reuse.keep(group, 1);
  });

  test("endSessions kills the DDL and transaction that block a switchover only when the wait for them is over, and only if the member's role matches the planned change", {
    skip: lacks('order for a switchover', '8.0.13'),
  }, async () => {
    await using group = await formed(1);
    const [member] = group.all;
    await group.blockDdl(member);
    const activities = await group.until('both are old enough', 30, async () => {
      const { activities: all = [] } = await answer(group, member);
      return all.length === 2 && all.toSorted((one, other) => one.kind.localeCompare(other.kind));
    });
    assert.deepEqual(
      activities.map(({ id: _, seconds: __, ...rest }) => rest),
      [
        { user: 'root', kind: 'ddl', statement: 'ALTER TABLE', isOwn: false, blocksReadOnly: true },
        {
          user: 'root',
          kind: 'transaction',
          isOwn: false,
          blocksReadOnly: false,
          blocks: [activities[0]?.id],
        },
      ],
    );
    const end = async (change: PlannedChange, isFinal: boolean) => {
      const which = { on: [{ member, change }], wait: { gracePeriod: 600, waited: 0, isFinal } };
      const { ended, isClear } = await group.members.endSessions(which, group.access, signal);
      return [ended[0]?.activities.length ?? 0, isClear];
    };
    assert.deepEqual(await end('demotion', false), [0, false]);
    assert.deepEqual(await end('promotion', true), [0, false]);
    assert.deepEqual(await end('demotion', true), [2, true]);
    assert.deepEqual((await answer(group, member)).activities, []);
    assert.equal(await group.write(member), true);
  });

  test('a member that runs standalone, without Group Replication, reports itself as an ONLINE primary, and as OFFLINE after a leave command or a restart', async () => {
    await using group = await makeGroup(1);
    const [a] = group.all;
    for (const end of [() => group.members.leave(a, group.access, signal), () => group.kill(a)]) {
      const { executed: expected } = await answer(group, a);
      await group.members.bootstrap(a, group.access, { expected, standalone: true }, signal);
      await online(group, a);
      // A delayed command to bootstrap a group must not start Group Replication on a standalone member.
      await group.members.bootstrap(a, group.access, { expected }, signal);
      assert.equal(await group.write(a), true);
      const self = await answer(group, a);
      assert.deepEqual([...shape(self), self.standalone], ['ONLINE', 'PRIMARY', 'writable', true]);
      assert.deepEqual(self.peers, [{ uuid: self.uuid, host: a.host, state: 'ONLINE', role: 'PRIMARY' }]);
      assert.ok(self.executed.startsWith(`${self.uuid}:1`));
      await end();
      await group.until('it has stopped', 60, async () => (await answer(group, a)).state === 'OFFLINE');
      assert.equal(await group.write(a), false);
    }
  });

  test('a member refuses to bootstrap a group when its executed GTID set differs from the one that the reconciler expected', async () => {
    await using group = await makeGroup(1);
    const [a] = group.all;
    await group.writeErrant(a);
    await assert.rejects(group.members.bootstrap(a, group.access, { expected: '' }, signal), Retryable);
    const self = await answer(group, a);
    assert.equal(self.state, 'OFFLINE');
    assert.equal(self.executed, `${self.uuid}:1`);
    await group.members.bootstrap(a, group.access, { expected: self.executed }, signal);
    await online(group, a);
  });

  test('the marker GTID that identifies a bootstrap stays the latest marker when that bootstrap is repeated, and replicates to a member that joins the group', async () => {
    await using group = await makeGroup(2);
    const [a, b] = group.all;
    const timeline = newTimeline(new Date(), EMPTY, 'a');
    await group.members.bootstrap(a, group.access, { expected: '', history: timeline }, signal);
    await online(group, a);
    await group.members.leave(a, group.access, signal);
    const { executed } = await group.until('it has left', 60, async () => {
      const reported = await answer(group, a);
      return reported.state === 'OFFLINE' && reported.superReadOnly && reported;
    });
    assert.equal(timelineOf(parseGtidSet(executed)), timeline);
    await group.members.bootstrap(a, group.access, { expected: executed, history: timeline }, signal);
    await online(group, a);
    await join(group, b, [a]);
    for (const member of [a, b])
      assert.equal(timelineOf(parseGtidSet((await answer(group, member)).executed)), timeline);
  });

  test('the setUsers command creates MySQL accounts on the primary and is refused on a secondary, and both members then report the digest of the latest accounts', {
    skip: lacks('attributes of accounts', '8.0.21'),
  }, async () => {
    await using group = await makeGroup(2);
    const [a, b] = group.all;
    await bootstrap(group);
    const wanted = (digest: string): WantedUsers => ({
      databases: [{ name: 'shop', absent: false }],
      users: [{ name: 'app', password: 'secret', grants: [], digest }],
      digest,
    });
    await group.members.setUsers(a, group.access, wanted('one'), signal);
    await join(group, b, [a]);
    await group.members.setUsers(a, group.access, wanted('two'), signal);
    await group.until('both have it', 30, async () =>
      (await Promise.all([answer(group, a), answer(group, b)])).every(({ users }) => users?.digest === 'two'),
    );
    await assert.rejects(group.members.setUsers(b, group.access, wanted('three'), signal), Retryable);
    assert.deepEqual((await answer(group, a)).users, { digest: 'two', refused: {} });
  });

  test('a group that is set read-only refuses writes, even after a switchover to a new member, until it is set writable', {
    skip: lacks('member actions', '8.0.26'),
  }, async () => {
    await using group = await makeGroup(2);
    const [a, b] = group.all;
    await bootstrap(group);
    await group.members.setReadOnly(a, group.access, true, signal);
    assert.equal(await group.write(a), false);
    await join(group, b, [a]);
    await group.members.setPrimary(a, group.access, (await answer(group, b)).uuid, signal);
    await group.until('it is the primary', 30, async () => (await answer(group, b)).role === 'PRIMARY');
    const { fenced, superReadOnly } = await answer(group, b);
    assert.deepEqual([fenced, superReadOnly, await group.write(b)], [true, true, false]);
    await group.until('it is unfenced', 30, async () => {
      await retryable(group.members.setReadOnly(b, group.access, false, signal));
      return (await answer(group, b)).fenced === false;
    });
    assert.equal(await group.write(b), true);
  });

  test('a member with an errant transaction cannot join the group, and its report gives the reason', {
    skip: lacks('table of its error log', '8.0.22'),
  }, async () => {
    await using group = await makeGroup(2);
    const [a, b] = group.all;
    await bootstrap(group);
    await group.writeErrant(b);
    // Some MySQL versions refuse the join command at once, and others accept it and fail later.
    await retryable(group.members.join(b, group.access, [a], signal));
    const { trouble, state } = await group.until('the refusal is told', 90, async () => {
      const report = await answer(group, b);
      return report.trouble !== '' && report.state !== 'RECOVERING' && report;
    });
    assert.notEqual(state, 'ONLINE');
    assert.match(trouble, /transactions/);
    // Poll, because a real group briefly lists the member with the errant transaction before it leaves.
    await group.until('it is no member', 30, async () => (await answer(group, a)).peers.length === 1);
  });

  test('a server that joins a group becomes a read-only secondary with all data, and a repeated join command changes nothing', async () => {
    await using group = await fresh();
    const [a, b, c] = group.all;
    await bootstrap(group);
    for (let transaction = 0; transaction < 3; transaction += 1) await group.write(a);
    await join(group, b, [a]);
    await join(group, c, [a, b]);
    await group.members.join(c, group.access, [a, b], signal);
    const acknowledged = (await answer(group, a)).executed;
    const view = ({ viewId, peers }: SuccessfulReport) =>
      [viewId, ...peers.map(({ uuid, state, role }) => `${uuid} ${state} ${role}`).sort()].join();
    // Poll, because the members learn of the latest change of group membership at different times.
    const reports = await group.until('all see the same and have the same', 30, async () => {
      const reported = await answers(group);
      return (
        new Set(reported.map(view)).size === 1 && reported.every((one) => has(one, acknowledged)) && reported
      );
    });
    assert.deepEqual(reports.map(shape), [
      ['ONLINE', 'PRIMARY', 'writable'],
      ['ONLINE', 'SECONDARY', 'read-only'],
      ['ONLINE', 'SECONDARY', 'read-only'],
    ]);
    reuse.keep(group, 3);
  });

  test('setPrimary makes the named member the primary, even when called twice, and refuses a server outside the group', {
    skip: lacks('order for a switchover', '8.0.13'),
  }, async () => {
    await using group = await formed(3);
    const [a, b, c] = group.all;
    const { uuid } = await answer(group, b);
    for (const _ of [1, 2]) await group.members.setPrimary(c, group.access, uuid, signal);
    await group.until('it is the primary', 30, async () => {
      const [old, next] = [await answer(group, a), await answer(group, b)];
      return old.role === 'SECONDARY' && old.superReadOnly && !next.superReadOnly;
    });
    assert.deepEqual((await answers(group)).map(shape), [
      ['ONLINE', 'SECONDARY', 'read-only'],
      ['ONLINE', 'PRIMARY', 'writable'],
      ['ONLINE', 'SECONDARY', 'read-only'],
    ]);
    const stranger = '11111111-2222-4333-8444-555555555555';
    await assert.rejects(group.members.setPrimary(a, group.access, stranger, signal), Retryable);
    reuse.keep(group, 3);
  });

  test('a primary that leaves the group becomes OFFLINE and read-only, and the others elect a new one at once', async () => {
    // The leave command is sent twice, to check that repeating it changes nothing.
    await using group = await formed(3);
    const [a, b, c] = group.all;
    for (const _ of [1, 2]) await group.members.leave(a, group.access, signal);
    const { executed } = await group.until('it has left', 60, async () => {
      const report = await answer(group, a);
      return report.state === 'OFFLINE' && report;
    });
    const self = await answer(group, a);
    assert.deepEqual([self.superReadOnly, self.role], [true, undefined]);
    assert.equal(self.executed, executed);
    const { peers } = await answer(group, b);
    assert.equal(peers.length, 2);
    assert.equal(peers.filter(({ role }) => role === 'PRIMARY').length, 1);
    await join(group, a, [b, c]);
    reuse.keep(group, 3);
  });

  test('a killed primary is replaced by a member that has all acknowledged writes, and can rejoin as a secondary', async () => {
    await using group = await formed(3);
    const [a, b, c] = group.all;
    assert.equal(await group.write(a), true);
    const acknowledged = (await answer(group, a)).executed;
    await group.kill(a);
    const heir = await group.until('another primary is elected', 60, async () => {
      const reports = await Promise.all([answer(group, b), answer(group, c)]);
      const found = reports.find((report) => shape(report).join() === 'ONLINE,PRIMARY,writable');
      return found !== undefined && found.peers.length === 2 && found;
    });
    assert.ok(has(heir, acknowledged), heir.executed);
    const back = await group.until('it answers again', 60, () => answerOrFalse(group, a));
    assert.deepEqual(
      [back.state, back.superReadOnly, back.peers, back.role],
      ['OFFLINE', true, [], undefined],
    );
    assert.ok(heir.peers.every((peer) => peer.uuid !== back.uuid));
    await join(group, a, [b, c]);
    assert.equal((await answer(group, a)).role, 'SECONDARY');
    reuse.keep(group, 3);
  });

  test('a frozen secondary is seen only as ONLINE or UNREACHABLE until the group expels it, and writes continue', async () => {
    await using group = await formed(3);
    const [a, b, c] = group.all;
    const { uuid } = await answer(group, c);
    await group.pause(c);
    const [silent] = await group.members.report([c], group.access, signal);
    assert.equal(silent?.answered, false);
    const states = new Set<string>();
    await group.until('it is expelled', 60, async () => {
      const peer = (await answer(group, a)).peers.find((one) => one.uuid === uuid);
      if (peer) states.add(peer.state);
      return peer === undefined && true;
    });
    // Polling may miss one of the two states, so only check that no other appears.
    assert.deepEqual([...states.difference(new Set(['ONLINE', 'UNREACHABLE']))], []);
    assert.equal(await group.write(a), true);
    await group.kill(c);
    await join(group, c, [a, b]);
    reuse.keep(group, 3);
  });

  test('a frozen primary that resumes after a failover acknowledges no write, and can rejoin as a secondary', async () => {
    await using group = await formed(3);
    const [a, b, c] = group.all;
    const old = await answer(group, a);
    await group.pause(a);
    await group.until('another primary is elected', 60, async () => {
      const { peers } = await answer(group, b);
      return peers.length === 2 && peers.some(({ role, uuid }) => role === 'PRIMARY' && uuid !== old.uuid);
    });
    const before = await answer(group, b);
    await group.resume(a);
    assert.equal(await group.write(a), false);
    await group.until('it has found out', 60, async () => {
      const reported = await answerOrFalse(group, a);
      if (!reported) return false;
      return reported.superReadOnly && (reported.state === 'ERROR' || reported.role === 'SECONDARY');
    });
    await join(group, a, [b, c]);
    const after = await answer(group, a);
    assert.ok(has(after, before.executed));
    assert.equal(after.role, 'SECONDARY');
    reuse.keep(group, 3);
  });

  test('a primary that cannot reach a majority of its group acknowledges no write, goes to ERROR, and can then bootstrap a new read-only group without a new pod', async () => {
    // The two secondaries stay frozen to the end, because if they resumed, a race within MySQL would decide
    // which member is expelled.
    await using group = await formed(3);
    const [a, b, c] = group.all;
    await group.pause(b);
    await group.pause(c);
    const alone = await group.until('they are UNREACHABLE', 60, async () => {
      const report = await answer(group, a);
      return report.peers.filter(({ state }) => state === 'UNREACHABLE').length === 2 && report;
    });
    assert.equal(alone.peers.length, 3);
    assert.equal(await group.write(a), false);
    const end = await group.until('it gives up, and takes no writes', 60, async () => {
      const report = await answer(group, a);
      // Wait for both ERROR and super_read_only. A member's report is read with several SQL statements, so
      // the first report with ERROR may still say writable.
      return report.state === 'ERROR' && report.superReadOnly && report;
    });
    assert.deepEqual(end.peers.map(({ uuid, state, role }) => [uuid === end.uuid, state, role]).sort(), [
      [false, 'UNREACHABLE', 'SECONDARY'],
      [false, 'UNREACHABLE', 'SECONDARY'],
      [true, 'ERROR', undefined],
    ]);

    const { executed } = end;
    const timeline = newTimeline(new Date(), parseGtidSet(executed), 'a');
    const readOnly = !lacks('member actions', '8.0.26');
    const data = { expected: executed, history: timeline, readOnly };
    // Retry as reconciles do, because the agent must restart a server that hangs while leaving its old group.
    await group.until('it has bootstrapped', 120, async () => {
      const reported = await answerOrFalse(group, a);
      if (!reported) return false;
      if (reported.state === 'ONLINE') return true;
      await retryable(group.members.bootstrap(a, group.access, data, signal));
      return false;
    });
    const after = await online(group, a);
    assert.equal(timelineOf(parseGtidSet(after.executed)), timeline);
    assert.equal(await group.write(a), !readOnly);
  });

  test('when a second member dies halfway through joining a one-member group, the primary commits nothing until its mysqld is restarted, and loses no transaction', {
    skip: lacks('sign of a halted group', '8.1.0'),
  }, async () => {
    // Until its mysqld restarts, the stuck primary still reports itself as ONLINE and writable.
    await using group = await makeGroup(2);
    const [a, b] = group.all;
    await bootstrap(group);
    assert.equal(await group.write(a), true);
    const before = await answer(group, a);
    await group.killWhileJoining(b, a, () => group.members.join(b, group.access, [a], signal));
    const halted = await answer(group, a);
    assert.deepEqual([...shape(halted), halted.peers], ['ONLINE', 'PRIMARY', 'writable', before.peers]);
    assert.equal(await group.write(a), false);
    const anew = await group.until('it is started anew', 60, async () => {
      const reported = await answerOrFalse(group, a);
      return reported && reported.state === 'OFFLINE' && reported;
    });
    assert.equal(anew.executed, before.executed);
    await group.members.bootstrap(a, group.access, { expected: anew.executed }, signal);
    await online(group, a);
    await join(group, b, [a]);
  });

  test("a rebuild replaces a member's data with a clone of the donor", {
    skip: lacks('clone', '8.0.17'),
  }, async () => {
    // The clone removes the errant transaction. The member is OFFLINE afterwards, and can then join.
    await using group = await makeGroup(2);
    const [a, b] = group.all;
    await bootstrap(group);
    assert.equal(await group.write(a), true);
    await group.writeErrant(b);
    const { uuid } = await answer(group, b);
    await group.members.rebuild(b, group.access, a, signal);
    const cloned = await group.until('it has the data of the donor', 120, async () => {
      const report = await answerOrFalse(group, b);
      return report && report.executed !== '' && !report.executed.includes(uuid) && report;
    });
    assert.deepEqual([cloned.state, cloned.superReadOnly, cloned.cloning], ['OFFLINE', true, false]);
    assert.equal(cloned.uuid, uuid);
    await join(group, b, [a]);
  });

  test('a member that is killed while it clones a donor reports its data as half cloned, and a second rebuild completes the clone', {
    skip: lacks('clone', '8.0.17'),
  }, async () => {
    // After the interruption, the member reports no running clone, and marks its data as half cloned.
    await using group = await makeGroup(2);
    const [a, b] = group.all;
    await bootstrap(group);
    assert.equal(await group.write(a), true);
    await group.writeErrant(b);
    const rebuild = () => group.members.rebuild(b, group.access, a, signal);
    await group.killWhileCloning(b, rebuild);
    const { state, cloning, halfCloned } = await answer(group, b);
    assert.deepEqual([state, cloning, halfCloned], ['OFFLINE', false, true]);

    await rebuild();
    await group.until('it has the data of the donor', 120, async () => {
      const reported = await answerOrFalse(group, b);
      return reported && reported.clonedAt !== undefined && !reported.halfCloned;
    });
    await join(group, b, [a]);
  });
}

const report = async (group: Group, member: Member): Promise<MemberReport> =>
  (await group.members.report([member], group.access, signal))[0] ?? assert.fail();

/**
 * Returns a running member's report of its replication state. It retries, because one request may fail on a
 * busy machine.
 */
const answer = (group: Group, member: Member): Promise<SuccessfulReport> =>
  group.until(`${member.name} answers`, 30, () => answerOrFalse(group, member));

async function answerOrFalse(group: Group, member: Member): Promise<SuccessfulReport | false> {
  const reported = await report(group, member);
  return reported.answered && reported;
}

const answers = (group: Group): Promise<SuccessfulReport[]> =>
  Promise.all(group.all.map((member) => answer(group, member)));

const shape = ({ state, role, superReadOnly }: SuccessfulReport) => [
  state,
  role,
  superReadOnly ? 'read-only' : 'writable',
];

const has = ({ executed }: SuccessfulReport, set: string): boolean =>
  contains(parseGtidSet(executed), parseGtidSet(set));

const online = (group: Group, member: Member): Promise<SuccessfulReport> =>
  group.until(`${member.name} is ONLINE`, 120, async () => {
    const reported = await answerOrFalse(group, member);
    return reported && reported.state === 'ONLINE' && reported;
  });

async function bootstrap(group: Group): Promise<void> {
  const [a] = group.all;
  await group.members.bootstrap(a, group.access, { expected: '' }, signal);
  await group.until('it takes writes', 30, async () => {
    const reported = await answerOrFalse(group, a);
    return reported && reported.state === 'ONLINE' && !reported.superReadOnly;
  });
}

async function join(group: Group, member: Member, seeds: readonly Member[]): Promise<void> {
  // Repeat the join command until the member is ONLINE, as the reconciler does.
  await group.until(`${member.name} is ONLINE`, 120, async () => {
    const reported = await answerOrFalse(group, member);
    if (!reported) return false;
    if (reported.state === 'ONLINE') return true;
    if (reported.state !== 'RECOVERING')
      await retryable(group.members.join(member, group.access, seeds, signal));
    return false;
  });
}

const retryable = (order: Promise<void>): Promise<void> =>
  order.catch((error: unknown) => {
    if (!(error instanceof Retryable)) throw error;
  });

/** Forms a group of all three members, with the first as the primary. */
async function three(group: Group): Promise<void> {
  const [a, b, c] = group.all;
  await bootstrap(group);
  await join(group, b, [a]);
  await join(group, c, [a]);
}

/** Waits until `size` members see each other as ONLINE, and returns all with the writable primary first. */
function primaryFirst(group: Group, size: number): Promise<Group['all']> {
  const [a, b, c] = group.all;
  return group.until('the group is complete', 60, async () => {
    const reports = await Promise.all(group.all.slice(0, size).map((member) => answer(group, member)));
    if (reports.some(({ peers }) => peers.filter(({ state }) => state === 'ONLINE').length < size))
      return false;
    const primary = reports.findIndex((one) => shape(one).join() === 'ONLINE,PRIMARY,writable');
    const rotations = [
      [a, b, c],
      [b, c, a],
      [c, a, b],
    ] as const;
    return rotations[primary] ?? false;
  });
}
