/**
 * Simulates the object storage of backup Jobs, in memory or with one folder for each bucket. Special names of
 * buckets and access keys, such as `full…` and `wrong…`, inject failures, so that a user can cause them from
 * a manifest. The errors have the real client's messages.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { SettingsOrigin } from '../../../backup/store/error-advice.ts';
import { storeFrom } from '../../../backup/store/from-env.ts';
import { toStoreError } from '../../../backup/store/s3-errors.ts';
import { type Store, StoreError } from '../../../backup/store/store.ts';
import { type BlobStorage, inFolder, inMemory, type Memory } from '../store/index.ts';

type Environment = Readonly<Record<string, string | undefined>>;

interface InjectedFailure {
  readonly status: number;
  readonly code: string;
  /** If true, only writes and deletions fail, and reads still work. */
  readonly writesOnly?: boolean;
}

const NO_BUCKET: InjectedFailure = { status: 404, code: 'NoSuchBucket' };
const BY_BUCKET: readonly (readonly [RegExp, InjectedFailure])[] = [
  [/^(bad|missing)/, NO_BUCKET],
  [/^refused/, { status: 403, code: 'AccessDenied' }],
  [/^full/, { status: 507, code: 'InsufficientStorage', writesOnly: true }],
];
const BAD_KEY: InjectedFailure = { status: 403, code: 'InvalidAccessKeyId' };
const UNAVAILABLE: InjectedFailure = { status: 503, code: 'ServiceUnavailable' };

export class Buckets {
  /** Simulates an outage: a store that is opened while this is true fails every request with 503. */
  isAway = false;
  readonly #folder: string | undefined;
  /**
   * The objects of each bucket, by its name. They are used only when the buckets are not kept in a folder.
   */
  readonly #memory: Map<string, Memory>;
  readonly #buckets = new Map<string, BlobStorage>();

  /**
   * Each subfolder of `folder` is a bucket. Without a folder, buckets are kept in memory and created on first
   * use.
   */
  constructor(folder?: string, memory: Map<string, Memory> = new Map()) {
    this.#folder = folder;
    this.#memory = memory;
  }

  /** Returns an independent copy of the in-memory buckets. */
  copy(): Buckets {
    return new Buckets(undefined, new Map([...this.#memory].map(([name, all]) => [name, new Map(all)])));
  }

  /**
   * Opens the store that a container's environment variables describe. Throws a StoreError for settings that
   * the real client rejects.
   */
  open(env: Environment): Store {
    storeFrom(env);
    const { STORE_BUCKET: bucket = '', STORE_PREFIX = '', AWS_ACCESS_KEY_ID: id = '' } = env;
    const lasting = /^(bad|wrong)/.test(id)
      ? BAD_KEY
      : this.#isAbsent(bucket)
        ? NO_BUCKET
        : BY_BUCKET.find(([names]) => names.test(bucket))?.[1];
    const refusal = this.isAway ? UNAVAILABLE : lasting;
    const origin = { field: env.STORE_FIELD ?? 'spec.backup.store', secret: env.CREDENTIALS_SECRET };
    const prefix = STORE_PREFIX.split('/')
      .filter(Boolean)
      .map((name) => `${name}/`)
      .join('');
    return storeOn(this.#storageOf(bucket), { prefix, bucket, refusal, origin });
  }

  /** Returns the storage of a bucket, or undefined if the bucket does not exist. */
  find(bucket: string): BlobStorage | undefined {
    return this.#isAbsent(bucket) || BY_BUCKET[0]?.[0].test(bucket) ? undefined : this.#storageOf(bucket);
  }

  #isAbsent(bucket: string): boolean {
    return this.#folder !== undefined && !existsSync(join(this.#folder, bucket));
  }

  #storageOf(bucket: string): BlobStorage {
    const known = this.#buckets.get(bucket);
    if (known) return known;
    const memory: Memory = this.#memory.get(bucket) ?? new Map();
    this.#memory.set(bucket, memory);
    const storage = this.#folder === undefined ? inMemory(memory) : inFolder(join(this.#folder, bucket));
    this.#buckets.set(bucket, storage);
    return storage;
  }
}

interface BucketAccess {
  readonly bucket: string;
  readonly prefix: string;
  readonly refusal: InjectedFailure | undefined;
  readonly origin: SettingsOrigin;
}

function storeOn(storage: BlobStorage, { bucket, prefix, refusal, origin }: BucketAccess): Store {
  const checkedKey = (method: string, key: string): string => {
    if (refusal && (method !== 'GET' || !refusal.writesOnly)) {
      throw toStoreError(`${method} ${bucket}/${prefix}${key}`, refusal, origin);
    }
    return prefix + key;
  };
  const write: Store['upload'] = async (key, body) =>
    void (await storage.write(checkedKey('PUT', key), body));
  return {
    put: (key, body, signal) => write(key, Readable.from([body]), signal),
    upload: write,
    async *get(key) {
      const name = checkedKey('GET', key);
      if (!(await storage.find(name)))
        throw new StoreError('missing', `GET ${bucket}/${name}: there is no such object`);
      yield* storage.read(name);
    },
    async *list(wanted, _signal, after = '') {
      const from = checkedKey('GET', wanted);
      const names = (await storage.names()).filter((name) => name.startsWith(from) && name > prefix + after);
      for (const name of names.sort()) {
        const found = await storage.find(name);
        if (found) yield { key: name.slice(prefix.length), bytes: found.bytes, at: found.at };
      }
    },
    delete: async (key) => storage.remove(checkedKey('DELETE', key)),
    // Uploads are atomic here, so there are no incomplete ones to remove.
    sweep: async () => {},
  };
}
