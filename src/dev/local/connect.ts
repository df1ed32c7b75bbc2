/** One client for the button of the page: it connects through the primary Service, waits for the greeting, and leaves. */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { MysqlRef } from '../../api/names.ts';
import type { EmbeddedCluster } from '../fakes/cluster.ts';
import { HERE } from '../fakes/processes/index.ts';
import type { Servers } from './servers.ts';

/** The first byte of a greeting's payload. */
const PROTOCOL = 10;

/** False: no server has greeted. */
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
  const socket = connect(await servers.primaryPort(ref), HERE);
  try {
    await once(socket, 'readable');
    return socket.read()?.[4] === PROTOCOL;
  } finally {
    socket.destroy();
  }
}
