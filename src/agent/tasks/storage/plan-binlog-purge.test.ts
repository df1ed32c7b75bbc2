import assert from 'node:assert/strict';
import { test } from 'node:test';
import { archiveBeforeLogNumber, type Obstacles, type PurgeInput, planPurge } from './plan-binlog-purge.ts';
import { volumeOf } from './volume-measurement-types.ts';

const LOGS = [1, 2, 3, 4, 5].map((number) => ({ number, size: 100 }));
const NONE: Obstacles = { hasRetention: false, isPurging: false, hasJoiner: false };

/**
 * Creates the input for planning a purge, with five binlogs of which three exceed storage.binlogPercent. If
 * `free` is 100 bytes, the volume is about to be full and one binlog must go.
 */
const anInput = (free: number, changes: Partial<PurgeInput> = {}): PurgeInput => ({
  volume: volumeOf({ size: 1_000, free }, LOGS, 1_000),
  settings: { binlogPercent: 25, purge: 'default' },
  newestBefore: 0,
  archivedBefore: undefined,
  canClone: true,
  ...changes,
});
function planOf(input: PurgeInput, obstacles: Partial<Obstacles> = {}) {
  const { count, held } = planPurge(input, { ...NONE, ...obstacles });
  return held ? [count, held] : [count];
}

test('binlogs beyond storage.binlogPercent of the volume are purged, but never the current binlog', () => {
  assert.deepEqual(planOf(anInput(400)), [3]);
  assert.deepEqual(planOf(anInput(400, { settings: { binlogPercent: 50, purge: 'default' } })), [0]);
  assert.deepEqual(planOf(anInput(400, { settings: { binlogPercent: 1, purge: 'default' } })), [4]);
});

test('binlogs are purged even within storage.binlogPercent when the volume lacks room, and more are purged when the binlog grows fast', () => {
  assert.deepEqual(planOf(anInput(140, { settings: { binlogPercent: 80, purge: 'default' } })), [1]);
  assert.deepEqual(planOf(anInput(400, { newestBefore: 3 })), [4]);
});

test('unarchived binlogs are not purged until the volume is about to be full', () => {
  assert.deepEqual(planOf(anInput(400, { archivedBefore: 0 })), [0, 'archive']);
  assert.deepEqual(planOf(anInput(400, { archivedBefore: 3 })), [2, 'archive']);
  assert.deepEqual(planOf(anInput(400, { archivedBefore: 5 })), [3]);
  assert.deepEqual(planOf(anInput(100, { archivedBefore: 0 })), [1, 'archive']);
});

test('a server keeps the binlogs that other members may need, because its version has no clone or a member is joining, until the volume is about to be full', () => {
  assert.deepEqual(planOf(anInput(400, { canClone: false })), [0, 'version']);
  assert.deepEqual(planOf(anInput(100, { canClone: false })), [1, 'version']);
  assert.deepEqual(planOf(anInput(400), { hasJoiner: true }), [0, 'recovery']);
  assert.deepEqual(planOf(anInput(100), { hasJoiner: true }), [1, 'recovery']);
});

test('logs are kept for a joiner only while 5% of a large volume are free, and unarchived ones for longer', () => {
  const GIB = 2 ** 30;
  const logs = LOGS.map(({ number }) => ({ number, size: 100 * GIB }));
  const large = (free: number, changes = {}) =>
    anInput(0, { volume: volumeOf({ size: 2_000 * GIB, free: free * GIB }, logs, 2_000 * GIB), ...changes });
  assert.deepEqual(planOf(large(101), { hasJoiner: true }), [0, 'recovery']);
  assert.deepEqual(planOf(large(99), { hasJoiner: true }), [1, 'recovery']);
  assert.deepEqual(planOf(large(99, { archivedBefore: 0 }), { hasJoiner: true }), [0, 'recovery']);
});

test("a user's own binlog retention prevents purging even on a full volume, unless storage.binlogPercent is set too", () => {
  const policy = (purge: 'never' | 'always') => anInput(0, { settings: { binlogPercent: 25, purge } });
  assert.deepEqual(planOf(policy('never')), [0, 'retention']);
  assert.deepEqual(planOf(anInput(0), { hasRetention: true }), [0, 'retention']);
  assert.deepEqual(planOf(policy('always'), { hasRetention: true }), [3]);
});

test('no binlog purge is started while another purge is waiting or the server does not answer', () => {
  assert.deepEqual(planOf(anInput(0), { isPurging: true }), [0, 'refused']);
  assert.deepEqual(planPurge(anInput(0), undefined), { count: 0, urgent: 0, held: 'refused' });
});

test('the agent asks for archiving when unarchived binlogs fill half of the space that binlogs may use', () => {
  const settings = { binlogPercent: 70, purge: 'default' } as const;
  const wanted = (archivedBefore?: number) =>
    archiveBeforeLogNumber(anInput(400, { settings, archivedBefore }));
  assert.deepEqual([wanted(2), wanted(3), wanted(5), wanted()], [5, 0, 0, 0]);
});

test("when planning a binlog purge, the agent takes the PersistentVolumeClaim's size as the volume's size if the file system is over 10% larger or reports no size", () => {
  const of = (size: number, free: number) => Object.values(volumeOf({ size, free }, [], 1_000)).slice(0, 3);
  assert.deepEqual(of(1_100, 7), [1_100, 7, false]);
  assert.deepEqual(of(1_101, 7), [1_000, 7, true]);
  assert.deepEqual(of(0, 0), [1_000, 1_000, true]);
});
