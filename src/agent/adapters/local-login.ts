/**
 * Builds the agent's login to its own server. It uses the socket, and falls back to the administrative
 * interface with the credentials that scripts/member/admin.sh has written.
 */
import { dirname } from 'node:path';
import type { AdminLogin } from '../../mysql/sql/log-in-at-connection-limit.ts';
import type { Login } from './peer-login.ts';
import { readText } from './pod-local-file-io.ts';

export const localLogin = (socket: string): Login => ({
  socketPath: socket,
  user: 'mysql',
  admin: () => adminLoginIn(dirname(socket)),
});

/**
 * Returns the login for the administrative interface, or undefined if the server has no such interface.
 *
 * Legacy (pods of ab5f151): The scripts of that release write no admin.cnf, so the agent can log in only over
 * the socket.
 */
function adminLoginIn(run: string): AdminLogin | undefined {
  const text = readText(run, 'admin.cnf');
  if (!text) return undefined;
  const option = (name: string) => new RegExp(`^${name}=(.*)`, 'm').exec(text)?.[1] ?? '';
  return {
    host: option('host'),
    port: Number(option('port')),
    localAddress: option('bind-address'),
    password: option('password'),
    // The connection stays in the pod, so the certificate is not verified. The empty list keeps Node from
    // loading the public CAs into memory.
    ssl: { ca: [], rejectUnauthorized: false },
  };
}
