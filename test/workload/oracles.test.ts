import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlStatus } from '../../src/api/mysql.ts';
import { ANNOTATION } from '../../src/api/object-names-labels-and-ports.ts';
import type { AppEvent, Read, Work, Write } from './app/events.ts';
import { figuresOf, type History, type StatusChange } from './history.ts';
import { endedByOom } from './oom-kills.ts';
import {
  noFalseCause,
  noFalseDifference,
  noLostRow,
  noOomKill,
  rejectionIsExplained,
  troubleIsReported,
  withinBounds,
  workGetsDone,
} from './oracles.ts';

const BOUNDS = { withoutWrites: 10, withoutReads: 100, staleness: 20, unnoticed: 30 };

/** Returns an acknowledged write of a heartbeat row for each second, with that second as its id. */
const beats = (first: number, last: number): Write[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index).map((id) => ({
    kind: 'write',
    table: 'heartbeats',
    id,
    at: id * 1_000,
  }));
const read = (second: number, heartbeat: number, isNewConnection = true): Read => ({
  kind: 'read',
  at: second * 1_000,
  serverId: 2,
  heartbeat,
  isNewConnection,
});
const work = (name: string, outcome: Work['outcome'], second = 5): Work => ({
  kind: 'work',
  name,
  outcome,
  beganAt: 0,
  at: second * 1_000,
  error: 'why',
});
const state = (second: number, reason: string, other: object = {}): StatusChange => ({
  at: second * 1_000,
  status: {
    conditions: [
      { type: 'Ready', reason, message: '' },
      { message: '', ...other },
    ],
  } as MysqlStatus,
});
/** Returns the record of a load test of 100 seconds, in which the Mysql starts out Healthy. */
const history = (events: AppEvent[], ...changes: StatusChange[]): History => ({
  from: 0,
  until: 100_000,
  events,
  statuses: [state(-1, 'Healthy'), ...changes],
});

test("the load test's checks detect a period without successful writes at the beginning, in the middle or at the end of a run", () => {
  for (const events of [beats(40, 100), [...beats(1, 10), ...beats(50, 100)], beats(1, 60)])
    assert.deepEqual(withinBounds(history(events), BOUNDS), [
      'no write passed for 40.0 s; the bound is 10 s',
    ]);
  assert.deepEqual(withinBounds(history(beats(1, 90)), BOUNDS), []);
  assert.deepEqual(withinBounds({ ...history(beats(40, 100)), from: 35_000 }, BOUNDS), []);
});

test("the load test measures a read's staleness from the oldest acknowledged row that the read misses, even if that row was written before the measured period", () => {
  const stale = { ...history([...beats(1, 100), read(50, 19)]), from: 45_000 };
  assert.match(withinBounds(stale, BOUNDS).join(), /behind by 30.0 s/);
});

test("the load test fails on a stale read from the read Service, unless the Mysql's status said at that time that reads are stale", () => {
  const saysSo = (second: number) => state(second, 'ReplicaLagging', { message: 'so reads are stale.' });
  const events = [...beats(1, 100), read(50, 19)];
  assert.deepEqual(withinBounds(history(events, saysSo(40)), BOUNDS), []);
  assert.match(withinBounds(history(events, saysSo(60)), BOUNDS).join(), /behind by 30.0 s/);
});

test('when the load test measures how stale reads are, it ignores periods without writes, and reads on long-lived connections', () => {
  const events = [...beats(1, 10), read(50, 10), read(51, 1, false), ...beats(60, 100)];
  assert.equal(figuresOf(history(events)).staleness, 0);
});

test('the load test counts time in which no new connection can read as a read outage, unless the test itself was using up max_connections', () => {
  assert.equal(figuresOf(history([read(10, 0), read(50, 0, false)])).withoutReads, 90);
  assert.equal(figuresOf(history([read(10, 0), { kind: 'crowded-out', at: 50_000 }])).withoutReads, 50);
});

