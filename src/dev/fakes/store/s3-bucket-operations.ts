/** Implements the S3 operations that the operator's client uses, for one bucket. */
import { createHash } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { text } from 'node:stream/consumers';
import type { BlobInfo, BlobStorage } from './memory-and-file-storage.ts';
import { element, S3Error } from './s3-error.ts';

export interface Call {
  readonly method: string;
  /** The object's key, or '' for a request on the bucket itself. */
  readonly key: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
  readonly body: AsyncIterable<Uint8Array>;
}

export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string | number>>;
  readonly body?: string | AsyncIterable<Uint8Array>;
}

/** The key prefix under which the parts of a multipart upload are stored until it is completed or aborted. */
const PARTS = '.parts/';
/** The minimum size of each part of a multipart upload except the last. */
const MIN_PART_BYTES = 5 * 1024 * 1024;

export class Bucket {
  readonly #storage: BlobStorage;
  readonly #pageSize: number;
  readonly #uploads = new Map<string, { readonly key: string; readonly begun: Date }>();
  #begun = 0;

  constructor(storage: BlobStorage, pageSize: number) {
    this.#storage = storage;
    this.#pageSize = pageSize;
  }

  /** Handles one S3 request. Throws S3Error for an error response. */
  async handle(call: Call): Promise<Reply> {
    const { method, key, query } = call;
    const upload = query.get('uploadId');
    this.#assertUploadExists(call);
    const does = key ? `${method} object` : `${method} bucket`;
    switch (`${does}${query.has('uploads') ? ' uploads' : ''}${upload === null ? '' : ' upload'}`) {
      case 'GET bucket':
        return this.#list(query);
      case 'GET bucket uploads':
        return this.#listUploads(query.get('prefix') ?? '');
      case 'GET object':
        return this.#get(call);
      case 'PUT object':
        return this.#put(key, call);
      case 'DELETE object':
        await this.#storage.remove(key);
        return { status: 204 };
      case 'POST object uploads':
        return this.#begin(key);
      case 'PUT object upload':
        return this.#put(`${PARTS}${upload}/${query.get('partNumber')}`, call);
      case 'POST object upload':
        return this.#join(key, upload ?? '', call);
      case 'DELETE object upload':
        await this.#forget(upload ?? '');
        return { status: 204 };
      default:
        throw new S3Error(501, 'NotImplemented', `The fake S3 does not support ${method} ${key}?${query}`);
    }
  }

  #assertUploadExists({ key, query }: Call): void {
    const upload = query.get('uploadId');
    if (upload !== null && this.#uploads.get(upload)?.key !== key)
      throw new S3Error(404, 'NoSuchUpload', 'The specified multipart upload does not exist.');
  }

