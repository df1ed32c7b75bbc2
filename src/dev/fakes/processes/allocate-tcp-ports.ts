/**
 * Allocates TCP ports to pods that run as local processes. All pods share 127.0.0.1, because Group
 * Replication accepts no other loopback address and some systems have no other.
 */

import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { adminPortOf } from '../../../api/object-names-labels-and-ports.ts';

export const LOOPBACK_HOST = '127.0.0.1';

export interface Ports {
  readonly sql: number;
  readonly group: number;
  readonly progress: number;
}

/**
 * The start of the range of ports to allocate. The range lies below the ephemeral ports of Linux and macOS,
 * which any process could take while a server is down.
 */
const FIRST_PORT = 20_000;
const LAST_PORT = 29_999;
const BLOCK_PORTS = 50;

function listenOn(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy()).listen(port, LOOPBACK_HOST);
  return once(server, 'listening').then(
    () => server,
    () => undefined,
  );
}

/**
 * Yields candidate ports from blocks that this process reserves, skipping every other port to leave room for
 * a server's administrative port. A process reserves a block against parallel runs by listening on the
 * block's first port.
 */
async function* ownPorts(): AsyncGenerator<number, undefined> {
  for (let first = FIRST_PORT; first < LAST_PORT; first += BLOCK_PORTS) {
    if (!(await listenOn(first))?.unref()) continue;
    for (let port = first + 2; port < first + BLOCK_PORTS; port += 2) yield port;
  }
}
const unused = ownPorts();

/**
 * Returns free ports that no other caller gets, even in another process. Once the reserved range is
 * exhausted, the operating system chooses them. The port after each is free too, for a server's
 * administrative interface.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const { value: port = 0 } = await unused.next();
    const server = await listenOn(port);
    if (!server && port === 0) throw new Error(`there is no free port on ${LOOPBACK_HOST}`);
    if (!server) continue;
    const found = (server.address() as AddressInfo).port;
    const admin = await listenOn(adminPortOf(found));
    if (admin) ports.push(found);
    for (const one of [server, admin]) if (one) await once(one.close(), 'close');
  }
  return ports;
}

/** A port on which nothing listens, so that connections to an unknown pod are refused. */
const CLOSED_PORT = 1;

/** Maps each pod's cluster IP address to its local ports. */
export class PortRegistry {
  readonly #known = new Map<string, Ports>();

  async assign(address: string): Promise<Ports> {
    const [sql = CLOSED_PORT, group = CLOSED_PORT, progress = CLOSED_PORT] = await freePorts(3);
    const ports = { sql, group, progress };
    this.#known.set(address, ports);
    return ports;
  }

  forget(address: string): void {
    this.#known.delete(address);
  }

  of(address: string): Ports {
    return this.#known.get(address) ?? { sql: CLOSED_PORT, group: CLOSED_PORT, progress: CLOSED_PORT };
  }
}
