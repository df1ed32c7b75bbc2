/**
 * Runs the embedded cluster with real servers for operator upgrade tests: first under the reconciler of an
 * earlier release, and then under that of this checkout.
 */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { MysqlRef } from '../../../src/api/object-names-labels-and-ports.ts';
import { startArchiverServer } from '../../../src/backup/archiver/start-server.ts';
import type { ReconcileResult } from '../../../src/controller/result.ts';
import { Buckets } from '../../../src/dev/fakes/backup/index.ts';
import { clientOf } from '../../../src/dev/fakes/client.ts';
import type { EmbeddedCluster } from '../../../src/dev/fakes/embedded-cluster.ts';
import { EventSources } from '../../../src/dev/fakes/event-sources.ts';
import { serveCluster } from '../../../src/dev/fakes/serve-cluster.ts';
import { parseOptions } from '../../../src/dev/local/options.ts';
import { Printer } from '../../../src/dev/local/output/printer.ts';
import { realServers, type Servers } from '../../../src/dev/local/start-real-mysql-servers.ts';
import { readArchiveConfig, readConfig } from '../../../src/runtime/config.ts';
import { checkOut, FIRST_RELEASE_OF } from '../../support/release.ts';
import { ROOT } from '../../support/run-files.ts';
import { INSTALLED } from './installation.ts';

export interface Released extends AsyncDisposable {
  readonly cluster: EmbeddedCluster;
  readonly servers: Servers;
  /** The result of the current reconciler's last reconcile, by the name of the Mysql. */
  readonly reconciles: ReadonlyMap<string, ReconcileResult>;
  /** Replaces the running reconciler with that of this checkout, which takes `image` as its own image. */
  upgrade(image?: string): Promise<void>;
}

/**
 * The modules of one build that are needed to start its reconciler. They include the Kubernetes client,
 * because the reconciler recognises only the error classes of its own build.
 */
type Build = typeof import('../../../src/controller/reconciler.ts') &
  typeof import('../../../src/dev/fakes/client.ts') &
  typeof import('../../../src/dev/fakes/processes/members.ts') &
  typeof import('../../../src/runtime/config.ts');

async function buildIn(root: string): Promise<Build> {
  // Up to 7254da1, `startReconciler` was called `startFunction` and was in another file.
  const entry = existsSync(join(root, 'src/controller/reconciler.ts')) ? 'reconciler' : 'function';
  const files = [`controller/${entry}`, 'dev/fakes/client', 'dev/fakes/processes/members', 'runtime/config'];
  const modules = files.map((file) => import(pathToFileURL(join(root, `src/${file}.ts`)).href));
  const build = Object.assign({}, ...(await Promise.all(modules)));
  return { startReconciler: build.startFunction, ...build };
}

export async function aReleasedOperator(release: string = FIRST_RELEASE_OF.modes): Promise<Released> {
  const mysqld = dirname(INSTALLED?.mysqld ?? '');
  await using stack = new AsyncDisposableStack();
  const show = new Printer('json', () => undefined);
  const buckets = new Buckets();
  const servers = stack.use(await realServers(parseOptions(['--mysqld', mysqld]), buckets, show));
  if (!servers) throw new Error(`there is no mysqld in ${mysqld}`);
  const { cluster, api } = stack.use(await serveCluster({ buckets, processes: servers.processes }));
  const reconciles = new Map<string, ReconcileResult>();
  const start = async (root: string, image: string, port: number) => {
    const build = await buildIn(root);
    reconciles.clear();
    const onReconcile = ({ name }: MysqlRef, result: ReconcileResult) => void reconciles.set(name, result);
    return build.startReconciler({
      config: build.readConfig({ PORT: `${port}`, OPERATOR_IMAGE: image }, undefined),
      cluster: build.clientOf(api.url),
      members: build.membersHere(servers.processes.book),
      progress: servers.progress,
      doorbell: servers.doorbell,
      pooler: servers.pooler,
      poolerPasswords: servers.poolerPasswords,
      ...(root === ROOT && { tenants: servers.tenants }),
      log: show.log,
      host: '127.0.0.1',
      onReconcile,
      // Earlier releases know the `onReconcile` callback under the name `onPass`.
      ...{ onPass: onReconcile },
    });
  };
  let running = await start(checkOut(release), 'mysql-operator:released', 0);
  stack.defer(async () => void (await running.close()));
  const { port } = running;
  const sink = `http://127.0.0.1:${port}/`;
  const archiver = await startArchiverServer({
    members: servers.members,
    read: servers.read,
    open: (env) => buckets.open(env),
    env: {},
    clock: () => new Date(),
    config: { ...readArchiveConfig({ NUDGE_URL: sink }, undefined), port: 0 },
    log: show.log,
    host: '127.0.0.1',
    cluster: clientOf(api.url),
  });
  stack.defer(async () => void (await archiver.close()));
  const { notifyUrl, archiveUrl } = readConfig({}, undefined);
  servers.connect(
    cluster.api,
    { [notifyUrl]: sink, [archiveUrl]: `http://127.0.0.1:${archiver.port}/` },
    api.kubeconfig,
  );
  stack.defer(new EventSources(cluster, { source: api.url, sink }).run());
  stack.defer(cluster.run());
  const owned = stack.move();
  return {
    cluster,
    servers,
    reconciles,
    async upgrade(image = 'mysql-operator:next') {
      await running.close();
      running = await start(ROOT, image, port);
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
