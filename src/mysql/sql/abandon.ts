/** Ends on the server what a session has given up on. A closed socket alone does not stop a statement. */
import { isQuote, tokensOf } from './lexer.ts';
import { NEVER_WAIT_FOR_GROUP } from './preamble.ts';
import type { Sql } from './queryable.ts';
import { quoteText } from './quote.ts';

/** The connection attribute that holds a session's random tag. */
export const TAG_ATTRIBUTE = 'mysql_operator_session';

/** Patterns on tokens with single spaces between them, where each statement follows a semicolon. */
const MUST_FINISH = [
  // All but reads and locks. mysqld aborts when a commit that waits on a full volume is killed. The agent
  // takes a killed START or STOP GROUP_REPLICATION as a request to restart the server
  /; (?!(SELECT|WITH|SHOW|DO|SET|USE|LOCK|START TRANSACTION) )\w/,
  // changes of a server's role or settings: a fence must still fall, and a series must reach its end
  / GROUP_REPLICATION_\w+ \(/,
  /(; SET|,) GLOBAL /,
  /; SET @ @ GLOBAL /,
];

/** True if any of the statements is meant to go on when nobody waits for it any more. */
export function mustFinish(statements: string): boolean {
  const words = Array.from(tokensOf(statements), (token) => (isQuote(token.charAt(0)) ? '?' : token));
  const text = `; ${words.join(' ').toUpperCase()} `;
  return MUST_FINISH.some((pattern) => pattern.test(text));
}

/**
 * Kills the session with this tag from another session of the same account, which needs no privilege. A
 * remembered id could be a stranger's after a restart, or when the address leads to another server by now.
 * `isLocal`: the pod's own account sees all sessions, and has another host at the administrative interface.
 */
export async function killTagged(sql: Sql, tag: string, isLocal = false): Promise<void> {
  await sql.results(NEVER_WAIT_FOR_GROUP).catch(() => undefined);
  const id = await sql.value(
    `SELECT PROCESSLIST_ID FROM performance_schema.session_${isLocal ? '' : 'account_'}connect_attrs` +
      ` WHERE ATTR_NAME = '${TAG_ATTRIBUTE}' AND ATTR_VALUE = ${quoteText(tag)}`,
  );
  if (id !== undefined) await sql.results(`KILL ${Number(id)}`);
}
