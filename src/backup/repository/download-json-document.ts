/**
 * Downloads a JSON document from the bucket. Others may write to the bucket, so the size and the download
 * time are limited.
 */

import { Permanent } from '../../errors.ts';
import { anySignal } from '../../util/any-signal.ts';
import { readAtMost } from '../store/response-limits.ts';
import { type Store, StoreError } from '../store/store.ts';

const TIMEOUT_MINUTES = 5;
/**
 * A document may contain one JSON value for this many bytes of its size limit, which valid documents never
 * reach. The number of values is limited as well as the size, because `[{},{},…]` takes twenty times its
 * length in memory once parsed.
 */
const BYTES_PER_VALUE = 32;
const BEFORE_A_VALUE: ReadonlySet<number> = new Set(Buffer.from('{[,'));

/**
 * Returns the text of a document. Throws Permanent if it exceeds `maxBytes` or has too many values, and
 * StoreError if the download fails.
 */
export async function readDocument(
  store: Store,
  key: string,
  maxBytes: number,
  signal: AbortSignal,
): Promise<string> {
  const late = new AbortController();
  const timer = setTimeout(
    () =>
      late.abort(new StoreError('unavailable', `${key} did not arrive within ${TIMEOUT_MINUTES} minutes`)),
    TIMEOUT_MINUTES * 60_000,
  ).unref();
  try {
    const bytes = await readAtMost(store.get(key, anySignal([signal, late.signal])), maxBytes);
    const values = maxBytes / BYTES_PER_VALUE;
    if (bytes && valuesIn(bytes) <= values) return bytes.toString();
    throw new Permanent(`${key} is damaged: it has more than ${maxBytes} bytes or ${values} values`);
  } finally {
    clearTimeout(timer);
  }
}

const valuesIn = (json: Buffer): number =>
  json.reduce((count, byte) => count + Number(BEFORE_A_VALUE.has(byte)), 0);
