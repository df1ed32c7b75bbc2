/** The bytes of a dump: from a file or a pipe, plain or gzip. */
import { randomUUID } from 'node:crypto';
import { type FileHandle, open, unlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline, type Readable } from 'node:stream';
import { createGunzip, createGzip } from 'node:zlib';
import { CommandError } from '../../client/kubectl.ts';

type Chunks = AsyncIterable<Buffer>;

export interface Source {
  /** From the start, each time. */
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

/** Errors of files and of zlib are the user's to mend. */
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

/** The first bytes, and all of them. */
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
  // errors reach the reader through the last stream
  yield* magic.startsWith('1f8b') ? unpacked(pipeline(all, createGunzip(), () => undefined)) : all;
}

function fromFile(file: FileHandle): Source {
  async function* chunks(): Chunks {
    for (let position = 0; ; ) {
      const { buffer, bytesRead } = await file.read({ buffer: Buffer.allocUnsafe(1 << 16), position });
      if (bytesRead === 0) return;
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  }
  return { read: () => unpacked(chunks()), close: () => file.close() };
}

/** A dump is checked to its end before anything is written, so it goes to a temporary file. Compressed, because that may be in memory. */
async function fromPipe(pipe: Readable): Promise<Source> {
  let file: FileHandle | undefined;
  try {
    const path = join(tmpdir(), `kubectl-mysql-${randomUUID()}`);
    file = await open(path, 'wx+', 0o600);
    // without a name, it is gone however this program ends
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

/** `-` is standard input. */
export async function openSource(path: string): Promise<Source> {
  if (path === '-') return fromPipe(process.stdin);
  const file = await open(path);
  return (await file.stat()).isFile() ? fromFile(file) : fromPipe(file.createReadStream());
}
