import type { HandoverPort } from '../../../../agent/tasks/handover.ts';
import type { Pod } from './pod.ts';
import { connected } from './session.ts';

export const handoverPort = (pod: Pod): HandoverPort => ({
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
      .filter(({ state, role }) => state === 'ONLINE' && role === 'SECONDARY');
    return { isPrimary: server.role === 'PRIMARY', successor: secondaries.map(({ uuid }) => uuid).sort()[0] };
  },
  async handOver(successor) {
    pod.acted();
    if (!pod.model.setPrimary(connected(pod), successor)) throw new Error('the group refuses');
    return 'it is the primary';
  },
});
