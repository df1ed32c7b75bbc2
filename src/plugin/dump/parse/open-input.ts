/** Opens a dump from a file or a pipe so that it can be read several times, and decompresses gzip. */
import { randomUUID } from 'node:crypto';
import { type FileHandle, open, unlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline, type Readable } from 'node:stream';
import { createGunzip, createGzip } from 'node:zlib';
import { CommandError } from '../../client/kubectl.ts';

type Chunks = AsyncIterable<Buffer>;

export interface DumpInput {
  /** Returns the uncompressed bytes of the dump. Each call starts from the beginning. */
  read(): Chunks;
  close(): Promise<void>;
}

const piped = (format: string, command: string): string =>
  `it is a ${format} file: pipe it through ${command}, and import -`;
const OTHER_FORMATS: readonly (readonly [RegExp, string])[] = [
  [/^504b0304/, piped('zip', 'funzip')],
  [/^425a68/, piped('bzip2', 'bzcat')],
  [/^fd377a585a/, piped('.xz', 'xzcat')],
  [/^28b52ffd/, piped('zstd', 'zstdcat')],
  [/^.{514}7573746172(00|202000)/, 'it is a tar archive: unpack it first'],
  [
    /^(fffe|feff|..00..00|00..00..)/,
    "it is in UTF-16. PowerShell's > writes that, and damages data that are not ASCII: dump again with --result-file",
  ],
];

/**
 * Converts a file system or zlib error to a CommandError, since the user can fix it. Returns other errors
 * unchanged.
 */
export function asCommandError(error: unknown): unknown {
  if (!(error instanceof Error && 'errno' in error && 'code' in error)) return error;
  const isGzip = String(error.code).startsWith('Z_');
  return new CommandError(
    isGzip ? `the gzip data are truncated or damaged: ${error.message}` : error.message,
    {
      cause: error,
    },
  );
}

/** Returns the first 512 bytes of a stream, and a stream that still yields all its bytes. */
async function peek(chunks: Chunks): Promise<readonly [Buffer, Chunks]> {
  const iterator = chunks[Symbol.asyncIterator]();
  let head = Buffer.alloc(0);
  while (head.length < 512) {
    const { done, value } = await iterator.next();
    if (done) break;
    head = Buffer.concat([head, value]);
  }
  async function* all(): Chunks {
    yield head;
    yield* { [Symbol.asyncIterator]: () => iterator };
  }
  return [head.subarray(0, 512), all()];
}

async function* unpacked(chunks: Chunks): Chunks {
  const [head, all] = await peek(chunks);
  const magic = head.toString('hex');
  const refusal = OTHER_FORMATS.find(([start]) => start.test(magic));
  if (refusal) throw new CommandError(refusal[1]);
  // The pipeline's callback can ignore errors, because the gunzip stream passes them on to its reader.
  yield* magic.startsWith('1f8b') ? unpacked(pipeline(all, createGunzip(), () => undefined)) : all;
}

function fromFile(file: FileHandle): DumpInput {
  async function* chunks(): Chunks {
    for (let position = 0; ;) {
      const { buffer, bytesRead } = await file.read({ buffer: Buffer.allocUnsafe(1 << 16), position });
      if (bytesRead === 0) return;
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  }
  return { read: () => unpacked(chunks()), close: () => file.close() };
}

/**
 * Saves piped input to a temporary file, because the whole dump is checked before it is loaded. The file is
 * compressed, since the temporary folder may be in memory.
 */
async function fromPipe(pipe: Readable): Promise<DumpInput> {
  let file: FileHandle | undefined;
  try {
    const path = join(tmpdir(), `kubectl-mysql-${randomUUID()}`);
    file = await open(path, 'wx+', 0o600);
    // Unlink the open file, so that it disappears however the process ends.
    await unlink(path);
    await writeFile(
      file,
      pipeline(unpacked(pipe), createGzip({ level: 1 }), () => undefined),
    );
    return fromFile(file);
  } catch (cause) {
    pipe.destroy();
    await file?.close();
    if (!(cause instanceof Error && 'syscall' in cause && /^(open|write)$/.test(String(cause.syscall))))
      throw cause;
    throw new CommandError(
      `it cannot be kept in ${tmpdir()} for checking (${cause.message}): set TMPDIR to a folder with room for it, or import a file`,
      { cause },
    );
  }
}

/** Opens the dump at `path`, or standard input if `path` is `-`. */
export async function openDumpInput(path: string): Promise<DumpInput> {
  if (path === '-') return fromPipe(process.stdin);
  const file = await open(path);
  return (await file.stat()).isFile() ? fromFile(file) : fromPipe(file.createReadStream());
}
