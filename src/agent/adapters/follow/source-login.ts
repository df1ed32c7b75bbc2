/** Builds the connection options with which the agent logs in to a follower's source. */
import type { SslOptions } from 'mysql2';
import type { SessionOptions } from '../../../mysql/sql/session.ts';
import type { Connection } from '../../tasks/follow/io-interface.ts';

/**
 * The timeout of the login and of each statement. A hung server still accepts connections, so a connect
 * timeout alone is not enough.
 */
const TIMEOUT_MS = 5_000;

export type SourceLogin = (connection: Connection) => SessionOptions;

/**
 * Returns a function that builds the session options for the source. `readCa` returns the mounted CA
 * certificate. As with the mysql client's VERIFY_CA, the host name is not verified.
 */
export function sourceLogin(readCa: () => string): SourceLogin {
  // These objects are reused because the driver caches its TLS context by object. The empty list avoids
  // loading Node's built-in CAs.
  const encrypted: SslOptions = { ca: [], rejectUnauthorized: false };
  const verified: SslOptions = { rejectUnauthorized: true, verifyIdentity: false };
  return ({ host, port, user, password, verifies }) => {
    // If the CA is missing, pass an empty list, or Node would trust the public CAs.
    if (verifies) verified.ca = readCa() || [];
    return { host, port, user, password, ssl: verifies ? verified : encrypted, timeout: TIMEOUT_MS };
  };
}
