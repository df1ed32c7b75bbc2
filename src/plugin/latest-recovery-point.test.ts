import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Mysql } from '../api/mysql.ts';
import { latestRecoveryPoint } from './latest-recovery-point.ts';

const RECORDED = '2026-12-01T03:00:00Z';
const STOPPED = 'the last write before the members stopped';

for (const [state, nodes, protection, expected] of [
  ['Healthy', ['db-0'], 'True', 'about a minute ago'],
  ['Healthy', ['db-0'], 'False', RECORDED],
  ['Hibernated', [], 'True', STOPPED],
  ['Asleep', [], 'True', STOPPED],
  ['Hibernated', [], 'False', RECORDED],
  ['FullOutage', [], 'True', RECORDED],
] as const)
  test(`in the state ${state} with Protected=${protection}, the latest recovery point is ${expected}`, () => {
    const conditions = [
      { type: 'Ready', reason: state },
      { type: 'Protected', status: protection },
    ];
    const mysql = {
      spec: { backup: { store: { bucket: 'backups' } } },
      status: { conditions, nodes, backup: { lastRecoverabilityPoint: RECORDED } },
    };
    assert.equal(latestRecoveryPoint(mysql as unknown as Mysql), expected);
  });
