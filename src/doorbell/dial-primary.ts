/**
 * Opens TCP connections to the primary. A connection counts as successful only once the greeting arrives,
 * because a server that is starting or stopping accepts connections but sends nothing.
 */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { Address } from './settings-from-env.ts';

/**
 * The timeout of a TCP connect. It is short because a Service without endpoints may drop the packets, and TCP
 * would retransmit only after a second.
 */
const CONNECT_TIMEOUT_MS = 250;
const GREETING_TIMEOUT_MS = 5_000;
/**
 * How long the Service's resolved IP address is cached. A waiting doorbell connects many times a second, and
 * the address is stable.
 */
const ADDRESS_TTL_MS = 10_000;

export class PrimaryDialer {
  readonly #service: Address;
  #known: { readonly address: Promise<string>; readonly until: number } | undefined;

  constructor(service: Address) {
    this.#service = service;
  }

  /**
   * Connects to the primary, and returns the socket with the server's greeting still unread. Returns
   * undefined if no greeting arrives.
   */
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
      await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_TIMEOUT_MS) });
      await once(socket, 'readable', { signal: AbortSignal.timeout(GREETING_TIMEOUT_MS) });
      if (socket.readableLength > 0) return socket;
    } catch {
      // The primary is asleep or unreachable. The caller retries.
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
    this.#known = { address, until: performance.now() + ADDRESS_TTL_MS };
    return address;
  }
}
