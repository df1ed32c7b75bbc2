/**
 * Protects the local development servers from web pages. Any page in the user's browser can reach loopback,
 * but its requests have a foreign Origin header or, with DNS rebinding, a foreign Host header.
 */
import type { IncomingMessage } from 'node:http';

/**
 * True if the request names a loopback host and does not come from a web page. With `ownPage`, requests from
 * the server's own page are accepted too.
 */
export function isLocalRequest({ headers }: IncomingMessage, ownPage = false): boolean {
  const host = headers.host ?? '';
  if (!/^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/.test(host)) return false;
  return headers.origin === undefined || (ownPage && headers.origin === `http://${host}`);
}
