/**
 * Reads the pooler's settings from its environment. The operator sets these variables
 * (src/controller/features/pooler/desired-pod.ts); users do not.
 */
import { POOLER_STATUS_PORT, SQL_PORT } from '../api/object-names-labels-and-ports.ts';
import { POOLER_KEY } from '../api/secret-keys-and-values.ts';
import { type Address, addressIn, requiredIn } from '../doorbell/settings-from-env.ts';

export interface PoolerSettings {
  /** `namespace/name` of the Mysql. */
  readonly mysql: string;
  /** The address of the Service that routes to the primary. */
  readonly primary: Address;
  /** The maximum number of connections from this pod to the primary. */
  readonly serverConnections: number;
  /** The number of pooler pods, among which an account's max_user_connections is divided. */
  readonly pods: number;
  /** The folder with tls.crt, tls.key and ca.crt. */
  readonly tlsFolder: string;
  /**
   * The file with the password of the pooler's own account. Without it, the pooler cannot hide a switchover
   * from its clients.
   */
  readonly passwordFile?: string | undefined;
  readonly notifyUrl?: string | undefined;
  /** The address to listen on, or undefined for all addresses. */
  readonly host?: string | undefined;
  readonly sqlPort: number;
  readonly statusPort: number;
  /** The pod's termination grace period. */
  readonly graceSeconds?: number;
  /** This setting and the following ones let tests override the defaults. */
  readonly waitTimeoutMs?: number;
  readonly loginTimeoutMs?: number;
  readonly halfCloseGraceMs?: number;
  readonly releaseAfterMs?: number;
  readonly accountFullMs?: number;
  readonly heapBytes?: number;
}

export function settingsFrom(env: NodeJS.ProcessEnv): PoolerSettings {
  const required = requiredIn(env, 'spec.pooler');
  const count = (name: string): number => {
    const value = Number(required(name));
    if (!Number.isInteger(value) || value < 1) throw new Error(`${name} must be a whole number above 0`);
    return value;
  };
  return {
    primary: addressIn(required('PRIMARY')),
    mysql: required('DATABASE'),
    serverConnections: count('SERVER_CONNECTIONS'),
    pods: count('PODS'),
    tlsFolder: env.TLS ?? '/etc/mysql-tls',
    passwordFile: `${env.CREDENTIALS ?? '/etc/mysql-credentials'}/${POOLER_KEY}`,
    notifyUrl: env.NUDGE_URL,
    host: env.LISTEN_HOST,
    sqlPort: Number(env.SQL_PORT ?? SQL_PORT),
    statusPort: statusPortFrom(env),
    graceSeconds: count('GRACE_SECONDS'),
  };
}

export const statusPortFrom = (env: NodeJS.ProcessEnv): number =>
  Number(env.STATUS_PORT ?? POOLER_STATUS_PORT);
