import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aCluster, steps, uuidOf } from '../../../test/support/cluster.ts';

describe('a switchover', () => {
  test('makes the preferred member the primary, by an order through the current one', () => {
    const { verdict } = aCluster({ primary: 2 }).online().decide();
    assert.equal(verdict.state, 'SwitchingOver');
    assert.deepEqual(steps(verdict), ['setPrimary db-2 via db-0']);
    const [order] = verdict.actions;
    assert.equal(order?.do === 'setPrimary' && order.uuid, uuidOf(2));
    assert.equal(verdict.transitional, true);
  });

  test('is not needed when that member is the primary already, or when none is preferred', () => {
    assert.equal(aCluster({ primary: 0 }).online().decide().verdict.state, 'Healthy');
    assert.equal(aCluster().online(2).decide().verdict.state, 'Healthy');
  });

  test('waits until the preferred member is ONLINE', () => {
    const cluster = aCluster({ primary: 2 }).inView('v', [0, 1, 2], {
      primary: 0,
      sees: { 2: 'RECOVERING' },
    });
    assert.deepEqual(steps(cluster.decide().verdict), []);
  });

  test('waits for a rollout, so that the primary moves no more often than it must', () => {
    const cluster = aCluster({ primary: 2 }).online().pod(2, { outdated: true });
    assert.deepEqual(steps(cluster.decide().verdict), ['delete Pod/db-2']);
  });

  test('waits while nobody knows yet whether there is a rollout', () => {
    const { verdict } = aCluster({ primary: 2 }).online().notRolledOut().decide();
    assert.deepEqual([verdict.state, steps(verdict)], ['RollingOut', []]);
  });

  test('is not ordered when the group would not take it; the message says why', () => {
    const told = (...versions: readonly string[]) => {
      const cluster = aCluster({ primary: 1 }).online();
      for (const [ordinal, version] of versions.entries()) cluster.version(ordinal, version);
      const { verdict } = cluster.decide();
      assert.deepEqual([verdict.state, verdict.transitional, steps(verdict)], ['SwitchingOver', false, []]);
      return verdict.message;
    };
    assert.match(
      told('8.4.3', '8.4.4', '8.4.4'),
      /^db-1 runs MySQL 8\.4\.4 and cannot be .* while db-0 is older/,
    );
    assert.match(
      told('5.7.44', '5.7.44', '5.7.44'),
      /^db-1 cannot be made the primary on command in MySQL 5\.7/,
    );
  });
});
