/** How the agent logs in to the source of a follower. */
import type { SslOptions } from 'mysql2';
import type { SessionOptions } from '../../../mysql/sql/session.ts';
import type { Connection } from '../../tasks/follow/port.ts';

/** Milliseconds for the login and for each statement. A server that hangs still accepts connections. */
const TIMEOUT = 5_000;

export type SourceLogin = (connection: Connection) => SessionOptions;

/** `readCa` gives the mounted CA. As with the mysql client's VERIFY_CA, the name in the certificate does not count. */
export function sourceLogin(readCa: () => string): SourceLogin {
  // The driver keeps its TLS context with these objects. An empty list of CAs spares it loading Node's own
  const encrypted: SslOptions = { ca: [], rejectUnauthorized: false };
  const verified: SslOptions = { rejectUnauthorized: true, verifyIdentity: false };
  return ({ host, port, user, password, verifies }) => {
    // without one, Node would trust the public CAs
    if (verifies) verified.ca = readCa() || [];
    return { host, port, user, password, ssl: verifies ? verified : encrypted, timeout: TIMEOUT };
  };
}
