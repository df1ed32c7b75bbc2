/**
 * Lets the standing comparison of the Mysql `m` finish a pass after the faults. It cannot finish one between
 * them, because a pass starts again with each new primary and each clone.
 */
import { messageOf } from '../../src/util/error-message.ts';
import { foundEqual } from '../e2e/support/comparison.ts';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { eventually } from '../support/eventually.ts';
import { noFalseDifference } from '../workload/oracles.ts';
import { patch } from './pairs/mysql.ts';
import { SIZE } from './pairs/pair.ts';

/** The comparison's share of the time for this pass. With the default, a pass would take half an hour. */
const TIME_PERCENT = 50;
const TIMEOUT_SECONDS = 900;
const POLL_MS = 10_000;

/** Waits until all tables were found equal on every secondary. Returns the failures, if there are any. */
export async function finishComparison(at: E2eTest, tell: (text: string) => void): Promise<string[]> {
  const began = Date.now();
  await patch(at, { rowComparison: { timePercent: TIME_PERCENT } });
  const isEqual = foundEqual(at, 'm', SIZE - 1);
  try {
    await eventually('all tables are found equal', TIMEOUT_SECONDS, isEqual, { pauseMs: () => POLL_MS });
  } catch (error) {
    return [messageOf(error)];
  }
  tell(`all tables were found equal after ${((Date.now() - began) / 1_000).toFixed()} s`);
  return noFalseDifference((await at.get('mysql', 'm')).status);
}
