import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SuccessfulReport } from '../../mysql/members-interface.ts';
import { chooseDonors, type DonorReply } from './choose-donors.ts';

type Member = Extract<DonorReply, { is: 'member' }>;

/** All members of a group of `size`: the first one is the primary. */
const group = (size: number): Member[] =>
  Array.from({ length: size }, (_, ordinal) => ({
    is: 'member',
    donor: `db-${ordinal}:3306`,
    serving: false,
    report: {
      uuid: `${ordinal}`,
      state: 'ONLINE',
      role: ordinal === 0 ? 'PRIMARY' : 'SECONDARY',
      viewId: 'group:1',
      executed: '',
      peers: Array.from({ length: size }, (_, peer) => ({ uuid: `${peer}` })),
    } as unknown as SuccessfulReport,
  }));
const changed = (member: Member, change: Partial<SuccessfulReport>): Member => ({
  ...member,
  report: { ...member.report, ...change },
});
const serving = (member: Member): Member => ({ ...member, serving: true });

test('the primary is the last choice as the donor of a backup', () => {
  assert.deepEqual(chooseDonors(group(3)), {
    donors: ['db-1:3306', 'db-2:3306', 'db-0:3306'],
    wait: undefined,
  });
  assert.deepEqual(chooseDonors(group(1)), { donors: ['db-0:3306'], wait: undefined });
});

test("a backup is not cloned from a member whose table definitions differ from the primary's", () => {
  const members = group(3).map((member, ordinal) =>
    changed(member, { agent: { table_digest: `  1 - ${ordinal % 2}.` } }),
  );
  assert.deepEqual(chooseDonors(members).donors, ['db-2:3306', 'db-0:3306']);
});

test("a backup is cloned only from the primary while the members' rows are being compared or are known to differ", () => {
  const members = group(3).map((member, ordinal) =>
    changed(member, { agent: { member_comparison: ordinal === 1 ? '{"id":"1"}' : '' } }),
  );
  assert.deepEqual(chooseDonors(members).donors, ['db-0:3306']);
});

test('a backup is cloned only from the primary while the standing comparison has found or accepts a difference, or a secondary cannot apply a transaction', () => {
  const donorsWith = (ordinal: number, change: Parameters<typeof changed>[1]) =>
    chooseDonors(group(3).map((member, at) => (at === ordinal ? changed(member, change) : member))).donors;
  const found = (count: number, more = {}) => ({
    agent: { row_comparison: JSON.stringify({ secondaries: [{ uuid: 'b', count, tables: [] }], ...more }) },
  });
  assert.equal(donorsWith(0, found(0)).length, 3);
  assert.deepEqual(donorsWith(0, found(1)), ['db-0:3306']);
  assert.deepEqual(donorsWith(0, found(0, { acceptsTables: true })), ['db-0:3306']);
  assert.deepEqual(donorsWith(1, { state: 'ERROR', applierError: { errno: 1032, gtid: '' } }), ['db-0:3306']);
});

test("a backup records the primary's server settings, and is not cloned from a member with other settings", () => {
  const members = group(3).map((member, ordinal) => ({
    ...member,
    settings: { digest: `${ordinal % 2}`, variables: {}, systemZone: {} },
  }));
  const { donors, settings } = chooseDonors([...members.slice(1), ...members.slice(0, 1)]);
  assert.deepEqual([donors, settings?.digest], [['db-2:3306', 'db-0:3306'], '0']);
});

test('a member that answers at two addresses counts as one member when a backup chooses the members to clone from', () => {
  const [one, two] = group(2);
  assert.ok(one && two);
  assert.deepEqual(chooseDonors([one, one, two, two]).donors, ['db-1:3306', 'db-0:3306']);
  // A member that replies twice does not form a majority.
  assert.deepEqual(chooseDonors([one, one]).donors, []);
});

test('a member that is already a clone donor is not chosen for a backup, and the backup waits if all members are', () => {
  const [one, two] = group(2);
  assert.ok(one && two);
  assert.deepEqual(chooseDonors([one, serving(two)]), { donors: ['db-0:3306'], wait: undefined });
  const { donors, wait, busy } = chooseDonors([serving(one), serving(two)]);
  assert.deepEqual([donors, busy], [[], true]);
  assert.match(wait ?? '', /each ONLINE member is already the donor/);
});

test('a backup waits for a member that wants to join the group when there is only one ONLINE member to clone from, because a donor serves one clone at a time', () => {
  const [one, two, three] = group(3);
  assert.ok(one && two && three);
  const alone = changed(one, { peers: one.report.peers.slice(0, 1) });
  const outside = { viewId: undefined, peers: [] };
  for (const joining of [
    changed(two, { state: 'OFFLINE', ...outside }),
    changed(two, { state: 'RECOVERING' }),
    changed(two, { state: 'ERROR', ...outside }),
    { is: 'starting' } as const,
  ]) {
    const { donors, wait } = chooseDonors([alone, joining]);
    assert.deepEqual(donors, ['db-0:3306']);
    assert.match(wait ?? '', /wants to join goes first, as db-0:3306 can serve only one/);
    // With two ONLINE members, the backup and the joining member can each clone from one, so the backup does
    // not wait.
    assert.equal(chooseDonors([...group(2), joining]).wait, undefined);
  }
  // One member already serves a clone, presumably to the joining member, so the backup takes the other
  // without waiting.
  const pair = group(2).map((member) => changed(member, { peers: member.report.peers.slice(0, 2) }));
  const joining = changed(three, { state: 'OFFLINE', ...outside });
  assert.deepEqual(chooseDonors([pair[0] ?? assert.fail(), serving(pair[1] ?? assert.fail()), joining]), {
    donors: ['db-0:3306'],
    wait: undefined,
  });
});

test('a backup has no donor while no member is in a group with quorum', () => {
  const [one, two, three] = group(3);
  assert.ok(one && two && three);
  const why = 'db-1 does not answer';
  const { donors, wait } = chooseDonors([
    one,
    { is: 'silent', why },
    changed(three, { state: 'ERROR', viewId: undefined }),
  ]);
  assert.deepEqual(donors, []);
  assert.equal(
    wait,
    'no member is ONLINE in a group with quorum (db-0:3306 is ONLINE, db-1 does not answer, db-2:3306 is ERROR)',
  );
  assert.deepEqual(chooseDonors([one, two]).donors, ['db-1:3306', 'db-0:3306']);
  assert.match(chooseDonors([]).wait ?? '', /there are no pods/);
});

test('after the user has accepted a data loss and a new group has started, a backup is never cloned from the members that still run the old group', () => {
  const [first = assert.fail()] = group(1);
  const survivor = changed(first, { viewId: 'new:1', executed: '019b7cb1-1200-7aaa-8aaa-aaaaaaaaaaaa:1' });
  const lost = group(3).slice(1);
  assert.deepEqual(chooseDonors([survivor, ...lost]).donors, ['db-0:3306']);
  const down = changed(survivor, { state: 'OFFLINE', viewId: undefined });
  assert.match(chooseDonors([down, ...lost]).wait ?? '', /db-0:3306 is on a newer timeline/);
});
