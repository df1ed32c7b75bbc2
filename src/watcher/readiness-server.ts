/** Serves the watcher's readiness probe. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Permanent } from '../errors.ts';
import { messageOf } from '../util/error-message.ts';

/** Serves /healthz until the process ends, and returns the port. Throws Permanent if it cannot listen. */
export async function serveReadiness(port: number, isReady: () => boolean): Promise<number> {
  const server = createServer(({ url }, response) => {
    if (url === '/healthz') response.writeHead(isReady() ? 200 : 503).end();
    else response.writeHead(404).end();
  });
  try {
    await once(server.listen(port), 'listening');
  } catch (cause) {
    throw new Permanent(`cannot listen on port ${port}, so set another PORT: ${messageOf(cause)}`, { cause });
  }
  return (server.address() as AddressInfo).port;
}
