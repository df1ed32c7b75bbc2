/** The files of the data volume. It may hang, so each function has one call under way at a time, in Node's thread pool. */
import { randomBytes } from 'node:crypto';
import { access } from 'node:fs';
import { lstat, readdir, readFile, stat, statfs, writeFile } from 'node:fs/promises';
import { extname, join, resolve } from 'node:path';
import { type BinaryLog, type FileSystem, MIB } from '../tasks/storage/volume.ts';

export const logName = (number: number): string => `binlog.${String(number).padStart(6, '0')}`;

/** Files come and go while the server runs, and lost+found is root's. */
const absent = (): undefined => undefined;

/** It is asked in each tick, and this form makes no promise reject. */
export const exists = (path: string): Promise<boolean> =>
  new Promise((done) => access(path, (error) => done(!error)));

export async function fileSystemOf(folder: string): Promise<FileSystem> {
  // early releases of Node 24 have only bsize, which is the same on most file systems
  const { bsize, frsize = bsize, blocks, bfree, bavail } = await statfs(folder);
  return { size: (blocks - bfree + bavail) * frsize, free: bavail * frsize };
}

/** Not by SHOW BINARY LOGS: it hangs on a full volume. */
export async function logsIn(data: string): Promise<BinaryLog[]> {
  const index = await readFile(join(data, 'binlog.index'), 'utf8').catch(absent);
  const logs: BinaryLog[] = [];
  for (const name of index?.split('\n').filter(Boolean) ?? []) {
    const file = await stat(resolve(data, name)).catch(absent);
    if (file) logs.push({ number: Number(extname(name).slice(1)), size: file.size });
  }
  return logs;
}

/** The bytes that they take on the disk, as `du` counts them. */
export async function sizeOfFilesIn(path: string): Promise<number> {
  const file = await lstat(path).catch(absent);
  let size = 512 * (file?.blocks ?? 0);
  if (file?.isDirectory())
    for (const name of (await readdir(path).catch(absent)) ?? [])
      size += await sizeOfFilesIn(`${path}/${name}`);
  return size;
}

/** Random, so that no file system compresses it. */
export async function ensureReserve(path: string): Promise<void> {
  const file = await stat(path).catch(absent);
  if (file?.size !== MIB) await writeFile(path, randomBytes(MIB)).catch(absent);
}
