/** How our own accounts log in to a member that has no free connection. */
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DriverOptions } from './driver.ts';
import { isCrowded } from './failure.ts';

/** What differs in a login at the administrative interface. */
export interface AdminLogin extends Pick<DriverOptions, 'password' | 'ssl' | 'localAddress'> {
  readonly host: string;
  readonly port: number;
}

/** A firewall may drop the packets. The member must then count as crowded, not as silent, within a report's second. */
const CONNECT_TIMEOUT_MS = 250;
/** The server keeps one connection for administrators, but each client holds it until its login is refused. */
const SPARE_TRIES = 5;
const SPARE_PAUSE_MS = 20;

function dial({ host, port, localAddress }: AdminLogin): Socket {
  const socket = connect({
    host,
    port,
    noDelay: true,
    keepAlive: true,
    ...(localAddress && { localAddress }),
  });
  const expire = () => socket.connecting && socket.destroy(new Error(`port ${port} does not answer`));
  // from the end of the DNS lookup, and after Node has polled its sockets
  socket.once('connectionAttempt', () => setTimeout(() => setImmediate(expire), CONNECT_TIMEOUT_MS).unref());
  return socket;
}

/** After error 1040: the administrative interface, or else the spare connection, whose error is the one thrown. */
export async function logInCrowded<Session>(
  admin: AdminLogin | undefined,
  logIn: (changes: DriverOptions) => Promise<Session>,
): Promise<Session> {
  const session = admin && (await logIn({ ...admin, stream: () => dial(admin) }).catch(() => undefined));
  if (session) return session;
  for (let tries = 1; ; tries += 1) {
    try {
      return await logIn({});
    } catch (error) {
      if (!isCrowded(error) || tries === SPARE_TRIES) throw error;
    }
    await sleep(SPARE_PAUSE_MS);
  }
}
