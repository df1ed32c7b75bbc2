/**
 * Serves the embedded Kubernetes API as a pod would see it: over TLS, with a service account's token and CA
 * files.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Api, handlerFor, type ServerOptions } from '../../dev/fakes/kubernetes/index.ts';
import { selfSigned } from './self-signed-certificate.ts';

export interface InClusterApi extends AsyncDisposable {
  /** The environment variables that point a process at this API server. */
  readonly env: Readonly<Record<string, string>>;
}

export async function serveInClusterApi(api: Api, options?: ServerOptions): Promise<InClusterApi> {
  const account = mkdtempSync(join(tmpdir(), 'account-'));
  const { key, cert } = await selfSigned();
  const server = createServer({ key, cert }, handlerFor(api, options)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  writeFileSync(join(account, 'ca.crt'), cert);
  writeFileSync(join(account, 'token'), 'token');
  return {
    env: {
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: `${(server.address() as AddressInfo).port}`,
      SERVICE_ACCOUNT_FOLDER: account,
    },
    [Symbol.asyncDispose]: async () => {
      server.close();
      server.closeAllConnections();
      rmSync(account, { recursive: true, force: true });
    },
  };
}
