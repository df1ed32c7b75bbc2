/**
 * Starts an embedded cluster with the CRDs installed, serves it over HTTP, and connects the operator's client
 * to it. `npm start` and most tests begin this way.
 */
import type { KubernetesClient } from '../../kubernetes/client.ts';
import { clientOf } from './client.ts';
import { EmbeddedCluster, type EmbeddedOptions } from './embedded-cluster.ts';
import { type ApiServer, type ServerOptions, serveApi } from './kubernetes/index.ts';

export interface ServedCluster extends AsyncDisposable {
  readonly cluster: EmbeddedCluster;
  readonly api: ApiServer;
  readonly client: KubernetesClient;
}

/**
 * Creates an embedded cluster and serves its API. Pods and controllers do nothing until `cluster.settle()` or
 * `cluster.run()` is called.
 */
export async function serveCluster(options: EmbeddedOptions & ServerOptions = {}): Promise<ServedCluster> {
  const cluster = new EmbeddedCluster(options);
  cluster.installCrd();
  const api = await serveApi(cluster.api, { logOf: (...pod) => cluster.jobs.logOf(...pod), ...options });
  return {
    cluster,
    api,
    client: clientOf(api.url, options.clock),
    [Symbol.asyncDispose]: () => api.close(),
  };
}
