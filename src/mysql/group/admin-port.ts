/** Puts a member's replication on its administrative interface, where clients cannot crowd it out (docs/adr/0043). */
import { isIPv6 } from 'node:net';
import { adminPortOf } from '../../api/names.ts';
import type { MemberSession } from '../sql/member.ts';
import { quoteText } from '../sql/quote.ts';
import { newestStack } from './stack.ts';
import { IS_STANDALONE } from './standalone.ts';
import { startTrouble } from './start-trouble.ts';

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

/**
 * Its last join, with that address, failed in group communication. A group refuses a joiner to which it cannot
 * connect back, as under a firewall that the operator does not see.
 */
export async function hasFailedOnAdminPort(session: MemberSession): Promise<boolean> {
  if (!(await adminEndpointOf(session))) return false;
  const { refused, trouble = '' } = (await startTrouble(session)) ?? {};
  return refused !== undefined && trouble.startsWith('[GCS]');
}

/** Before a start. A group may have members on either port. */
export async function chooseGroupPort(
  { server, dialect }: MemberSession,
  { host, port }: { readonly host: string; readonly port: number },
  isAdminPortOpen: () => Promise<boolean>,
): Promise<void> {
  if (newestStack(dialect) !== 'MYSQL') return;
  const [own] = await server.rows(
    `SELECT @@admin_address AS host, @@admin_port AS port, ${LOCAL_ADDRESS} AS address`,
  );
  // an earlier release has started it, or spec.config has moved the interface
  if (own?.host !== host || Number(own.port) !== adminPortOf(port)) return;
  const [usual, admin] = [endpoint(host, port), endpoint(host, adminPortOf(port))];
  const isOpen = await isAdminPortOpen();
  // XCom has a port of its own
  if (own.address === (isOpen ? usual : admin))
    await server.query(`SET GLOBAL group_replication_local_address = ${quoteText(isOpen ? admin : usual)}`);
  // CLONE takes no IPv6 address
  const donor = isOpen && !isIPv6(host) ? admin : 'DEFAULT';
  await server.query(`SET GLOBAL group_replication_advertise_recovery_endpoints = ${quoteText(donor)}`);
}
