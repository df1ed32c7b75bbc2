/**
 * Accesses the files of the data volume. The volume may hang, so each function makes one asynchronous call at
 * a time, and blocks at most one thread of Node's pool.
 */
import { randomBytes } from 'node:crypto';
import { access } from 'node:fs';
import { lstat, readdir, readFile, stat, statfs, writeFile } from 'node:fs/promises';
import { extname, join, resolve } from 'node:path';
import { type BinaryLog, type FileSystem, MIB } from '../tasks/storage/volume-measurement-types.ts';

export const logName = (number: number): string => `binlog.${String(number).padStart(6, '0')}`;

/**
 * Ignores a file system error. Errors are expected, because files come and go while the server runs, and only
 * root can read lost+found.
 */
const absent = (): undefined => undefined;

/**
 * Returns whether a path exists. This runs every second, so it uses the callback API to avoid the cost of a
 * rejected promise.
 */
export const exists = (path: string): Promise<boolean> =>
  new Promise((done) => access(path, (error) => done(!error)));

export async function fileSystemOf(folder: string): Promise<FileSystem> {
  // Node 26.0 reports only bsize, which equals frsize on most file systems.
  const { bsize, frsize = bsize, blocks, bfree, bavail } = await statfs(folder);
  return { size: (blocks - bfree + bavail) * frsize, free: bavail * frsize };
}

/**
 * Lists the binary logs and their sizes from the index file, because SHOW BINARY LOGS hangs on a full volume.
 */
export async function logsIn(data: string): Promise<BinaryLog[]> {
  const index = await readFile(join(data, 'binlog.index'), 'utf8').catch(absent);
  const logs: BinaryLog[] = [];
  for (const name of index?.split('\n').filter(Boolean) ?? []) {
    const file = await stat(resolve(data, name)).catch(absent);
    if (file) logs.push({ number: Number(extname(name).slice(1)), size: file.size });
  }
  return logs;
}

/** Returns the disk usage in bytes of all files under `path`, as `du` counts it. */
export async function sizeOfFilesIn(path: string): Promise<number> {
  const file = await lstat(path).catch(absent);
  let size = 512 * (file?.blocks ?? 0);
  if (file?.isDirectory())
    for (const name of (await readdir(path).catch(absent)) ?? [])
      size += await sizeOfFilesIn(`${path}/${name}`);
  return size;
}

/**
 * Creates a 1 MiB file that reserves space for a purge on a full volume. Its content is random, so that no
 * file system can compress it.
 */
export async function ensureReserveFile(path: string): Promise<void> {
  const file = await stat(path).catch(absent);
  if (file?.size !== MIB) await writeFile(path, randomBytes(MIB)).catch(absent);
}
