/** Finds the API server and the credentials for it with the official client: a pod's service account, or a kubeconfig. */
import type { RequestOptions } from 'node:https';
import { delimiter, join } from 'node:path';
import type { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { Permanent } from '../errors.ts';
import { messageOf } from '../util/message-of.ts';

/** What the environment says about the API server. */
export interface ApiAccess {
  /** Files as KUBECONFIG lists them. Undefined: the pod's own account, or the default files outside a pod. */
  readonly kubeconfig: string | undefined;
  /** KUBERNETES_SERVICE_HOST and _PORT, set in every pod. */
  readonly apiHost: string | undefined;
  readonly apiPort: string;
  /** Where the service account is mounted. Undefined: where Kubernetes mounts it by default. */
  readonly accountFolder?: string | undefined;
}

export interface Credentials {
  /** `https://host:port`, without a path. */
  readonly server: URL;
  /** TLS and authorization for one request. Called for every request, because tokens rotate. */
  readonly options: () => Promise<RequestOptions>;
}

/** Uses the given kubeconfig before the pod's own account. Throws Permanent when it cannot be used. */
export async function credentialsFor({
  kubeconfig,
  apiHost,
  apiPort,
  accountFolder,
}: ApiAccess): Promise<Credentials> {
  return apiHost && kubeconfig === undefined
    ? inClusterCredentials(apiPort, accountFolder)
    : kubeconfigCredentials(kubeconfig);
}

/** Imported by its path, because the package's index also loads a client for every API group. */
async function emptyConfig(): Promise<KubeConfig> {
  const { KubeConfig } = await import('@kubernetes/client-node/dist/config.js');
  return new KubeConfig();
}

/** Rotation is the client's work: it reads the CA for each request, and the token again after a minute. */
async function inClusterCredentials(port: string, folder: string | undefined): Promise<Credentials> {
  const config = await emptyConfig();
  config.loadFromCluster();
  config.clusters = config.clusters.map((cluster) => ({
    ...cluster,
    // the client has no default port, and takes 80, 8001 and 8080 for plain HTTP
    server: cluster.server.replace(/^http:/, 'https:').replace(/[^:]*$/, port),
    // loadFromCluster() takes a prefix for the default folder, but no other folder
    ...(folder && { caFile: join(folder, 'ca.crt') }),
  }));
  if (folder) for (const user of config.users) user.authProvider.config.tokenFile = join(folder, 'token');
  try {
    const credentials = credentialsOf(config);
    // a pod without its files fails at the start, not at each request
    await credentials.options();
    return credentials;
  } catch (cause) {
    throw unusable('the service account', cause);
  }
}

/**
 * Credentials for the current context of kubeconfig files. `files`: as KUBECONFIG lists them, the first one names the context; undefined:
 * the default files. Throws a Permanent that names the files when they cannot be used.
 */
export async function kubeconfigCredentials(files: string | undefined): Promise<Credentials> {
  const config = await emptyConfig();
  try {
    if (files === undefined) config.loadFromDefault();
    for (const [index, file] of (files?.split(delimiter) ?? []).entries()) {
      const one = index === 0 ? config : await emptyConfig();
      one.loadFromFile(file);
      if (index > 0) config.mergeConfig(one, true);
    }
    return credentialsOf(config);
  } catch (cause) {
    throw unusable(`the kubeconfig ${files ?? '(default)'}`, cause);
  }
}

const unusable = (what: string, cause: unknown): Permanent =>
  new Permanent(`cannot use ${what}: ${messageOf(cause)}`, { cause });

function credentialsOf(config: KubeConfig): Credentials {
  const cluster = config.getCurrentCluster();
  if (!cluster) throw new Error('it has no current context: set one, or pass another file');
  const server = new URL(cluster.server);
  // plain HTTP is for a server on this machine; credentials are not sent over it
  if (server.protocol === 'http:') return { server, options: async () => ({}) };
  return { server, options: () => securedBy(config, cluster.proxyUrl !== undefined) };
}

async function securedBy(config: KubeConfig, proxied: boolean): Promise<RequestOptions> {
  const headers: Record<string, string> = {};
  const options: RequestOptions = { headers };
  await config.applyToHTTPSOptions(options);
  // the client keeps the newline at the end of a token file, which no header may have
  if (headers.Authorization) headers.Authorization = headers.Authorization.trim();
  // the client's agent is only needed for a proxy; our own keeps connections alive
  if (!proxied) delete options.agent;
  return options;
}
