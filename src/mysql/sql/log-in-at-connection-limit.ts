/** Lets the operator's accounts log in to a member that has reached max_connections. */
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { isTooManyConnections } from './classify-errors.ts';
import type { DriverOptions } from './driver.ts';

/** The connection options that are overridden for a login at the administrative interface. */
export interface AdminLogin extends Pick<DriverOptions, 'password' | 'ssl' | 'localAddress'> {
  readonly host: string;
  readonly port: number;
}

/**
 * The TCP connect timeout for the administrative port, whose packets a firewall may drop. It is well below a
 * member report's one second, so that the member is reported as out of connections rather than unresponsive.
 */
const CONNECT_TIMEOUT_MS = 250;
/**
 * The number of attempts to get the one connection that MySQL reserves for administrators. Any client
 * occupies that connection until its login is refused.
 */
const RESERVED_CONNECTION_ATTEMPTS = 5;
const RETRY_DELAY_MS = 20;

function dial({ host, port, localAddress }: AdminLogin): Socket {
  const socket = connect({
    host,
    port,
    noDelay: true,
    keepAlive: true,
    ...(localAddress && { localAddress }),
  });
  const expire = () => socket.connecting && socket.destroy(new Error(`port ${port} does not answer`));
  // The timer starts after the DNS lookup, and setImmediate lets Node poll its sockets before the timeout
  // fires.
  socket.once('connectionAttempt', () => setTimeout(() => setImmediate(expire), CONNECT_TIMEOUT_MS).unref());
  return socket;
}

/**
 * Logs in after error 1040 (too many connections). It tries the administrative interface, and then the
 * connection that MySQL reserves for administrators. If both fail, it throws the error of the latter.
 */
export async function logInAtConnectionLimit<Session>(
  admin: AdminLogin | undefined,
  logIn: (changes: DriverOptions) => Promise<Session>,
): Promise<Session> {
  const session = admin && (await logIn({ ...admin, stream: () => dial(admin) }).catch(() => undefined));
  if (session) return session;
  for (let tries = 1; ; tries += 1) {
    try {
      return await logIn({});
    } catch (error) {
      if (!isTooManyConnections(error) || tries === RESERVED_CONNECTION_ATTEMPTS) throw error;
    }
    await sleep(RETRY_DELAY_MS);
  }
}
