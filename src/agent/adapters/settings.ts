/** What the operator tells the agent of a member. The paths are those of the server's container, and the scripts take the same variables. */
import { join } from 'node:path';
import { SQL_PORT } from '../../api/names.ts';

export interface AgentSettings {
  readonly namespace: string;
  /** The name of the Mysql. */
  readonly cluster: string;
  readonly pod: string;
  readonly sqlPort: number;
  readonly folders: Folders;
  readonly socket: string;
  /** For variables that one task alone reads. */
  readonly env: NodeJS.ProcessEnv;
  /** A duration that tests shorten: seconds in the variable and the fallback, milliseconds in the result. */
  duration(variable: string, fallback: number): number;
}

export interface Folders {
  /** The ConfigMap. */
  readonly config: string;
  readonly credentials: string;
  /** tls.crt, tls.key and ca.crt: what this member shows to its clients. */
  readonly tls: string;
  /** role: this pod's role label, by the downward API. */
  readonly podInfo: string;
  /** token and ca.crt, for the role labels alone. */
  readonly token: string;
  readonly initSql: string;
  /** username, password and ca.crt, for the source of spec.follow. */
  readonly follow: string;
  readonly volume: string;
  readonly data: string;
  /** Shared with the server's container. It outlives both containers, but not the pod. */
  readonly run: string;
}

export function settingsFrom(env: NodeJS.ProcessEnv): AgentSettings {
  const required = (name: string): string => {
    const value = env[name];
    if (!value)
      throw new Error(`${name} is not set. The operator runs this program in the pod of each member`);
    return value;
  };
  const volume = env.VOLUME ?? '/var/lib/mysql';
  const run = env.RUN ?? '/var/run/mysqld';
  return {
    namespace: required('POD_NAMESPACE'),
    cluster: required('CLUSTER'),
    pod: required('POD_NAME'),
    sqlPort: Number(env.SQL_PORT ?? SQL_PORT),
    folders: {
      config: env.CONFIG ?? '/etc/mysql-operator',
      credentials: env.CREDENTIALS ?? '/etc/mysql-credentials',
      tls: env.TLS ?? '/etc/mysql-tls',
      podInfo: env.POD_INFO ?? '/etc/mysql-pod',
      token: env.AGENT_TOKEN ?? '/etc/mysql-agent',
      initSql: env.INIT_SQL ?? '/etc/mysql-init-sql',
      follow: env.FOLLOW_SECRET ?? '/etc/mysql-follow',
      volume,
      data: join(volume, 'data'),
      run,
    },
    socket: join(run, 'mysqld.sock'),
    env,
    duration: (variable, fallback) => 1_000 * Number(env[variable] || fallback),
  };
}
