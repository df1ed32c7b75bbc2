/** Reads the fields of a member report that concern client connections and their limit. */
import { OPERATOR_USER, REPLICATION_USER } from '../../api/operator-account-names.ts';
import { readValue, type Texts } from '../agent-protocol/agent-published-values.ts';
import type { Blocker } from '../agent-protocol/write-blocker-reasons.ts';
import { LACKS_ADMIN_INTERFACE } from '../group/replicate-on-admin-port.ts';
import type { MemberState, SuccessfulReport } from '../members-interface.ts';
import type { Row, Sql } from '../sql/queryable.ts';

export const CONNECTION_COLUMNS = ` ${LACKS_ADMIN_INTERFACE} AS lacks_admin, @@global.max_connections AS connections, @@global.require_secure_transport AS secure`;

const BUSIEST_USER =
  "SELECT PROCESSLIST_USER FROM performance_schema.threads WHERE NAME = 'thread/sql/one_connection'" +
  ` AND PROCESSLIST_USER NOT IN ('', 'mysql', '${OPERATOR_USER}', '${REPLICATION_USER}') GROUP BY 1 ORDER BY COUNT(*) DESC, 1 LIMIT 1`;

interface Known {
  /** The member's result row for a query that includes `CONNECTION_COLUMNS`. */
  readonly self: Row | undefined;
  readonly state: MemberState | undefined;
  readonly agent: Texts;
  readonly blocker: Blocker | undefined;
}

export async function readConnections(
  server: Sql,
  { self = {}, state, agent, blocker }: Known,
): Promise<Pick<SuccessfulReport, 'clientSettings' | 'lacksAdminInterface' | 'busiestUser'>> {
  const maxConnections = readValue(agent, 'max_connections') ?? Number(self.connections);
  const isFull = (readValue(agent, 'blocker') ?? blocker) === 'TooManyConnections';
  // Ignore errors, because the GROUP BY may need free space on the volume.
  const busiestUser = isFull && (await server.value(BUSIEST_USER).catch(() => undefined));
  return {
    ...(maxConnections > 0 && {
      clientSettings: { maxConnections, requireSecureTransport: self.secure === '1' },
    }),
    ...(state === 'ONLINE' && self.lacks_admin === '1' && { lacksAdminInterface: true }),
    ...(busiestUser && { busiestUser }),
  };
}
