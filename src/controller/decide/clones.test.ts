import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, ownGtids, steps } from '../../../test/support/cluster.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';

/**
 * The GTIDs use the real group name. With another UUID they would count as written outside the group, and a
 * joining member would always be cloned.
 */
const group = aCluster().online().observed().access?.groupName;
const gtids = (intervals: string) => `${group}:${intervals}`;

/**
 * Builds a cluster in which only db-0 is in the group, and its binary log lacks the first five transactions,
 * as after a restore.
 */
const restored = (spec = {}) =>
  aCluster(spec)
    .inView('v', [0], { primary: 0, executed: gtids('1-9'), purged: gtids('1-5') })
    .offline(1, '')
    .offline(2, '');
const stepsOf = (cluster: ReturnType<typeof restored>) => steps(cluster.decide().decision);

describe('members that need a clone', () => {
  test('members that need a clone join one at a time, whether they are empty or too far behind', () => {
    assert.deepEqual(stepsOf(restored()), ['join db-1 to db-0']);
    const behind = restored().offline(1, gtids('1-2')).offline(2, gtids('1-4'));
    assert.deepEqual(stepsOf(behind), ['join db-1 to db-0']);
  });

  test('empty members are cloned one at a time when the history is long, even though the binary logs have all the missing transactions', () => {
    const large = restored().inView('v', [0], { primary: 0, executed: gtids('1-100000') });
    assert.deepEqual(stepsOf(large), ['join db-1 to db-0']);
  });

  test('new members join one at a time when the primary has transactions from its time as a standalone server, because each of them needs a clone', () => {
    const grown = restored().inView('v', [0], { primary: 0, executed: ownGtids(0, '1-2') });
    assert.deepEqual(stepsOf(grown), ['join db-1 to db-0']);
  });

  test('a member that needs a clone does not hold up the join of a member that can catch up from the binary logs', () => {
    const mixed = restored().offline(2, gtids('1-5'));
    assert.deepEqual(stepsOf(mixed), ['join db-1 to db-0', 'join db-2 to db-0']);
    assert.deepEqual(stepsOf(mixed.offline(1, '', { cloning: true })), ['join db-2 to db-0']);
    assert.deepEqual(stepsOf(mixed.offline(1, '').offline(2, gtids('1-5'), { starting: true })).slice(0, 1), [
      'join db-1 to db-0',
    ]);
  });

  test('a member that needs a clone waits while a member with a higher ordinal is already joining or cloning', () => {
    assert.deepEqual(stepsOf(restored().offline(2, '', { starting: true })), []);
    assert.deepEqual(stepsOf(restored().offline(2, '', { cloning: true })), []);
  });

  test('a member that needs a clone waits for a RECOVERING member, unless that member is known to need no clone', () => {
    const recovering = (executed: string) =>
      restored({ size: 4 })
        .inView('v', [2], { primary: 0, executed, sees: { 0: 'ONLINE', 2: 'RECOVERING', 3: 'ONLINE' } })
        .inView('v', [0, 3], {
          primary: 0,
          executed: gtids('1-9'),
          purged: gtids('1-5'),
          sees: { 2: 'RECOVERING' },
        });
    assert.deepEqual(stepsOf(recovering('')), []);
    assert.deepEqual(stepsOf(recovering('').silent(2)), []);
    assert.deepEqual(stepsOf(recovering(gtids('1-5'))), ['join db-1 to db-0, db-3']);
  });

  test('a member whose joins keep failing does not hold up the next member that needs a clone', () => {
    const refused = restored().offline(1, '', { refused: { times: 9, secondsAgo: 1 } });
    assert.deepEqual(stepsOf(refused), ['join db-2 to db-0']);
  });

  test("a join that needs a clone and the repeat of another member's interrupted clone never run at the same time", () => {
    const half = restored().offline(2, '', { halfCloned: true });
    assert.deepEqual(stepsOf(half), ['rebuild db-2 from db-0']);
    assert.deepEqual(stepsOf(half.offline(1, '', { starting: true })), []);
  });

  test('a join that needs a clone and the rebuild of an errant member never run at the same time', () => {
    const errant = restored()
      .offline(2, ownGtids(2, '1'))
      .annotated({ [ANNOTATION.rebuild]: 'db-2' });
    assert.deepEqual(stepsOf(errant), ['rebuild db-2 from db-0']);
    assert.deepEqual(stepsOf(errant.offline(1, '', { cloning: true })), []);
  });
});
