/** Runs SET GLOBAL and classifies the server's response. */
import { serverError } from '../../../mysql/sql/classify-errors.ts';
import type { Sql } from '../../../mysql/sql/queryable.ts';
import { quoteText } from '../../../mysql/sql/quote.ts';
import { messageOf } from '../../../util/error-message.ts';
import type { Assignments, SetResult } from '../../tasks/config/io-interface.ts';

const WRONG_TYPE = 1232;
const UNKNOWN_VARIABLE = 1193;
/**
 * The temporary errors: too many connections, shutdown in progress, lock wait timeout and interrupted query.
 */
const BUSY: readonly number[] = [1040, 1053, 1205, 1317];
/**
 * The errors for a variable that cannot be set at runtime: it is read-only, has session scope only, or cannot
 * change while Group Replication runs.
 */
const STATIC: readonly number[] = [1238, 1228, 3093];

const NUMBER = /^(TRUE|FALSE|-?\d+(\.\d+)?(e[-+]\d+)?)$/;

export async function setGlobal(sql: Sql, assignments: Assignments): Promise<SetResult> {
  const set = (write: (value: string) => string) => {
    const parts = Object.entries(assignments).map(
      ([name, value]) => `GLOBAL ${name} = ${value === undefined ? 'DEFAULT' : write(value)}`,
    );
    return sql.rows(`SET ${parts.join(', ')}; SHOW WARNINGS`);
  };
  const warnings = await set((value) => (NUMBER.test(value) ? value : quoteText(value))).catch((error) => {
    // Retry with quotes, because the value of a string variable may look like a number.
    if (serverError(error) === WRONG_TYPE) return set(quoteText);
    throw error;
  });
  return { is: warnings.length > 0 ? 'adjusted' : 'set' };
}

export function resultOfError(error: unknown): SetResult {
  const code = serverError(error);
  const why = messageOf(error);
  if (code === undefined || BUSY.includes(code) || / ongoing| in progress/.test(why)) return { is: 'busy' };
  if (code === UNKNOWN_VARIABLE) return { is: 'unknown' };
  return STATIC.includes(code) ? { is: 'static' } : { is: 'refused', why };
}
