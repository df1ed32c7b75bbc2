/**
 * Reads the agent's settings from its environment. The paths are the same as in the server's container, whose
 * scripts read the same variables.
 */
import { join } from 'node:path';
import { SQL_PORT } from '../../api/object-names-labels-and-ports.ts';

export interface AgentSettings {
  readonly namespace: string;
  /** The name of the Mysql. */
  readonly cluster: string;
  readonly pod: string;
  readonly sqlPort: number;
  readonly folders: Folders;
  readonly socket: string;
  /** The raw environment, for variables that only one task reads. */
  readonly env: NodeJS.ProcessEnv;
  /**
   * Returns a duration in milliseconds that tests can change through an environment variable. The variable
   * and `fallback` are in seconds.
   */
  duration(variable: string, fallback: number): number;
}

export interface Folders {
  /** The mount of the Mysql's ConfigMap. */
  readonly config: string;
  readonly credentials: string;
  /** The mount with the certificate that this member presents to clients: tls.crt, tls.key and ca.crt. */
  readonly tls: string;
  /** The downward API mount, whose file `role` holds this pod's role label. */
  readonly podInfo: string;
  /**
   * The mount with the Kubernetes API credentials (token and ca.crt), which are used only for the role
   * labels.
   */
  readonly token: string;
  readonly initSql: string;
  /** The mount with the credentials for the source of spec.follow: username, password and ca.crt. */
  readonly follow: string;
  readonly volume: string;
  readonly data: string;
  /**
   * The run folder, which is shared with the server's container. It survives container restarts, but not the
   * pod.
   */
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
