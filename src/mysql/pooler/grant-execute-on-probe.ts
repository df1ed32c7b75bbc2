/**
 * Grants EXECUTE on the probe, the stored procedure with which the pooler detects a client's session state.
 * Each account needs its own grant, because MySQL has no public grants.
 */

import type { AccountName } from '../members-interface.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { Sql } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { PROBE } from './procedure-names.ts';
import { hasExecuteGrantSql, RECORD } from './read-installation-state.ts';

export async function grantExecuteOnProbe(server: Sql, accounts: readonly AccountName[]): Promise<void> {
  const names = accounts.map(({ user, host }) => `${quoteText(user)}@${quoteText(host)}`);
  await server.results(`GRANT EXECUTE ON PROCEDURE ${PROBE} TO ${names.join(', ')}`);
}

/**
 * Grants the users EXECUTE on the procedure with which the pooler detects session state, so that even their
 * first sessions can share connections. Does nothing unless the procedure has passed its self-test on this
 * MySQL version. Server errors are ignored, because `setUpPooler` retries and reports them.
 */
export async function grantProbeIfProven(server: Sql, users: readonly string[]): Promise<void> {
  if (users.length === 0) return;
  const due = `SELECT User AS user FROM mysql.user u WHERE Host = '%' AND User IN (${users.map(quoteText)}) AND account_locked = 'N'
    AND JSON_UNQUOTE(JSON_EXTRACT(${RECORD}, '$.proven')) = @@version AND NOT ${hasExecuteGrantSql(PROBE)}`;
  try {
    const accounts = (await server.rows(due)).map(({ user }) => ({ user: String(user), host: '%' }));
    if (accounts.length > 0) await grantExecuteOnProbe(server, accounts);
  } catch (error) {
    if (serverError(error) === undefined) throw error;
  }
}