test("the load test fails if the Mysql's status says Healthy during a write outage, except for a grace period at the outage's start", () => {
  const violations = (...changes: StatusChange[]) =>
    troubleIsReported(history(beats(1, 10), ...changes), BOUNDS);
  assert.deepEqual(violations(), ['Healthy during 90.0 s without writes']);
  assert.deepEqual(violations(state(39, 'NotWritable')), []);
  assert.equal(violations(state(41, 'NotWritable')).length, 1);
  assert.equal(violations(state(20, 'NotWritable'), state(80, 'Healthy')).length, 1);
});

test('the load test fails if a member serves very stale reads while the Mysql is not Degraded, even if only long-lived connections still read from that member', () => {
  const events = [...beats(1, 100), read(50, 9, false)];
  assert.deepEqual(troubleIsReported(history(events), BOUNDS), ['Healthy while server 2 was 40.0 s behind']);
  const degraded = state(30, 'Healthy', { type: 'Degraded', status: 'True' });
  assert.deepEqual(troubleIsReported(history(events, degraded), BOUNDS), []);
});

test('the load test, in which no member loses data, fails if the status ever suggests accept-data-loss or says that the operator cannot log in (LockedOut)', () => {
  const offer = state(5, 'QuorumLost', { message: `set ${ANNOTATION.acceptDataLoss}: m-1` });
  assert.deepEqual(noFalseCause(history([], offer, offer, state(6, 'LockedOut'), state(7, 'Healthy'))), [
    'QuorumLost offers accept-data-loss for m-1, which runs',
    'the operator was LockedOut',
  ]);
  assert.deepEqual(noFalseCause(history([], state(5, 'QuorumLost'))), []);
});

test('the load test fails if the status records that the members have differed', () => {
  const divergences = [{ foundAt: '2026-01-02T03:04:05Z', causes: ['app.t'] }];
  assert.match(noFalseDifference({ rowComparison: { divergences } }).join(), /app\.t/);
  assert.deepEqual(noFalseDifference({ rowComparison: { equalUntil: '2026-01-02T03:04:05Z' } }), []);
});

test('the load test fails if MySQL rejects a transaction as too large and the WritesRejected condition does not report that within a grace period', () => {
  const rejected = work('batch-120mb', 'too-large');
  const explained = state(9, 'Healthy', { type: 'WritesRejected', reason: 'TransactionTooLarge' });
  assert.equal(rejectionIsExplained(history([rejected]), BOUNDS).length, 1);
  assert.deepEqual(rejectionIsExplained(history([rejected], explained), BOUNDS), []);
  assert.deepEqual(rejectionIsExplained(history([{ ...rejected, at: 90_000 }]), BOUNDS), []);
});

test("the load test fails if one of its application's jobs never succeeds, unless the job is meant to exceed the transaction size limit or waited for the application's own lock", () => {
  const excused = [
    work('batch-past-limit', 'too-large'),
    work('add-column', 'own-lock'),
    work('reads', 'failed'),
    work('reads', 'done'),
  ];
  assert.deepEqual(
    workGetsDone(history([...excused, work('batch-near-limit', 'too-large'), work('batch-120mb', 'failed')])),
    ['batch-near-limit never passed: why', 'batch-120mb never passed: why'],
  );
});

test('the load test reports a member that lacks rows whose writes were acknowledged, but allows extra rows whose writes were not', () => {
  assert.deepEqual(noLostRow(beats(1, 2), 'm-0', new Set([1, 2, 3])), []);
  assert.deepEqual(noLostRow(beats(1, 3), 'm-0', new Set([1])), [
    'm-0 lacks 2 acknowledged rows, first 2 of heartbeats',
  ]);
});

test("the load test reports every new OOM kill in a member's pod, including one that has ended its container", () => {
  const kills = (counts: Record<string, number>) => new Map(Object.entries(counts));
  assert.deepEqual(noOomKill(kills({ a: 1, b: 1 }), kills({ a: 1, b: 2, c: 1 })), [
    'an OOM kill in b',
    'an OOM kill in c',
  ]);
  const containerStatuses = [
    { name: 'agent', lastState: { terminated: { reason: 'OOMKilled', containerID: '1' } } },
    { name: 'mysqld', lastState: { terminated: { reason: 'Error', containerID: '2' } } },
  ];
  assert.deepEqual(endedByOom({ metadata: { name: 'm-0' }, status: { containerStatuses } } as Pod), [
    'm-0/agent 1',
  ]);
});
