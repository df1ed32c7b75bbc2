/**
 * Provides the Kubernetes API for a contract test: the fake one, or the real one that CONTRACT_KUBECONFIG
 * names. Running the same tests on both keeps the fake faithful.
 */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { KubernetesCluster, serveApi } from '../../src/dev/fakes/kubernetes/index.ts';
import { Permanent } from '../../src/errors.ts';
import { kubeconfigCredentials } from '../../src/kubernetes/credentials.ts';
import { type Request, type Send, sender } from '../../src/kubernetes/request.ts';
import { eventually } from './eventually.ts';

export interface Endpoint extends AsyncDisposable {
  /** Whether the endpoint is a real API server. */
  readonly real: boolean;
  readonly kubeconfig: string;
  /** A namespace for this test file alone. It is deleted at the end. */
  readonly namespace: string;
  readonly send: (request: Request) => Promise<unknown>;
  /** Runs kubectl, and returns its exit code and combined output. Rejects if kubectl is not installed. */
  readonly kubectl: (...args: string[]) => Promise<{ readonly code: number; readonly output: string }>;
}

const DEADLINE = 30_000;

/** Returns an API endpoint on which the operator's CRDs are installed and established. */
export async function anEndpoint(): Promise<Endpoint> {
  await using cleanup = new AsyncDisposableStack();
  const real = process.env.CONTRACT_KUBECONFIG;
  const kubeconfig = real || (await embedded(cleanup));
  const plain: Send = sender(await kubeconfigCredentials(kubeconfig));
  const send = (request: Request) => plain(request, AbortSignal.timeout(DEADLINE));
  const namespace = `contract-${randomBytes(4).toString('hex')}`;
  await send({ method: 'POST', path: '/api/v1/namespaces', body: { metadata: { name: namespace } } });
  cleanup.defer(async () => void (await send({ method: 'DELETE', path: `/api/v1/namespaces/${namespace}` })));
  for (const kind of ['mysql', 'mysqldatabase', 'mysqlsource']) await installCrd(send, namespace, kind);
  const resources = cleanup.move();
  return {
    real: kubeconfig === real,
    kubeconfig,
    namespace,
    send,
    kubectl: (...args) => kubectl(['--kubeconfig', kubeconfig, '--namespace', namespace, ...args]),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

async function embedded(cleanup: AsyncDisposableStack): Promise<string> {
  const cluster = new KubernetesCluster();
  const api = await serveApi(cluster.api);
  cleanup.defer(() => api.close());
  cleanup.defer(cluster.run());
  return api.kubeconfig;
}

async function installCrd(send: Endpoint['send'], namespace: string, kind: string): Promise<void> {
  const file = new URL(`../../crds/${kind}.yaml`, import.meta.url);
  const crd: unknown = parse(readFileSync(file, 'utf8'), { merge: true });
  const path = `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${kind}s.example.com`;
  const query = { fieldManager: 'kubectl', force: 'true' };
  await send({ method: 'PATCH', path, query, body: crd, contentType: 'application/apply-patch+yaml' });
  const list = {
    method: 'GET',
    path: `/apis/example.com/v1alpha1/namespaces/${namespace}/${kind}s`,
  } as const;
  await eventually('the CRD is established', DEADLINE / 1_000, () => send(list).then(() => true), {
    isFatal: (error) => !(error instanceof Permanent && error.code === 404),
  });
}

async function kubectl(args: readonly string[]): Promise<{ code: number; output: string }> {
  try {
    const { stdout, stderr } = await promisify(execFile)('kubectl', args, { timeout: DEADLINE });
    return { code: 0, output: stdout + stderr };
  } catch (error) {
    const { code, stdout, stderr } = error as { code: unknown; stdout: string; stderr: string };
    if (typeof code !== 'number') throw error;
    return { code, output: stdout + stderr };
  }
}
