/**
 * Stores the objects of a fake bucket, either in memory or as files in a folder where a user can inspect
 * them.
 */
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';

export interface BlobInfo {
  readonly bytes: number;
  readonly at: Date;
  /** A value that changes with each write of the object, and serves as its ETag. */
  readonly tag: string;
}

export interface BlobStorage {
  /** Writes an object atomically, so that a failed write leaves no partial object. */
  write(name: string, body: AsyncIterable<Uint8Array>): Promise<BlobInfo>;
  /** Reads an object's bytes from offset `from` (inclusive) to `to` (exclusive). */
  read(name: string, from?: number, to?: number): AsyncIterable<Uint8Array>;
  find(name: string): Promise<BlobInfo | undefined>;
  remove(name: string): Promise<void>;
  names(): Promise<readonly string[]>;
}

/** The objects of an in-memory bucket, by key. */
export type Memory = Map<string, BlobInfo & { readonly content: Buffer }>;

export function inMemory(all: Memory = new Map()): BlobStorage {
  let writes = 0;
  return {
    async write(name, body) {
      const content = await buffer(body);
      writes += 1;
      const kept = { content, bytes: content.length, at: new Date(), tag: `write-${writes}` };
      all.set(name, kept);
      return kept;
    },
    async *read(name, from, to) {
      const content = all.get(name)?.content.subarray(from, to);
      if (content?.length) yield content;
    },
    find: async (name) => all.get(name),
    remove: async (name) => void all.delete(name),
    names: async () => [...all.keys()],
  };
}

/**
 * Returns a storage that keeps each object as a file. Unlike S3, it cannot hold both the keys `a` and `a/b`.
 */
export function inFolder(folder: string): BlobStorage {
  const find = async (name: string): Promise<BlobInfo | undefined> => {
    const found = await stat(join(folder, name), { bigint: true }).catch(() => undefined);
    if (!found?.isFile()) return undefined;
    // Each write replaces the file with a new one, so the inode number changes.
    return { bytes: Number(found.size), at: found.mtime, tag: `${found.ino}-${found.mtimeNs}` };
  };
  let writes = 0;
  return {
    async write(name, body) {
      const path = join(folder, name);
      writes += 1;
      const half = join(folder, `${PARTIAL_FILE_PREFIX}${process.pid}-${writes}`);
      await mkdir(dirname(path), { recursive: true });
      try {
        await pipeline(body, createWriteStream(half));
        await rename(half, path);
      } finally {
        await rm(half, { force: true });
      }
      return (await find(name)) as BlobInfo;
    },
    async *read(name, from = 0, to = Number.POSITIVE_INFINITY) {
      if (to > from) yield* createReadStream(join(folder, name), { start: from, end: to - 1 });
    },
    find,
    remove: (name) => rm(join(folder, name), { force: true }),
    async names() {
      const entries = await readdir(folder, { recursive: true, withFileTypes: true });
      return entries
        .filter((entry) => entry.isFile() && !entry.name.startsWith(PARTIAL_FILE_PREFIX))
        .map((entry) => relative(folder, join(entry.parentPath, entry.name)));
    },
  };
}

/** The name prefix of a temporary file that is still being written. */
const PARTIAL_FILE_PREFIX = '.half-';
