/**
 * A bucket that speaks S3. Requests are as plain as they can be: optional checksum headers are refused by Google's store and by others.
 * Content-MD5 is as old as S3 itself. It is signed, so it protects the body, which need not be signed then, and buckets with Object Lock ask
 * for it.
 */
import { createHash } from 'node:crypto';
import { AwsV4Signer } from 'aws4fetch';
import { readText, toStoreError } from './answer.ts';
import type { Credentials } from './credentials.ts';
import type { Origin } from './origin.ts';
import { partsOf } from './parts.ts';
import { Retries } from './retries.ts';
import type { HttpAnswer, HttpRequest, Send } from './sender.ts';
import { type Store, type StoredObject, StoreError } from './store.ts';
import { elements, textOf } from './xml.ts';

export interface S3Options {
  /** The bucket's own address, with a slash at its end: `https://s3.example/backups/` or `https://backups.s3.eu-central-1.amazonaws.com/`. */
  readonly bucket: URL;
  /** What all keys begin with: empty, or with a slash at its end. */
  readonly prefix: string;
  readonly region: string;
  readonly credentials: Credentials;
  readonly send: Send;
  readonly origin: Origin;
  /** Milliseconds for which a store that fails is tried again. */
  readonly giveUpAfter: number;
  /** Bytes of a part. Stores want 5 MiB at least and take 10,000 parts. */
  readonly part: number;
  /** Parts in memory. With two, the next one is filled while one is sent. */
  readonly buffers: 1 | 2;
}

interface S3Request extends Partial<Omit<HttpRequest, 'url'>> {
  /** Undefined: the bucket itself. */
  readonly key?: string;
  readonly query?: Readonly<Record<string, string>>;
}

/** Milliseconds in which a store puts the parts together. Some copy them, and say nothing meanwhile. */
const JOIN_SILENCE = 10 * 60_000;
/** Milliseconds for removing the parts of an upload that failed. */
const CLEAN_UP = 10_000;

export class S3Store implements Store {
  readonly #options: S3Options;
  /** The signer's own memory: keys that it derives once a day. */
  readonly #derived = new Map<string, ArrayBuffer>();

  constructor(options: S3Options) {
    this.#options = options;
  }

  async put(key: string, body: Uint8Array, signal: AbortSignal): Promise<void> {
    await this.#ask({ method: 'PUT', key, body }, signal);
  }

