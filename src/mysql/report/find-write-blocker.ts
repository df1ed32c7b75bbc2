/** Queries a primary for the reason why writes cannot commit. */
import { type Blocker, parseBlocker } from '../agent-protocol/write-blocker-reasons.ts';
import type { MemberSession } from '../sql/member-session.ts';

const CLIENT = "NAME = 'thread/sql/one_connection'";

// An SQL aggregate over performance_schema.threads that counts client connections. The agent also uses it,
// and the next two, to detect blocked writes.
export const CLIENTS = `SUM(${CLIENT})`;
/**
 * An SQL aggregate that is nonzero during an election or another group action, when a read-only primary is
 * normal.
 */
export const IS_ELECTING = "SUM(NAME LIKE '%/THD_primary_election%' OR NAME LIKE '%/THD_group_action%')";
/**
 * Returns an SQL aggregate that counts the committing client statements that are at least this old. The
 * server's own threads are left out, because they stay in "waiting for handler commit" while idle.
 */
export const countCommittingSql = (seconds: number): string =>
  `SUM(${CLIENT} AND PROCESSLIST_COMMAND IN ('Query', 'Execute') AND PROCESSLIST_TIME >= ${seconds}` +
  " AND PROCESSLIST_STATE IN ('waiting for handler commit', 'query end'))";

/**
 * Returns what blocks writes on a primary, judged from a single query. This is the fallback when the agent
 * does not report it. CommitsStalled needs two old statements that are committing: the server reports only a
 * statement's total age, so a single one may just be a big transaction. The count of connections includes
 * this session.
 */
export async function readBlocker({ server, dialect }: MemberSession): Promise<Blocker | undefined> {
  const [row] =
    await server.rows(`SELECT CASE WHEN ${countCommittingSql(10)} AND ${dialect.waitsForRoom ?? 'FALSE'} THEN 'DiskFull'
      WHEN @@global.offline_mode THEN 'OfflineMode'
      WHEN ${IS_ELECTING} THEN NULL
      WHEN @@global.read_only THEN 'PrimaryReadOnly'
      WHEN SUM(PROCESSLIST_STATE IN ('Waiting for global read lock', 'Waiting for commit lock') AND PROCESSLIST_TIME >= 10) THEN 'GlobalReadLock'
      WHEN ${CLIENTS} > @@global.max_connections THEN 'TooManyConnections'
      WHEN ${countCommittingSql(30)} > 1 THEN 'CommitsStalled' END AS blocker FROM performance_schema.threads`);
  return parseBlocker(row?.blocker);
}
