/**
 * Connects the agent's handover task, which switches the primary before its pod stops, to a simulated group.
 */

import type { HandoverPort } from '../../../../agent/tasks/switchover-before-stop.ts';
import {
  DEFAULT_GRACE_PERIOD_SECONDS,
  GRACE_PERIOD_KEY,
} from '../../../../mysql/activity/session-grace-period.ts';
import { modelledSessions, type Server } from '../../mysql/index.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { connected } from './member-status-session.ts';

function reached(peer: Server): Server {
  if (!peer.isResponsive) throw new Error(`${peer.pod} does not answer`);
  return peer;
}

export const handoverPort = (pod: AgentPod): HandoverPort => ({
  self: { name: pod.server.pod, sessions: modelledSessions(pod.model, () => connected(pod)) },
  gracePeriod: () => Number(pod.config(GRACE_PERIOD_KEY) || DEFAULT_GRACE_PERIOD_SECONDS),
  isStopRequested: () => pod.isStopRequested,
  confirmStop: () => pod.confirmStop(),
  stopEventScheduler: async () => void connected(pod),
  async leaveGroup() {
    pod.model.leave(connected(pod));
    pod.acted();
  },
  async view() {
    const server = connected(pod);
    const secondaries = server
      .peersAt(pod.model.now, pod.model.times.unreachable)
      .filter(({ state, role }) => state === 'ONLINE' && role === 'SECONDARY')
      .map(({ uuid }) => uuid)
      .sort()
      .flatMap((uuid) => server.view?.members.filter(({ volume }) => volume.uuid === uuid) ?? [])
      .map((peer) => ({
        uuid: peer.volume.uuid,
        name: peer.pod,
        sessions: modelledSessions(pod.model, () => reached(peer)),
      }));
    return { isPrimary: server.role === 'PRIMARY', secondaries };
  },
  // Simulated poolers have no clients, so they need no notice of the stop.
  announceStop: async () => ({}),
  async handOver(successor) {
    pod.acted();
    if (!pod.model.setPrimary(connected(pod), successor)) throw new Error('the group refuses');
    return 'it is the primary';
  },
});
