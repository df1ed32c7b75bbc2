/**
 * Checks what the backup client needs from an object store. The same tests run on the fake store and, where
 * they are installed, on real servers.
 */

import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { after, before, test } from 'node:test';
import { storeFrom } from '../../src/backup/store/from-env.ts';
import { type Store, StoreError, type StoreFailure } from '../../src/backup/store/store.ts';
import { notApplicable } from '../support/requires.ts';
import { leaveUpload, type StoreServer, unfinished } from '../support/stores.ts';

const { signal } = new AbortController();
const MIB = 1024 * 1024;

const CODES = {
  s3: { missing: /^NoSuchKey$/, replaced: /^PreconditionFailed$/ },
  azure: { missing: /^BlobNotFound$/, replaced: /^ConditionNotMet$/ },
} as const;

/** The ways in which a server differs from Amazon S3. */
export interface Quirks {
  readonly provider?: keyof typeof CODES;
  /** The server does not report when a multipart upload began, so none can be treated as abandoned. */
  readonly hasUndatedUploads?: boolean;
  /** The wrong settings that the server accepts, such as `region`. Their tests are skipped. */
  readonly accepts?: readonly string[];
}

export function storeKeepsTheContract(
  serve: () => Promise<StoreServer>,
  { provider = 's3', hasUndatedUploads, accepts = [] }: Quirks = {},
): void {
  const isS3 = provider === 's3';
  let server: StoreServer;
  before(async () => {
    server = await serve();
  });
  after(() => server?.[Symbol.asyncDispose]());
  /** Returns a client for its own key prefix, which keeps the tests apart. */
  const storeIn = (prefix: string, env: Readonly<Record<string, string>> = {}): Store =>
    storeFrom({ ...server.env, STORE_PREFIX: prefix, ...env });

  test('the store client writes, reads, replaces and deletes an object', async () => {
    const store = storeIn('one');
    await store.put('a/b.json', Buffer.from('{}'), signal);
    assert.equal((await read(store, 'a/b.json')).toString(), '{}');
    await store.put('a/b.json', Buffer.alloc(0), signal);
    assert.equal((await read(store, 'a/b.json')).length, 0);
    await store.delete('a/b.json', signal);
    await assert.rejects(read(store, 'a/b.json'), failsWith('missing', CODES[provider].missing));
    await store.delete('a/b.json', signal);
  });

  test('the store client uploads a long stream in parts, and reads the same bytes back', async () => {
    const store = storeIn('parts');
    // Neither the chunks nor the end of the stream fall on a part boundary.
    const chunk = randomBytes(3 * MIB + 1);
    const body = Array.from({ length: 12 }, () => chunk);
    await store.upload('long', streamOf(body), signal);
    assert.equal(sha256(await read(store, 'long')), sha256(Buffer.concat(body)));
    if (isS3) assert.equal(await unfinished(server), 0);
  });

  test('the store client uploads a stream that is shorter than one part, and an empty one', async () => {
    const store = storeIn('short');
    await store.upload('short', streamOf([Buffer.from('ab'), Buffer.from('c')]), signal);
    await store.upload('empty', streamOf([]), signal);
    assert.equal((await read(store, 'short')).toString(), 'abc');
    assert.equal((await read(store, 'empty')).length, 0);
  });

  test('an upload whose source stream fails leaves no object and no unfinished multipart upload', async () => {
    const store = storeIn('failed');
    const failing = async function* () {
      yield Buffer.alloc(40 * MIB);
      throw new Error('the disk is gone');
    };
    await assert.rejects(store.upload('half', failing(), signal), /the disk is gone/);
    assert.deepEqual(await list(store, ''), []);
    if (isS3) assert.equal(await unfinished(server), 0);
  });

  test("the store client's cleanup aborts unfinished S3 multipart uploads only if they are under the given prefix and began before the given time", {
    skip: !isS3 && notApplicable('Azure does it by itself'),
  }, async () => {
    const store = storeIn('left');
    for (const key of ['left/a b/1', 'left/c']) await leaveUpload(server, key);
    await store.sweep('a b/', new Date(Date.now() - 60_000), signal);
    assert.equal(await unfinished(server), 2);
    await store.sweep('a b/', new Date(Date.now() + 60_000), signal);
    assert.equal(await unfinished(server), hasUndatedUploads ? 2 : 1);
    await store.sweep('', new Date(Date.now() + 60_000), signal);
    assert.equal(await unfinished(server), hasUndatedUploads ? 2 : 0);
  });

  test('a listing of the store returns all pages in key order, and nothing from other prefixes', async () => {
    const store = storeIn('list/of');
    await storeIn('list/of-others').put('a', Buffer.from('a'), signal);
    const keys = Array.from({ length: 1_001 }, (_, index) => `many/${String(index).padStart(4, '0')}`);
    const waiting = keys.toReversed();
    const putAll = async () => {
      for (let key = waiting.pop(); key; key = waiting.pop()) await store.put(key, Buffer.from(key), signal);
    };
    await Promise.all(Array.from({ length: 8 }, putAll));
    await store.put('much', Buffer.from('much'), signal);
    assert.deepEqual(await list(store, 'many/'), keys);
    assert.deepEqual(await list(store, 'mu'), ['much']);
    assert.deepEqual(await list(store, 'many/', 'many/0998'), keys.slice(999));
    // List from a start key that does not exist, with more than one page of keys after it.
    assert.deepEqual(await list(store, '', 'many/'), [...keys, 'much']);
    assert.deepEqual(await list(store, 'many/', 'many/~'), []);
    for await (const { bytes, at } of store.list('much', signal)) {
      assert.equal(bytes, 4);
      assert.ok(Math.abs(at.getTime() - Date.now()) < 60_000, `written at ${at}`);
    }
  });

  test('an object key may contain characters that need escaping in URLs and XML', async () => {
    const store = storeIn(`a b+c&d`);
    const key = `über/(it's) <100%25> a+b & "c".zst`;
    await store.put(key, Buffer.from('x'), signal);
    assert.deepEqual(await list(store, 'über/'), [key]);
    assert.equal((await read(store, key)).toString(), 'x');
    await store.delete(key, signal);
    assert.deepEqual(await list(store, ''), []);
  });

  test('a download from the backup store resumes at the byte where its connection was cut', async () => {
    const body = randomBytes(8 * MIB);
    await storeIn('cut').put('long', body, signal);
    await using proxy = await cuttingProxy(server.env.STORE_ENDPOINT ?? '', 3 * MIB);
    const back = await read(storeIn('cut', { STORE_ENDPOINT: proxy.url }), 'long');
    assert.equal(sha256(back), sha256(body));
    assert.ok(proxy.connections >= 3, `${proxy.connections} connections`);
  });

  test('an interrupted download fails instead of resuming when the object was replaced meanwhile', async () => {
    const store = storeIn('replaced');
    await store.put('long', Buffer.alloc(8 * MIB, 'a'), signal);
    await using proxy = await cuttingProxy(server.env.STORE_ENDPOINT ?? '', 3 * MIB);
    const reading = async () => {
      let first = true;
      for await (const _ of storeIn('replaced', { STORE_ENDPOINT: proxy.url }).get('long', signal)) {
        if (first) await store.put('long', Buffer.alloc(8 * MIB, 'b'), signal);
        first = false;
      }
    };
    await assert.rejects(reading(), failsWith('refused', CODES[provider].replaced));
  });

  // The remaining tests are about S3 settings. Azure has other settings, with their own tests.
  if (!isS3) return;
  for (const [what, env, code, wayOut] of [
    [
      'key',
      { AWS_ACCESS_KEY_ID: 'other' },
      /^(InvalidAccessKeyId|XAdminUserNotFound)$/,
      'Correct AWS_ACCESS_KEY_ID in the Secret s3',
    ],
    [
      'secret',
      { AWS_SECRET_ACCESS_KEY: 'other' },
      /^SignatureDoesNotMatch$/,
      'Correct AWS_SECRET_ACCESS_KEY in the Secret s3',
    ],
    [
      'bucket',
      { STORE_BUCKET: 'nobodys' },
      /^NoSuchBucket$/,
      'Correct spec.backup.store.bucket, or make the bucket',
    ],
    [
      'region',
      { AWS_REGION: 'eu-central-1' },
      /^AuthorizationHeaderMalformed$/,
      'Set spec.backup.store.region to us-east-1',
    ],
  ] as const)
    test(`with a wrong ${what}, S3 store calls are refused with a message that says what to correct`, {
      skip: accepts.includes(what) && notApplicable('this server accepts it'),
    }, async () => {
      const store = storeIn('', { CREDENTIALS_SECRET: 's3', ...env });
      for (const call of [
        () => store.put('a', Buffer.from('a'), signal),
        () => read(store, 'a'),
        () => list(store, ''),
        () => store.delete('a', signal),
      ])
        await assert.rejects(call, (error) => {
          failsWith('refused', code)(error);
          assert.ok((error as Error).message.endsWith(`. ${wayOut}`), (error as Error).message);
          return true;
        });
    });
}

