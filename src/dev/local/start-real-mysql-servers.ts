/** Runs real MySQL servers for `npm start`, and forwards local ports to their Services. */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  type MysqlRef,
  poolerName,
  primaryServiceName,
  readServiceName,
} from '../../api/object-names-labels-and-ports.ts';
import type { ArchiverPorts as ArchivePorts } from '../../backup/archiver/run.ts';
import { memberBinlogReader } from '../../backup/archiver/start-server.ts';
import type { PoolerPasswords, TestPoolerLogin } from '../../controller/features/pooler/observe.ts';
import { poolerPasswords } from '../../controller/features/pooler/observe-and-send-passwords.ts';
import { type QueryDoorbell, queryDoorbellAt } from '../../controller/features/sleep/observe-doorbells.ts';
import { type QueryRestoreProgress, queryProgressAt } from '../../controller/observe/restore-progress.ts';
import { logInThrough } from '../../mysql/accounts/log-in-through-pooler.ts';
import type { Members } from '../../mysql/members-interface.ts';
import { mysqlTenants } from '../../mysql/tenants/client.ts';
import type { Tenants } from '../../mysql/tenants/tenants-interface.ts';
import { messageOf } from '../../util/error-message.ts';
import type { Buckets } from '../fakes/backup/index.ts';
import { type Api, textAt } from '../fakes/kubernetes/index.ts';
import {
  forward,
  type Installation,
  installationIn,
  LOOPBACK_HOST,
  LocalProcessRuntime,
  membersHere,
  podsFolder,
  portsOf,
  type ServicePort,
} from '../fakes/processes/index.ts';
import { serveStore } from '../fakes/store/index.ts';
import { FETCH_COMMAND } from './command-names-for-help.ts';
import { fetchMysql } from './fetch-mysql.ts';
import { isRunning } from './is-process-running.ts';
import { InvalidOption, type StartOptions } from './options.ts';
import type { Printer } from './output/printer.ts';

export interface Servers extends AsyncDisposable {
  readonly version: string;
  /** The path of the `mysql` client from the same installation as the servers. */
  readonly client: string;
  readonly processes: LocalProcessRuntime;
  readonly members: Members;
  readonly tenants: Tenants;
  readonly progress: QueryRestoreProgress;
  readonly doorbell: QueryDoorbell;
  readonly pooler: TestPoolerLogin;
  readonly poolerPasswords: PoolerPasswords;
  readonly read: ArchivePorts['read'];
  /**
   * Lets the pods' processes resolve the Services of `api`. `names` maps further in-cluster addresses to
   * their local replacements. The pods of MysqlSources reach the API through `kubeconfig`.
   */
  connect(api: Api, names: Readonly<Record<string, string>>, kubeconfig: string): void;
  /** Returns the local port that forwards to the primary of a Mysql. */
  primaryPort(ref: MysqlRef): Promise<number>;
  readPort(ref: MysqlRef): Promise<number>;
  poolerPort(ref: MysqlRef): Promise<number>;
}

/**
 * The first local port to try when forwarding to a primary or a pooler. Each gets its own port from here up.
 */
const FIRST_PORT = 13_306;
const FOLDER = join(podsFolder(), 'mysql-operator-');

/**
 * Sets up the runner of the pods' processes and a local object store. If `data` names the file in which the
 * cluster is saved, the volumes are kept beside that file.
 */
