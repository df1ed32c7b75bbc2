import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MysqlStatus } from './mysql.ts';
import { headlineOf } from './summarize-conditions.ts';

/** Builds a status from conditions that are written as "Ready True Healthy". */
const statusWith = (conditions: readonly string[]): MysqlStatus =>
  ({
    conditions: conditions.map((text) => {
      const [type, status, reason] = text.split(' ');
      return { type, status, reason };
    }),
  }) as MysqlStatus;

const CASES: readonly (readonly [readonly string[], string])[] = [
  [[], 'New'],
  [['Ready True Healthy', 'Degraded False AsExpected', 'Protected True Fresh'], 'Healthy'],
  [['Ready True Healthy', 'Protected False NotConfigured'], 'Healthy'],
  [['Ready True Healthy', 'Protected False FirstBackup'], 'Healthy'],
  [['Ready True Healthy', 'Protected False StoreRefused'], 'Healthy, but not Protected'],
  [['Ready True Hibernated', 'Protected False WritesMissing'], 'Hibernated, but not Protected'],
  [['Ready True Healthy', 'Degraded True AccountDrift'], 'Healthy, but Degraded'],
  [['Ready False Healthy', 'Degraded True Refused'], 'Healthy, but not Ready'],
  [['Ready False QuorumLost', 'Degraded True QuorumLost'], 'QuorumLost'],
];

for (const [conditions, headline] of CASES)
  test(`a Mysql with the conditions [${conditions.join(', ')}] has the headline "${headline}"`, () => {
    assert.equal(headlineOf(statusWith(conditions)), headline);
  });
