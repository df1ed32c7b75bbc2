/**
 * Builds reproducible tar archives. Every entry has owner root and time zero, so the same content gives the
 * same bytes.
 */
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';

export interface Entry {
  /** The entry's path in the archive, without a leading slash. */
  readonly path: string;
  readonly mode: number;
  readonly type: 'file' | 'directory';
  readonly content?: Buffer;
}

export function tarball(entries: readonly Entry[]): Promise<Buffer> {
  const archive = pack();
  for (const { path, mode, type, content = Buffer.alloc(0) } of entries)
    archive.entry(
      { name: type === 'directory' ? `${path}/` : path, mode, type, mtime: new Date(0) },
      content,
    );
  archive.finalize();
  return buffer(archive);
}
