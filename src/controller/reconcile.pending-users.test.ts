/**
 * Tests every status that is written between an edit of spec.users and its outcome, because a pipeline that
 * waits for Ready acts on the first one that says so. The members are simulated.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { aConvergedStage, aStage, REF, type Stage } from '../../test/support/stage.ts';
import { conditionOf, type Mysql, type MysqlSpec } from '../api/mysql.ts';
import type { WantedUsers } from '../mysql/members-interface.ts';

const app = { name: 'app', owner: ['shop'] };
const sleep = { afterIdle: '1m' };
const REFUSED = { name: 'bad' };

/** Makes the primary refuse the user REFUSED, and postpone the databases while `state.isLocked`. */
function withRefusals(t: TestContext, { ports: { members } }: Stage) {
  const [report, setUsers] = [members.report.bind(members), members.setUsers.bind(members)];
  const state = { isLocked: false, outcome: {} };
  t.mock.method(members, 'setUsers', (...all: Parameters<typeof setUsers>) => {
    const isRefused = (all[2] as WantedUsers).users.some(({ name }) => name === REFUSED.name);
    state.outcome = {
      refused: isRefused ? { 'spec.users[bad]': 'no' } : {},
      ...(state.isLocked && { postponed: { fields: ['spec.databases[shop]'], at: 0 } }),
    };
    return setUsers(...all);
  });
  t.mock.method(members, 'report', async (...all: Parameters<typeof report>) =>
    (await report(...all)).map((one) =>
      one.answered && one.users
        ? { ...one, lastingLocks: [], users: { ...one.users, ...state.outcome } }
        : one,
    ),
  );
  return state;
}

/**
 * Returns the values that each condition takes after the edit, without repeats. A value ends in `old` if it
 * is of an earlier generation, which `kubectl wait` ignores.
 */
async function valuesAfter(stage: Stage, edit: () => unknown, reconciles = 0) {
  const values = { Ready: [], Available: [], Degraded: [], Progressing: [] } as Record<string, string[]>;
  edit();
  for (let done = 0; done < (reconciles || 100); done += 1, stage.advance(500)) {
    const { again, writes } = await stage.reconcile();
    const { metadata, status } = stage.live('Mysql') as Mysql;
    for (const { type, status: holds, reason, observedGeneration } of status?.conditions ?? []) {
      const value = `${holds} ${reason}${observedGeneration === metadata.generation ? '' : ' old'}`;
      if (values[type]?.at(-1) !== value) values[type]?.push(value);
    }
    if (!again && writes === 0) break;
  }
  return values;
}

const EDITS: Record<string, Partial<MysqlSpec>> = {
  'a new user': { users: [app, { name: 'other' }] },
  'a changed grant': { users: [{ ...app, owner: ['shop', 'more'] }] },
  'a new database': { users: [app], databases: [{ name: 'shop' }] },
};

for (const [what, spec] of Object.entries(EDITS))
  test(`Ready is False until the primary has tried ${what}, and Available and Degraded do not change`, async () => {
    await using stage = await aConvergedStage({ users: [app] });
    assert.deepEqual(await valuesAfter(stage, () => stage.apply(spec)), {
      Ready: ['False Healthy', 'True Healthy'],
      Available: ['True PrimaryWritable'],
      Degraded: ['False AsExpected'],
      Progressing: ['True ApplyingUsers', 'False Settled'],
    });
  });

test('Ready is never True for a refused user, and Degraded stays True through other edits until it is removed', async (t) => {
  await using stage = await aConvergedStage({ users: [app] });
  withRefusals(t, stage);
  const after = async (...users: NonNullable<MysqlSpec['users']>) => {
    const { Ready, Degraded } = await valuesAfter(stage, () => stage.apply({ users }));
    return [Ready, Degraded];
  };
  assert.deepEqual(await after(app, REFUSED), [['False Healthy'], ['False AsExpected', 'True Refused']]);
  assert.deepEqual(await after(app, REFUSED, { name: 'other' }), [['False Healthy'], ['True Refused']]);
  assert.deepEqual(await after(app), [
    ['False Healthy', 'True Healthy'],
    ['True Refused', 'False AsExpected'],
  ]);
});

