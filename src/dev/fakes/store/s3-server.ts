/** Serves a fake S3 API on loopback, with injectable faults. */
import * as http from 'node:http';
import * as https from 'node:https';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { authenticate, type Key } from './authenticate.ts';
import { TokenService } from './aws-token-service.ts';
import { type Fault, Faults, type Injection, REFUSALS, type ReceivedRequest } from './fault-injection.ts';
import { type BlobStorage, inFolder, inMemory } from './memory-and-file-storage.ts';
import { Bucket, type Reply } from './s3-bucket-operations.ts';
import { element, S3Error } from './s3-error.ts';

export interface StoreOptions {
  /**
   * The folder in which objects are stored as files named by their keys. By default, they are kept in memory.
   */
  readonly folder?: string;
  /**
   * Looks up a bucket by name, and returns undefined if it does not exist. With this option, the server
   * serves these buckets instead of its single default one, and checks no credentials.
   */
  readonly buckets?: (name: string) => BlobStorage | undefined;
  /** The port to listen on. The default is any free port. */
  readonly port?: number;
  readonly region?: string;
  /** The maximum number of objects on one page of a listing. The default is 1,000, as in Amazon S3. */
  readonly pageSize?: number;
  /** The private key and certificate with which to serve HTTPS instead of HTTP. */
  readonly tls?: { readonly key: string; readonly cert: string };
  /** The lifetime of a role's temporary credentials. The default is an hour. */
  readonly roleSeconds?: number;
}

export interface FakeStore extends AsyncDisposable {
  readonly url: string;
  /** The environment variables that configure a client for this server. */
  readonly env: Readonly<Record<string, string>>;
  /** Direct access to the stored objects, so that a test can inspect or corrupt them. */
  readonly storage: BlobStorage;
  /** All requests that the server has received, in order. */
  readonly requests: readonly ReceivedRequest[];
  /** Injects a fault into the next request, or into the requests that `injection` selects. */
  fail(fault: Fault, injection?: Injection): void;
  /** Removes all injected faults. */
  heal(): void;
  close(): Promise<void>;
}

const BUCKET = 'backups';
const KEY = { id: 'key', secret: 'secret' } as const;

export async function serveStore(options: StoreOptions = {}): Promise<FakeStore> {
  const { region = 'us-east-1', tls } = options;
  const storage = options.folder === undefined ? inMemory() : inFolder(options.folder);
  const open = (found: BlobStorage) => new Bucket(found, options.pageSize ?? 1_000);
  const own = open(storage);
  /**
   * The buckets from `options.buckets` that have been accessed. They are cached because each tracks its
   * multipart uploads in progress.
   */
  const others = new Map<string, Bucket>();
  const find = (name: string): Bucket | undefined => {
    if (!options.buckets) return name === BUCKET ? own : undefined;
    const known = others.get(name);
    const found = options.buckets(name);
    const bucket = known ?? (found && open(found));
    if (bucket) others.set(name, bucket);
    return bucket;
  };
  const faults = new Faults();
  const keys = new Map<string, Key>([[KEY.id, { secretAccessKey: KEY.secret }]]);
  const roles = new TokenService(keys, options.roleSeconds ?? 3_600);
  const requests: ReceivedRequest[] = [];

  const handleRequest = async (
    request: http.IncomingMessage,
    response: http.ServerResponse,
  ): Promise<void> => {
    const [path = '', search = ''] = (request.url ?? '').split('?');
    // A virtual-hosted-style request names the bucket in its host instead of its path.
    const hosted = request.headers.host?.startsWith(`${BUCKET}.`) ? `/${BUCKET}` : '';
    const [, name = '', ...rest] = (hosted + path).split('/').map(decodeURIComponent);
    const received = {
      method: request.method ?? '',
      key: rest.join('/'),
      query: new URLSearchParams(search),
    };
    requests.push(received);
    const fault = faults.next(received);
    if (fault === 'silent') return;
    if (fault === 'cut') return void request.socket.destroy();
    if (typeof fault === 'number') await pause(fault);
    let reply: Reply;
    try {
      if (isRefusal(fault)) {
        const [status, code, message] = REFUSALS[fault];
        throw new S3Error(status, code, message);
      }
      if (fault === 'late') throw new S3Error(200, 'InternalError', 'We encountered an internal error.');
      if (name) {
        if (!options.buckets) authenticate(request, keys, region);
        const bucket = find(name);
        if (!bucket) throw new S3Error(404, 'NoSuchBucket', 'The specified bucket does not exist.');
        reply = await bucket.handle({ ...received, headers: request.headers, body: request });
      } else {
        reply = roles.assume(new URLSearchParams(await text(request)));
      }
    } catch (error) {
      if (!(error instanceof S3Error)) throw error;
      reply = refusalReply(error, !name);
    }
    if (fault === 'lost') return void request.socket.destroy();
    await send(response, reply, fault === 'half' || fault === 'stalled' ? fault : undefined);
  };

  const listener: http.RequestListener = (request, response) => {
    handleRequest(request, response).catch(() => response.destroy());
  };
  const server = tls ? https.createServer(tls, listener) : http.createServer(listener);
  // Never close idle connections, so that a client that was stalled does not find its connection reset.
  server.keepAliveTimeout = 0;
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(options.port ?? 0, '127.0.0.1', resolve);
  });
  const url = `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const close = (): Promise<void> =>
    new Promise((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  return {
    url,
    env: {
      STORE_ENDPOINT: url,
      STORE_BUCKET: BUCKET,
      AWS_REGION: region,
      AWS_ACCESS_KEY_ID: KEY.id,
      AWS_SECRET_ACCESS_KEY: KEY.secret,
      AWS_EC2_METADATA_DISABLED: 'true',
    },
    storage,
    requests,
    fail: (fault, injection = {}) => faults.injection(fault, injection),
    heal: () => faults.end(),
    close,
    [Symbol.asyncDispose]: close,
  };
}

const isRefusal = (fault: Fault | undefined): fault is keyof typeof REFUSALS =>
  typeof fault === 'string' && fault in REFUSALS;

function refusalReply({ status, code, message, details }: S3Error, isOfSts: boolean): Reply {
  const error = element('Error', { Code: code, Message: message, ...details });
  return {
    status,
    headers: { 'content-type': 'application/xml' },
    body: `<?xml version="1.0" encoding="UTF-8"?>\n${isOfSts ? `<ErrorResponse>${error}</ErrorResponse>` : error}\n`,
  };
}

async function send(
  response: http.ServerResponse,
  { status, headers = {}, body = '' }: Reply,
  fault: 'half' | 'stalled' | undefined,
): Promise<void> {
  const content = Readable.from(typeof body === 'string' ? [Buffer.from(body)] : body);
  const length = typeof body === 'string' ? Buffer.byteLength(body) : Number(headers['content-length']);
  response.writeHead(status, status === 204 ? headers : { ...headers, 'content-length': length });
  if (fault === undefined) return pipeline(content, response);
  let left = Math.floor(length / 2);
  for await (const chunk of content) {
    response.write(chunk.subarray(0, left));
    left -= Math.min(left, chunk.length);
    if (left === 0) break;
  }
  // Close the socket gracefully, so that the bytes already written still arrive.
  if (fault === 'half') response.socket?.end();
}
