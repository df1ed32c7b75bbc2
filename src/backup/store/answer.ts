/** Converts an error response of S3 or STS to a StoreError. */
import { wellFormed } from './bounds.ts';
import { type Origin, wayOut } from './origin.ts';
import { StoreError, type StoreFailure } from './store.ts';

/** The fields of an error response, as the server sent them and not yet validated. */
export interface Refusal {
  readonly status: number;
  readonly code?: unknown;
  /** The bucket's real region, if the response names it. */
  readonly region?: unknown;
}

/**
 * Converts an S3 error response to a StoreError with advice for its code. `what` describes the request in the
 * message.
 */
export function toStoreError(what: string, refusal: Refusal, origin: Origin): StoreError {
  const code = wellFormed(refusal.code);
  const stranger = `This is not an S3 response, or too large for one: is ${origin.field}.endpoint right?`;
  return refusedWith(what, refusal, code ? wayOut(code, origin, wellFormed(refusal.region)) : stranger);
}

/**
 * Builds a StoreError from a response's status and code, and appends `advice` if retrying cannot help. The
 * message quotes no other text of the response, because the endpoint may be a server that the Mysql's owner
 * is not allowed to read.
 */
export function refusedWith(what: string, refusal: Refusal, way: string | undefined): StoreError {
  const code = wellFormed(refusal.code);
  const reason = reasonOf(refusal.status, code);
  const said = `${what}: ${refusal.status}${code ? ` ${code}` : ''}`;
  return new StoreError(reason, way && reason === 'refused' ? `${said}. ${way}` : said, code ? { code } : {});
}

/**
 * Error codes that are transient despite their status 400: the connection was too slow for the store, or STS
 * is busy or cannot reach the cluster's OIDC provider.
 */
const PASSING_CODES: ReadonlySet<string | undefined> = new Set([
  'RequestTimeout',
  'IDPCommunicationError',
  'Throttling',
  'ThrottlingException',
]);
/** The HTTP statuses below 500 after which a retry may succeed. */
const PASSING: ReadonlySet<number> = new Set([408, 409, 429]);
/** The 5xx statuses that are not retried: 501 (not implemented) and 507 (the store is full). */
const LASTING: ReadonlySet<number> = new Set([501, 507]);

function reasonOf(status: number, code: string | undefined): StoreFailure {
  if (code === 'NoSuchKey') return 'missing';
  if (PASSING.has(status) || PASSING_CODES.has(code)) return 'unavailable';
  return status >= 500 && !LASTING.has(status) ? 'unavailable' : 'refused';
}