test('Ready is False while a brief lock postpones the change of a database', async (t) => {
  await using stage = await aConvergedStage({ users: [app] });
  const server = withRefusals(t, stage);
  server.isLocked = true;
  const edit = () => stage.apply({ users: [app], databases: [{ name: 'shop' }] });
  assert.deepEqual((await valuesAfter(stage, edit, 4)).Ready, ['False Healthy']);
  server.isLocked = false;
  assert.equal((await valuesAfter(stage, () => undefined)).Ready?.at(-1), 'True Healthy');
});

test('Ready stays True through a new password in the Secret, and through an edit that leaves the users alone', async () => {
  await using stage = await aConvergedStage({ users: [app] });
  const { api } = stage.cluster;
  const rotate = () =>
    api.patch(api.kindOf('v1', 'Secret'), 'default', 'db-credentials', 'merge', {
      stringData: { 'password.app': 'Another-pw-1' },
    });
  assert.deepEqual((await valuesAfter(stage, rotate)).Ready, ['True Healthy']);
  assert.equal(atob(stage.live('Secret', 'db-app').data.password), 'Another-pw-1');
  const edit = () => stage.apply({ users: [app], primary: 0 });
  assert.deepEqual((await valuesAfter(stage, edit)).Ready, ['True Healthy']);
});

test('a read-only Mysql is Ready although its users wait, and says that they do', async () => {
  await using stage = await aConvergedStage({ readOnly: true });
  const { Ready } = await valuesAfter(stage, () => stage.apply({ readOnly: true, users: [app] }));
  assert.deepEqual(Ready, ['True ReadOnly']);
  const { message = '' } = conditionOf((stage.live('Mysql') as Mysql).status, 'Ready') ?? {};
  assert.match(message, /applied once the Mysql accepts writes/);
});

test('Ready stays True while an edit wakes a sleeping Mysql, but at the earlier generation', async (t) => {
  await using stage = await aConvergedStage({ sleep, users: [app] });
  withRefusals(t, stage);
  stage.advance(60_000);
  assert.equal((await stage.converged()).state, 'Asleep');
  const { Ready = [] } = await valuesAfter(stage, () => stage.apply({ sleep, users: [app, REFUSED] }));
  assert.equal(Ready[0], 'True Waking old');
  assert.deepEqual(
    Ready.filter((value) => /^True \w+$/.test(value)),
    [],
  );
  assert.equal(Ready.at(-1), 'False Healthy');
});

test('Ready is not True at the new generation after a wake that was too slow to stay Ready', async (t) => {
  await using stage = await aConvergedStage({ sleep, users: [app] });
  withRefusals(t, stage);
  stage.advance(60_000);
  await stage.converged();
  await valuesAfter(stage, () => stage.apply({ sleep, users: [app, REFUSED] }), 2);
  const { Ready = [] } = await valuesAfter(stage, () => stage.advance(180_000));
  assert.match(`${Ready[0]}`, /^False /);
  assert.ok(!Ready.some((value) => /^True \w+$/.test(value)), `${Ready}`);
});

test('a refusal stands through sleep and the next wake, but not while a paused Mysql holds back its correction', async (t) => {
  await using stage = await aConvergedStage({ sleep, users: [app] });
  withRefusals(t, stage);
  await valuesAfter(stage, () => stage.apply({ sleep, users: [app, REFUSED] }));
  const asleep = await valuesAfter(stage, () => stage.advance(60_000));
  assert.deepEqual([asleep.Ready?.at(-1), asleep.Degraded], ['False Asleep', ['True Refused']]);
  const awake = await valuesAfter(stage, () => stage.apply({ users: [app, REFUSED] }));
  assert.deepEqual([awake.Ready?.at(-1), awake.Degraded], ['False Healthy', ['True Refused']]);
  const paused = await valuesAfter(stage, () => stage.apply({ paused: true, users: [app] }));
  assert.deepEqual(paused.Degraded, ['False AsExpected']);
});

