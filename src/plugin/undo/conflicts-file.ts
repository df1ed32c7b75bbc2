/** Writes the conflicting rows of an undo to the file of `--conflicts`, or to standard output for `-`. */
import { randomBytes } from 'node:crypto';
import {
  closeSync,
  createWriteStream,
  existsSync,
  linkSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { messageOf } from '../../util/error-message.ts';
import { CommandError } from '../client/kubectl.ts';

/** Only the owner may read the file, because it holds row values. */
const MODE = 0o600;

/** The beginning of each line that an undo writes. */
const LINE_START = '{"database":';

/** True if the file is empty or begins with a conflict, so that an earlier undo has written it. */
function isOfEarlierRun(path: string): boolean {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) return false;
  const [file, start] = [openSync(path, 'r'), Buffer.alloc(LINE_START.length)];
  try {
    return readSync(file, start) === 0 || start.toString() === LINE_START;
  } finally {
    closeSync(file);
  }
}

/** Gives a file the first free name among PATH.1, PATH.2 and so on. It may be the last copy of old values. */
function keepCopyOf(path: string): void {
  let number = 1;
  while (existsSync(`${path}.${number}`)) number += 1;
  if (statSync(path).size > 0) linkSync(path, `${path}.${number}`);
}

export class ConflictsFile {
  readonly path: string;
  #isWritten = false;
  #isOfEarlierRun = false;

  /**
   * Creates the file empty, so that a bad path is found before the restore. Throws CommandError if it exists,
   * unless an earlier run has written it, because the same command must be able to go on.
   */
  constructor(path: string) {
    this.path = path;
    if (this.isStdout) return;
    try {
      this.#isOfEarlierRun = isOfEarlierRun(path);
      if (!this.#isOfEarlierRun) writeFileSync(path, '', { flag: 'wx', mode: MODE });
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
      if (this.#isOfEarlierRun && !this.#isWritten) keepCopyOf(this.path);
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
    if (!this.isStdout && !this.#isWritten && !this.#isOfEarlierRun) rmSync(this.path, { force: true });
  }
}
