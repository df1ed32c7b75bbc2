/**
 * Sets up many Healthy Mysqls of three simulated members, each in its own namespace. The built reconciler
 * reaches them over TLS, as it does from a pod.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type MysqlRef, parsePodName } from '../../src/api/object-names-labels-and-ports.ts';
import { reconcile } from '../../src/controller/reconcile.ts';
import type { ReconcileDependencies } from '../../src/controller/reconcile-dependencies.ts';
import type { EmbeddedCluster } from '../../src/dev/fakes/embedded-cluster.ts';
import { serveCluster } from '../../src/dev/fakes/serve-cluster.ts';
import { BUILT_SCRIPTS } from '../../src/mysql/load-scripts.ts';
import { agentBuildDigest } from '../../src/runtime/agent-build-digest.ts';
import { readConfig } from '../../src/runtime/config.ts';
import { serveInClusterApi } from '../../src/tools/build/fake-in-cluster-api.ts';
import { answer, type Call } from '../simulation/soak/members.ts';
import { ended, freePort } from '../support/child-process.ts';
import { PAIR, samePair } from '../support/pair.ts';
import { someSettings } from '../support/settings.ts';
import { applyMysql } from '../support/user-actions.ts';
import type { Groups } from './fleet-members.ts';
import { reconcilerEnvironment } from './processes.ts';

export interface FleetOptions {
  readonly mysqls: number;
  /** The folder that holds the output of `npm run build`. */
  readonly programs: string;
  readonly speed?: number;
  /** A callback that runs for each request that the reconciler sends to the Kubernetes API. */
  readonly onRequest?: () => undefined;
}

export interface Fleet extends AsyncDisposable {
  readonly cluster: EmbeddedCluster;
  readonly refs: readonly MysqlRef[];
  /**
   * The environment variables for the reconciler under test. They match the settings with which the Mysqls
   * were created, so its first reconcile has nothing to change.
   */
  readonly env: Readonly<Record<string, string>>;
}

/**
 * While the Mysqls are being created, the simulated clock advances by this many milliseconds after each has
 * been reconciled once. The clock starts in the past, so that setup need not wait in real time.
 */
const ROUND = 3_000;
const MOST_ROUNDS = 100;
const RECONCILE_DEADLINE = 60_000;

export async function aFleet({ mysqls, programs, speed = 1, onRequest }: FleetOptions): Promise<Fleet> {
  await using cleanup = new AsyncDisposableStack();
  let behind = MOST_ROUNDS * ROUND;
  const clock = () => new Date(Date.now() - behind);
  const { cluster, client } = cleanup.use(await serveCluster({ speed, clock, hasLoopbackPods: true }));
  const api = cleanup.use(await serveInClusterApi(cluster.api, onRequest && { intercept: onRequest }));
  const env = { ...reconcilerEnvironment(await freePort()), ...api.env };
  const config = readConfig(env, undefined);
  const scripts = JSON.parse(readFileSync(join(programs, BUILT_SCRIPTS), 'utf8'));
  const ports: ReconcileDependencies = {
    cluster: client,
    members: cluster.members,
    clock,
    issue: samePair,
    ownImage: async () => config.image,
    operator: { startedAt: clock(), build: agentBuildDigest(programs) },
    settings: { ...someSettings(), ...config, scripts },
  };

  const refs = Array.from({ length: mysqls }, (_, index) => ({ namespace: `tenant-${index}`, name: 'db' }));
  cluster.agents.sinks = { operator: async () => 204, archiver: async () => 204 };
  for (const ref of refs) {
    cluster.applyAll([{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: ref.namespace } }]);
    applyMysql(cluster, ref, { size: 3, image: 'mysql:8.4' });
  }
  for (let left = refs; left.length > 0;) {
    if (behind === 0) throw new Error(`${left.length} Mysqls do not become Healthy`);
    left = await notYetHealthy(left, ports);
    cluster.settle();
    behind -= ROUND;
    cluster.settle();
    await cluster.agents.catchUp();
  }
  behind = 0;
  cluster.settle();
  await cluster.agents.catchUp();
  cleanup.defer(cluster.run());
  await serveMembers(cluster, refs, cleanup);
  const owned = cleanup.move();
  return { cluster, refs, env, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}

/** Reconciles each Mysql once, and returns those that are not yet Healthy and converged. */
async function notYetHealthy(refs: readonly MysqlRef[], ports: ReconcileDependencies): Promise<MysqlRef[]> {
  const left: MysqlRef[] = [];
  for (const ref of refs) {
    const { state, again, writes } = await reconcile(ref, ports, AbortSignal.timeout(RECONCILE_DEADLINE));
    if (state !== 'Healthy' || again || writes > 0) left.push(ref);
  }
  return left;
}

async function serveMembers(
  cluster: EmbeddedCluster,
  refs: readonly MysqlRef[],
  cleanup: AsyncDisposableStack,
) {
  const child = fork(join(import.meta.dirname, 'fleet-members.ts'));
  const failed = (code: number | null): never => {
    throw new Error(`the process that serves the members ended with ${code}`);
  };
  child.once('exit', failed);
  cleanup.defer(() => ended(child.off('exit', failed)));
  const groups = refs.map(({ namespace, name }) =>
    cluster.model.clusterOf(namespace, name).map(({ pod, address, host }) => ({
      name: pod,
      ordinal: parsePodName(pod)?.ordinal ?? 0,
      address,
      host,
    })),
  );
  child.send({ groups, certificate: PAIR.certificate, key: PAIR.key } satisfies Groups);
  await once(child, 'message');
  child.on('message', (call: Call) => void answer(cluster.members, call, child));
}
