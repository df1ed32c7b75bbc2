/** How the members of a group talk to each other: `group_replication_communication_stack`. Before 8.0.27 there is only XCom. */
import { SQL_PORT } from '../../api/names.ts';
import type { Dialect } from '../dialects/dialect.ts';
import type { MemberSession } from '../sql/member.ts';

export type Stack = 'MYSQL' | 'XCOM';

/** At its start, each server is set to the newest stack that it knows (scripts/lib/versions.sh). */
export const newestStack = ({ groupPort }: Dialect): Stack => (groupPort === SQL_PORT ? 'MYSQL' : 'XCOM');

/**
 * What a server is set to now. Its version does not tell: a group that was started before 8.0.27 speaks XCom until it is started anew, also when
 * all of its members have been upgraded since.
 */
export async function currentStack({ server, dialect }: MemberSession): Promise<Stack> {
  if (newestStack(dialect) === 'XCOM') return 'XCOM';
  const [row] = await server.rows('SELECT @@global.group_replication_communication_stack AS stack');
  return row?.stack === 'XCOM' ? 'XCOM' : 'MYSQL';
}
