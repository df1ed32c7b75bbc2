/**
 * All pods share the address of this machine, so each one has ports of its own. Group Replication accepts no other loopback address than 127.0.0.1, and
 * some systems have no other.
 */

import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { adminPortOf } from '../../../api/names.ts';

export const HERE = '127.0.0.1';

export interface Ports {
  readonly sql: number;
  readonly group: number;
  readonly progress: number;
}

/** Below the ephemeral ports of Linux and macOS, which any process may get while a server is down. */
const [FIRST_PORT, LAST_PORT] = [20_000, 29_999];
const BLOCK_PORTS = 50;

function listenOn(port: number): Promise<Server | undefined> {
  const server = createServer((socket) => socket.destroy()).listen(port, HERE);
  return once(server, 'listening').then(
    () => server,
    () => undefined,
  );
}

/** A process owns a block of ports for as long as it listens on the first of them. */
async function* ownPorts(): AsyncGenerator<number, undefined> {
  for (let first = FIRST_PORT; first < LAST_PORT; first += BLOCK_PORTS) {
    if (!(await listenOn(first))?.unref()) continue;
    for (let port = first + 2; port < first + BLOCK_PORTS; port += 2) yield port;
  }
}
const unused = ownPorts();

/**
 * Free ports that no other caller gets, also in another process. When those are used up, the system chooses.
 * The port after each is free too, for a server's administrative interface.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const { value: port = 0 } = await unused.next();
    const server = await listenOn(port);
    if (!server && port === 0) throw new Error(`there is no free port on ${HERE}`);
    if (!server) continue;
    const found = (server.address() as AddressInfo).port;
    const admin = await listenOn(adminPortOf(found));
    if (admin) ports.push(found);
    for (const one of [server, admin]) if (one) await once(one.close(), 'close');
  }
  return ports;
}

/** Nobody listens there. */
const NONE = 1;

/** By the address that the pod has in the cluster. */
export class PortBook {
  readonly #known = new Map<string, Ports>();

  async assign(address: string): Promise<Ports> {
    const [sql = NONE, group = NONE, progress = NONE] = await freePorts(3);
    const ports = { sql, group, progress };
    this.#known.set(address, ports);
    return ports;
  }

  forget(address: string): void {
    this.#known.delete(address);
  }

  of(address: string): Ports {
    return this.#known.get(address) ?? { sql: NONE, group: NONE, progress: NONE };
  }
}
