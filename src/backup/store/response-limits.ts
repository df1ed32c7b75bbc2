/**
 * Limits on the responses of a store. The owner of any Mysql chooses the server, and must not be able to
 * exhaust the archiver that all namespaces share.
 */
import type { SettingsOrigin } from './error-advice.ts';
import { StoreError } from './store.ts';

/** The size limit for one page of a listing. 1,000 objects take about 400 kB. */
export const MAX_PAGE_BYTES = 2 * 1024 * 1024;
/** The size limit for a response that is neither a listing nor an object. */
export const MAX_RESPONSE_BYTES = 64 * 1024;
const MAX_PAGES = 10_000;
const MAX_LISTING_MINUTES = 30;

/** Reads a whole body. Stops and returns undefined if it exceeds `maxBytes`. */
export async function readAtMost(
  body: AsyncIterable<Uint8Array>,
  maxBytes: number,
): Promise<Buffer | undefined> {
  // Grow one buffer instead of collecting chunks. Each chunk would cost heap, and a server could send one
  // byte per chunk.
  let all = Buffer.alloc(0);
  let length = 0;
  for await (const chunk of body) {
    const needed = length + chunk.length;
    if (needed > maxBytes) return undefined;
    if (needed > all.length) all = Buffer.concat([all], Math.min(2 * needed, maxBytes));
    all.set(chunk, length);
    length = needed;
  }
  return all.subarray(0, length);
}

/**
 * Returns the value if it looks like an error code or a region, and otherwise undefined. No other text of a
 * response may appear in a message.
 */
export const asErrorCodeOrRegion = (value: unknown): string | undefined =>
  typeof value === 'string' && /^[A-Za-z][\w.-]{0,63}$/.test(value) ? value : undefined;

export interface Page<T> {
  readonly items: readonly T[];
  /** The token for the next page. Undefined or empty on the last page. */
  readonly next: string | undefined;
}

/**
 * Yields the items of all pages. Throws StoreError if the listing repeats a page or exceeds the page or time
 * limit. Time spent by the consumer does not count.
 */
export async function* paginate<T>(
  read: (token: string | undefined) => Promise<Page<T>>,
  { field }: SettingsOrigin,
): AsyncGenerator<T> {
  let token: string | undefined;
  let waited = 0;
  for (let pages = 0; pages < MAX_PAGES && waited < MAX_LISTING_MINUTES * 60_000; pages += 1) {
    const began = performance.now();
    const { items, next } = await read(token);
    waited += performance.now() - began;
    if (next && next === token) break;
    yield* items;
    if (!next) return;
    token = next;
  }
  throw new StoreError(
    'refused',
    `a listing repeats a page, or does not end within ${MAX_PAGES} pages and ${MAX_LISTING_MINUTES} minutes: check ${field}.endpoint, or delete old backups that you will never restore`,
  );
}

const SMALL_XML = 16 * 1024;
/** The maximum number of tags in an XML response. A page of 1,000 objects has about 25,000. */
const MAX_TAGS = 60_000;
/**
 * The length in characters up to which an XML tag counts as 1 towards MAX_TAGS, the limit on the cost of
 * parsing a response. Each further character counts as 1 more, and a tag with attributes as 10 more.
 */
const SHORT_TAG = 20;
const TEXT_AND_TAG =
  /[^<]{0,16384}<[^<>=!]{1,100}(?:=(?:"[^<>"]{0,200}"|'[^<>']{0,200}')[^<>=]{0,100}){0,3}>/gy;

/**
 * True if the XML is small, or has only a moderate number of short tags and texts. A size limit is not
 * enough: the AWS SDK's parser takes 32 bytes of heap for each character of a text or name, and quadratic
 * time for repeated DOCTYPEs.
 */
export function isCheapToParse(xml: Buffer): boolean {
  if (xml.length <= SMALL_XML) return true;
  const text = xml.toString('latin1').trimEnd();
  let tags = 0;
  let length = 0;
  for (const [found] of text.matchAll(TEXT_AND_TAG)) {
    const tag = found.slice(found.indexOf('<'));
    tags += 1 + Math.max(0, tag.length - SHORT_TAG) + (tag.includes('=') ? 10 : 0);
    length += found.length;
    if (tags > MAX_TAGS) return false;
  }
  return length === text.length;
}
