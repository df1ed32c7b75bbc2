/**
 * The client behind the status page's Connect button. It connects through the primary Service, waits for the
 * server's greeting, and disconnects.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { MysqlRef } from '../../api/object-names-labels-and-ports.ts';
import type { EmbeddedCluster } from '../fakes/embedded-cluster.ts';
import { LOOPBACK_HOST } from '../fakes/processes/index.ts';
import type { Servers } from './start-real-mysql-servers.ts';

/** The MySQL protocol version, which is the first byte of a greeting's payload. */
const PROTOCOL = 10;

/** Connects to the Mysql's primary and disconnects again. Returns true if a server sent its greeting. */
export async function connectOnce(
  ref: MysqlRef,
  { clients }: EmbeddedCluster,
  servers: Servers | undefined,
): Promise<boolean> {
  if (!servers)
    return new Promise((resolve) => {
      clients.connect(ref, 'you', (client) => {
        client.close();
        resolve(client.state === 'served');
      });
    });
  const socket = connect(await servers.primaryPort(ref), LOOPBACK_HOST);
  try {
    await once(socket, 'readable');
    return socket.read()?.[4] === PROTOCOL;
  } finally {
    socket.destroy();
  }
}
