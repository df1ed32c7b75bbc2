/** The text of a file of spec.initSql, in chunks: it may unpack to far more than the agent's memory. Each character stands for a byte. */
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';

type Chunks = AsyncIterable<string> | Iterable<string>;

export function chunksOf(path: string): AsyncIterable<string> {
  const file = createReadStream(path);
  // the reader gets each error from the last stream
  const text = path.endsWith('.gz') ? pipeline(file, createGunzip(), () => undefined) : file;
  return text.setEncoding('latin1');
}

const UNLOGGED = /(sql_log_bin|gtid_purged)`?[ \t\r\v\f]*:?=/i;
/** A comment, or rows. */
const NO_SETTING = /^[ \t]*(--|#|insert|\()/i;
/** Characters at each end of an unfinished line: enough for both patterns. */
const KEPT = 32;

/** The number of the first line that takes writes out of the binary log. Reads to the end, so that a damaged file rejects. */
export async function unloggedLine(chunks: Chunks): Promise<number | undefined> {
  let [number, unfinished] = [1, ''];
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
  return text.length > 2 * KEPT ? `${text.slice(0, KEPT)}…${text.slice(-KEPT)}` : text;
}

/** As `mysql < file` reads them: --binary-mode would keep the CR of each CRLF. A file with NUL is binary, and stays as it is. */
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
