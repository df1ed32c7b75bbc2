/**
 * Passes over one Mysql on an embedded cluster, without the function's own server. The test moves the time. Requests to the API server
 * are recorded; the members are modelled.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import type { MysqlSpec } from '../../src/api/mysql.ts';
import { API_VERSION, podName } from '../../src/api/object-names-labels-and-ports.ts';
import { archive } from '../../src/backup/archiver/run.ts';
import { reconcile } from '../../src/controller/reconcile.ts';
import type { ReconcileDependencies } from '../../src/controller/reconcile-dependencies.ts';
import type { ReconcileResult } from '../../src/controller/result.ts';
import { simulatedArchiverPorts } from '../../src/dev/fakes/archiver-binlog-source.ts';
import type { EmbeddedCluster } from '../../src/dev/fakes/embedded-cluster.ts';
import { handlerFor, type Interception, textAt } from '../../src/dev/fakes/kubernetes/index.ts';
import type { Server } from '../../src/dev/fakes/mysql/index.ts';
import { serveCluster } from '../../src/dev/fakes/serve-cluster.ts';
import { KubernetesClient } from '../../src/kubernetes/client.ts';
import { type Send, sender } from '../../src/kubernetes/request.ts';
import { withCachedReads } from './cached-reads.ts';
import { applyMysql } from './hands.ts';
import { sendTo } from './in-process.ts';
import { samePair } from './pair.ts';
import { someSettings } from './settings.ts';

export const REF = { namespace: 'default', name: 'db' };
export const signal = (): AbortSignal => AbortSignal.timeout(30_000);

const SECOND = 1_000;

interface Sent {
  readonly method: string;
  readonly path: string;
}

export interface Stage extends AsyncDisposable {
  readonly cluster: EmbeddedCluster;
  readonly ports: ReconcileDependencies;
  /** All requests to the API server, oldest first. */
  readonly requests: Sent[];
  /** May answer a request in place of the API server; undefined: the API server answers. */
  intercept: ((sent: Sent) => Promise<Interception | undefined> | Interception | undefined) | undefined;
  /** If true, the archiver does not run when a reconcile asks for it before the members stop. */
  isArchiverAway: boolean;
  /** Creates or changes the Mysql, as a user does. */
  apply(spec?: Partial<MysqlSpec>): void;
  /** Moves the time, and lets everything happen that is due by then. It is a jump: each agent ticks once, at its end. */
  advance(milliseconds: number): void;
  /** The same second by second, with the agents at work. */
  pass(milliseconds: number): Promise<void>;
  /** One reconcile, and then all that follows from it in the cluster. */
  reconcile(): Promise<ReconcileResult>;
  /** Reconciles, half a second apart, until one finds nothing to do; returns that one. */
  converged(): Promise<ReconcileResult>;
  server(ordinal: number): Server;
  /** A live object as it is stored. Only assertions read it. */
  // biome-ignore lint/suspicious/noExplicitAny: of any kind
  live(kind: keyof typeof VERSIONS, name?: string): any;
  /** All objects of the Mysql, sorted: `Pod db-0`. */
  objects(): string[];
}

const OWNED = {
  StatefulSet: 'apps/v1',
  Service: 'v1',
  Secret: 'v1',
  ConfigMap: 'v1',
  Pod: 'v1',
  PersistentVolumeClaim: 'v1',
  PodDisruptionBudget: 'policy/v1',
} as const;
const VERSIONS = { Mysql: API_VERSION, Deployment: 'apps/v1', CronJob: 'batch/v1', ...OWNED } as const;

/** All objects of Mysqls in the namespace of REF, sorted: `Pod db-0`. */
export const objectsIn = ({ api }: EmbeddedCluster): string[] =>
  Object.entries(OWNED)
    .flatMap(([kind, apiVersion]) =>
      api
        .list(api.kindOf(apiVersion, kind), REF.namespace)
        .map((object) => `${kind} ${textAt(object, 'metadata', 'name')}`),
    )
    .sort();

interface StageOptions {
  /** No request is answered in process or from a cache: for tests of connections and of memory. */
  readonly usesSockets?: boolean;
}

export async function aStage({ usesSockets }: StageOptions = {}): Promise<Stage> {
  let now = Date.parse('2026-01-02T03:04:05.678Z');
  const clock = () => new Date(now);
  const requests: Sent[] = [];
  const served = await serveCluster({
    clock,
    intercept: (sent) => {
      requests.push(sent);
      return stage.intercept?.(sent);
    },
  });
  const { cluster, api } = served;
  const overSocket = sender({ server: new URL(api.url), options: async () => ({}) });
  const inProcess = withCachedReads(sendTo(handlerFor(cluster.api, { clock })), cluster.api);
  // sockets are slow, so only requests that may be dropped or aborted use them
  const send: Send = async (request, signal) => {
    await nextTurn();
    if (usesSockets || stage.intercept || signal.aborted) return overSocket(request, signal);
    requests.push({ method: request.method, path: request.path });
    return inProcess(request, signal);
  };
  // the tests run the functions themselves
  cluster.agents.sinks = { operator: async () => 204, archiver: async () => 204 };
  const ports: ReconcileDependencies = {
    cluster: new KubernetesClient({ send, clock, instance: 'embedded' }),
    members: cluster.members,
    clock,
    issue: samePair,
    doorbell: async (address) => cluster.clients.doorbellStatusAt(address),
    pooler: async () => ({ is: 'served' }),
    ownImage: async () => 'operator:1',
    settings: someSettings(),
  };
  const stage: Stage = {
    cluster,
    ports,
    requests,
    intercept: undefined,
    isArchiverAway: false,
    apply: (spec = {}) => applyMysql(cluster, REF, { size: 3, image: 'mysql:8.4', ...spec }),
    advance(milliseconds) {
      now += milliseconds;
      cluster.settle();
    },
    async pass(milliseconds) {
      for (let left = milliseconds; left > 0; left -= SECOND) {
        await cluster.agents.catchUp();
        stage.advance(Math.min(left, SECOND));
      }
      await cluster.agents.catchUp();
    },
    async reconcile() {
      await cluster.agents.catchUp();
      const result = await reconcile(REF, ports, signal());
      cluster.settle();
      if (result.callsArchiver && !stage.isArchiverAway) {
        const own = { cluster: ports.cluster, clock, notify: async () => undefined };
        await archive(REF, { ...simulatedArchiverPorts(cluster), ...own }, signal());
      }
      return result;
    },
    async converged() {
      for (let reconciles = 0; reconciles < 200; reconciles += 1) {
        const result = await stage.reconcile();
        if (!result.again && result.writes === 0) return result;
        stage.advance(500);
      }
      throw new Error('it does not settle');
    },
    server(ordinal) {
      const server = cluster.model.server(REF.namespace, podName(REF.name, ordinal));
      if (!server) throw new Error(`there is no server ${ordinal}`);
      return server;
    },
    live: (kind, name = REF.name) =>
      cluster.api.find(cluster.api.kindOf(VERSIONS[kind], kind), REF.namespace, name),
    objects: () => objectsIn(cluster),
    [Symbol.asyncDispose]: () => served[Symbol.asyncDispose](),
  };
  return stage;
}

export const isWrite = ({ method }: Sent): boolean => method !== 'GET';

/** A stage whose Mysql is converged. The requests until then are not recorded. */
export async function aConvergedStage(spec: Partial<MysqlSpec> = {}, options?: StageOptions): Promise<Stage> {
  const stage = await aStage(options);
  stage.apply(spec);
  await stage.converged();
  stage.requests.length = 0;
  return stage;
}
