/** What an answer of S3 or STS means when it is not the wanted one. */
import { text } from 'node:stream/consumers';
import { type Origin, wayOut } from './origin.ts';
import type { HttpAnswer } from './sender.ts';
import { StoreError, type StoreFailure } from './store.ts';
import { textOf } from './xml.ts';

/** The whole body. */
export const readText = ({ body }: HttpAnswer): Promise<string> => text(body);

/** `what`: the request, for a person. `content`: the body of the answer. */
export function toStoreError(
  what: string,
  { status, headers }: HttpAnswer,
  content: string,
  origin: Origin,
): StoreError {
  const code = textOf(content, 'Code');
  // a proxy in between, or a server that is no S3, answers in its own words
  const words =
    textOf(content, 'Message') ??
    content
      .replace(/<[^>]*>|\s+/g, ' ')
      .trim()
      .slice(0, 300);
  const region = textOf(content, 'Region') ?? String(headers['x-amz-bucket-region'] ?? '');
  const said = `${what}: ${[status, code, words].filter(Boolean).join(' ').replace(/\.$/, '')}`;
  const reason = reasonOf(status, code);
  const stranger = reason === 'refused' && `This is not an S3 response: is ${origin.field}.endpoint right?`;
  const way = code ? wayOut(code, origin, region) : stranger;
  return new StoreError(reason, way ? `${said}. ${way}` : said, code ? { code } : {});
}

/** Statuses below 500 after which the same request may succeed. */
const PASSING: ReadonlySet<number> = new Set([408, 409, 429]);
/** 501 says that the store cannot do it, 507 that its disk is full: waiting helps neither. */
const LASTING: ReadonlySet<number> = new Set([501, 507]);

function reasonOf(status: number, code: string | undefined): StoreFailure {
  if (code === 'NoSuchKey') return 'missing';
  // the connection was too slow for the store, which it says with a 400
  if (PASSING.has(status) || code === 'RequestTimeout') return 'unavailable';
  return status >= 500 && !LASTING.has(status) ? 'unavailable' : 'refused';
}
