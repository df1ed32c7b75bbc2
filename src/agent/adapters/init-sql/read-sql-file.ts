/**
 * Reads a file of spec.initSql in chunks, because it may decompress to far more than the agent's memory.
 * Chunks are latin1, so each character represents one byte.
 */
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';

type Chunks = AsyncIterable<string> | Iterable<string>;

export function chunksOf(path: string): AsyncIterable<string> {
  const file = createReadStream(path);
  // The callback can ignore errors, because the pipeline also passes them to the reader of its last stream.
  const text = path.endsWith('.gz') ? pipeline(file, createGunzip(), () => undefined) : file;
  return text.setEncoding('latin1');
}

const UNLOGGED = /(sql_log_bin|gtid_purged)`?[ \t\r\v\f]*:?=/i;
/**
 * Matches a line that holds a comment or row data, and is therefore not searched for variable assignments.
 */
const NO_SETTING = /^[ \t]*(--|#|insert|\()/i;
/**
 * The number of characters kept at each end of a long line that continues in the next chunk. It is enough to
 * recognise a comment at the start, and an assignment to sql_log_bin or gtid_purged that the chunk boundary
 * splits.
 */
const KEPT_CHARS = 32;

/**
 * Returns the number of the first line that sets sql_log_bin or gtid_purged, and so keeps writes out of the
 * binary log. It always reads to the end, so that a corrupt file causes an error.
 */
export async function firstLineBypassingBinlog(chunks: Chunks): Promise<number | undefined> {
  let number = 1;
  let unfinished = '';
  let found: number | undefined;
  for await (const chunk of chunks) {
    if (found !== undefined) continue;
    const lines = (unfinished + chunk).split('\n');
    const index = lines.findIndex((line) => !NO_SETTING.test(line) && UNLOGGED.test(line));
    if (index >= 0) found = number + index;
    number += lines.length - 1;
    unfinished = shortened(lines.at(-1) ?? '');
  }
  return found;
}

function shortened(line: string): string {
  if (NO_SETTING.test(line)) return '#';
  const text = line.replace(/[ \t\r\v\f]{2,}/g, ' ');
  return text.length > 2 * KEPT_CHARS ? `${text.slice(0, KEPT_CHARS)}…${text.slice(-KEPT_CHARS)}` : text;
}

/**
 * Yields a file's bytes with CRLF converted to LF, as `mysql < file` does; --binary-mode would keep the CR. A
 * file that contains NUL is binary and is passed unchanged.
 */
export async function* statementsOf(read: () => Chunks): AsyncGenerator<Buffer> {
  const isBinary = await hasNul(read());
  let held = '';
  for await (const chunk of read()) {
    let text = chunk;
    if (!isBinary) {
      text = (held + chunk).replaceAll('\r\n', '\n');
      held = text.endsWith('\r') ? '\r' : '';
      if (held) text = text.slice(0, -1);
    }
    yield Buffer.from(text, 'latin1');
  }
}

async function hasNul(chunks: Chunks): Promise<boolean> {
  for await (const chunk of chunks) if (chunk.includes('\0')) return true;
  return false;
}