test('status.observedGeneration, which Flux and Argo CD read, stays behind while an edit wakes a Mysql', async (t) => {
  await using stage = await aConvergedStage({ sleep, users: [app] });
  withRefusals(t, stage);
  stage.advance(60_000);
  await stage.converged();
  const written = new Set<string>();
  stage.cluster.api.onChange(() => {
    const { status } = stage.live('Mysql') as Mysql;
    written.add(`${conditionOf(status, 'Ready')?.status} at ${status?.observedGeneration}`);
  });
  await valuesAfter(stage, () => stage.apply({ sleep, users: [app, REFUSED] }));
  assert.deepEqual([...written], ['True at 1', 'False at 2']);
});

test('an idle Mysql does not begin to sleep before it has tried a new user', async (t) => {
  await using stage = await aConvergedStage({ sleep, users: [app] });
  withRefusals(t, stage);
  stage.advance(60_000);
  const { Ready } = await valuesAfter(stage, () => stage.apply({ sleep, users: [app, REFUSED] }));
  assert.deepEqual(Ready, ['False Healthy', 'False FallingAsleep', 'False Asleep']);
});

test('a read-only Mysql without users sleeps, although its data has the accounts of former ones', async (t) => {
  await using stage = await aConvergedStage({ sleep, readOnly: true });
  const { members } = stage.ports;
  const report = members.report.bind(members);
  t.mock.method(members, 'report', async (...all: Parameters<typeof report>) =>
    (await report(...all)).map((one) => (one.answered ? { ...one, accountsChecksum: 'former' } : one)),
  );
  assert.doesNotMatch((await stage.converged()).message, /spec\.users/);
  stage.advance(60_000);
  assert.equal((await stage.converged()).state, 'Asleep');
});

/** Returns a converged stage whose user has a passwordSecret, and functions to delete and create it. */
async function withPasswordSecret(more: Partial<MysqlSpec>) {
  const stage = await aStage();
  const { api } = stage.cluster;
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'pw' },
    stringData: { password: 'Some-pw-1' },
  };
  const create = () => stage.cluster.applyYaml(JSON.stringify(secret));
  const spec = { ...more, users: [{ ...app, passwordSecret: { name: 'pw' } }] };
  create();
  stage.apply(spec);
  await stage.converged();
  return { stage, spec, create, remove: () => api.delete(api.kindOf('v1', 'Secret'), 'default', 'pw') };
}

test('a sleeping Mysql is Ready again once a deleted passwordSecret is back', async () => {
  const prepared = await withPasswordSecret({ sleep });
  await using stage = prepared.stage;
  stage.advance(60_000);
  await stage.converged();
  assert.deepEqual((await valuesAfter(stage, prepared.remove)).Ready, ['False Asleep']);
  const { Ready, Degraded } = await valuesAfter(stage, prepared.create);
  assert.deepEqual([Ready, Degraded], [['True Asleep'], ['False AsExpected']]);
});

/**
 * Stops a Mysql for an hour, and starts it with one member that hangs. Returns the seconds until the status
 * offers to accept the loss of that member.
 */
async function secondsUntilLossIsOffered(
  stop: 'sleep' | 'hibernation',
  hasRefusal: boolean,
): Promise<number> {
  const prepared = await withPasswordSecret(stop === 'sleep' ? { sleep } : {});
  await using stage = prepared.stage;
  if (hasRefusal) prepared.remove();
  if (stop === 'sleep') stage.advance(60_000);
  else stage.apply({ ...prepared.spec, size: 0 });
  await stage.converged();
  stage.advance(3_600_000);
  if (stop === 'sleep') stage.cluster.clients.connect(REF, 'app', undefined, 'db');
  else stage.apply(prepared.spec);
  await stage.reconcile();
  stage.cluster.model.hang(stage.server(1));
  for (let seconds = 0; seconds < 600; seconds += 25, stage.advance(25_000))
    if ((await stage.reconcile()).message.includes('accept-data-loss')) return seconds;
  return assert.fail('the status never says how to go on without the member');
}

for (const stop of ['sleep', 'hibernation'] as const)
  test(`a refused user does not make the status offer a loss of data any earlier after ${stop}`, async () => {
    assert.equal(await secondsUntilLossIsOffered(stop, true), await secondsUntilLossIsOffered(stop, false));
  });
