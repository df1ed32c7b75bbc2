/** Keeps the server's response to SHOW WARNINGS, and answers that statement and SHOW ERRORS from it. */
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { Reader, raw } from '../protocol/bytes.ts';
import { FULL_PACKET_BYTES, HEADER_BYTES } from '../protocol/constants.ts';
import { parseRow } from '../protocol/ok-error-and-row-packets.ts';
import type { ShowWarnings } from './statement-forms.ts';

/** The limit for each client. Messages repeat, so the 1,024 that a server keeps by default usually fit. */
const MAX_COMPRESSED_BYTES = 16 * 1024;

export interface SavedWarnings {
  /** The compressed packets. They are a string, because a Buffer would keep all of zlib's output block. */
  readonly packets: string;
  readonly rows: number;
}

/** Returns undefined if the response is too large to keep. */
export function savedWarnings(response: Buffer, rows: number): SavedWarnings | undefined {
  const packets = deflateRawSync(response).toString('latin1');
  return packets.length <= MAX_COMPRESSED_BYTES ? { packets, rows } : undefined;
}

/** True for a row of the level Error. Its text has NUL bytes if results are in UTF-16 or UTF-32. */
const isError = (row: Buffer): boolean => parseRow(row)[0]?.replaceAll('\0', '') === 'Error';

/** Returns the payloads of the response to the statement. */
export function answerFrom(
  { packets, rows }: SavedWarnings,
  { onlyErrors, offset, limit }: ShowWarnings,
): Buffer[] {
  const all: Buffer[] = [];
  for (const reader = new Reader(inflateRawSync(raw(packets))); !reader.isAtEnd;)
    all.push(reader.bytes(reader.int(HEADER_BYTES) & FULL_PACKET_BYTES));
  const shown = all.slice(-1 - rows, -1).filter((row) => !onlyErrors || isError(row));
  return [...all.slice(0, -1 - rows), ...shown.slice(offset, offset + limit), ...all.slice(-1)];
}
