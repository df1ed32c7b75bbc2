/**
 * Reads the values that a member's agent publishes, which the server itself cannot report. The agent keeps
 * them in user variables of its own session (src/agent/tasks/publish-values-for-reconciler.ts).
 */

import { readValue } from '../agent-protocol/agent-published-values.ts';
import { IS_LOCAL_ACCOUNT } from '../sql/local-account.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { ddlCountIn, showDdlCounters } from './ddl-counters.ts';

/**
 * Selects the agent's user variables. Only the local account counts, because any client could set variables
 * of these names.
 */
export const PUBLISHED =
  'SELECT SUBSTRING(v.VARIABLE_NAME, 7) AS name, LEFT(CONVERT(v.VARIABLE_VALUE USING utf8mb4), 16000) AS value' +
  ' FROM performance_schema.user_variables_by_thread v JOIN performance_schema.threads t USING (THREAD_ID)' +
  ` WHERE ${IS_LOCAL_ACCOUNT} AND LEFT(v.VARIABLE_NAME, 6) = 'agent_' ORDER BY t.THREAD_ID`;

export async function readAgentValues({ server }: MemberSession): Promise<Readonly<Record<string, string>>> {
  // performance_schema shows an empty string as NULL.
  const published: Record<string, string> = Object.fromEntries(
    (await server.rows(PUBLISHED)).map(({ name, value }) => [name, String(value ?? '')]),
  );
  const scanned = readValue(published, 'ddl_count');
  if (scanned === undefined) return published;
  // Discard the list of tables that Group Replication does not support if DDL has run since the agent's scan.
  // The agent takes seconds to notice DDL, and a stale list could let a standalone member start a group that
  // rejects writes to a new table.
  const count = ddlCountIn(await server.rows(showDdlCounters()));
  return count === scanned ? published : { ...published, incompatible_tables: '' };
}
