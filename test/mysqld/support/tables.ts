/** Helpers for the tests that compare the members' tables and detect writes that bypass the binlog. */

import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { readValue } from '../../../src/mysql/agent-protocol/agent-published-values.ts';
import type { SuccessfulReport } from '../../../src/mysql/members-interface.ts';
import { tableDigest } from '../../../src/mysql/report/table-definitions-digest.ts';
import { eventually } from '../../support/eventually.ts';
import { ACCESS, answers, type Machine, membersOf } from './group.ts';
import { type Operator, operatorOf } from './operator.ts';
import type { Pod } from './pod.ts';

export const UNLOGGED = 'SET sql_log_bin = 0';

/** Starts a group under the reconciler, with agents that poll at short intervals. Member 0 is the primary. */
export async function quickGroup(
  machine: Machine,
  size: number,
  tickSeconds = 0.05,
  variables: Readonly<Record<string, string>> = {},
): Promise<[Operator, ...Pod[]]> {
  const pods = await Promise.all(
    Array.from({ length: size }, async (_, ordinal) => {
      const pod = await machine.prepared(ordinal);
      pod.variables = {
        TICK_SECONDS: `${tickSeconds}`,
        ALERT_SECONDS: '0',
        REJECTED_TICKS: '50',
        // On a busy machine, the table scan at a pod's shutdown can exceed the default timeout.
        FINAL_SCAN_SECONDS: '20',
        ...variables,
      };
      pod.start();
      await answers(pod, 120);
      return pod;
    }),
  );
  const operator = operatorOf(pods);
  operator.apply({}, { primary: 0 });
  await operator.until('Healthy');
  await pods[0]?.sql('CREATE DATABASE shop', 'CREATE TABLE shop.orders (id SERIAL, note LONGTEXT)');
  return [operator, ...pods];
}

export async function answerOf(pod: Pod): Promise<SuccessfulReport> {
  const member = { ...pod.member, ordinal: 0 };
  const [report] = await membersOf(pod).report([member], ACCESS, AbortSignal.timeout(30_000));
  return report?.answered ? report : assert.fail(report?.why);
}

/** Waits until the member's agent has counted `count` tables in the database, and returns its digest. */
export const scanned = (pod: Pod, database: string, count: number): Promise<string> =>
  eventually(`${pod.member.name} counts ${count} tables`, 180, async () => {
    const found = tableDigest(await answerOf(pod));
    return found?.databases?.get(database)?.count === count && found.digest;
  });

/** Repeats the statements on one connection until the result is disposed of. */
export async function repeating(pod: Pod, ...statements: string[]): Promise<AsyncDisposable> {
  const session = await pod.connect();
  let end = performance.now() + 300_000;
  const done = (async () => {
    for (; performance.now() < end; await pause(20)) for (const one of statements) await session.query(one);
  })().finally(() => session.destroy());
  return {
    [Symbol.asyncDispose]: () => {
      end = 0;
      return done;
    },
  };
}

/**
 * Waits until the agent reports that a session has run `SET sql_log_bin`. On an otherwise unchanged Mysql,
 * that report is how the reconciler learns that writes may have bypassed the binlog.
 */
export const signPublished = (pod: Pod): Promise<unknown> =>
  eventually(
    'the agent has the sign',
    60,
    async () => readValue((await answerOf(pod)).agent, 'unlogged')?.marks.set !== undefined,
  );

/**
 * Returns a member's indications that writes have bypassed its binlog. It retries, because they are left out
 * when the server answers slowly.
 */
export const signsOf = (pod: Pod) =>
  eventually('the signs are read', 60, async () => {
    const { unlogged } = await answerOf(pod);
    return typeof unlogged === 'object' ? unlogged : assert.fail(`the signs are ${unlogged}`);
  });
