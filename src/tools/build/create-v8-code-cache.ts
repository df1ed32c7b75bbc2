/**
 * Creates the V8 code cache of a bundle. The program runs once against an embedded API server over TLS,
 * through the code path of a cold start. On exit, it saves all code that V8 has compiled.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { join } from 'node:path';
import { EmbeddedCluster } from '../../dev/fakes/embedded-cluster.ts';
import { freePorts } from '../../dev/fakes/processes/index.ts';
import { eventHeaders } from '../../runtime/event/headers.ts';
import { NOTIFICATION } from '../../runtime/event/route-to-mysql.ts';
import type { FunctionName } from './bundle.ts';
import { serveInClusterApi } from './fake-in-cluster-api.ts';

/**
 * Runs `folder`/NAME.cjs with the binary `node`, which writes a code cache beside each bundle that it loads.
 */
export async function createV8CodeCache(node: string, folder: string, name: FunctionName): Promise<void> {
  await using cleanup = new AsyncDisposableStack();
  const cluster = new EmbeddedCluster({ hasLoopbackPods: true });
  cluster.installCrd();
  cluster.applyYaml(
    '{apiVersion: example.com/v1alpha1, kind: Mysql, metadata: {name: warm}, spec: {size: 1, image: "mysql:8.4"}}',
  );
  const api = cleanup.use(await serveInClusterApi(cluster.api));
  const [sink = 0] = await freePorts(1);
  const env = {
    PATH: process.env.PATH ?? '',
    PORT: `${sink}`,
    LOG_LEVEL: 'error',
    // Each event needs the objects that the previous one created, so the response must wait for the reconcile
    // to finish, even on a busy machine.
    REPLY_BUDGET_MS: '60000',
    PASS_DEADLINE_MS: '60000',
    K_SINK: `http://127.0.0.1:${sink}/`,
    NUDGE_URL: `http://127.0.0.1:${sink}/`,
    // Without an operator image, a new Mysql gets no pods, and the MySQL driver would be missing from the
    // code cache.
    OPERATOR_IMAGE: 'mysql-operator',
    ...api.env,
    WRITE_CODE_CACHE: 'yes',
  };
  const child = spawn(node, [join(folder, `${name}.cjs`)], { env, stdio: ['ignore', 'inherit', 'inherit'] });
  cleanup.defer(() => void child.kill('SIGKILL'));
  const ended = once(child, 'exit');
  if (name !== 'resync') {
    await listening(sink, child);
    for (let round = 0; round < 3; round += 1) {
      await post(sink);
      cluster.settle();
    }
    child.kill('SIGTERM');
  }
  await ended;
}

async function listening(port: number, child: ChildProcess): Promise<void> {
  while (child.exitCode === null) {
    const up = await new Promise<boolean>((resolve) => {
      request({ port, host: '127.0.0.1', path: '/healthz' }, (response) =>
        resolve(response.resume().statusCode === 200),
      )
        .on('error', () => resolve(false))
        .end();
    });
    if (up) return;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  throw new Error(`the function ended with ${child.exitCode} before it listened`);
}

const post = (port: number): Promise<void> =>
  new Promise((resolve, reject) => {
    const headers = eventHeaders({ type: NOTIFICATION, source: 'warm-up', subject: 'default/warm' });
    request({ port, host: '127.0.0.1', method: 'POST', headers }, (response) => {
      response.resume().on('end', resolve);
    })
      .on('error', reject)
      .end();
  });
