/** How the agent reaches its own server: over the socket, or else as scripts/member/admin.sh has written down. */
import { dirname } from 'node:path';
import type { AdminLogin } from '../../mysql/sql/crowded.ts';
import { readText } from './files.ts';
import type { Login } from './peer.ts';

export const localLogin = (socket: string): Login => ({
  socketPath: socket,
  user: 'mysql',
  admin: () => adminLoginIn(dirname(socket)),
});

function adminLoginIn(run: string): AdminLogin | undefined {
  const text = readText(run, 'admin.cnf');
  if (!text) return undefined;
  const option = (name: string) => new RegExp(`^${name}=(.*)`, 'm').exec(text)?.[1] ?? '';
  return {
    host: option('host'),
    port: Number(option('port')),
    localAddress: option('bind-address'),
    password: option('password'),
    // the connection stays in the pod. Without a list of CAs, Node would load the public ones into memory
    ssl: { ca: [], rejectUnauthorized: false },
  };
}
