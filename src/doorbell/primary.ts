/** Connections to the primary. One counts only once the server has greeted: a server that starts or stops accepts connections and says nothing. */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Address } from './settings.ts';

/** Milliseconds. A Service without endpoints may drop the packets, and TCP would try again only after a second. */
const CONNECT_TIMEOUT = 250;
const GREETING_TIMEOUT = 5_000;
/** Milliseconds. A waiting doorbell dials many times a second, and the Service keeps its address. */
const ADDRESS_TTL = 10_000;

export class Primary {
  readonly #service: Address;
  #known: { readonly address: Promise<string>; readonly until: number } | undefined;

  constructor(service: Address) {
    this.#service = service;
  }

  /** A connection whose greeting is still to be read. Undefined: nobody greets. */
  async dial(): Promise<Socket | undefined> {
    let socket: Socket | undefined;
    try {
      socket = connect({
        host: await this.#address(),
        port: this.#service.port,
        noDelay: true,
        keepAlive: true,
      });
      socket.on('error', () => undefined);
      await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_TIMEOUT) });
      await once(socket, 'readable', { signal: AbortSignal.timeout(GREETING_TIMEOUT) });
      if (socket.readableLength > 0) return socket;
    } catch {
      // it is asleep, or not reachable: the caller tries again
    }
    socket?.destroy();
    return undefined;
  }

  async greets(): Promise<boolean> {
    return (await this.dial())?.destroy() !== undefined;
  }

  #address(): Promise<string> {
    if (this.#known && performance.now() < this.#known.until) return this.#known.address;
    const address = lookup(this.#service.host).then((found) => found.address);
    address.catch(() => {
      this.#known = undefined;
    });
    this.#known = { address, until: performance.now() + ADDRESS_TTL };
    return address;
  }
}
