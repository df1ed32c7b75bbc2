/** Gives a pod's volume a real size limit by mounting a tmpfs on it. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const MIB = 2 ** 20;

export class SmallVolume implements Disposable {
  readonly path: string;

  /** Mounts a tmpfs of `mib` MiB on the folder, and keeps its content. No server may be using it yet. */
  constructor(path: string, mib: number) {
    this.path = path;
    const content = `${path}.before`;
    renameSync(path, content);
    try {
      mkdirSync(path);
      execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${mib}m`, 'tmpfs', path], { stdio: 'pipe' });
      // Fill the holes of sparse files, because mysqld aborts if a write into one finds the volume full.
      execFileSync('cp', ['-RT', '--preserve=mode', '--sparse=never', content, path]);
    } finally {
      rmSync(content, { recursive: true });
    }
  }

  get freeBytes(): number {
    const { bavail, bsize } = statfsSync(this.path);
    return bavail * bsize;
  }

  /** Unmounts the volume lazily, because its server may still be running. */
  [Symbol.dispose](): void {
    execFileSync('umount', ['--lazy', this.path]);
  }
}

/** The reason to skip a test if this machine cannot mount a tmpfs, or else false. */
export const noTmpfs: string | false = (() => {
  const folder = mkdtempSync(join(tmpdir(), 'volume-'));
  try {
    using _ = new SmallVolume(folder, 1);
    return false;
  } catch (error) {
    return `no tmpfs can be mounted here: ${error instanceof Error ? error.message : error}`;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
})();
