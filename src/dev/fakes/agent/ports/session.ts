/** The agent's session on its modelled server. */
import type { StatusPort } from '../../../../agent/tasks/loop.ts';
import type { PublishPort } from '../../../../agent/tasks/publisher.ts';
import { Disconnected } from '../../../../agent/tasks/task.ts';
import type { Server } from '../../mysql/index.ts';
import type { Pod } from './pod.ts';

/** The agent comes through the socket, so no partition is in its way. */
export const answersLocally = ({ process, hangs }: Server): boolean => process === 'running' && !hangs;

/** The server, for a statement. Throws if that would fail. */
export function connected({ server }: Pod): Server {
  if (!answersLocally(server)) throw new Disconnected(`${server.pod} does not answer`);
  return server;
}

export function sessionPort(pod: Pod): StatusPort & PublishPort {
  const { server, model } = pod;
  let connection = 0;
  /** The start of mysqld that has the session. */
  let openIn: number | undefined;

  return {
    async status() {
      if (!answersLocally(server)) {
        openIn = undefined;
        server.published = {};
        const nothing = { role: undefined, total: 0, unreachable: 0, standalone: false, version: '' };
        return { state: 'DOWN', ...nothing, connection };
      }
      if (openIn !== server.starts) connection += 1;
      openIn = server.starts;
      const peers = server.peersAt(model.now, model.times.unreachable);
      return {
        state: server.state,
        role: server.role,
        // outside a group, a server lists itself
        total: Math.max(peers.length, 1),
        unreachable: peers.filter(({ state }) => state === 'UNREACHABLE').length,
        standalone: server.view?.standalone ?? false,
        version: server.version,
        connection,
      };
    },
    async setPublished(texts) {
      if (connected(pod).starts !== openIn) throw new Disconnected(`${server.pod} has restarted`);
      server.published = texts;
      pod.acted();
    },
  };
}