const failsWith =
  (reason: StoreFailure, code: RegExp) =>
  (error: unknown): true => {
    assert.ok(error instanceof StoreError, String(error));
    assert.equal(error.reason, reason, error.message);
    assert.match(error.code ?? '', code);
    return true;
  };

async function read(store: Store, key: string): Promise<Buffer> {
  return Buffer.concat(await chunksOf(store.get(key, signal)));
}

const list = async (store: Store, prefix: string, after?: string): Promise<readonly string[]> =>
  (await chunksOf(store.list(prefix, signal, after))).map(({ key }) => key);

async function chunksOf<T>(all: AsyncIterable<T>): Promise<T[]> {
  const chunks: T[] = [];
  for await (const chunk of all) chunks.push(chunk);
  return chunks;
}

async function* streamOf(chunks: readonly Buffer[]): AsyncGenerator<Buffer> {
  yield* chunks;
}

const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');

/** Starts a TCP proxy to the endpoint that cuts each connection after `most` bytes from the server. */
async function cuttingProxy(
  endpoint: string,
  most: number,
): Promise<AsyncDisposable & { readonly url: string; readonly connections: number }> {
  const { hostname, port } = new URL(endpoint);
  const clients = new Set<Socket>();
  const proxy = createServer((client) => {
    clients.add(client);
    let left = most;
    const server = connect(Number(port), hostname);
    client.on('error', () => server.destroy()).on('close', () => server.destroy());
    server.on('error', () => client.destroy()).on('close', () => client.destroy());
    client.pipe(server);
    server.on('data', (chunk: Buffer) => {
      if (left === 0) return;
      client.write(chunk.subarray(0, left));
      left -= Math.min(left, chunk.length);
      if (left === 0) client.end();
    });
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  return {
    url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    get connections() {
      return clients.size;
    },
    [Symbol.asyncDispose]: async () => {
      const closed = once(proxy, 'close');
      proxy.close();
      for (const client of clients) client.destroy();
      await closed;
    },
  };
}
