/** Puts a member's replication on its administrative interface, where clients cannot crowd it out (docs/adr/0043). */
import { isIPv6 } from 'node:net';
import { adminPortOf } from '../../api/names.ts';
import type { MemberSession } from '../sql/member.ts';
import { quoteText } from '../sql/quote.ts';
import type { Address } from './probe.ts';
import { newestStack } from './stack.ts';
import { IS_STANDALONE } from './standalone.ts';

const LOCAL_ADDRESS = '@@global.group_replication_local_address';
const IS_ON_ADMIN_PORT = `${LOCAL_ADDRESS} LIKE CONCAT('%:', @@admin_port)`;
const HAS_ENDPOINT = "@@global.group_replication_advertise_recovery_endpoints <> 'DEFAULT'";

/** SQL, for a member that serves: its version could have the interface, but it has none, or its group does not use it. */
export const LACKS_ADMIN_INTERFACE =
  `(FALSE /*!80027 OR IFNULL(@@admin_address, '') = ''` +
  ` OR NOT (${IS_STANDALONE}) AND NOT (${IS_ON_ADMIN_PORT} OR ${HAS_ENDPOINT}) */)`;
/** SQL: joiners recover and clone from this member's interface. */
export const DONATES_ON_ADMIN_PORT = `(FALSE /*!80027 OR ${HAS_ENDPOINT} */)`;

export const endpoint = (ip: string, port: number): string => `${isIPv6(ip) ? `[${ip}]` : ip}:${port}`;

/** The member's address in its group, if that is on the interface. */
export const adminEndpointOf = async ({ server, dialect }: MemberSession): Promise<string | undefined> =>
  newestStack(dialect) === 'MYSQL'
    ? server.value(`SELECT IF(${IS_ON_ADMIN_PORT}, ${LOCAL_ADDRESS}, NULL)`)
    : undefined;

/** Undefined: it has no interface there. An earlier release has started it, or spec.config has moved that. */
export async function interfaceOf(
  { server, dialect }: MemberSession,
  { host, port }: Address,
): Promise<{ readonly groupAddress: string } | undefined> {
  if (newestStack(dialect) !== 'MYSQL') return undefined;
  const [own] = await server.rows(
    `SELECT @@admin_address AS host, @@admin_port AS port, ${LOCAL_ADDRESS} AS address`,
  );
  const isThere = own?.host === host && Number(own.port) === adminPortOf(port);
  return isThere ? { groupAddress: String(own.address) } : undefined;
}

/** Before a start. A group may have members on either port. */
export async function chooseGroupPort(
  session: MemberSession,
  { host, port }: Address,
  isOpen: boolean,
): Promise<void> {
  const own = await interfaceOf(session, { host, port });
  if (!own) return;
  const { server } = session;
  const [usual, admin] = [endpoint(host, port), endpoint(host, adminPortOf(port))];
  // XCom has a port of its own
  if (own.groupAddress === (isOpen ? usual : admin))
    await server.query(`SET GLOBAL group_replication_local_address = ${quoteText(isOpen ? admin : usual)}`);
  // CLONE takes no IPv6 address
  const donor = isOpen && !isIPv6(host) ? admin : 'DEFAULT';
  await server.query(`SET GLOBAL group_replication_advertise_recovery_endpoints = ${quoteText(donor)}`);
}
