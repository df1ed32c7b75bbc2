/**
 * Holds one client's connection, without sending anything, until the primary is up. It then relays the bytes
 * unchanged, so that TLS is end to end.
 */
import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { PrimaryDialer } from './dial-primary.ts';
import type { WakeLoop } from './wake-loop.ts';

/** How long a client must stay connected before it wakes the Mysql. A TCP health probe disconnects sooner. */
const RING_AFTER_MS = 100;
/** The error number ER_SERVER_SHUTDOWN. Drivers treat it as a lost connection, and retry. */
const SHUTDOWN = 1053;

/**
 * Holds the client until it can be relayed to the primary. Returns false if the client is still waiting after
 * `timeout` milliseconds.
 */
export async function hold(
  client: Socket,
  primary: PrimaryDialer,
  bell: WakeLoop,
  timeout: number,
): Promise<boolean> {
  // In the MySQL protocol the server speaks first, so a peer that sends data now is not a MySQL client.
  const drop = (): void => void client.destroy();
  client.on('data', drop);
  const over = new AbortController();
  const ended = Promise.withResolvers<void>();
  const end = (): void => {
    over.abort();
    ended.resolve();
  };
  const timer = setTimeout(end, timeout);
  client.once('close', end);
  try {
    while (!over.signal.aborted) {
      const stayed = pause(RING_AFTER_MS);
      const server = await primary.dial();
      if (server) {
        relay(client.off('data', drop), server);
        return true;
      }
      await stayed;
      if (!over.signal.aborted) await Promise.race([bell.ring(), ended.promise]);
    }
    return client.destroyed;
  } finally {
    clearTimeout(timer);
  }
}

function relay(client: Socket, server: Socket): void {
  if (client.destroyed) return void server.destroy();
  // A client that closes only its sending side still gets its response. The pooler also relies on that to
  // learn when the statement of a dead client has ended.
  client.allowHalfOpen = true;
  for (const [from, to] of [
    [client, server],
    [server, client],
  ] as const) {
    from.pipe(to);
    // When one side closes, even after an error, flush and close the other. Data in transit, such as the
    // server's last error, still arrives.
    from.once('close', () => to.resume().destroySoon());
  }
}

/**
 * Sends an error packet instead of the greeting, and closes the connection. As from a real server, the packet
 * has no SQLSTATE, since no capabilities have been negotiated yet.
 */
export function refuse(client: Socket, message: string): void {
  const payload = Buffer.concat([Buffer.from([0xff, SHUTDOWN & 0xff, SHUTDOWN >> 8]), Buffer.from(message)]);
  const header = Buffer.alloc(4);
  header.writeUIntLE(payload.length, 0, 3);
  client.resume().write(Buffer.concat([header, payload]));
  client.destroySoon();
}
