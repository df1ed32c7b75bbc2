/** Lets accounts call the probe. MySQL has no grant to everybody. */
import { serverError } from '../sql/failure.ts';
import type { Sql } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { PROBE } from './routines.ts';
import { type AccountName, mayCall, RECORD } from './setup.ts';

export async function grantProbe(server: Sql, accounts: readonly AccountName[]): Promise<void> {
  const names = accounts.map(({ user, host }) => `${quoteText(user)}@${quoteText(host)}`);
  await server.results(`GRANT EXECUTE ON PROCEDURE ${PROBE} TO ${names.join(', ')}`);
}

/** For a declared user, so that its first session is shared. A refusal is left to `setUpPooler`, which reports it. */
export async function grantProbeIfProven(server: Sql, user: string): Promise<void> {
  const isDue = `SELECT 1 FROM mysql.user u WHERE Host = '%' AND User = ${quoteText(user)}
    AND JSON_UNQUOTE(JSON_EXTRACT(${RECORD}, '$.proven')) = @@version AND NOT ${mayCall(PROBE)}`;
  try {
    if (await server.value(isDue)) await grantProbe(server, [{ user, host: '%' }]);
  } catch (error) {
    if (serverError(error) === undefined) throw error;
  }
}
