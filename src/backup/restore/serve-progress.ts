/** Serves a restore's progress over HTTP, so that the reconciler can show it in the Mysql's status. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { messageOf } from '../../util/error-message.ts';

/**
 * Starts a server that responds to every request with JSON such as `{"percent": 42}`. If it cannot listen on
 * the port, the error is logged and the restore continues.
 */
export async function serveProgress(
  progress: { readonly percent: number },
  address: { readonly port: number; readonly host: string | undefined },
  say: (text: string) => void,
): Promise<AsyncDisposable> {
  const server = createServer((_request, response) => {
    response.setHeader('content-type', 'application/json').end(JSON.stringify({ percent: progress.percent }));
  });
  const { port, host } = address;
  try {
    await once(server.listen({ port, ...(host && { host }) }), 'listening');
  } catch (error) {
    say(`cannot serve the progress endpoint: ${messageOf(error)}`);
  }
  return {
    [Symbol.asyncDispose]: async () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
