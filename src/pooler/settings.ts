/** What the operator tells a pooler (src/controller/features/pooler/desired-pod.ts). Users set none of it. */
import { POOLER_STATUS_PORT, SQL_PORT } from '../api/names.ts';
import { POOLER_KEY } from '../api/secrets.ts';
import { type Address, addressIn, requiredIn } from '../doorbell/settings.ts';

export interface PoolerSettings {
  /** `namespace/name` of the Mysql. */
  readonly mysql: string;
  /** The primary Service. */
  readonly primary: Address;
  /** The cap of this pod, and the number of pods among which an account's own limit is divided. */
  readonly serverConnections: number;
  readonly pods: number;
  /** Has tls.crt, tls.key and ca.crt. */
  readonly tlsFolder: string;
  /** Has the password of the pooler's own account. Without that, a switchover is not hidden. */
  readonly passwordFile?: string | undefined;
  readonly notifyUrl?: string | undefined;
  /** Undefined: all addresses. */
  readonly host?: string | undefined;
  readonly sqlPort: number;
  readonly statusPort: number;
  /** The pod's termination grace period. */
  readonly graceSeconds?: number;
  /** For tests, in place of the defaults. */
  readonly waitTimeoutMs?: number;
  readonly loginTimeoutMs?: number;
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
