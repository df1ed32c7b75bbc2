/**
 * The object storage in which modelled Jobs keep backups: in memory, or in a folder with one folder for each bucket. Names tell what goes wrong, so
 * that everybody can try it. Refusals have the words of the real client.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { toStoreError } from '../../../backup/store/answer.ts';
import { storeFrom } from '../../../backup/store/from-env.ts';
import type { Origin } from '../../../backup/store/origin.ts';
import { type Store, StoreError } from '../../../backup/store/store.ts';
import { type BlobStorage, inFolder, inMemory, type Memory } from '../store/index.ts';

type Environment = Readonly<Record<string, string | undefined>>;

interface Refusal {
  readonly status: number;
  readonly code: string;
  /** Reading still works. */
  readonly writesOnly?: boolean;
}

const NO_BUCKET: Refusal = { status: 404, code: 'NoSuchBucket' };
const BY_BUCKET: readonly (readonly [RegExp, Refusal])[] = [
  [/^(bad|missing)/, NO_BUCKET],
  [/^refused/, { status: 403, code: 'AccessDenied' }],
  [/^full/, { status: 507, code: 'InsufficientStorage', writesOnly: true }],
];
const BAD_KEY: Refusal = { status: 403, code: 'InvalidAccessKeyId' };
const AWAY: Refusal = { status: 503, code: 'ServiceUnavailable' };

export class Buckets {
  /** A store that is opened meanwhile answers every request with 503. */
  isAway = false;
  readonly #folder: string | undefined;
  /** By bucket, when there is no folder. */
  readonly #memory: Map<string, Memory>;
  readonly #buckets = new Map<string, BlobStorage>();

  /** Undefined: in memory. Then every bucket exists. */
  constructor(folder?: string, memory: Map<string, Memory> = new Map()) {
    this.#folder = folder;
    this.#memory = memory;
  }

  /** Other buckets in memory with the same content. */
  copy(): Buckets {
    return new Buckets(undefined, new Map([...this.#memory].map(([name, all]) => [name, new Map(all)])));
  }

  /** The store that the environment of a container describes. Throws a StoreError for settings that the real client refuses. */
  open(env: Environment): Store {
    storeFrom(env);
    const { STORE_BUCKET: bucket = '', STORE_PREFIX = '', AWS_ACCESS_KEY_ID: id = '' } = env;
    const lasting = /^(bad|wrong)/.test(id)
      ? BAD_KEY
      : this.#isAbsent(bucket)
        ? NO_BUCKET
        : BY_BUCKET.find(([names]) => names.test(bucket))?.[1];
    const refusal = this.isAway ? AWAY : lasting;
    const origin = { field: env.STORE_FIELD ?? 'spec.backup.store', secret: env.CREDENTIALS_SECRET };
    const prefix = STORE_PREFIX.split('/')
      .filter(Boolean)
      .map((name) => `${name}/`)
      .join('');
    return storeOn(this.#storageOf(bucket), { prefix, bucket, refusal, origin });
  }

  /** Undefined: there is no such bucket. */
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

interface Place {
  readonly bucket: string;
  readonly prefix: string;
  readonly refusal: Refusal | undefined;
  readonly origin: Origin;
}

function storeOn(storage: BlobStorage, { bucket, prefix, refusal, origin }: Place): Store {
  const ask = (method: string, key: string): string => {
    if (refusal && (method !== 'GET' || !refusal.writesOnly)) {
      throw toStoreError(`${method} ${bucket}/${prefix}${key}`, refusal, origin);
    }
    return prefix + key;
  };
  const write: Store['upload'] = async (key, body) => void (await storage.write(ask('PUT', key), body));
  return {
    put: (key, body, signal) => write(key, Readable.from([body]), signal),
    upload: write,
    async *get(key) {
      const name = ask('GET', key);
      if (!(await storage.find(name)))
        throw new StoreError('missing', `GET ${bucket}/${name}: there is no such object`);
      yield* storage.read(name);
    },
    async *list(wanted, _signal, after = '') {
      const from = ask('GET', wanted);
      const names = (await storage.names()).filter((name) => name.startsWith(from) && name > prefix + after);
      for (const name of names.sort()) {
        const found = await storage.find(name);
        if (found) yield { key: name.slice(prefix.length), bytes: found.bytes, at: found.at };
      }
    },
    delete: async (key) => storage.remove(ask('DELETE', key)),
    // an object comes whole or not at all
    sweep: async () => {},
  };
}
