/** Serves the fake Kubernetes API over HTTP on loopback, for kubectl and any other client. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../../../util/error-message.ts';
import type { Api } from './api-verbs.ts';
import { coreVersions, group, groupList, resourceList, version } from './discovery.ts';
import { type Exec, serveExec } from './exec.ts';
import type { JsonObject } from './json-helpers.ts';
import { sendJsonResponse } from './json-response.ts';
import { document, EMPTY_V2, index } from './openapi.ts';
import { isLocalRequest } from './origin-check.ts';
import { ParsedRequest } from './parse-request.ts';
import { parseRoute } from './parse-resource-path.ts';
import { ResourceHandler, type ResourceHandlerOptions } from './resource-handler.ts';
import { StatusError } from './status-error.ts';

export interface ServerOptions extends ResourceHandlerOptions {
  /** Runs the commands of `kubectl exec`. Without this option, such requests get a 501. */
  readonly exec?: Exec;
  readonly port?: number;
  /**
   * The path at which to write a kubeconfig, which is then kept. By default, the server writes a temporary
   * one and removes it on close.
   */
  readonly kubeconfig?: string;
  /**
   * Called before each request is served, so that a test can count or fail it. If it returns a response, the
   * request never reaches the API.
   */
  readonly intercept?: (request: {
    readonly method: string;
    readonly path: string;
  }) => Promise<Interception | undefined> | Interception | undefined;
}

/** A response that replaces the API's, or `drop` to close the connection without a response. */
export type Interception =
  { readonly status: number; readonly body?: JsonObject; readonly headers?: Record<string, string> } | 'drop';

export interface ApiServer {
  readonly url: string;
  readonly port: number;
  /** The path of a kubeconfig file that points to this server. */
  readonly kubeconfig: string;
  close(): Promise<void>;
}

export async function serveApi(api: Api, options: ServerOptions = {}): Promise<ApiServer> {
  const handler = handlerFor(api, options);
  const server = createServer((request, response) => {
    if (isLocalRequest(request)) handler(request, response);
    else
      sendJsonResponse(response, 403, {
        kind: 'Status',
        status: 'Failure',
        message: 'only for clients on this machine',
      });
  });
  if (options.exec) serveExec(server, options.exec);
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(options.port ?? 0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo;
  const url = `http://127.0.0.1:${port}`;
  const folder = options.kubeconfig ? undefined : mkdtempSync(join(tmpdir(), 'kubernetes-'));
  const kubeconfig = options.kubeconfig ?? join(folder ?? '', 'kubeconfig');
  writeFileSync(kubeconfig, kubeconfigFor(url), { mode: 0o600 });
  const close = async () => {
    await closeAll(server);
    if (folder) rmSync(folder, { recursive: true, force: true });
  };
  return { port, url, kubeconfig, close };
}

/**
 * Returns the API as a request listener, for callers that need their own HTTP server, such as one with TLS.
 */
export const handlerFor =
  (api: Api, options: ServerOptions = {}): RequestListener =>
  (request, response) => {
    serve(api, options, request, response).catch((error: unknown) => sendError(response, error));
  };

/** Returns the text of a kubeconfig for the unauthenticated API server at `url`. */
export const kubeconfigFor = (url: string): string => `apiVersion: v1
kind: Config
clusters:
- name: embedded
  cluster:
    server: ${url}
contexts:
- name: embedded
  context:
    cluster: embedded
    namespace: default
    user: embedded
current-context: embedded
users:
- name: embedded
  user: {}
`;

const closeAll = (server: Server): Promise<void> =>
  new Promise((resolve) => {
    server.close(() => resolve());
    server.closeAllConnections();
  });

async function serve(
  api: Api,
  options: ServerOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const url = new URL(request.url ?? '/', 'http://embedded');
  const method = request.method ?? 'GET';
  const interception = await options.intercept?.({ method, path: url.pathname });
  if (interception === 'drop') {
    request.socket.destroy();
    return;
  }
  if (interception) {
    sendJsonResponse(response, interception.status, interception.body ?? {}, interception.headers);
    return;
  }
  const body = await readBody(request);
  const general = method === 'GET' ? nonResourceResponse(api, url) : undefined;
  if (general !== undefined) {
    if (typeof general === 'string') response.writeHead(200, { 'content-type': 'text/plain' }).end(general);
    else sendJsonResponse(response, 200, general);
    return;
  }
  const route = parseRoute(url.pathname);
  if (!route) throw new StatusError('NotFound', 'the server could not find the requested resource');
  const kind = api.kind(route.group, route.version, route.plural);
  const parsed = new ParsedRequest(kind, url.searchParams, request.headers, body);
  new ResourceHandler(api, options, kind, route, parsed, response).serve(method);
}

function nonResourceResponse(api: Api, { pathname }: URL): JsonObject | string | undefined {
  const path = pathname.replace(/\/$/, '');
  const kinds = api.kinds();
  if (path === '/healthz' || path === '/readyz' || path === '/livez') return 'ok';
  if (path === '/version') return version();
  if (path === '/api') return coreVersions();
  if (path === '/apis') return groupList(kinds);
  if (path === '/api/v1') return resourceList(kinds, 'v1');
  if (path === '/openapi/v2') return EMPTY_V2;
  if (path === '/openapi/v3') return index(kinds);
  if (path.startsWith('/openapi/v3/')) return document(kinds, path.slice('/openapi/v3/'.length));
  const [, root, first, second, ...rest] = path.split('/');
  if (root !== 'apis' || first === undefined || rest.length > 0) return undefined;
  return second === undefined ? group(kinds, first) : resourceList(kinds, `${first}/${second}`);
}

async function readBody(request: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks);
}

function sendError(response: ServerResponse, error: unknown): void {
  const status =
    error instanceof StatusError
      ? error
      : new StatusError('InternalError', `Internal error occurred: ${messageOf(error)}`);
  if (response.headersSent) response.destroy();
  else sendJsonResponse(response, status.code, status.toJson());
}
