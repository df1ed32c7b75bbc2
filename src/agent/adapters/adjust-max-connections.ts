/**
 * Counts the server's sessions, and reads and changes max_connections. All statements use the agent's
 * persistent session, because a full server may refuse a new one.
 */
import { OPERATOR_USER, REPLICATION_USER } from '../../api/operator-account-names.ts';
import { DONATES_ON_ADMIN_PORT } from '../../mysql/group/replicate-on-admin-port.ts';
import type { ReservedConnectionPort } from '../tasks/keep-one-connection-free.ts';
import { readLine } from './pod-local-file-io.ts';
import type { PodContext } from './shared-dependencies.ts';

const newestOf = (condition: string): string => `MAX(IF(${condition}, PROCESSLIST_ID, 0))`;
const LIMIT = `SELECT @@global.max_connections AS most, ${DONATES_ON_ADMIN_PORT} AS admin`;
/**
 * Counts the sessions and finds the newest ones. Clients that are still logging in are excluded, because a
 * full server is about to refuse them.
 */
const SESSIONS = `SELECT COUNT(*) AS count, MAX(PROCESSLIST_ID) AS id,
  ${newestOf(`PROCESSLIST_USER IN ('mysql', '${OPERATOR_USER}', '${REPLICATION_USER}')`)} AS own,
  ${newestOf(`PROCESSLIST_USER = '${REPLICATION_USER}' OR PROCESSLIST_ID = CONNECTION_ID()`)} AS lasting
  FROM performance_schema.threads WHERE NAME = 'thread/sql/one_connection' AND PROCESSLIST_USER <> '' AND PROCESSLIST_COMMAND <> 'Connect'`;

export const reservedConnectionPort = ({ server, folders }: PodContext): ReservedConnectionPort => ({
  async occupancy() {
    const [{ most, admin } = {}] = await server.rows(LIMIT);
    if (admin === '1') return { maxConnections: Number(most), sessions: 0, newest: undefined };
    const [{ count, id, own, lasting } = {}] = await server.rows(SESSIONS);
    const newest = id && id === own ? { id, isLasting: id === lasting } : undefined;
    return { maxConnections: Number(most), sessions: Number(count), newest };
  },
  configured: () => /^(loose_)?max_connections .*/m.exec(readLine(folders.run, 'shared.cnf'))?.[0] ?? '',
  async changeMaxConnections(from, to) {
    await server.results(
      `SET GLOBAL max_connections = CAST(IF(@@global.max_connections = ${from}, ${to}, @@global.max_connections) AS UNSIGNED)`,
    );
  },
});
