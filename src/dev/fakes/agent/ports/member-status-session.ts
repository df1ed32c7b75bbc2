/**
 * Simulates the agent's own MySQL session, through which it reads the member's state and publishes values.
 */

import type { PublishPort } from '../../../../agent/tasks/publish-values-for-reconciler.ts';
import type { StatusPort } from '../../../../agent/tasks/run-loop-iteration.ts';
import { Disconnected } from '../../../../agent/tasks/task-types.ts';
import type { Server } from '../../mysql/index.ts';
import type { AgentPod } from './agent-pod-interface.ts';

/**
 * True if the server responds to its own agent. The agent uses the Unix socket, so a network partition does
 * not matter.
 */
export const respondsLocally = ({ process, hangs }: Server): boolean => process === 'running' && !hangs;

/**
 * Returns the pod's simulated server, so that the caller can run a statement on it. Throws Disconnected if
 * the server does not respond.
 */
export function connected({ server }: AgentPod): Server {
  if (!respondsLocally(server)) throw new Disconnected(`${server.pod} does not answer`);
  return server;
}

export function sessionPort(pod: AgentPod): StatusPort & PublishPort {
  const { server, model } = pod;
  let connection = 0;
  /**
   * How many times mysqld had started when this session was opened. If `server.starts` differs now, a restart
   * has ended the session.
   */
  let openIn: number | undefined;

  return {
    async status() {
      if (!respondsLocally(server)) {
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
        // A server that is in no group still lists itself as a member.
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