  async #put(name: string, call: Call): Promise<Reply> {
    const { headers, body } = call;
    const md5 = createHash('md5');
    const assertUploadExists = (): void => this.#assertUploadExists(call);
    const hashed = async function* () {
      for await (const chunk of body) {
        md5.update(chunk);
        yield chunk;
      }
      // An upload can be aborted while its part is still arriving, and nothing would remove that part.
      assertUploadExists();
      const wanted = headers['content-md5'];
      if (wanted !== undefined && wanted !== md5.digest('base64'))
        throw new S3Error(400, 'BadDigest', 'The Content-MD5 you specified did not match what we received.');
    };
    return { status: 200, headers: { etag: etagOf(await this.#storage.write(name, hashed())) } };
  }

  async #get({ key, headers }: Call): Promise<Reply> {
    const found = await this.#storage.find(key);
    if (!found) throw new S3Error(404, 'NoSuchKey', 'The specified key does not exist.');
    const etag = etagOf(found);
    if (headers['if-match'] !== undefined && headers['if-match'] !== etag)
      throw new S3Error(
        412,
        'PreconditionFailed',
        'At least one of the pre-conditions you specified did not hold',
      );
    const from = Number(/^bytes=(\d+)-$/.exec(headers.range ?? '')?.[1] ?? 0);
    if (from > 0 && from >= found.bytes)
      throw new S3Error(416, 'InvalidRange', 'The requested range is not satisfiable');
    return {
      status: headers.range === undefined ? 200 : 206,
      headers: {
        etag,
        'content-length': found.bytes - from,
        'last-modified': found.at.toUTCString(),
        ...(headers.range && { 'content-range': `bytes ${from}-${found.bytes - 1}/${found.bytes}` }),
      },
      body: this.#storage.read(key, from),
    };
  }

  async #list(query: URLSearchParams): Promise<Reply> {
    const prefix = query.get('prefix') ?? '';
    const token = query.get('continuation-token');
    const after = token ? Buffer.from(token, 'base64').toString() : (query.get('start-after') ?? '');
    const names = (await this.#storage.names())
      .filter((name) => name.startsWith(prefix) && name > after && !name.startsWith(PARTS))
      .sort();
    const page = names.slice(0, this.#pageSize);
    const entries = await Promise.all(
      page.map(async (name) => {
        const found = await this.#storage.find(name);
        const key = query.get('encoding-type') === 'url' ? encodeURIComponent(name) : name;
        // The object was deleted after the names were listed.
        if (!found) return '';
        const { at, bytes } = found;
        return element('Contents', {
          Key: key,
          LastModified: at.toISOString(),
          ETag: etagOf(found),
          Size: bytes,
        });
      }),
    );
    const truncated = names.length > page.length;
    return xml(
      'ListBucketResult',
      element('IsTruncated', String(truncated)),
      query.get('encoding-type') === 'url' ? element('EncodingType', 'url') : '',
      truncated ? element('NextContinuationToken', Buffer.from(page.at(-1) ?? '').toString('base64')) : '',
      ...entries,
    );
  }

  #listUploads(prefix: string): Reply {
    const uploads = [...this.#uploads]
      .filter(([, { key }]) => key.startsWith(prefix))
      .map(([id, { key, begun }]) =>
        element('Upload', { Key: key, UploadId: id, Initiated: begun.toISOString() }),
      );
    return xml('ListMultipartUploadsResult', element('IsTruncated', 'false'), ...uploads);
  }

  #begin(key: string): Reply {
    this.#begun += 1;
    const id = `upload-${this.#begun}`;
    this.#uploads.set(id, { key, begun: new Date() });
    return xml('InitiateMultipartUploadResult', element('Key', key), element('UploadId', id));
  }

  async #join(key: string, id: string, { body }: Call): Promise<Reply> {
    const wanted = Array.from((await text(body)).matchAll(/<Part>.*?<\/Part>/g), ([part]) => ({
      name: `${PARTS}${id}/${/<PartNumber>(\d+)</.exec(part)?.[1]}`,
      etag: /<ETag>(.*?)</.exec(part)?.[1]?.replaceAll('&quot;', '"'),
    }));
    for (const [index, { name, etag }] of wanted.entries()) {
      const part = await this.#storage.find(name);
      if (!part || etagOf(part) !== etag)
        throw new S3Error(400, 'InvalidPart', 'One or more of the specified parts could not be found.');
      if (part.bytes < MIN_PART_BYTES && index < wanted.length - 1)
        throw new S3Error(
          400,
          'EntityTooSmall',
          'Your proposed upload is smaller than the minimum allowed size',
        );
    }
    const storage = this.#storage;
    const whole = async function* () {
      for (const { name } of wanted) yield* storage.read(name);
    };
    const kept = await storage.write(key, whole());
    await this.#forget(id);
    return xml('CompleteMultipartUploadResult', element('Key', key), element('ETag', etagOf(kept)));
  }

  async #forget(id: string): Promise<void> {
    this.#uploads.delete(id);
    for (const name of await this.#storage.names())
      if (name.startsWith(`${PARTS}${id}/`)) await this.#storage.remove(name);
  }
}

const etagOf = ({ tag }: BlobInfo): string => `"${tag}"`;

const xml = (name: string, ...content: readonly string[]): Reply => ({
  status: 200,
  headers: { 'content-type': 'application/xml' },
  body: `<?xml version="1.0" encoding="UTF-8"?>\n<${name} xmlns="http://s3.amazonaws.com/doc/2006-03-01/">${content.join('')}</${name}>`,
});
