/** One client: held in silence until the primary greets, then relayed byte for byte, so that TLS is end to end. */
import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Bell } from './bell.ts';
import type { Primary } from './primary.ts';

/** Milliseconds. A TCP probe has left by then. */
const RING_AFTER = 100;
/** ER_SERVER_SHUTDOWN: drivers take it for a lost connection, and try again. */
const SHUTDOWN = 1053;

/** False: the time is over. */
export async function hold(client: Socket, primary: Primary, bell: Bell, timeout: number): Promise<boolean> {
  // in MySQL's protocol the server speaks first, so this is no client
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
      const stayed = pause(RING_AFTER);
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
  for (const [from, to] of [
    [client, server],
    [server, client],
  ] as const) {
    from.pipe(to);
    // after an error too. What is on its way still arrives, such as the server's last error
    from.once('close', () => to.resume().destroySoon());
  }
}

/** An error packet in place of the greeting, as a server sends one: without an SQL state, since no capabilities are agreed yet. */
export function refuse(client: Socket, message: string): void {
  const payload = Buffer.concat([Buffer.from([0xff, SHUTDOWN & 0xff, SHUTDOWN >> 8]), Buffer.from(message)]);
  const header = Buffer.alloc(4);
  header.writeUIntLE(payload.length, 0, 3);
  client.resume().write(Buffer.concat([header, payload]));
  client.destroySoon();
}
