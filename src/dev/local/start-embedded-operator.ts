/**
 * Starts everything that `npm start` runs on this machine: the embedded Kubernetes API, the event sources,
 * the reconciler, the archiver, the resync and the status page. The reconciler receives its events over HTTP
 * and runs the production code.
 */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import { currentReadyCondition, type MysqlDatabase } from '../../api/database.ts';
import {
  API_VERSION,
  DATABASE_KIND,
  KIND,
  type MysqlRef,
  poolerName,
  secretName,
} from '../../api/object-names-labels-and-ports.ts';
import { SECRET_KEY, valueIn } from '../../api/secret-keys-and-values.ts';
import { startArchiverServer } from '../../backup/archiver/start-server.ts';
import { startReconciler } from '../../controller/reconciler.ts';
import { KubernetesClient } from '../../kubernetes/client.ts';
import { kubeconfigCredentials } from '../../kubernetes/credentials.ts';
import { sender } from '../../kubernetes/request.ts';
import { readArchiveConfig, readConfig } from '../../runtime/config.ts';
import { cloudEventPoster } from '../../runtime/event/post.ts';
import { NOTIFICATION } from '../../runtime/event/route-to-mysql.ts';
import { messageOf } from '../../util/error-message.ts';
import { simulatedArchiverPorts } from '../fakes/archiver-binlog-source.ts';
import { Buckets } from '../fakes/backup/index.ts';
import { persistTo, type Restored, restoreFrom } from '../fakes/cluster-state-file.ts';
import type { EmbeddedCluster } from '../fakes/embedded-cluster.ts';
import { EventSources } from '../fakes/event-sources.ts';
import type { ForwardedEvent } from '../fakes/knative/index.ts';
import {
  conditionOf,
  type JsonObject,
  nameOf,
  namespaceOf,
  textAt,
  textsAt,
} from '../fakes/kubernetes/index.ts';
import { modelledTenants } from '../fakes/mysql/index.ts';
import { resyncEvery } from '../fakes/resync-job.ts';
import { serveCluster } from '../fakes/serve-cluster.ts';
import { lock } from './lock-state-file.ts';
import { InvalidOption, type StartOptions } from './options.ts';
import { describeApiWrite } from './output/describe-api-writes.ts';
import { newJobStepOutcomes } from './output/describe-job-outcomes.ts';
import type { Printer } from './output/printer.ts';
import { servePage } from './page/server.ts';
import { EVENT_DISPLAY, serveEventDisplay, showSources } from './show-sources.ts';
import { realServers, type Servers } from './start-real-mysql-servers.ts';
import { suspendable } from './suspend-event-source.ts';
import { connectOnce } from './test-primary-connection.ts';

export interface Embedded extends AsyncDisposable {
  readonly cluster: EmbeddedCluster;
  /** The URL to which events for the reconciler are posted. */
  readonly sink: string;
  /** The URL of the status page. */
  readonly page: string;
  /** The path of the kubeconfig file for the embedded Kubernetes API. */
  readonly kubeconfig: string;
  readonly counts: { readonly events: number; readonly passes: number; readonly writes: number };
  /** Waits until all of these Mysqls are Ready, and returns the names of their ONLINE members. */
  readonly ready: (mysqls: readonly JsonObject[]) => Promise<string[]>;
}

const RESYNC_INTERVAL_MS = 60_000;

/**
 * Starts the embedded cluster and the operator on it. Throws InvalidOption if a port, file or folder in the
 * options cannot be used.
 */
