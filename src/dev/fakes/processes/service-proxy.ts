/**
 * Forwards a local port to the pods behind a Service. As with kube-proxy, each new connection goes to a pod
 * that is ready at that moment, a side that closes its half can still read, and a reset arrives as a reset.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type Api, endpointsOf } from '../kubernetes/index.ts';
import { LOOPBACK_HOST, type PortRegistry } from './allocate-tcp-ports.ts';

export interface ServicePort extends AsyncDisposable {
  readonly port: number;
}

/** Starts a TCP proxy for a Service. It listens on `port`, or on the next free port if that one is taken. */
export async function forward(
  api: Api,
  book: PortRegistry,
  namespace: string,
  service: string,
  port: number,
): Promise<ServicePort> {
  const open = new Set<Socket>();
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (near) => {
    const ports = portsOf(api, book, namespace, service);
    const port = ports[service.endsWith('-read') ? Math.floor(Math.random() * ports.length) : 0];
    if (!port) return void near.destroy();
    const far = connect({ port, host: LOOPBACK_HOST, allowHalfOpen: true, noDelay: true });
    for (const socket of [near, far]) {
      open.add(socket);
      socket.once('close', () => open.delete(socket));
    }
    near.on('error', () => reset(far)).pipe(far);
    far.on('error', () => reset(near)).pipe(near);
  });
  for (let next = port; ; next += 1) {
    try {
      await once(server.listen(next, LOOPBACK_HOST), 'listening');
      break;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE' || next > port + 100) throw error;
    }
  }
  return {
    port: (server.address() as AddressInfo).port,
    async [Symbol.asyncDispose]() {
      const closed = once(server, 'close');
      server.close();
      for (const socket of open) socket.destroy();
      await closed;
    },
  };
}

/** Closes a socket with an RST. Node cannot do that while the socket is sending its FIN. */
function reset(socket: Socket): void {
  if (socket.writableEnded && !socket.writableFinished) socket.destroy();
  else socket.resetAndDestroy();
}

/** Returns the local MySQL ports of the pods behind a Service. */
export const portsOf = (api: Api, book: PortRegistry, namespace: string, name: string): number[] =>
  endpointsOf(api, namespace, name).map((address) => book.of(address).sql);
