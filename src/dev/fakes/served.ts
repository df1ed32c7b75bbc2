/** An embedded cluster with the CRD, served over HTTP, and the operator's client on it. `npm start` and most tests begin with one. */
import type { KubernetesClient } from '../../kubernetes/client.ts';
import { clientOf } from './client.ts';
import { EmbeddedCluster, type EmbeddedOptions } from './cluster.ts';
import { type ApiServer, type ServerOptions, serveApi } from './kubernetes/index.ts';

export interface ServedCluster extends AsyncDisposable {
  readonly cluster: EmbeddedCluster;
  readonly api: ApiServer;
  readonly client: KubernetesClient;
}

/** Pods and controllers do nothing before `cluster.settle()` or `cluster.run()` is called. */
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
