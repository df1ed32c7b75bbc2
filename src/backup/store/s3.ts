/**
 * The Store implementation for S3. Uploads reuse one or two buffers, unlike the SDK's lib-storage, which
 * allocates each part.
 */

import { unescape as decoded } from 'node:querystring';
import { anySignal } from '../../util/any-signal.ts';
import type { ExpectedResponse } from './aws-request-handler.ts';
import { MIN_PROGRESS_BYTES } from './http-client.ts';
import { MAX_PAGE_BYTES, type Page, paginate } from './response-limits.ts';
import { Retries } from './retries.ts';
import { hasContent, listedSize, retryWrite } from './retry-write.ts';
import { BUCKET, type BucketAccess, BucketClient, type Command } from './s3-client.ts';
import { toStoreError } from './s3-errors.ts';
import { partsOf } from './split-into-upload-parts.ts';
import { type Store, type StoredObject, StoreError, type StoreOptions } from './store.ts';

export type S3Options = BucketAccess & StoreOptions;

/**
 * The timeout for completing a multipart upload, in milliseconds. Some stores copy all parts and send nothing
 * meanwhile.
 */
const COMPLETE_TIMEOUT_MS = 10 * 60_000;
/** The timeout for aborting a failed multipart upload, in milliseconds. */
const CLEANUP_TIMEOUT_MS = 10_000;
/** S3's limit on the length of a key. We apply it to ETags too. */
const MAX_KEY_CHARS = 1_024;

export class S3Store implements Store {
  readonly #options: S3Options;
  readonly #client: BucketClient;

  constructor(options: S3Options) {
    this.#options = options;
    this.#client = new BucketClient(options);
  }

  async put(key: string, body: Uint8Array, signal: AbortSignal): Promise<void> {
    await retryWrite(
      new Retries(this.#options.giveUpAfter, signal),
      () =>
        this.#client.send((sdk) => new sdk.PutObjectCommand({ ...this.#at(key), Body: body }), {}, signal),
      () => hasContent(this, key, body, signal),
    );
  }

  async upload(key: string, body: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const { part: size, buffers } = this.#options;
    const stop = new AbortController();
    const either = anySignal([signal, stop.signal]);
    const sent: Promise<string>[] = [];
    let uploadId: string | undefined;
    let bytes = 0;
    try {
      for await (const part of partsOf(body, size, buffers)) {
        if (part.last && uploadId === undefined) return await this.put(key, part.bytes, signal);
        uploadId ??= await this.#begin(key, signal);
        const sending = this.#sendPart(key, uploadId, sent.length + 1, part.bytes, either);
        sending.catch((error) => stop.abort(error));
        sent.push(sending);
        bytes += part.bytes.length;
        // Wait for the part whose buffer is reused next.
        await sent.at(-buffers);
      }
      await this.#completeUpload(key, uploadId ?? '', await Promise.all(sent), bytes, signal);
    } catch (error) {
      stop.abort(error);
      await Promise.allSettled(sent);
      // The cleanup has its own timeout, because the caller's signal may be aborted. If it fails, sweep()
      // removes the parts later.
      const limit = AbortSignal.timeout(CLEANUP_TIMEOUT_MS);
      if (uploadId !== undefined) await this.#abortUpload(key, uploadId, limit).catch(() => undefined);
      throw error;
    }
  }

  async *get(key: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const retries = new Retries(this.#options.giveUpAfter, signal);
    let at = 0;
    let etag: string | undefined;
    for (;;) {
      try {
        const from = at;
        const rest = at > 0 && etag ? { Range: `bytes=${at}-`, IfMatch: etag } : {};
        const input = { ...this.#at(key), ...rest };
        const { httpResponse } = await this.#client.send(
          (sdk) => new sdk.GetObjectCommand(input),
          { isObject: true },
          signal,
        );
        etag ??= httpResponse.headers.etag;
        // A server that ignores the Range header starts from the beginning, so skip the bytes that were
        // already yielded.
        let known = httpResponse.status === 206 ? 0 : at;
        for await (const chunk of httpResponse.body) {
          const unseen = chunk.subarray(known);
          known -= chunk.length - unseen.length;
          if (unseen.length === 0) continue;
          at += unseen.length;
          if (at - from >= MIN_PROGRESS_BYTES) retries.progress();
          yield unseen;
        }
        return;
      } catch (error) {
        await retries.after(error);
      }
    }
  }

  list(prefix: string, signal: AbortSignal, after?: string): AsyncIterable<StoredObject> {
    return paginate((token) => this.#page(prefix, after, token, signal), this.#options.origin);
  }

  async delete(key: string, signal: AbortSignal): Promise<void> {
    await this.#request((sdk) => new sdk.DeleteObjectCommand(this.#at(key)), signal).catch(
      unless('NoSuchKey'),
    );
  }

  async sweep(prefix: string, before: Date, signal: AbortSignal): Promise<void> {
    const input = { ...BUCKET, EncodingType: 'url', Prefix: this.#options.prefix + prefix } as const;
    // Only the first page is read. The next sweep handles the rest.
    const page = await this.#request((sdk) => new sdk.ListMultipartUploadsCommand(input), signal, {
      maxBytes: MAX_PAGE_BYTES,
    });
    for (const { Key, UploadId, Initiated } of page.Uploads ?? []) {
      if (UploadId && Initiated && Initiated < before)
        await this.#abortUpload(this.#keyOf(Key, page.EncodingType), UploadId, signal);
    }
  }

  async #page(
    prefix: string,
    after: string | undefined,
    token: string | undefined,
    signal: AbortSignal,
  ): Promise<Page<StoredObject>> {
    const { prefix: ours } = this.#options;
    const input = {
      ...BUCKET,
      EncodingType: 'url',
      Prefix: ours + prefix,
      StartAfter: after ? ours + after : undefined,
      ContinuationToken: token,
      // With a long prefix, 1,000 keys could exceed the size limit of a page.
      MaxKeys: Buffer.byteLength(ours) > 200 ? 500 : undefined,
    } as const;
    // Require the root element. Otherwise a proxy's HTML page would be read as a bucket without backups.
    const expected = { root: 'ListBucketResult', maxBytes: MAX_PAGE_BYTES };
    const page = await this.#request((sdk) => new sdk.ListObjectsV2Command(input), signal, expected);
    // A store without ListObjectsV2 sends no continuation token, and would seem to have at most 1,000
    // objects.
    if (Boolean(page.IsTruncated) !== Boolean(page.NextContinuationToken)) throw this.#malformed('list');
    const items = (page.Contents ?? []).map(({ Key, Size, LastModified }) => ({
      key: this.#keyOf(Key, page.EncodingType),
      bytes: Number(Size),
      at: LastModified ?? new Date(Number.NaN),
    }));
    return { items, next: page.NextContinuationToken };
  }

