/** Tells the function how far a restore is, so that the status of the Mysql can. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { messageOf } from '../../util/message-of.ts';

/** Answers every request with `{"percent": 42}`. When the port cannot be had, a person is told, and the work goes on. */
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
