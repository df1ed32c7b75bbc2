/** How the agent reaches the server of another member. */

import { OPERATOR_USER } from '../../api/accounts.ts';
import { adminPortOf } from '../../api/names.ts';
import { PAIR_KEY, SECRET_KEY } from '../../api/secrets.ts';
import type { Sql } from '../../mysql/sql/queryable.ts';
import type { SessionOptions } from '../../mysql/sql/session.ts';
import type { Peer } from '../tasks/peer.ts';
import { readLine, readText } from './files.ts';
import type { Folders } from './settings.ts';

export type Login = Omit<SessionOptions, 'timeout' | 'signal'>;

/** The driver sends the password only to a server whose certificate is from the mounted CA. A member's address is not in its certificate. */
export function peerLogin(
  { tls, credentials }: Pick<Folders, 'tls' | 'credentials'>,
  { host, port }: Pick<Peer, 'host' | 'port'>,
): Login {
  const ca = readText(tls, PAIR_KEY.authority);
  // Node would trust the public CAs instead
  if (!ca) throw new Error(`${tls} has no ${PAIR_KEY.authority}, so ${host} cannot be verified`);
  const password = readLine(credentials, SECRET_KEY.operator);
  const admin = () => ({ host, port: adminPortOf(port) });
  return { host, port, admin, user: OPERATOR_USER, password, ssl: { ca, rejectUnauthorized: true } };
}

/** The other members in this one's view, without those of 5.7, which have no certificate from that CA. Needs 8.0. */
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