  /**
   * Decodes a listed key and removes the store's prefix. `encoding` comes from the response, because a store
   * may ignore the requested one.
   */
  #keyOf(listed: unknown, encoding: string | undefined): string {
    if (typeof listed !== 'string') throw this.#malformed('list');
    const key = encoding === 'url' ? decoded(listed.replaceAll('+', ' ')) : listed;
    if (key.length > MAX_KEY_CHARS) throw this.#malformed('list');
    return key.slice(this.#options.prefix.length);
  }

  #at(key: string): { readonly Bucket: string; readonly Key: string } {
    return { ...BUCKET, Key: this.#options.prefix + key };
  }

  #malformed(verb: string): StoreError {
    return toStoreError(`${verb} ${this.#options.bucket}`, { status: 200 }, this.#options.origin);
  }

  async #begin(key: string, signal: AbortSignal): Promise<string> {
    const { UploadId } = await this.#request(
      (sdk) => new sdk.CreateMultipartUploadCommand(this.#at(key)),
      signal,
    );
    if (!UploadId) throw this.#malformed('begin an upload to');
    return UploadId;
  }

  async #sendPart(
    key: string,
    uploadId: string,
    number: number,
    body: Uint8Array,
    signal: AbortSignal,
  ): Promise<string> {
    const input = { ...this.#at(key), UploadId: uploadId, PartNumber: number, Body: body };
    const { ETag = '' } = await this.#request((sdk) => new sdk.UploadPartCommand(input), signal);
    if (ETag.length > MAX_KEY_CHARS) throw this.#malformed('upload a part to');
    return ETag;
  }

  async #completeUpload(
    key: string,
    uploadId: string,
    etags: readonly string[],
    bytes: number,
    signal: AbortSignal,
  ): Promise<void> {
    const Parts = etags.map((ETag, index) => ({ PartNumber: index + 1, ETag }));
    const input = { ...this.#at(key), UploadId: uploadId, MultipartUpload: { Parts } };
    const expected = { silence: COMPLETE_TIMEOUT_MS };
    // After a lost response, any store may refuse the retry, because the upload is gone (NoSuchUpload).
    await retryWrite(
      new Retries(this.#options.giveUpAfter, signal),
      () => this.#client.send((sdk) => new sdk.CompleteMultipartUploadCommand(input), expected, signal),
      async () => (await listedSize(this, key, signal)) === bytes,
    );
  }

  async #abortUpload(key: string, uploadId: string, signal: AbortSignal): Promise<void> {
    const input = { ...this.#at(key), UploadId: uploadId };
    await this.#request((sdk) => new sdk.AbortMultipartUploadCommand(input), signal).catch(
      unless('NoSuchUpload'),
    );
  }

  /** Sends a command, retries transient failures, and returns the parsed output. */
  async #request<Output>(
    command: Command<Output>,
    signal: AbortSignal,
    expected: ExpectedResponse = {},
  ): Promise<Output> {
    const retries = new Retries(this.#options.giveUpAfter, signal);
    return (await retries.run(() => this.#client.send(command, expected, signal))).output;
  }
}

const isCode = (error: unknown, code: string): boolean => error instanceof StoreError && error.code === code;

/** Returns a `catch` handler that ignores the StoreError with this code and rethrows any other error. */
const unless =
  (code: string) =>
  (error: unknown): void => {
    if (!isCode(error, code)) throw error;
  };
