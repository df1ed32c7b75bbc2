/** What a pooler's pod says of itself on its status port: JSON at `/`, and the same numbers at `/metrics`. */

/** Why a client keeps its server connection although others may need it. */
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

/** Why a login or a statement waits. */
export const WAIT_CAUSES = {
  'pool-full': 'all server connections are in use',
  'account-limit': "the account's maxConnections are in use",
  'no-primary': 'the primary is changing, waking or unreachable',
} as const;
export type WaitCause = keyof typeof WAIT_CAUSES;

export interface PoolerReport {
  readonly clients: number;
  /** Open now, and the pod's cap. */
  readonly serverConnections: number;
  readonly maxServerConnections: number;
  /** Clients. Reasons without any are left out. A pin is known once somebody has needed the connection. */
  readonly waiting: Readonly<Partial<Record<WaitCause, number>>>;
  readonly pinned: Readonly<Partial<Record<PinReason, number>>>;
  /** Since the pod's start: connections taken from a client, and waits that ran out. */
  readonly handovers: number;
  readonly waitTimeouts: number;
  /**
   * Users whose clients have neither TLS nor the public key. They can log in once any client has sent the
   * pod that password, so the operator logs in as them. The names come from unauthenticated clients.
   */
  readonly lacksPassword: readonly string[];
}
