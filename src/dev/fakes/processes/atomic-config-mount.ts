/**
 * Maintains a directory like a mounted ConfigMap or Secret. As with a real kubelet, all files change
 * atomically, so a reader never sees a partial update.
 */
import {
  mkdirSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

export type Files = Readonly<Record<string, string | Buffer>>;

/** The name of the symlink to the current version of the files. Each visible file is a link through it. */
const CURRENT = '..data';

export class Mount {
  readonly folder: string;
  #files: Files = {};
  #version = 0;

  constructor(folder: string) {
    this.folder = folder;
    mkdirSync(folder, { recursive: true });
  }

  /** Replaces the directory's files atomically, unless they are unchanged. */
  update(files: Files): void {
    if (isSame(files, this.#files)) return;
    this.#version += 1;
    const next = `..${this.#version}`;
    const link = `${CURRENT}.new`;
    const current = join(this.folder, CURRENT);
    mkdirSync(join(this.folder, next), { mode: 0o700 });
    for (const [name, content] of Object.entries(files))
      writeFileSync(join(this.folder, next, name), content, { mode: 0o600 });
    const before = this.#version === 1 ? undefined : readlinkSync(current);
    symlinkSync(next, join(this.folder, link));
    renameSync(join(this.folder, link), current);
    for (const name of readdirSync(this.folder))
      if (!name.startsWith('..') && !(name in files)) rmSync(join(this.folder, name));
    for (const name of Object.keys(files))
      if (!(name in this.#files)) symlinkSync(join(CURRENT, name), join(this.folder, name));
    if (before) rmSync(join(this.folder, before), { recursive: true });
    this.#files = files;
  }
}

const isSame = (a: Files, b: Files): boolean =>
  Object.keys(a).length === Object.keys(b).length &&
  Object.entries(a).every(([name, content]) => {
    const other = b[name];
    return other !== undefined && Buffer.from(content).equals(Buffer.from(other));
  });
