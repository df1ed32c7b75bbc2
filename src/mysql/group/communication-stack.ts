/** Determines a member's `group_replication_communication_stack`. Before 8.0.27 there is only XCom. */
import { SQL_PORT } from '../../api/object-names-labels-and-ports.ts';
import type { Dialect } from '../dialects/dialect.ts';
import type { MemberSession } from '../sql/member-session.ts';

export type CommunicationStack = 'MYSQL' | 'XCOM';

/**
 * Returns the newest communication stack that the version supports. Every server starts with that setting
 * (scripts/lib/versions.sh).
 */
export const newestStack = ({ groupPort }: Dialect): CommunicationStack =>
  groupPort === SQL_PORT ? 'MYSQL' : 'XCOM';

/**
 * Reads the server's current communication stack. The version does not determine it: a group that was started
 * before 8.0.27 uses XCom until its next bootstrap, even if all members have been upgraded since.
 */
export async function currentStack({ server, dialect }: MemberSession): Promise<CommunicationStack> {
  if (newestStack(dialect) === 'XCOM') return 'XCOM';
  const [row] = await server.rows('SELECT @@global.group_replication_communication_stack AS stack');
  return row?.stack === 'XCOM' ? 'XCOM' : 'MYSQL';
}
