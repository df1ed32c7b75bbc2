import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aProtectedStage, condition, STORE, until } from '../../test/support/protected.ts';
import { aConvergedStage, isWrite, REF, type Stage } from '../../test/support/stage.ts';
import type { SessionActivity } from '../dev/fakes/mysql/index.ts';

const IDLE: SessionActivity = { kind: 'transaction' };
const ALTER: SessionActivity = { kind: 'ddl', statement: 'ALTER TABLE' };
const WRITE_LOCK: SessionActivity = { kind: 'lock', blocksReadOnly: true };

/** Begins a client session on a member, and lets it run for two seconds. */
function begin(stage: Stage, ordinal: number, work: SessionActivity) {
  const { sessions } = stage.server(ordinal);
  const session = sessions.begin('app', work, stage.ports.clock().getTime());
  stage.advance(2_000);
  return { isOpen: () => sessions.open.has(session), end: () => sessions.open.delete(session) };
}
const said = (stage: Stage) => condition(stage, 'Ready')?.message ?? '';
const isPrimary = (stage: Stage, ordinal: number) => stage.server(ordinal).role === 'PRIMARY';
const ended = ({ cluster: { api } }: Stage) =>
  api
    .list(api.kindOf('v1', 'Event'), REF.namespace)
    .flatMap((one) => (one.reason === 'SessionsEnded' ? [one.message ?? one.note] : []));
async function after(stage: Stage, seconds: number) {
  stage.advance(seconds * 1_000);
  return stage.reconcile();
}

describe('a switchover', () => {
  test('waits for an open transaction and names it, then ends it and tells so', async () => {
    await using stage = await aConvergedStage();
    const session = begin(stage, 0, IDLE);
    stage.apply({ primary: 1 });
    const { again, hasTimeout } = await after(stage, 10);
    assert.deepEqual([again, hasTimeout, session.isOpen(), isPrimary(stage, 0)], [true, true, true, true]);
    assert.match(
      said(stage),
      /Waiting on db-0 for an idle transaction of app \(session 1, 10 s\)\. .* after 30 s/,
    );
    stage.requests.length = 0;
    await after(stage, 1);
    assert.deepEqual(stage.requests.filter(isWrite), []);
    await after(stage, 17);
    assert.deepEqual([session.isOpen(), isPrimary(stage, 1)], [false, true]);
    await stage.converged();
    assert.deepEqual(ended(stage), ['Ended on db-0: an idle transaction of app (session 1, 30 s).']);
    assert.equal(stage.live('Mysql').status.awaitingSessionsSince, undefined);
  });

  test('goes on as soon as the transaction has ended by itself', async () => {
    await using stage = await aConvergedStage();
    const session = begin(stage, 0, IDLE);
    stage.apply({ primary: 1 });
    await stage.reconcile();
    session.end();
    await stage.reconcile();
    assert.deepEqual([isPrimary(stage, 1), ended(stage)], [true, []]);
  });

  test('passes a stream of overlapping transactions after the grace period, which restarts no pod', async () => {
    await using stage = await aConvergedStage();
    const { generation } = stage.live('StatefulSet').metadata;
    stage.apply({ primary: 1, transactionGracePeriodSeconds: 7 });
    let last = begin(stage, 0, IDLE);
    let rounds = 0;
    for (; rounds < 9 && isPrimary(stage, 0); rounds += 1) {
      const next = begin(stage, 0, IDLE);
      last.end();
      last = next;
      await stage.reconcile();
    }
    assert.equal(rounds, 5);
    assert.equal(stage.live('StatefulSet').metadata.generation, generation);
    assert.equal(stage.live('ConfigMap', 'db-config').data['transaction-grace-period'], '7');
  });

  test('waits for DDL however long it takes, also while the successor applies it', async () => {
    await using stage = await aConvergedStage();
    const alter = begin(stage, 0, ALTER);
    stage.apply({ primary: 1 });
    await stage.reconcile();
    assert.equal((await after(stage, 600)).hasTimeout, undefined);
    assert.match(said(stage), /Waiting on db-0 for ALTER TABLE of app \(session 1, 10 min\)/);
    alter.end();
    const applier = begin(stage, 1, { ...ALTER, isOwn: true });
    await after(stage, 600);
    assert.match(said(stage), /Waiting on db-1 for ALTER TABLE/);
    assert.doesNotMatch(said(stage), /KILL/);
    applier.end();
    const young = begin(stage, 0, IDLE);
    await stage.reconcile();
    assert.deepEqual([young.isOpen(), isPrimary(stage, 0)], [true, true]);
  });

  test('passes a stream of short DDL', async () => {
    await using stage = await aConvergedStage();
    stage.apply({ primary: 1, transactionGracePeriodSeconds: 1 });
    for (let rounds = 0; rounds < 4 && isPrimary(stage, 0); rounds += 1) {
      const alter = begin(stage, 0, ALTER);
      await stage.reconcile();
      alter.end();
    }
    assert.ok(isPrimary(stage, 1));
  });

  test('is not ordered when DDL has begun since the decision', async () => {
    await using stage = await aConvergedStage();
    const { members } = stage.ports;
    const endSessions = members.endSessions.bind(members);
    members.endSessions = (...args) => {
      begin(stage, 0, ALTER);
      return endSessions(...args);
    };
    stage.apply({ primary: 1 });
    await stage.reconcile();
    assert.ok(isPrimary(stage, 0));
  });
});

