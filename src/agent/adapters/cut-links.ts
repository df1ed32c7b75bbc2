/**
 * Tests whether packets get from this pod to another member and back. It only opens a TCP connection, which
 * the peer's kernel answers even while its server is overloaded or down.
 */
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { connect } from 'node:net';
import { adminPortOf } from '../../api/object-names-labels-and-ports.ts';
import { anySignal } from '../../util/any-signal.ts';
import type { CutLinksPort } from '../tasks/find-cut-links.ts';
import type { PodContext } from './shared-dependencies.ts';

const PEERS =
  'SELECT MEMBER_ID AS uuid, MEMBER_HOST AS host, MEMBER_PORT AS port' +
  ' FROM performance_schema.replication_group_members WHERE MEMBER_ID <> @@server_uuid';

/** Resolves if the host accepts or refuses a connection, and rejects if it is silent or has no route. */
async function knock(host: string, port: number, signal: AbortSignal): Promise<void> {
  const socket = connect({ host, port });
  try {
    await once(socket, 'connect', { signal });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ECONNREFUSED') throw error;
  } finally {
    socket.on('error', () => undefined).destroy();
  }
}

export const cutLinksPort = ({ server }: PodContext): CutLinksPort => ({
  peers: async () =>
    (await server.rows(PEERS)).map(({ uuid, host, port }) => ({
      uuid: uuid ?? '',
      host: host ?? '',
      port: Number(port),
    })),
  async isCutOff({ host, port }, timeoutMs, signal) {
    const found = await lookup(host).catch(() => undefined);
    if (!found) return false;
    const limit = anySignal([signal, AbortSignal.timeout(timeoutMs)]);
    // A NetworkPolicy may close one of the ports on purpose, so the link works if either answers.
    return Promise.any([port, adminPortOf(port)].map((one) => knock(found.address, one, limit))).then(
      () => false,
      () => true,
    );
  },
});
