/** Finds by SQL why a write would not commit. */
import { type Blocker, parseBlocker } from '../protocol/blocker.ts';
import type { MemberSession } from '../sql/member.ts';

const CLIENT = "NAME = 'thread/sql/one_connection'";

// Expressions that aggregate performance_schema.threads, also for the agent's check
export const CLIENTS = `SUM(${CLIENT})`;
/** An election makes a primary read-only too. */
export const IS_ELECTING = "SUM(NAME LIKE '%/THD_primary_election%' OR NAME LIKE '%/THD_group_action%')";
/** Only sessions of clients count: the server's own threads stay "waiting for handler commit" when they are idle. */
export const committing = (seconds: number): string =>
  `SUM(${CLIENT} AND PROCESSLIST_COMMAND IN ('Query', 'Execute') AND PROCESSLIST_TIME >= ${seconds}` +
  " AND PROCESSLIST_STATE IN ('waiting for handler commit', 'query end'))";

/**
 * What one check of a primary shows, for when no agent tells. The times are those of whole statements, so one old statement in its commit may be
 * just a big transaction. The count of connections includes this one.
 */
export async function readBlocker({ server, dialect }: MemberSession): Promise<Blocker | undefined> {
  const [row] =
    await server.rows(`SELECT CASE WHEN ${committing(10)} AND ${dialect.waitsForRoom ?? 'FALSE'} THEN 'DiskFull'
      WHEN @@global.offline_mode THEN 'OfflineMode'
      WHEN ${IS_ELECTING} THEN NULL
      WHEN @@global.read_only THEN 'PrimaryReadOnly'
      WHEN SUM(PROCESSLIST_STATE IN ('Waiting for global read lock', 'Waiting for commit lock') AND PROCESSLIST_TIME >= 10) THEN 'GlobalReadLock'
      WHEN ${CLIENTS} > @@global.max_connections THEN 'TooManyConnections'
      WHEN ${committing(30)} > 1 THEN 'CommitsStalled' END AS blocker FROM performance_schema.threads`);
  return parseBlocker(row?.blocker);
}
