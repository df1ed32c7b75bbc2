/**
 * Selects the files of a data directory that a backup must contain. After a clean shutdown, mysqld was
 * observed to recreate all the others. Some folders must exist even when empty: without `#innodb_redo` the
 * server does not start, and without `performance_schema` it has no clone plugin.
 */
import { type Dirent, existsSync } from 'node:fs';
import { lstat, opendir, rm, unlink } from 'node:fs/promises';
import { join } from 'node:path';

export interface Entry {
  /** The path relative to the data directory, separated by slashes. */
  readonly path: string;
  readonly type: 'file' | 'directory';
  readonly mode: number;
  /** The size in bytes, or 0 for a directory. */
  readonly size: number;
}

/**
 * Matches the top-level files that a backup omits: logs, temporary files, and files that each server
 * generates for itself.
 */
const RECREATED_FILES =
  /^(auto\.cnf|ib_buffer_pool|ib_logfile\d+|ibtmp\d+|(binlog|relay)[-.].*|.*\.(pem|dblwr|pid|lock|err))$/;
/**
 * Matches tablespace files, which are always backed up. Users name general and undo tablespaces, so such a
 * name could look like that of a log.
 */
const TABLESPACE = /\.ib[du]$/;
const EMPTIED = ['#clone', '#innodb_redo', '#innodb_temp'];
/** The file system's own directory, which a backup omits. */
const LOST_AND_FOUND = 'lost+found';

/**
 * Yields the files and directories to back up, each directory before its content. They are streamed because
 * there may be 100,000 tables.
 */
export async function* entriesToKeep(data: string, folder = ''): AsyncGenerator<Entry> {
  for await (const found of await opendir(join(data, folder), { bufferSize: 512 })) {
    if (folder === '' && !isKept(found)) continue;
    const path = folder === '' ? found.name : `${folder}/${found.name}`;
    if (found.isDirectory()) {
      yield { path, type: 'directory', mode: (await lstat(join(data, path))).mode, size: 0 };
      if (folder !== '' || !EMPTIED.includes(found.name)) yield* entriesToKeep(data, path);
    } else if (found.isFile()) {
      const { mode, size } = await lstat(join(data, path));
      yield { path, type: 'file', mode, size };
    } else if (found.isSymbolicLink()) {
      throw new Error(
        `${path} is a symbolic link: a backup cannot hold tables that lie outside of the data directory`,
      );
    }
    // Other entries, such as sockets, matter only to a running server and are skipped.
  }
}

const isKept = (found: Dirent): boolean =>
  found.isDirectory()
    ? found.name !== LOST_AND_FOUND
    : TABLESPACE.test(found.name) || !RECREATED_FILES.test(found.name);

/** Returns the total size of the files to back up, and the approximate size of their tar stream. */
export async function lengthOf(data: string): Promise<{ readonly bytes: number; readonly inTar: number }> {
  let bytes = 0;
  let inTar = 0;
  for await (const { size } of entriesToKeep(data)) {
    bytes += size;
    inTar += TAR_BLOCK_BYTES + Math.ceil(size / TAR_BLOCK_BYTES) * TAR_BLOCK_BYTES;
  }
  return { bytes, inTar };
}

/** The size of a tar block in bytes. A header takes one block, and contents are padded to whole blocks. */
const TAR_BLOCK_BYTES = 512;

/**
 * Removes a folder recursively, if it exists. Files are deleted one at a time, because Node's recursive `rm`
 * takes 600 MiB for 100,000 files.
 */
export async function removeFolder(folder: string): Promise<void> {
  if (existsSync(folder)) {
    for await (const found of await opendir(folder)) {
      const path = join(folder, found.name);
      await (found.isDirectory() ? removeFolder(path) : unlink(path));
    }
  }
  // Remove the folder itself, and any entry that was missed because the directory changed while it was read.
  await rm(folder, { recursive: true, force: true });
}
