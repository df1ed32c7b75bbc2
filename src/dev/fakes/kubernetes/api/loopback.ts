/**
 * Who may speak to a server that is for the person on this machine. A web page that is open in the same browser reaches loopback, too: it shows by its
 * Origin, or by a name of its own that leads here.
 */
import type { IncomingMessage } from 'node:http';

/** `ownPage`: the server has a page, which may speak to it. */
export function isFromHere({ headers }: IncomingMessage, ownPage = false): boolean {
  const host = headers.host ?? '';
  if (!/^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/.test(host)) return false;
  return headers.origin === undefined || (ownPage && headers.origin === `http://${host}`);
}
