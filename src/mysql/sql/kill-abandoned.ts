/**
 * Kills a statement on the server after its session has timed out or was aborted. Closing the socket alone
 * does not stop a statement.
 */
import { isQuote, tokensOf } from './lexer.ts';
import type { Sql } from './queryable.ts';
import { quoteText } from './quote.ts';
import { NEVER_WAIT_FOR_GROUP } from './session-init-sql.ts';

/**
 * The name of the connection attribute that holds a random id for each of the operator's sessions. After a
 * timeout, a second session finds the first by this id and kills it.
 */
export const TAG_ATTRIBUTE = 'mysql_operator_session';

/**
 * The patterns of statements that must not be killed. They match upper-case tokens joined by single spaces,
 * with a semicolon before each statement.
 */
const MUST_FINISH = [
  // Only reads and lock waits may be killed. mysqld aborts when a commit that waits on a full volume is
  // killed, and the agent takes a killed START or STOP GROUP_REPLICATION as a request to restart the server.
  /; (?!(SELECT|WITH|SHOW|DO|SET|USE|LOCK|START TRANSACTION) )\w/,
  // Changes of a server's role or settings must finish too: a fence must still take effect, and a series of
  // changes must not stop halfway.
  / GROUP_REPLICATION_\w+ \(/,
  /(; SET|,) GLOBAL /,
  /; SET @ @ GLOBAL /,
];

/** True if any of the statements must keep running after its caller has stopped waiting. */
export function mustFinish(statements: string): boolean {
  const words = Array.from(tokensOf(statements), (token) => (isQuote(token.charAt(0)) ? '?' : token));
  const text = `; ${words.join(' ').toUpperCase()} `;
  return MUST_FINISH.some((pattern) => pattern.test(text));
}

/**
 * Kills the session whose connection attribute holds the random id `tag`. `sql` is another session of the
 * same account, which needs no privilege for that. A saved connection id would be unsafe: it could belong to
 * another client after a restart, or if the address now leads to another server.
 *
 * With `isLocal`, the sessions of all accounts are searched, because the pod's local user has different hosts
 * on the Unix socket and on the administrative interface.
 */
export async function killAbandonedSession(sql: Sql, tag: string, isLocal = false): Promise<void> {
  await sql.results(NEVER_WAIT_FOR_GROUP).catch(() => undefined);
  const id = await sql.value(
    `SELECT PROCESSLIST_ID FROM performance_schema.session_${isLocal ? '' : 'account_'}connect_attrs` +
      ` WHERE ATTR_NAME = '${TAG_ATTRIBUTE}' AND ATTR_VALUE = ${quoteText(tag)}`,
  );
  if (id !== undefined) await sql.results(`KILL ${Number(id)}`);
}