  async upload(key: string, body: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const { part: size, buffers } = this.#options;
    const stop = new AbortController();
    const either = AbortSignal.any([signal, stop.signal]);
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
        // the next part takes its buffer
        await sent.at(-buffers);
      }
      await this.#join(key, uploadId ?? '', await Promise.all(sent), bytes, signal);
    } catch (error) {
      stop.abort(error);
      await Promise.allSettled(sent);
      // with a deadline of its own, because an abort may be what ended the upload; what stays is left to sweep()
      const limit = AbortSignal.timeout(CLEAN_UP);
      if (uploadId !== undefined) await this.#abandon(key, uploadId, limit).catch(() => undefined);
      throw error;
    }
  }

  async *get(key: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const retries = new Retries(this.#options.giveUpAfter, signal);
    let at = 0;
    let etag: string | undefined;
    for (;;) {
      try {
        const rest = at > 0 && etag ? { range: `bytes=${at}-`, 'if-match': etag } : {};
        const answer = await this.#send({ key, headers: rest }, signal);
        etag ??= answer.headers.etag;
        // a server that ignores the range begins anew
        let known = answer.status === 206 ? 0 : at;
        for await (const chunk of answer.body) {
          const news = chunk.subarray(known);
          known -= chunk.length - news.length;
          if (news.length === 0) continue;
          retries.progress();
          at += news.length;
          yield news;
        }
        return;
      } catch (error) {
        await retries.after(error);
      }
    }
  }

  async *list(prefix: string, signal: AbortSignal, after?: string): AsyncGenerator<StoredObject> {
    const { prefix: ours } = this.#options;
    let token: string | undefined;
    do {
      const query = {
        'list-type': '2',
        'encoding-type': 'url',
        prefix: ours + prefix,
        ...(after && { 'start-after': ours + after }),
        ...(token && { 'continuation-token': token }),
      };
      const { text } = await this.#ask({ query }, signal);
      token = textOf(text, 'NextContinuationToken');
      // without this, the page of a proxy would say that there are no backups, and an old store that there are at most 1,000 objects
      if (!text.includes('<ListBucketResult') || (textOf(text, 'IsTruncated') === 'true') !== Boolean(token))
        throw new StoreError(
          'refused',
          `list ${this.#options.bucket}: the answer is no list of ListObjectsV2. Is ${this.#options.origin.field}.endpoint right?`,
        );
      const keyOf = this.#keysOf(text);
      for (const entry of elements(text, 'Contents')) {
        yield {
          key: keyOf(entry),
          bytes: Number(textOf(entry, 'Size')),
          at: new Date(textOf(entry, 'LastModified') ?? Number.NaN),
        };
      }
    } while (token);
  }

  async delete(key: string, signal: AbortSignal): Promise<void> {
    await this.#ask({ method: 'DELETE', key }, signal).catch(unless('NoSuchKey'));
  }

  async sweep(prefix: string, before: Date, signal: AbortSignal): Promise<void> {
    const query = { uploads: '', 'encoding-type': 'url', prefix: this.#options.prefix + prefix };
    // the first page is enough: what it leaves is on that of the next time
    const { text } = await this.#ask({ query }, signal);
    const keyOf = this.#keysOf(text);
    for (const upload of elements(text, 'Upload')) {
      if (new Date(textOf(upload, 'Initiated') ?? Number.NaN) < before)
        await this.#abandon(keyOf(upload), textOf(upload, 'UploadId') ?? '', signal);
    }
  }

  /** Reads the key of an entry on that page of a list, as callers know it. */
  #keysOf(page: string): (entry: string) => string {
    // a store may ignore that we asked for this coding
    const isEncoded = textOf(page, 'EncodingType') === 'url';
    return (entry) => {
      const key = textOf(entry, 'Key') ?? '';
      const decoded = isEncoded ? decodeURIComponent(key.replaceAll('+', ' ')) : key;
      return decoded.slice(this.#options.prefix.length);
    };
  }

  async #begin(key: string, signal: AbortSignal): Promise<string> {
    const { text } = await this.#ask({ method: 'POST', key, query: { uploads: '' } }, signal);
    const id = textOf(text, 'UploadId');
    if (!id) throw new StoreError('refused', `begin the upload of ${key}: the answer has no UploadId`);
    return id;
  }

  async #sendPart(
    key: string,
    uploadId: string,
    number: number,
    body: Uint8Array,
    signal: AbortSignal,
  ): Promise<string> {
    const query = { partNumber: String(number), uploadId };
    const { headers } = await this.#ask({ method: 'PUT', key, query, body }, signal);
    return headers.etag ?? '';
  }

  async #join(
    key: string,
    uploadId: string,
    etags: readonly string[],
    bytes: number,
    signal: AbortSignal,
  ): Promise<void> {
    const parts = etags.map(
      (etag, index) => `<Part><PartNumber>${index + 1}</PartNumber><ETag>${etag}</ETag></Part>`,
    );
    const body = Buffer.from(
      `<CompleteMultipartUpload xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${parts.join('')}</CompleteMultipartUpload>`,
    );
    try {
      await this.#ask({ method: 'POST', key, query: { uploadId }, body, silence: JOIN_SILENCE }, signal);
    } catch (error) {
      // it was done at the first attempt, and only the answer was lost
      if (isCode(error, 'NoSuchUpload') && (await this.#has(key, bytes, signal))) return;
      throw error;
    }
  }

  async #has(key: string, bytes: number, signal: AbortSignal): Promise<boolean> {
    for await (const found of this.list(key, signal)) return found.key === key && found.bytes === bytes;
    return false;
  }

  async #abandon(key: string, uploadId: string, signal: AbortSignal): Promise<void> {
    await this.#ask({ method: 'DELETE', key, query: { uploadId } }, signal).catch(unless('NoSuchUpload'));
  }

  /** Asks until there is an answer, and reads it. */
  async #ask(
    request: S3Request,
    signal: AbortSignal,
  ): Promise<Pick<HttpAnswer, 'headers'> & { readonly text: string }> {
    const retries = new Retries(this.#options.giveUpAfter, signal);
    for (;;) {
      try {
        const answer = await this.#send(request, signal);
        const text = await readText(answer);
        // a store that takes long begins with 200, and can only say in the body that it failed after all
        if (text.includes('<Error>')) {
          const what = `${request.method} ${request.key}`;
          throw toStoreError(what, { ...answer, status: 500 }, text, this.#options.origin);
        }
        return { headers: answer.headers, text };
      } catch (error) {
        await retries.after(error);
      }
    }
  }

  /** One attempt, signed anew each time because a signature is good for minutes only. Throws StoreError when the store refuses. */
  async #send(
    { method = 'GET', key = '', query = {}, headers = {}, body, silence }: S3Request,
    signal: AbortSignal,
  ): Promise<HttpAnswer> {
    const { bucket, prefix, region, credentials, send, origin } = this.#options;
    const url = new URL(bucket);
    if (key) url.pathname += (prefix + key).split('/').map(encoded).join('/');
    url.search = Object.entries(query)
      .map(([name, value]) => `${name}=${encoded(value)}`)
      .join('&');
    const signer = new AwsV4Signer({
      ...(await credentials(signal)),
      cache: this.#derived,
      service: 's3',
      region,
      method,
      url: url.href,
      headers: {
        ...headers,
        ...(body && { 'content-md5': createHash('md5').update(body).digest('base64') }),
      },
    });
    const signed = Object.fromEntries((await signer.sign()).headers);
    const answer = await send(
      { method, url, headers: signed, ...(body && { body }), ...(silence && { silence }) },
      signal,
    );
    if (answer.status === 200 || answer.status === 204 || answer.status === 206) return answer;
    throw toStoreError(`${method} ${url.origin}${url.pathname}`, answer, await readText(answer), origin);
  }
}

const isCode = (error: unknown, code: string): boolean => error instanceof StoreError && error.code === code;

/** For `catch`: throws every error but that one. */
const unless =
  (code: string) =>
  (error: unknown): void => {
    if (!isCode(error, code)) throw error;
  };

/** As signatures have it (RFC 3986): servers that compare the address as it was sent agree with those that read it first. */
const encoded = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
