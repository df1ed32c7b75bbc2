/**
 * Tests that the Mysql's conditions report MySQL accounts that no longer match spec.users, for example after
 * a manual lock or drop. The members are simulated.
 */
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

/**
 * Mocks the check that compares the primary's accounts with spec.users. A test sets the result of that check
 * through the returned object.
 */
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

test('an account that no longer matches spec.users makes the Mysql Degraded but leaves it Ready, and the reconciler rechecks it only when the accounts change', async (t) => {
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

test('status.accounts lists at most fifty findings of account drift, and the Degraded message says how many more there are', async (t) => {
  await using stage = await aConvergedStage(SPEC);
  withAccounts(t, stage).review = { findings: Array.from({ length: 80 }, () => finding('Locked')) };
  await stage.converged();
  const { findings, omitted } = stage.live('Mysql').status.accounts;
  assert.deepEqual([findings.length, omitted], [50, 30]);
  assert.match(condition(stage, 'Degraded'), /(spec\.users\[app\]: Locked\. ){50}There are 30 more findings/);
  assert.equal((await stage.reconcile()).writes, 0);
});

test('a grant in spec.users on a table that does not exist yet is named in the Ready condition, and does not make the Mysql Degraded', async (t) => {
  await using stage = await aConvergedStage(SPEC);
  withAccounts(t, stage).review = { findings: [finding('TableMissing')] };
  await stage.converged();
  assert.match(condition(stage, 'Ready'), /^True Healthy: .*TableMissing/);
  assert.equal(condition(stage, 'Degraded'), 'False AsExpected: ');
});

test('an account for another host is named in the Ready condition, and does not make the Mysql Degraded', async (t) => {
  await using stage = await aConvergedStage(SPEC);
  withAccounts(t, stage).review = { findings: [finding('OtherHost')] };
  await stage.converged();
  assert.match(condition(stage, 'Ready'), /^True Healthy: .*OtherHost/);
  // The CRD of 0.2.0 would refuse this cause among the findings.
  assert.equal(stage.live('Mysql').status.accounts.findings, undefined);
  assert.equal(condition(stage, 'Degraded'), 'False AsExpected: ');
});

test("a former user's copy of a revoked privilege is named while the Mysql is read-only, and is then revoked, although the spec has no users", async (t) => {
  await using stage = await aConvergedStage(SPEC);
  const accounts = withAccounts(t, stage);
  stage.apply({ users: [] });
  await stage.converged();
  stage.apply({ users: [], readOnly: true });
  await stage.converged();
  accounts.review = { findings: [finding('RepairWaits')], isRepairDue: true };
  await stage.converged();
  assert.equal(condition(stage, 'Degraded'), 'True AccountDrift: spec.users[app]: RepairWaits.');
  accounts.commands.mockImplementation(async () => {
    accounts.review = {};
  });
  stage.apply({ users: [] });
  await stage.converged();
  assert.deepEqual(accounts.review, {});
  assert.equal(condition(stage, 'Degraded'), 'False AsExpected: ');
  assert.deepEqual([stage.live('Mysql').status.accounts, (await stage.reconcile()).writes], [undefined, 0]);
});

test('a drifted account makes a read-only Mysql Degraded, and is repaired once the Mysql is writable, which clears Degraded', async (t) => {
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

test('when the check of the accounts against spec.users fails, the Ready condition shows the error and the drift found earlier, and the next resync retries the check', async (t) => {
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

test('a hibernated Mysql is not Degraded by account drift, but still warns of a password that expires soon', async (t) => {
  await using stage = await aConvergedStage({ users: [{ name: 'app' }, { name: 'aging' }] });
  const inDays = (days: number) => new Date(stage.ports.clock().getTime() + days * 86_400_000).toISOString();
  const nextExpiry = { user: 'aging', time: inDays(8), warningTime: inDays(6) };
  withAccounts(t, stage).review = { findings: [finding('Locked')], nextExpiry };
  await stage.converged();
  stage.apply({ users: [{ name: 'app' }, { name: 'aging' }], size: 0 });
  await stage.converged();
  assert.equal(condition(stage, 'Degraded'), 'False AsExpected: ');
  assert.doesNotMatch(condition(stage, 'Ready'), /aging/);
  t.mock.method(stage.ports, 'clock', () => new Date(Date.parse(nextExpiry.warningTime) + 1));
  await stage.reconcile();
  assert.match(condition(stage, 'Ready'), /Locked\. spec\.users\[aging\]: its password expires on/);
});

test('an account in spec.users that was dropped by hand is not recreated until its password is rotated', async (t) => {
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

test('the Ready condition of a read-only Mysql says that a new user is not applied until the Mysql accepts writes', async () => {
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
