/** A group whose agents tick fast, with the function around it. */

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

/** Member 0 is the primary. */
export async function quickGroup(
  machine: Machine,
  size: number,
  tickSeconds = 0.05,
): Promise<[Operator, ...Pod[]]> {
  const pods = await Promise.all(
    Array.from({ length: size }, async (_, ordinal) => {
      const pod = await machine.prepared(ordinal);
      pod.variables = {
        TICK_SECONDS: `${tickSeconds}`,
        ALERT_SECONDS: '0',
        REJECTED_TICKS: '50',
        // A busy machine can take longer than the default for the scan at the end of a pod.
        FINAL_SCAN_SECONDS: '20',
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

/** The member's digest, once it has counted so many tables in this database. */
export const scanned = (pod: Pod, database: string, count: number): Promise<string> =>
  eventually(`${pod.member.name} counts ${count} tables`, 180, async () => {
    const found = tableDigest(await answerOf(pod));
    return found?.databases?.get(database)?.count === count && found.digest;
  });

/** Runs the statements again and again until it is disposed of. */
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

/** A reconcile that changes nothing learns of a `SET sql_log_bin` only from the agent. */
export const signPublished = (pod: Pod): Promise<unknown> =>
  eventually(
    'the agent has the sign',
    60,
    async () => readValue((await answerOf(pod)).agent, 'unlogged')?.marks.set !== undefined,
  );

/** A report leaves the signs out when the server is slow. */
export const signsOf = (pod: Pod) =>
  eventually('the signs are read', 60, async () => {
    const { unlogged } = await answerOf(pod);
    return typeof unlogged === 'object' ? unlogged : assert.fail(`the signs are ${unlogged}`);
  });
