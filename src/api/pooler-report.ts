/** The report that a pooler pod serves on its status port, as JSON at `/` and as metrics at `/metrics`. */

/**
 * The reasons why a client is pinned, which means that its server connection cannot be given to another
 * client.
 */
export const PIN_REASONS = {
  transaction: 'an open transaction, a savepoint or a pending SET TRANSACTION',
  lock: 'LOCK TABLES, GET_LOCK, HANDLER or a global lock',
  'temporary-table': 'a temporary table',
  'user-variable': 'a user variable',
  'system-variable': 'a system variable that the pooler cannot restore',
  role: 'SET ROLE or SET RESOURCE GROUP',
  'prepared-statement': 'SQL PREPARE, an open cursor, long data or a very long prepared statement',
  'connection-id': 'a statement that has read CONNECTION_ID()',
  'init-connect': "the server's init_connect",
  'no-probe': 'a session that the probe cannot inspect',
} as const;
export type PinReason = keyof typeof PIN_REASONS;

/** The reasons why a client's login or statement waits in the pooler. */
export const WAIT_CAUSES = {
  'pool-full': 'all server connections are in use',
  'account-limit': "the account's maxConnections are in use",
  'slow-logins': 'earlier logins have failed, or still await the server',
  'no-primary': 'the primary is changing, waking or unreachable',
} as const;
export type WaitCause = keyof typeof WAIT_CAUSES;

export interface PoolerReport {
  readonly clients: number;
  /** The number of connections that the pod has open to the server. */
  readonly serverConnections: number;
  readonly maxServerConnections: number;
  /**
   * `waiting` counts the clients that wait for a server connection, by cause. `pinned` counts those whose
   * session state ties them to one, by reason; such state is detected only when another client needs the
   * connection. Zero counts are omitted.
   */
  readonly waiting: Readonly<Partial<Record<WaitCause, number>>>;
  readonly pinned: Readonly<Partial<Record<PinReason, number>>>;
  /** How many times since the pod started a server connection was taken from one client for another. */
  readonly handovers: number;
  readonly waitTimeouts: number;
  /**
   * The users that the pooler pod cannot authenticate yet, because their clients use neither TLS nor the
   * server's public key, and so never send the password itself. The operator logs in over TLS as each of
   * them, so that the pod learns the password. The names come from unauthenticated clients and are untrusted.
   */
  readonly lacksPassword: readonly string[];
}