describe('DDL on the primary', () => {
  for (const [change, size, primary, spec] of [
    ['a rollout', 2, 0, { podTemplate: { annotations: { new: 'yes' } } }],
    ['the rollout of a single member', 1, 0, { podTemplate: { annotations: { new: 'yes' } } }],
    ['a scale-down', 2, 1, { size: 1 }],
    ['the growth of a standalone member', 1, 0, { size: 2 }],
  ] as const)
    test(`delays ${change}`, async () => {
      await using stage = await aConvergedStage({ size, primary });
      const alter = begin(stage, primary, ALTER);
      stage.apply({ size, ...spec });
      await until(stage, () => /for ALTER TABLE of app/.test(said(stage)), 1_000);
      await after(stage, 40);
      assert.deepEqual([alter.isOpen(), isPrimary(stage, primary)], [true, true]);
      alter.end();
      assert.equal((await stage.converged()).state, 'Healthy');
    });
});

describe('the reader that DDL waits for is named and then ended', () => {
  for (const [change, size, ordinal, spec] of [
    ['in a switchover', 2, 0, { primary: 1 }],
    ['on the successor', 2, 1, { primary: 1 }],
    ['for a fence', 2, 0, { readOnly: true }],
    ['in the rollout of a single member', 1, 0, { podTemplate: { annotations: { new: 'yes' } } }],
  ] as const)
    test(change, async () => {
      await using stage = await aConvergedStage({ size });
      const alter = begin(stage, ordinal, { ...ALTER, isOwn: ordinal === 1 });
      const reader = begin(stage, ordinal, { ...IDLE, blocks: [1] });
      stage.apply({ size, ...spec });
      await until(
        stage,
        () => /which waits for an idle transaction of app \(session 2/.test(said(stage)),
        1_000,
      );
      assert.doesNotMatch(said(stage), /KILL/);
      assert.ok(reader.isOpen());
      await after(stage, 30);
      assert.deepEqual([reader.isOpen(), alter.isOpen(), isPrimary(stage, 0)], [false, true, true]);
      assert.equal(ended(stage).length, 1);
    });
});

describe('a fence', () => {
  test('waits for a write lock and ends it, but leaves an idle transaction', async () => {
    await using stage = await aConvergedStage({ size: 2 });
    const idle = begin(stage, 0, IDLE);
    const lock = begin(stage, 0, WRITE_LOCK);
    stage.apply({ size: 2, readOnly: true });
    await stage.reconcile();
    assert.match(said(stage), /read-only\. Waiting on db-0 for table locks of app/);
    assert.equal(stage.server(0).isReadOnly, false);
    await after(stage, 30);
    assert.deepEqual([idle.isOpen(), lock.isOpen(), stage.server(0).isReadOnly], [true, false, true]);
  });

  test('before a hibernation waits in the same way', async () => {
    await using stage = await aProtectedStage({ size: 1, backup: { store: STORE } });
    const lock = begin(stage, 0, WRITE_LOCK);
    stage.apply({ size: 0, backup: { store: STORE } });
    await until(stage, () => /for table locks/.test(said(stage)), 1_000);
    assert.equal(stage.server(0).isReadOnly, false);
    await after(stage, 30);
    assert.deepEqual([lock.isOpen(), stage.server(0).isReadOnly], [false, true]);
  });
});

test('the agent of a deleted primary waits for its sessions, and the status and an Event tell of that', async () => {
  await using stage = await aConvergedStage({ transactionGracePeriodSeconds: 10 });
  const session = begin(stage, 0, IDLE);
  const { api } = stage.cluster;
  api.delete(api.kindOf('v1', 'Pod'), REF.namespace, 'db-0');
  await stage.pass(4_000);
  await stage.reconcile();
  assert.match(said(stage), /Before it hands over, db-0 waits at most 30 s for an idle transaction of app/);
  assert.ok(session.isOpen());
  await until(stage, () => stage.live('Mysql').status.primary !== 'db-0' && ended(stage).length > 0, 500);
  await stage.converged();
  assert.deepEqual(ended(stage), ['Ended on db-0: an idle transaction of app (session 1, 10 s).']);
});
