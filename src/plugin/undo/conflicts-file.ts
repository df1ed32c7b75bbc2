/** Writes the conflicting rows of an undo to the file of `--conflicts`, or to standard output for `-`. */
import { randomBytes } from 'node:crypto';
import { createWriteStream, renameSync, rmSync, writeFileSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { messageOf } from '../../util/error-message.ts';
import { CommandError } from '../client/kubectl.ts';

/** Only the owner may read the file, because it holds row values. */
const MODE = 0o600;

export class ConflictsFile {
  readonly path: string;
  #isWritten = false;

  /**
   * Creates the file empty, so that a bad path is found before the restore. Throws CommandError if it exists.
   */
  constructor(path: string) {
    this.path = path;
    if (this.isStdout) return;
    try {
      writeFileSync(path, '', { flag: 'wx', mode: MODE });
    } catch (cause) {
      const exists = (cause as NodeJS.ErrnoException).code === 'EEXIST';
      throw new CommandError(
        exists
          ? `${path} exists: remove it, or choose another name`
          : `--conflicts takes a file that can be created, or - for standard output: ${messageOf(cause)}`,
        { cause },
      );
    }
  }

  get isStdout(): boolean {
    return this.path === '-';
  }

  /** Replaces the rows in the file. If that fails, the file keeps those that it had. */
  async write(rows: AsyncIterable<string> | Iterable<string>, signal: AbortSignal): Promise<void> {
    if (this.isStdout) return pipeline(rows, process.stdout, { end: false, signal });
    const part = `${this.path}.${randomBytes(3).toString('hex')}.part`;
    try {
      await pipeline(rows, createWriteStream(part, { flags: 'wx', mode: MODE }), { signal });
      renameSync(part, this.path);
      this.#isWritten = true;
    } catch (cause) {
      throw new CommandError(`${this.path} was not written: ${messageOf(cause)}`, { cause });
    } finally {
      rmSync(part, { force: true });
    }
  }

  /** Removes the file if it was never written, because an empty one would say that there is no conflict. */
  close(): void {
    if (!this.isStdout && !this.#isWritten) rmSync(this.path, { force: true });
  }
}
