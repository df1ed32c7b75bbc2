/** Lets the agent's sessions task close the client sessions of a simulated server. */

import type { SessionsPort } from '../../../../agent/tasks/close-sessions-on-demotion.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { connected } from './member-status-session.ts';

/**
 * Returns the interface through which the agent closes a simulated server's client sessions. It has no count
 * of writes that failed on a read-only server, because simulated writes belong to no session.
 */
export const sessionsPort = (pod: AgentPod): SessionsPort => ({
  routeLag: 2_000,
  roleLabel: () => pod.mounts.role,
  refusedWrites: async () => undefined,
  async closeSessions(which) {
    const { sessions, believesWritable, isReadOnly } = connected(pod);
    const count = which === 'all' && (isReadOnly || !believesWritable) ? sessions.open.size : 0;
    if (count > 0) sessions.open.clear();
    pod.acted();
    return count;
  },
});
