/**
 * The Store implementation for Azure Blob Storage. It avoids the SDK's uploadStream, whose blocks would have
 * neither our retries nor Content-MD5.
 */

import { createHash, randomBytes } from 'node:crypto';
import type { BlobItem, BlockBlobClient, ContainerClient } from '@azure/storage-blob';
import { anySignal } from '../../util/any-signal.ts';
import { type Call, type ContainerAccess, callAzure, PAGE_SIZE } from './azure-client.ts';
import { MIN_PROGRESS_BYTES } from './http-client.ts';
import { type Page, paginate } from './response-limits.ts';
import { Retries } from './retries.ts';
import { hasContent, listedSize, retryWrite } from './retry-write.ts';
import { partsOf } from './split-into-upload-parts.ts';
import { type Store, type StoredObject, StoreError, type StoreOptions } from './store.ts';

export type AzureOptions = ContainerAccess & StoreOptions;

/** Azure's limit on the length of a blob name. */
const MAX_NAME_CHARS = 1_024;

export class AzureStore implements Store {
  readonly #options: AzureOptions;

  constructor(options: AzureOptions) {
    this.#options = options;
  }

  async put(key: string, body: Uint8Array, signal: AbortSignal): Promise<void> {
    const options = { blobHTTPHeaders: { blobContentMD5: md5(body) } };
    await this.#create(
      this.#on(key, 201, (blob) => blob.upload(body, body.length, options)),
      () => hasContent(this, key, body, signal),
      signal,
    );
  }

  /**
   * Uploads a stream as blocks and commits them. If one key is uploaded concurrently, the first commit
   * discards the blocks of the other uploads, which then fail.
   */
  async upload(key: string, body: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const { part: size, buffers } = this.#options;
    const stop = new AbortController();
    const either = anySignal([signal, stop.signal]);
    const sent: Promise<string>[] = [];
    let bytes = 0;
    try {
      for await (const part of partsOf(body, size, buffers)) {
        if (part.last && sent.length === 0) return await this.put(key, part.bytes, signal);
        const sending = this.#stage(key, part.bytes, either);
        sending.catch((error) => stop.abort(error));
        sent.push(sending);
        bytes += part.bytes.length;
        // Wait for the block whose buffer is reused next.
        await sent.at(-buffers);
      }
      const ids = await Promise.all(sent);
      // The commit is safe to retry after a lost response, because it also accepts blocks that are already
      // committed.
      await this.#create(
        this.#on(key, 201, (blob) => blob.commitBlockList(ids)),
        async () => (await listedSize(this, key, signal)) === bytes,
        signal,
      );
    } catch (error) {
      stop.abort(error);
      await Promise.allSettled(sent);
      throw error;
    }
  }

  async *get(key: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const retries = new Retries(this.#options.giveUpAfter, signal);
    let at = 0;
    let etag = '';
    for (;;) {
      try {
        const from = at;
        const call =
          from === 0
            ? this.#on(key, 200, (blob) => blob.download())
            : this.#on(key, 206, (blob) => blob.download(from, undefined, { conditions: { ifMatch: etag } }));
        const { httpResponse } = await callAzure(this.#options, { ...call, body: 'blob' }, signal);
        if (from === 0) etag = httpResponse.headers.etag ?? '';
        for await (const chunk of httpResponse.body) {
          at += chunk.length;
          if (at - from >= MIN_PROGRESS_BYTES) retries.progress();
          yield chunk;
        }
        return;
      } catch (error) {
        await retries.after(error);
      }
    }
  }

  list(prefix: string, signal: AbortSignal, after = ''): AsyncIterable<StoredObject> {
    return paginate(
      (token) =>
        this.#request(
          { status: 200, body: 'listing', run: (container) => this.#page(container, prefix, after, token) },
          signal,
        ),
      this.#options.origin,
    );
  }

  async delete(key: string, signal: AbortSignal): Promise<void> {
    try {
      await this.#request(
        this.#on(key, 202, (blob) => blob.delete()),
        signal,
      );
    } catch (error) {
      if (!(error instanceof StoreError && error.reason === 'missing')) throw error;
    }
  }

  /**
   * Does nothing, because Azure deletes uncommitted blocks after a week. Removing them sooner would mean
   * writing or deleting the blob, which may belong to another upload by then.
   */
  async sweep(): Promise<void> {}

  async #page(
    container: ContainerClient,
    prefix: string,
    after: string,
    token: string | undefined,
  ): Promise<Page<StoredObject>> {
    const { prefix: ours, origin } = this.#options;
    const pages = container
      .listBlobsFlat({ prefix: ours + prefix, ...(after && { startFrom: ours + after }) })
      .byPage({ maxPageSize: PAGE_SIZE, ...(token && { continuationToken: token }) });
    for await (const { segment, continuationToken, _response } of pages) {
      // An account with a hierarchical namespace lists folders as blobs, and sorts them differently.
      if (_response.bodyAsText.includes('<ResourceType>directory<'))
        throw new StoreError(
          'refused',
          `the storage account has a hierarchical namespace, which is not supported: name one without in ${origin.field}.endpoint`,
        );
      const listed = segment.blobItems.map((blob) => objectOf(blob, ours));
      // Azure's `startFrom` is inclusive, so drop the key `after` itself.
      return { items: listed.filter(({ key }) => key > after), next: continuationToken };
    }
    throw new Error('the listing has no page');
  }

  async #stage(key: string, body: Uint8Array, signal: AbortSignal): Promise<string> {
    // Block IDs are random because all uploads of a key share one ID space. Sequence numbers would mix the
    // blocks of concurrent uploads.
    const id = randomBytes(18).toString('base64');
    const options = { transactionalContentMD5: md5(body) };
    await this.#request(
      this.#on(key, 201, (blob) => blob.stageBlock(id, body, body.length, options)),
      signal,
    );
    return id;
  }

  #on(key: string, status: number, run: (blob: BlockBlobClient) => Promise<unknown>): Call<unknown> {
    return { status, run: (container) => run(container.getBlockBlobClient(this.#options.prefix + key)) };
  }

  /**
   * Runs an SDK call that creates a blob, with retries. If a write-once container refuses a retry, `isStored`
   * checks whether an earlier attempt has already stored the blob.
   */
  #create(call: Call<unknown>, isStored: () => Promise<boolean>, signal: AbortSignal): Promise<void> {
    const retries = new Retries(this.#options.giveUpAfter, signal);
    return retryWrite(retries, () => callAzure(this.#options, call, signal), isStored);
  }

  /** Runs an SDK call and retries transient failures. */
  async #request<Output>(call: Call<Output>, signal: AbortSignal): Promise<Output> {
    const retries = new Retries(this.#options.giveUpAfter, signal);
    return (await retries.run(() => callAzure(this.#options, call, signal))).output;
  }
}

function objectOf({ name, properties }: BlobItem, prefix: string): StoredObject {
  if (!name.startsWith(prefix) || name.length > MAX_NAME_CHARS)
    throw new Error('the name cannot be in this listing');
  return {
    key: name.slice(prefix.length),
    bytes: Number(properties.contentLength),
    at: new Date(properties.lastModified),
  };
}

const md5 = (body: Uint8Array): Buffer => createHash('md5').update(body).digest();
