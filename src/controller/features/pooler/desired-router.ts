/**
 * How the two MySQL Routers of a pooler's pod are configured and started (docs/adr/0040). `router` shares server connections among clients, but
 * cannot limit their number. So it connects through `limiter`, which answers error 1040 beyond a limit, and `router` tries again.
 */
import { SQL_PORT } from '../../../api/names.ts';
import { PAIR_KEY } from '../../../api/secrets.ts';

export const MOUNTS = { config: '/etc/mysql-pod', tls: '/etc/mysql-tls' } as const;
const LIMITER_PORT = 6_446;
/** For each pod. One with TLS costs about 75 kB. */
const MOST_CLIENTS = 5_000;

type Sections = Readonly<Record<string, Readonly<Record<string, string | number>>>>;

const ini = (sections: Sections): string =>
  Object.entries(sections)
    .flatMap(([name, options]) => [`[${name}]`, ...Object.entries(options).map((pair) => pair.join('='))])
    .join('\n');

const common = (connections: number, threads: number): Sections => ({
  DEFAULT: { logging_folder: '', max_total_connections: connections },
  // each retry would be a warning
  logger: { level: 'ERROR' },
  // the default follows the node's cores
  io: { threads },
  // with its only destination in quarantine, a route stops listening
  destination_status: { error_quarantine_threshold: 65_535 },
});

/** TCP probes count as connect errors, and would get their address blocked. */
const ROUTE = { protocol: 'classic', routing_strategy: 'first-available', max_connect_errors: 2 ** 32 - 1 };

export const routerConfig = (serverConnections: number, requiresTls: boolean): string =>
  ini({
    ...common(MOST_CLIENTS, 2),
    // a connection serves only clients with the same capability flags, so an unused one must soon make room
    connection_pool: { max_idle_server_connections: serverConnections, idle_timeout: 1 },
    'routing:sql': {
      ...ROUTE,
      // the server sees TLS whatever the client uses
      client_ssl_mode: requiresTls ? 'REQUIRED' : 'PREFERRED',
      server_ssl_mode: 'REQUIRED',
      server_ssl_verify: 'VERIFY_CA',
      connection_sharing: 1,
      connection_sharing_delay: 0.01,
      // as long as a doorbell holds a connection
      connect_retry_timeout: 120,
    },
  });

/** Router counts a connection a moment after it accepts it. In the busy process, that moment lets dozens through. */
export const limiterConfig = (serverConnections: number): string =>
  ini({ ...common(serverConnections, 1), 'routing:sql': { ...ROUTE, client_ssl_mode: 'PASSTHROUGH' } });

/** `npm start` has other ports and paths. */
const variable = (name: string, inPod: string | number): string => `\${${name}:-${inPod}}`;
const [CLIENT_PORT, INNER_PORT] = [variable('SQL_PORT', SQL_PORT), variable('LIMITER_PORT', LIMITER_PORT)];
const tls = (key: string): string => `${variable('TLS', MOUNTS.tls)}/${key}`;

const bash = (...lines: readonly string[]): string[] => ['bash', '-c', lines.join('\n')];

const start = (config: string, route: Sections[string]): string[] =>
  bash(
    // containerd 2 starts a container with 1,024 files
    'ulimit -Sn hard',
    [
      `exec mysqlrouter "--config=${variable('POD_INFO', MOUNTS.config)}/${config}"`,
      ...Object.entries(route).map(([key, value]) => `"--routing:sql.${key}=${value}"`),
    ].join(' '),
  );

export const START = {
  router: start('router', {
    bind_address: '$LISTEN_HOST',
    bind_port: CLIENT_PORT,
    destinations: `127.0.0.1:${INNER_PORT}`,
    client_ssl_cert: tls(PAIR_KEY.certificate),
    client_ssl_key: tls(PAIR_KEY.key),
    server_ssl_ca: tls(PAIR_KEY.authority),
  }),
  limiter: start('limiter', { bind_address: '127.0.0.1', bind_port: INNER_PORT, destinations: '$PRIMARY' }),
} as const;

/** States in /proc/net/tcp. */
const [ESTABLISHED, LISTEN] = ['01', '0A'];
const hasSocket = (port: string, state: string): string =>
  `[[ $(cat /proc/net/tcp*) =~ $(printf ':%04X [0-9A-F:]+ ${state} ' "${port}") ]]`;

/** Without a connection, which would wake a sleeping Mysql. */
export const LIMITER_LISTENS = bash(hasSocket(INNER_PORT, LISTEN));

/** Router closes all connections at SIGTERM. The first seconds are for kube-proxy, and the pod's grace period ends the wait. */
export const DRAIN = bash('sleep 5', `while ${hasSocket(CLIENT_PORT, ESTABLISHED)}; do sleep 1; done`);
