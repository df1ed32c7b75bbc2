/** Lists the other members of the group, and builds the logins to their servers. */

import { adminPortOf } from '../../api/object-names-labels-and-ports.ts';
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { PAIR_KEY, SECRET_KEY } from '../../api/secret-keys-and-values.ts';
import type { Sql } from '../../mysql/sql/queryable.ts';
import type { SessionOptions } from '../../mysql/sql/session.ts';
import type { Peer } from '../tasks/peer-type.ts';
import { readLine, readText } from './pod-local-file-io.ts';
import type { Folders } from './settings-from-env.ts';

export type Login = Omit<SessionOptions, 'timeout' | 'signal'>;

/**
 * Returns the operator's login to another member. The driver sends the password only if the server's
 * certificate is signed by the mounted CA. The host name is not verified, because a member's address is not
 * in its certificate.
 */
export function peerLogin(
  { tls, credentials }: Pick<Folders, 'tls' | 'credentials'>,
  { host, port }: Pick<Peer, 'host' | 'port'>,
): Login {
  const ca = readText(tls, PAIR_KEY.authority);
  // Without a CA certificate, Node would trust the public CAs.
  if (!ca) throw new Error(`${tls} has no ${PAIR_KEY.authority}, so ${host} cannot be verified`);
  const password = readLine(credentials, SECRET_KEY.operator);
  const admin = () => ({ host, port: adminPortOf(port) });
  return { host, port, admin, user: OPERATOR_USER, password, ssl: { ca, rejectUnauthorized: true } };
}

/**
 * Returns the other members in this member's group view. Members on MySQL 5.7 are omitted, because they have
 * no certificate from the mounted CA. The query needs MySQL 8.0.
 */
export async function readPeers(sql: Sql): Promise<Peer[]> {
  const rows = await sql.rows(
    'SELECT MEMBER_HOST AS host, MEMBER_PORT AS port, MEMBER_ROLE AS role FROM performance_schema.replication_group_members' +
      " WHERE MEMBER_ID <> @@server_uuid AND MEMBER_VERSION NOT LIKE '5.%'",
  );
  return rows.map(({ host, port, role }) => ({
    host: host ?? '',
    port: Number(port),
    isPrimary: role === 'PRIMARY',
  }));
}
