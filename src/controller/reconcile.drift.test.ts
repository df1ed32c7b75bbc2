/** Tests how the findings about the accounts of spec.users reach the status, on simulated members. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { aConvergedStage, type Stage } from '../../test/support/stage.ts';
import { conditionOf, type Mysql } from '../api/mysql.ts';
import type { AccountFinding, AccountsReview } from '../mysql/members-interface.ts';

const SPEC = { users: [{ name: 'app' }] };
const finding = (cause: AccountFinding['cause']): AccountFinding => ({
  user: 'app',
  cause,
  message: `${cause}.`,
});

function condition(stage: Stage, type: 'Ready' | 'Degraded'): string {
  const { status, reason, message } = conditionOf((stage.live('Mysql') as Mysql).status, type) ?? {};
  return `${status} ${reason}: ${message}`;
}

/** Gives the simulated primary accounts, whose review a test sets through the returned object. */
function withAccounts(t: TestContext, stage: Stage) {
  const { members } = stage.ports;
  const report = members.report.bind(members);
  const accounts = { review: {} as Partial<AccountsReview> };
  t.mock.method(members, 'report', async (...all: Parameters<typeof report>) =>
    (await report(...all)).map((one) =>
      one.answered && one.role === 'PRIMARY'
        ? { ...one, accountsChecksum: JSON.stringify(accounts.review) }
        : one,
    ),
  );
  const reviews = t.mock.method(members, 'reviewAccounts', async () => ({
    findings: [],
    isRepairDue: false,
    isComplete: true,
    ...accounts.review,
  })).mock;
  return Object.assign(accounts, { reviews, commands: t.mock.method(members, 'setUsers').mock });
}

test('drift makes the Mysql Degraded, leaves it Ready, and then costs neither a write nor a review', async (t) => {
  await using stage = await aConvergedStage(SPEC);
  const accounts = withAccounts(t, stage);
  accounts.review = { findings: [finding('Locked')] };
  await stage.converged();
  assert.equal(condition(stage, 'Degraded'), 'True AccountDrift: spec.users[app]: Locked.');
  assert.match(condition(stage, 'Ready'), /^True Healthy: .* spec\.users\[app\]: Locked\.$/);
  const reviews = accounts.reviews.callCount();
  assert.equal((await stage.reconcile()).writes, 0);
  assert.deepEqual([accounts.reviews.callCount(), accounts.commands.callCount()], [reviews, 0]);
  accounts.review = {};
  await stage.converged();
  assert.equal(condition(stage, 'Degraded'), 'False AsExpected: ');
});

test('a grant that waits for its table is named by Ready, and does not make the Mysql Degraded', async (t) => {
  await using stage = await aConvergedStage(SPEC);
  withAccounts(t, stage).review = { findings: [finding('TableMissing')] };
  await stage.converged();
  assert.match(condition(stage, 'Ready'), /^True Healthy: .*TableMissing/);
  assert.equal(condition(stage, 'Degraded'), 'False AsExpected: ');
});

test('a repair runs without a word, unless the Mysql is read-only, when it is named instead', async (t) => {
  await using stage = await aConvergedStage(SPEC);
  stage.apply({ ...SPEC, readOnly: true });
  await stage.converged();
  const accounts = withAccounts(t, stage);
  accounts.review = { findings: [finding('RepairWaits')], isRepairDue: true };
  await stage.converged();
  assert.match(condition(stage, 'Degraded'), /^True AccountDrift: .*RepairWaits/);
  assert.equal(accounts.commands.callCount(), 0);
  accounts.commands.mockImplementation(async () => {
    accounts.review = {};
  });
  stage.apply(SPEC);
  await stage.converged();
  assert.deepEqual([condition(stage, 'Degraded'), accounts.commands.callCount()], ['False AsExpected: ', 1]);
});

test('a review that fails is named, keeps the last findings, and is left to the next resync', async (t) => {
  await using stage = await aConvergedStage(SPEC);
  const accounts = withAccounts(t, stage);
  accounts.review = { findings: [finding('Locked')] };
  await stage.converged();
  accounts.review = {};
  accounts.reviews.mockImplementation(() => Promise.reject(new Error('timeout')));
  await stage.converged();
  assert.match(
    condition(stage, 'Ready'),
    /Locked\. The accounts of spec\.users could not be checked: timeout\./,
  );
  assert.deepEqual(stage.live('Mysql').status.resync, { next: { reason: 'its accounts are not checked' } });
});

test('a hibernated Mysql is not Degraded by drift, but still announces a password that expires', async (t) => {
  await using stage = await aConvergedStage({ users: [{ name: 'app' }, { name: 'aging' }] });
  const time = new Date(stage.ports.clock().getTime() + 15 * 86_400_000).toISOString();
  withAccounts(t, stage).review = { findings: [finding('Locked')], nextExpiry: { user: 'aging', time } };
  await stage.converged();
  stage.apply({ users: [{ name: 'app' }, { name: 'aging' }], size: 0 });
  await stage.converged();
  assert.equal(condition(stage, 'Degraded'), 'False AsExpected: ');
  assert.doesNotMatch(condition(stage, 'Ready'), /aging/);
  t.mock.method(stage.ports, 'clock', () => new Date(Date.parse(time) - 13 * 86_400_000));
  await stage.reconcile();
  assert.match(condition(stage, 'Ready'), /Locked\. spec\.users\[aging\]: its password expires on/);
});

test('the command withholds a dropped account until its password is rotated', async (t) => {
  await using stage = await aConvergedStage(SPEC);
  const accounts = withAccounts(t, stage);
  accounts.review = { findings: [finding('Dropped')] };
  await stage.converged();
  const withheld = async () => {
    await stage.converged();
    return accounts.commands.calls.at(-1)?.arguments[2].withheld;
  };
  stage.apply({ users: [...SPEC.users, { name: 'other' }] });
  assert.deepEqual(await withheld(), ['app']);
  const { api } = stage.cluster;
  api.patch(api.kindOf('v1', 'Secret'), 'default', 'db-credentials', 'merge', {
    data: { 'password.app': null },
  });
  assert.deepEqual(await withheld(), []);
});

test('a read-only Mysql says that a new user is not applied yet, until it is', async () => {
  await using stage = await aConvergedStage(SPEC);
  stage.apply({ ...SPEC, readOnly: true });
  await stage.converged();
  assert.doesNotMatch(condition(stage, 'Ready'), /spec\.users/);
  const users = [...SPEC.users, { name: 'late' }];
  stage.apply({ users, readOnly: true });
  await stage.converged();
  assert.match(condition(stage, 'Ready'), /^True ReadOnly: .*applied once the Mysql accepts writes/);
  stage.apply({ users });
  await stage.converged();
  assert.doesNotMatch(condition(stage, 'Ready'), /spec\.users/);
});