export async function startEmbedded(options: StartOptions, show: Printer): Promise<Embedded> {
  await using cleanup = new AsyncDisposableStack();
  const counts = { events: 0, passes: 0, writes: 0 };
  if (options.data) cleanup.defer(locked(options.data));
  const buckets = new Buckets(options.buckets);
  const servers = await realServers(options, buckets, show);
  if (servers) cleanup.use(servers);
  const served = await serveCluster({
    speed: options.speed,
    port: options.apiPort,
    buckets,
    ...(servers && {
      processes: servers.processes,
      logOf: (...container) => servers.processes.logOf(...container),
      exec: (order) => servers.processes.exec(order),
    }),
    ...(options.data ? restored(options.data) : {}),
  }).catch((cause: Error) => {
    throw new InvalidOption(`--api-port ${options.apiPort}: ${cause.message}`, { cause });
  });
  const { cluster, api } = cleanup.use(served);
  if (options.data) cleanup.defer(persistTo(options.data, cluster));

  const clock = () => new Date();
  const send = sender(await kubeconfigCredentials(api.kubeconfig));
  // The embedded cluster pulls no images, so any image name will do for the Jobs.
  const config = readConfig({ PORT: `${options.port}`, OPERATOR_IMAGE: 'mysql-operator' }, undefined);
  const server = await startReconciler({
    config,
    progress: servers?.progress ?? (async (address) => cluster.jobs.percentAt(address)),
    doorbell: servers?.doorbell ?? (async (address) => cluster.clients.doorbellStatusAt(address)),
    // A simulated pooler pod cannot fail once it is ready, so its login check always succeeds.
    pooler: servers?.pooler ?? (async () => ({ is: 'served' })),
    poolerPasswords: servers?.poolerPasswords ?? { lacking: async () => [], send: () => undefined },
    callArchiver: (ref, signal): Promise<string | undefined> => callArchive(ref, signal),
    log: show.log,
    clock,
    host: '127.0.0.1',
    members: servers?.members ?? cluster.members,
    tenants: servers?.tenants ?? modelledTenants(),
    cluster: new KubernetesClient({
      clock,
      instance: 'local',
      send: async (request, signal) => {
        const response = await send(request, signal);
        const write = describeApiWrite(request);
        if (write) {
          counts.writes += 1;
          show.write(write);
        }
        return response;
      },
    }),
    onReconcile: (ref, result) => {
      counts.passes += 1;
      show.reconcile(ref, result);
    },
  }).catch((cause: Error) => {
    throw new InvalidOption(`--port ${options.port}: ${cause.message}`, { cause });
  });
  cleanup.defer(async () => void (await server.close()));
  const sink = `http://127.0.0.1:${server.port}/`;

  const archive = await startArchiverServer({
    ...(servers
      ? { members: servers.members, read: servers.read, open: (env) => buckets.open(env), env: {} }
      : simulatedArchiverPorts(cluster)),
    config: { ...readArchiveConfig({ NUDGE_URL: sink }, undefined), port: 0 },
    log: show.log,
    clock,
    host: '127.0.0.1',
    cluster: new KubernetesClient({ clock, instance: 'archive', send }),
  });
  cleanup.defer(async () => void (await archive.close()));
  const archiveSink = `http://127.0.0.1:${archive.port}/`;
  const display = cleanup.use(await serveEventDisplay(show));
  const names = { [config.notifyUrl]: sink, [config.archiveUrl]: archiveSink, [EVENT_DISPLAY]: display.url };
  servers?.connect(cluster.api, names, api.kubeconfig);
  const callArchive = cloudEventPoster({
    sink: new URL(archiveSink),
    type: NOTIFICATION,
    from: 'watch',
    clock,
    tries: 1,
  });

  const sourceOptions = {
    archive: async (ref: MysqlRef) => (await callArchive(ref, AbortSignal.timeout(60_000))) === undefined,
    source: api.url,
    sink,
    onForwarded: (event: ForwardedEvent) => {
      counts.events += 1;
      show.event(event);
    },
    onNotified: (ref: MysqlRef, status: number) => show.notification(ref, status),
  };
  const sources = cleanup.use(suspendable(() => new EventSources(cluster, sourceOptions).run()));
  const page = await servePage({
    cluster,
    members: servers?.members ?? cluster.members,
    show,
    sink,
    port: options.pagePort,
    connect: (ref) => connectOnce(ref, cluster, servers),
    loseSource: (milliseconds) => sources.suspend(milliseconds),
  }).catch((cause: Error) => {
    throw new InvalidOption(`--page-port ${options.pagePort}: ${cause.message}`, { cause });
  });
  cleanup.use(page);
  cleanup.defer(showReadiness(cluster, show, servers));
  cleanup.defer(showDatabases(cluster, show));
  cleanup.defer(showSources(cluster, show, servers !== undefined));
  cleanup.defer(showSteps(cluster, show));
  if (!servers) cleanup.defer(simulateWrites(cluster));
  cleanup.defer(cluster.run());
  const { kubeconfig } = api;
  cleanup.defer(
    resyncEvery({
      kubeconfig,
      sink,
      archiveSink,
      every: RESYNC_INTERVAL_MS,
      onEnd: (line, failed) => show.resync(line, failed),
    }),
  );

  const resources = cleanup.move();
  return {
    cluster,
    sink,
    page: page.url,
    kubeconfig,
    counts,
    ready: (mysqls) => whenReady(cluster, mysqls),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

function locked(file: string): () => void {
  try {
    return lock(file);
  } catch (cause) {
    throw new InvalidOption(`--data ${messageOf(cause)}`, { cause });
  }
}

/**
 * Loads the cluster that is saved in the `--data` file. The kubeconfig gets a fixed path beside that file, so
 * that a shell's exported KUBECONFIG still works after a restart.
 */
function restored(file: string): Restored & { readonly kubeconfig: string } {
  try {
    return { ...restoreFrom(file), kubeconfig: resolve(`${file}.kubeconfig`) };
  } catch (cause) {
    throw new InvalidOption(`--data ${messageOf(cause)}`, { cause });
  }
}

/**
 * Applies a YAML manifest to the embedded cluster and returns the Mysqls in it. Throws InvalidOption if the
 * file cannot be read or applied.
 */
export function applyFile(cluster: EmbeddedCluster, file: string): JsonObject[] {
  try {
    return cluster.applyYaml(readFileSync(file, 'utf8')).filter((object) => object.kind === KIND);
  } catch (cause) {
    throw new InvalidOption(`--file ${file}: ${messageOf(cause)}`, { cause });
  }
}

const holds = (mysql: JsonObject | undefined, type: string): boolean =>
  mysql !== undefined && conditionOf(mysql, type)?.status === 'True';
const isReady = (mysql: JsonObject | undefined): boolean => holds(mysql, 'Ready');

/**
 * Prints each change of a Mysql's readiness and, with real servers, how to connect to it. Returns a function
 * that stops the printing.
 */
function showReadiness({ api }: EmbeddedCluster, show: Printer, servers: Servers | undefined): () => void {
  return api.onChange(({ type, before, stored: { object, namespace, name } }) => {
    if (object.kind !== KIND || type === 'DELETED') return;
    const message = textAt(conditionOf(object, 'Ready'), 'message') ?? '';
    if (isReady(before) !== isReady(object)) show.ready(`${namespace}/${name}`, isReady(object), message);
    if (!servers) return;
    const begins = (type: string) => holds(object, type) && !holds(before, type);
    const showClient = (service: string) => (port: number) => {
      const source = textAt(object, 'spec', 'credentialsSecret') ?? secretName(name);
      const secret = api.find(api.kindOf('v1', 'Secret'), namespace, source);
      const password = valueIn(secret as Secret | undefined, SECRET_KEY.root) ?? '';
      show.client(`${namespace}/${service}`, servers.client, port, password);
    };
    const showReads = (readPort: number) =>
      show.say(`Its read Service is on port ${readPort}.`, { readsOf: `${namespace}/${name}`, readPort });
    if (begins('Ready'))
      void servers
        .primaryPort({ namespace, name })
        .then(showClient(name))
        .then(() => servers.readPort({ namespace, name }))
        .then(showReads);
    if (begins('PoolerReady'))
      void servers.poolerPort({ namespace, name }).then(showClient(poolerName(name)));
  });
}

/** Prints the Ready condition of a MysqlDatabase whenever its message changes. */
function showDatabases({ api }: EmbeddedCluster, show: Printer): () => void {
  return api.onChange(({ type, before, stored: { object, namespace, name } }) => {
    if (object.kind !== DATABASE_KIND || type === 'DELETED') return;
    const [was, is] = [before, object].map(
      (one) => one && currentReadyCondition(one as unknown as MysqlDatabase),
    );
    if (is && is.message !== was?.message) show.database(`${namespace}/${name}`, is);
  });
}

/** Prints the outcome of each container of a backup or restore Job when the container terminates. */
function showSteps({ api, jobs }: EmbeddedCluster, show: Printer): () => void {
  return api.onChange(({ before, stored: { object } }) => {
    if (object.kind !== 'Pod') return;
    for (const end of newJobStepOutcomes(object, before, (...container) => jobs.logOf(...container)))
      show.step(end);
  });
}

/**
 * Simulates an application that writes one transaction a second to each Mysql, so that there is data to lose
 * and to restore. Returns a function that stops the writes.
 */
function simulateWrites({ api, model }: EmbeddedCluster): () => void {
  const kind = api.kindOf(API_VERSION, KIND);
  const timer = setInterval(() => {
    for (const mysql of api.list(kind))
      for (const server of model.clusterOf(namespaceOf(mysql), nameOf(mysql)))
        model.write(server, CLIENT_UUID);
  }, 1_000);
  return () => clearInterval(timer);
}

/** The UUID in the GTIDs of the simulated application's transactions. */
const CLIENT_UUID = 'c11e0000-0000-4000-8000-000000000000';

function whenReady({ api }: EmbeddedCluster, mysqls: readonly JsonObject[]): Promise<string[]> {
  const kind = api.kindOf(API_VERSION, KIND);
  return new Promise((resolve) => {
    const check = () => {
      const live = mysqls.map((mysql) => api.find(kind, namespaceOf(mysql), nameOf(mysql)));
      if (!live.every(isReady)) return;
      stop();
      resolve(live.flatMap((mysql) => textsAt(mysql, 'status', 'nodes')));
    };
    const stop = api.onChange(check);
    check();
  });
}
