/** Reads a JSON document of the bucket into memory. Others may write there, so its size and time are limited. */
import { Permanent } from '../../errors.ts';
import { readAtMost } from '../store/bounds.ts';
import { type Store, StoreError } from '../store/store.ts';

const MOST_MINUTES = 5;
/** Our documents have more bytes than this for each value. Parsed, `[{},{},…]` takes twenty times its length. */
const BYTES_PER_VALUE = 32;
const BEFORE_A_VALUE: ReadonlySet<number> = new Set(Buffer.from('{[,'));

/** `most`: bytes. Throws Permanent when it is too large, and StoreError. */
export async function readDocument(
  store: Store,
  key: string,
  most: number,
  signal: AbortSignal,
): Promise<string> {
  const late = new AbortController();
  const timer = setTimeout(
    () => late.abort(new StoreError('unavailable', `${key} did not arrive within ${MOST_MINUTES} minutes`)),
    MOST_MINUTES * 60_000,
  ).unref();
  try {
    const bytes = await readAtMost(store.get(key, AbortSignal.any([signal, late.signal])), most);
    const values = most / BYTES_PER_VALUE;
    if (bytes && valuesIn(bytes) <= values) return bytes.toString();
    throw new Permanent(`${key} is damaged: it has more than ${most} bytes or ${values} values`);
  } finally {
    clearTimeout(timer);
  }
}

const valuesIn = (json: Buffer): number =>
  json.reduce((count, byte) => count + Number(BEFORE_A_VALUE.has(byte)), 0);
