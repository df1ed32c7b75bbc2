/** Serves the watcher's readiness probe and its metrics. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Permanent } from '../errors.ts';
import { messageOf } from '../util/error-message.ts';
import type { Watcher } from './watcher.ts';

/** The series with which Knative's adapter counts responses, so that one alert and panel serve both. */
const SERIES = 'http_client_request_duration_seconds_count';

const metricsOf = ({ responses }: Watcher, sink: URL): string =>
  Array.from(
    responses,
    ([status, count]) =>
      `${SERIES}{server_address="${sink.hostname}",http_response_status_code="${status}"} ${count}\n`,
  ).join('');

/** Serves until the process ends, and returns the port. Throws Permanent if it cannot listen. */
export async function serveReadinessAndMetrics(port: number, watcher: Watcher, sink: URL): Promise<number> {
  const server = createServer(({ url }, response) => {
    if (url === '/healthz') response.writeHead(watcher.isReady() ? 200 : 503).end();
    else if (url === '/metrics')
      response.writeHead(200, { 'Content-Type': 'text/plain; version=0.0.4' }).end(metricsOf(watcher, sink));
    else response.writeHead(404).end();
  });
  try {
    await once(server.listen(port), 'listening');
  } catch (cause) {
    throw new Permanent(`cannot listen on port ${port}, so set another PORT: ${messageOf(cause)}`, { cause });
  }
  return (server.address() as AddressInfo).port;
}
