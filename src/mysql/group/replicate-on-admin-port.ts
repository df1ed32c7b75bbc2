/**
 * Moves a member's replication traffic to its administrative interface, which still accepts connections when
 * clients have used up max_connections (docs/adr/0043).
 */
import { isIPv6 } from 'node:net';
import { adminPortOf } from '../../api/object-names-labels-and-ports.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import type { HostAndPort } from './admin-port-probe-sql.ts';
import { newestStack } from './communication-stack.ts';
import { IS_STANDALONE } from './standalone.ts';

const LOCAL_ADDRESS = '@@global.group_replication_local_address';
const IS_ON_ADMIN_PORT = `${LOCAL_ADDRESS} LIKE CONCAT('%:', @@admin_port)`;
const HAS_ENDPOINT = "@@global.group_replication_advertise_recovery_endpoints <> 'DEFAULT'";

/**
 * An SQL condition for an ONLINE member. It is true if the MySQL version supports replication on the
 * administrative interface, but the member has no such interface or does not replicate on it.
 */
export const LACKS_ADMIN_INTERFACE =
  `(FALSE /*!80027 OR IFNULL(@@admin_address, '') = ''` +
  ` OR NOT (${IS_STANDALONE}) AND NOT (${IS_ON_ADMIN_PORT} OR ${HAS_ENDPOINT}) */)`;
/**
 * An SQL condition that is true if joiners recover and clone through this member's administrative interface.
 */
export const DONATES_ON_ADMIN_PORT = `(FALSE /*!80027 OR ${HAS_ENDPOINT} */)`;
/**
 * An SQL condition that is true if the other members can reach this member's administrative interface. With
 * IPv6, only the group's address shows that, because the member advertises no recovery endpoint.
 */
export const IS_ADMIN_PORT_OPEN = `(FALSE /*!80027 OR ${IS_ON_ADMIN_PORT} OR ${HAS_ENDPOINT} */)`;

export const endpoint = (ip: string, port: number): string => `${isIPv6(ip) ? `[${ip}]` : ip}:${port}`;

/** Returns the member's group_replication_local_address if it is on the administrative port. */
export const adminEndpointOf = async ({ server, dialect }: MemberSession): Promise<string | undefined> =>
  newestStack(dialect) === 'MYSQL'
    ? server.value(`SELECT IF(${IS_ON_ADMIN_PORT}, ${LOCAL_ADDRESS}, NULL)`)
    : undefined;

/**
 * Returns the member's group address if its administrative interface listens at the expected host and port.
 * Otherwise returns undefined, for example if spec.config has moved the interface.
 *
 * Legacy (pods of ab5f151): Members of that release have no administrative interface, so their replication
 * stays on its usual port.
 */
export async function adminInterfaceOf(
  { server, dialect }: MemberSession,
  { host, port }: HostAndPort,
): Promise<{ readonly groupAddress: string } | undefined> {
  if (newestStack(dialect) !== 'MYSQL') return undefined;
  const [own] = await server.rows(
    `SELECT @@admin_address AS host, @@admin_port AS port, ${LOCAL_ADDRESS} AS address`,
  );
  const isThere = own?.host === host && Number(own.port) === adminPortOf(port);
  return isThere ? { groupAddress: String(own.address) } : undefined;
}

/**
 * Before Group Replication starts, puts it on the administrative port if that port `isOpen` to the other
 * members, and on the SQL port otherwise. The members of a group need not use the same port.
 */
export async function chooseGroupPort(
  session: MemberSession,
  { host, port }: HostAndPort,
  isOpen: boolean,
): Promise<void> {
  const own = await adminInterfaceOf(session, { host, port });
  if (!own) return;
  const { server } = session;
  const usual = endpoint(host, port);
  const admin = endpoint(host, adminPortOf(port));
  // Switch only between these two ports. A member that uses XCom has a third port, and keeps it.
  if (own.groupAddress === (isOpen ? usual : admin))
    await server.query(`SET GLOBAL group_replication_local_address = ${quoteText(isOpen ? admin : usual)}`);
  // CLONE does not accept an IPv6 address.
  const donor = isOpen && !isIPv6(host) ? admin : 'DEFAULT';
  await server.query(`SET GLOBAL group_replication_advertise_recovery_endpoints = ${quoteText(donor)}`);
}
