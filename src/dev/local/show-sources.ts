/** Prints the state of MysqlSources under `npm start`, and the events that they send to a built-in sink. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SOURCE_KIND } from '../../api/object-names-labels-and-ports.ts';
import { type MysqlSource, readyConditionOf } from '../../api/source.ts';
import type { EmbeddedCluster } from '../fakes/embedded-cluster.ts';
import type { Printer } from './output/printer.ts';

/** The `sink.uri` whose events are printed. On a real cluster, Knative's event-display can have this name. */
export const EVENT_DISPLAY = 'http://event-display.default.svc/';

export async function serveEventDisplay(show: Printer): Promise<AsyncDisposable & { readonly url: string }> {
  const server = createServer((request, response) => {
    const { 'ce-type': type, 'ce-subject': subject, 'ce-id': id } = request.headers;
    text(request).then(
      (data) => {
        show.change({ type: `${type}`, subject: `${subject}`, id: `${id}`, data });
        response.writeHead(202).end();
      },
      () => response.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    async [Symbol.asyncDispose]() {
      server.close().closeAllConnections();
    },
  };
}

/** Prints the Ready condition of a MysqlSource whenever its message changes. */
export function showSources({ api }: EmbeddedCluster, show: Printer, hasRealServers: boolean): () => void {
  return api.onChange(({ type, before, stored: { object, namespace, name } }) => {
    if (object.kind !== SOURCE_KIND || type === 'DELETED') return;
    if (type === 'ADDED' && !hasRealServers)
      show.say('A MysqlSource sends events only with real servers, because simulated ones have no rows.', {
        simulatedSource: `${namespace}/${name}`,
      });
    const [was, is] = [before, object].map((one) => one && readyConditionOf(one as unknown as MysqlSource));
    if (is && is.message !== was?.message) show.source(`${namespace}/${name}`, is);
  });
}
