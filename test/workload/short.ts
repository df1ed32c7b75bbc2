/** The short form: each job once, and two crashes. Its bounds only tell an end from none, so a busy machine passes. */
import assert from 'node:assert/strict';
import { conditionOf } from '../../src/api/mysql.ts';
import { eventually } from '../support/eventually.ts';
import { JOBS } from './app/events.ts';
import type { Bounds } from './oracles.ts';
import {
  crashWithAllConnectionsTaken,
  crashWithBlockedAppliers,
  inWords,
  play,
  type Scenario,
} from './rounds.ts';
import { specFor, type Workload } from './workload.ts';

export const SHORT_SPEC = {
  ...specFor('1Gi'),
  replication: { maxLagSeconds: 15, applierGracePeriodSeconds: 10 },
};
/** More than the table cache holds. */
export const SHORT_TABLES = 450;
const BOUNDS: Bounds = { withoutWrites: 75, withoutReads: 75, staleness: 60, unnoticed: 60 };

const eachJobOnce: Scenario = async ({ application, observer }) => {
  for (const job of JOBS) await application.call('runJob', job);
  await eventually('the status explains the rejected batch', BOUNDS.unnoticed, async () =>
    observer.statuses.some(
      ({ status }) => conditionOf(status, 'WritesRejected')?.reason === 'TransactionTooLarge',
    ),
  );
  return undefined;
};

export const SHORT_FORM: Readonly<Record<string, Scenario>> = {
  'ordinary jobs kill no member and leave none behind': eachJobOnce,
  'a failover ends although idle readers block the appliers': crashWithBlockedAppliers,
  'a crashed member returns although all connections are taken': crashWithAllConnectionsTaken,
};

export async function assertSurvives(workload: Workload, scenario: Scenario): Promise<void> {
  const result = await play(workload, scenario, BOUNDS);
  assert.ok(result.violations.length === 0, `${inWords(result)}\n${result.timeline}`);
  console.log(inWords(result));
}