async function startServers(
  installation: Installation,
  buckets: Buckets,
  data: string | undefined,
): Promise<Servers> {
  await using cleanup = new AsyncDisposableStack();
  removeLeftovers();
  const folder = `${FOLDER}${process.pid}`;
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  cleanup.defer(() => rmSync(folder, { recursive: true, force: true }));
  const store = cleanup.use(await serveStore({ buckets: (name) => buckets.find(name) }));
  let api: Api | undefined;
  let names: Readonly<Record<string, string>> = {};
  let kubeconfig = '';
  const ports = new Map<string, Promise<ServicePort>>();
  const reach = async (namespace: string, service: string, first = 0): Promise<number> => {
    if (!api) throw new Error('there is no cluster yet');
    const key = `${namespace}/${service}/${first}`;
    const port = ports.get(key) ?? forward(api, processes.book, namespace, service, first);
    ports.set(key, port);
    return (await port).port;
  };
  /** Replaces each member's address, `pod.service.namespace.svc:port`, with its local one. */
  const withLocalMembers = (text: string): string =>
    text.replace(/(?<=^|,)([\w-]+)\.[\w-]+-nodes\.([\w-]+)\.svc:\d+(?=,|$)/g, (whole, pod, namespace) => {
      const address = textAt(api?.find(api.kindOf('v1', 'Pod'), namespace, pod), 'status', 'podIP');
      return address ? `${LOOPBACK_HOST}:${processes.book.of(address).sql}` : whole;
    });
  const processes: LocalProcessRuntime = cleanup.use(
    new LocalProcessRuntime({
      installation,
      folder,
      volumes: data ? resolve(`${data}.volumes`) : join(folder, 'volumes'),
      resolve: (text) => {
        const known = names[text];
        if (known) return known;
        // A source's settings are JSON, with the addresses of its sinks inside.
        if (text.startsWith('{')) return text.replace(/(?<="url":")[^"]+/g, (url) => names[url] ?? url);
        // Replace a Service's in-cluster address, `name.namespace.svc:port`, with a comma-separated list of
        // its pods' local addresses.
        return withLocalMembers(text).replace(
          /^([^.:]+)\.([^.:]+)\.svc:\d+$/,
          (whole, service, namespace) => {
            const ports = api ? portsOf(api, processes.book, namespace, service) : [];
            return ports.map((port) => `${LOOPBACK_HOST}:${port}`).join() || whole;
          },
        );
      },
      reach,
      // POD_CGROUPS is set by test/workload/local.ts.
      cgroups: JSON.parse(process.env.POD_CGROUPS ?? '{}'),
      // A test can set ARCHIVE_EVERY and REPEAT, so that it need not wait for the agent's usual intervals.
      env: (container) => ({
        ...(container === 'source' && { KUBECONFIG: kubeconfig }),
        STORE_ENDPOINT: store.url,
        ...(process.env.ARCHIVE_EVERY && { ARCHIVE_EVERY: process.env.ARCHIVE_EVERY }),
        ...(process.env.REPEAT && { REPEAT: process.env.REPEAT }),
      }),
    }),
  );
  const resources = cleanup.move();
  return {
    version: installation.version,
    client: installation.mysql,
    processes,
    members: membersHere(processes.book),
    tenants: mysqlTenants(({ address }) => ({ host: LOOPBACK_HOST, port: processes.book.of(address).sql })),
    progress: (address, signal) =>
      queryProgressAt(LOOPBACK_HOST, processes.book.of(address).progress, signal),
    doorbell: (address, ...rest) =>
      queryDoorbellAt(LOOPBACK_HOST, processes.book.of(address).progress, ...rest),
    pooler: (address, ...rest) => logInThrough(LOOPBACK_HOST, processes.book.of(address).sql, ...rest),
    poolerPasswords: poolerPasswords((address) => {
      const { sql, progress } = processes.book.of(address);
      return { host: LOOPBACK_HOST, sql, status: progress };
    }),
    read: (member, ...rest) =>
      memberBinlogReader(() => processes.book.of(member.address).sql)(
        { ...member, address: LOOPBACK_HOST },
        ...rest,
      ),
    connect(served, known, file) {
      kubeconfig = file;
      api = served;
      names = known;
    },
    primaryPort: ({ namespace, name }) => reach(namespace, primaryServiceName(name), FIRST_PORT),
    readPort: ({ namespace, name }) => reach(namespace, readServiceName(name)),
    poolerPort: ({ namespace, name }) => reach(namespace, poolerName(name), FIRST_PORT),
    async [Symbol.asyncDispose]() {
      for (const port of ports.values()) await (await port)[Symbol.asyncDispose]();
      await resources.disposeAsync();
    },
  };
}

/** Removes the temporary folders that killed runs have left behind. */
function removeLeftovers(): void {
  for (const name of readdirSync(podsFolder())) {
    const path = join(podsFolder(), name);
    const pid = path.startsWith(FOLDER) ? Number(path.slice(FOLDER.length)) : Number.NaN;
    if (!Number.isInteger(pid) || isRunning(pid)) continue;
    try {
      rmSync(path, { recursive: true, force: true });
    } catch {
      // The folder belongs to another user, so leave it.
    }
  }
}

/**
 * Sets up real MySQL servers, or returns undefined if the servers are to be simulated. Unless the user chose
 * the simulation, it prints why real ones are unavailable.
 */
export async function realServers(
  options: StartOptions,
  buckets: Buckets,
  show: Printer,
): Promise<Servers | undefined> {
  if (options.model) return undefined;
  const modelled = (why: string): undefined => {
    show.say(`The MySQL servers are simulated${why}`, { mysqld: null });
  };
  // The pod scripts need bash 4.2 and the GNU tools. Outside Linux, assume that only a user who passes
  // `--mysqld` has installed them.
  if (process.platform !== 'linux' && options.mysqld === undefined) {
    if (options.fetchMysql) throw new InvalidOption('--fetch-mysql: real servers need Linux. Leave it out');
    return modelled(`, because real ones need Linux.\nOn Linux, run: ${FETCH_COMMAND}`);
  }
  const folder = options.fetchMysql ? fetchMysql() : options.mysqld;
  const option = options.fetchMysql ? '--fetch-mysql' : '--mysqld';
  const forRealOnes = `\nFor real ones, run: ${FETCH_COMMAND}`;
  const installation = installationIn(folder);
  if (!installation) {
    if (folder === undefined)
      return modelled(`, because the PATH has no working mysqld and mysql.${forRealOnes}`);
    throw new InvalidOption(`${option} ${folder}: there is no mysqld that runs, or no mysql beside it`);
  }
  try {
    const servers = await startServers(installation, buckets, options.data);
    show.say(`Each member is a real MySQL ${servers.version}, whatever its image says.`, {
      mysqld: servers.version,
    });
    return servers;
  } catch (error) {
    if (folder !== undefined) throw new InvalidOption(`${option}: ${messageOf(error)}`);
    return modelled(`, because ${messageOf(error)}.${forRealOnes}`);
  }
}
