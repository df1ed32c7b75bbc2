/** Reads the standing comparison's progress from the primary's agent, because the status shows it late. */
import { readValue } from '../../../src/mysql/agent-protocol/agent-published-values.ts';
import type { E2eTest } from './e2e.ts';
import { local, primaryOf } from './members.ts';

/** Selects the agent's report in hexadecimal, because the mysql client would escape its backslashes. */
const REPORT =
  'SELECT HEX(VARIABLE_VALUE) FROM performance_schema.user_variables_by_thread' +
  " WHERE VARIABLE_NAME = 'agent_row_comparison'";

/**
 * Returns a check for `eventually`. It throws unless all tables of the Mysql were found equal on this number
 * of secondaries, with the writes up to at least `sinceMs`.
 */
export const foundEqual =
  (at: E2eTest, name: string, secondaries: number, sinceMs = 0) =>
  async (): Promise<true> => {
    const hex = await local(at, await primaryOf(at, name), REPORT);
    const report = readValue({ row_comparison: Buffer.from(hex.trim(), 'hex').toString() }, 'row_comparison');
    const equal = report?.secondaries.filter(
      ({ equalUntil = 0, count }) => equalUntil > sinceMs && count === 0,
    );
    if (equal?.length !== secondaries) throw new Error(`the agent reports ${JSON.stringify(report)}`);
    return true;
  };
