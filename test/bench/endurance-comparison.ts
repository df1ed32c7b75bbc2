/**
 * Lets the standing comparison of the Mysql `m` finish a pass after the faults. It cannot finish one between
 * them, because a pass starts again with each new primary and each clone.
 */
import { readValue } from '../../src/mysql/agent-protocol/agent-published-values.ts';
import type { RowComparisonReport } from '../../src/mysql/agent-protocol/row-comparison-codecs.ts';
import { messageOf } from '../../src/util/error-message.ts';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { local, primaryOf } from '../e2e/support/members.ts';
import { eventually } from '../support/eventually.ts';
import { noFalseDifference } from '../workload/oracles.ts';
import { patch } from './pairs/mysql.ts';
import { SIZE } from './pairs/pair.ts';

/** The comparison's share of the time for this pass. With the default, a pass would take half an hour. */
const TIME_PERCENT = 50;
const TIMEOUT_SECONDS = 900;
const POLL_MS = 10_000;

/** Selects the agent's report in hexadecimal, because the mysql client would escape its backslashes. */
const REPORT =
  'SELECT HEX(VARIABLE_VALUE) FROM performance_schema.user_variables_by_thread' +
  " WHERE VARIABLE_NAME = 'agent_row_comparison'";

async function reportOfPrimary(at: E2eTest): Promise<RowComparisonReport | undefined> {
  const hex = await local(at, await primaryOf(at, 'm'), REPORT);
  return readValue({ row_comparison: Buffer.from(hex.trim(), 'hex').toString() }, 'row_comparison');
}

/** Waits until all tables were found equal on every secondary. Returns the failures, if there are any. */
export async function finishComparison(at: E2eTest, tell: (text: string) => void): Promise<string[]> {
  const began = Date.now();
  await patch(at, { rowComparison: { timePercent: TIME_PERCENT } });
  const isEqual = async (): Promise<true> => {
    const report = await reportOfPrimary(at);
    const equal = report?.secondaries.filter(({ equalUntil, count }) => equalUntil && count === 0);
    if (equal?.length !== SIZE - 1) throw new Error(`the agent reports ${JSON.stringify(report)}`);
    return true;
  };
  try {
    await eventually('all tables are found equal', TIMEOUT_SECONDS, isEqual, { pauseMs: () => POLL_MS });
  } catch (error) {
    return [messageOf(error)];
  }
  tell(`all tables were found equal after ${((Date.now() - began) / 1_000).toFixed()} s`);
  return noFalseDifference((await at.get('mysql', 'm')).status);
}
